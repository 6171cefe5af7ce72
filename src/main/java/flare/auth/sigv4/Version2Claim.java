package flare.auth.sigv4;

import java.time.Instant;
import java.time.format.DateTimeFormatter;
import java.time.format.DateTimeParseException;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import javax.xml.stream.Location;

/**
 * A signature of Version 2, in a presigned URL, which boto3 still generates by default, or in the Authorization header.
 * It covers the method, bucket, key, time, {@link #SIGNED_PARAMETERS} and all {@code x-amz-*} headers and parameters.
 * Other parameters are rejected unless the operation ignores them, because anyone who has the request could add them.
 * The exception is a listing that is signed in the header. The host is not covered, except for a bucket name in it.
 *
 * @param time the expiration time of a URL, or the time at which a header was signed
 * @see <a href="https://docs.aws.amazon.com/AmazonS3/latest/userguide/RESTAuthentication.html">Signing and
 *     authenticating REST requests (version 2)</a>
 */
record Version2Claim(
        WireRequest request,
        AccessKeyId accessKey,
        Signature signature,
        Location location,
        Instant time,
        Payload payload)
        implements SignatureClaim {

    private static final String ACCESS_KEY = "AWSAccessKeyId";
    private static final String SIGNATURE = "Signature";
    private static final String EXPIRES = "Expires";
    private static final String AMZ_PREFIX = "x-amz-";

    /** Headers that have their own line in the string to sign. botocore also repeats them in the query. */
    private static final List<String> STANDARD_HEADERS = List.of("content-md5", "content-type");

    /** The query parameters that Signature Version 2 signs, limited to those that Flare supports. */
    private static final Set<String> SIGNED_PARAMETERS = Set.of(
            "acl",
            "cors",
            "delete",
            "location",
            "partNumber",
            "policy",
            "requestPayment",
            "response-cache-control",
            "response-content-disposition",
            "response-content-encoding",
            "response-content-language",
            "response-content-type",
            "response-expires",
            "tagging",
            "uploadId",
            "uploads",
            "versionId",
            "versioning",
            "versions");

    /** Further parameters that clients sign in a header. */
    private static final Set<String> SIGNED_IN_HEADER =
            Set.of("encryption", "legal-hold", "lifecycle", "logging", "notification", "retention", "website");

    /** The parameters of listings, and of mc's check for object lock, which no client signs. */
    private static final Pattern UNSIGNED_IN_READS = Pattern.compile(
            "prefix|delimiter|(.*-)?marker|max-.*|encoding-type|list-type|continuation-token|start-after|fetch-owner|metadata|object-lock");

    /** An HTTP token (RFC 9110 section 5.6.2) in lower case. */
    private static final Pattern LOWER_CASE_TOKEN = Pattern.compile("[a-z0-9!#$%&'*+.^_`|~-]+");

    private static final String SCHEME = "AWS ";

    private static final int MAX_EXPIRES_DIGITS = 12;

    static boolean isIn(QueryText query) {
        return query.has(ACCESS_KEY) || query.has(SIGNATURE);
    }

    static Version2Claim parse(WireRequest request, QueryText query, Predicate<String> isIgnored) {
        String accessKey = parameter(query, ACCESS_KEY);
        if (!AccessKeyId.isValid(accessKey)) {
            throw malformed(ACCESS_KEY + " is malformed");
        }
        Signature signature = Signature.of(parameter(query, SIGNATURE));
        Instant expires = time(parameter(query, EXPIRES));
        checkParameters(request, query, Version2Claim::isCovered, isIgnored);
        return new Version2Claim(
                request, new AccessKeyId(accessKey), signature, Location.QUERY, expires, payload(request));
    }

    static boolean isInHeader(WireRequest request) {
        List<String> values = request.values(AuthorizationHeader.NAME);
        return values.size() == 1 && values.get(0).startsWith(SCHEME);
    }

    static Version2Claim parseHeader(WireRequest request, QueryText query, Predicate<String> isIgnored) {
        String fields = request.values(AuthorizationHeader.NAME)
                .get(0)
                .substring(SCHEME.length())
                .strip();
        int colon = fields.lastIndexOf(':');
        if (colon < 0
                || fields.length() > AuthorizationHeader.MAX_LENGTH
                || !AccessKeyId.isValid(fields.substring(0, colon))) {
            throw new SignatureRejectedException(
                    SignatureFault.HEADER_MALFORMED,
                    "The Authorization header must have the form 'AWS ACCESS_KEY:SIGNATURE'");
        }
        boolean reads = request.method().equals("GET");
        checkParameters(
                request,
                query,
                name -> isCovered(name)
                        || SIGNED_IN_HEADER.contains(name)
                        || (reads && UNSIGNED_IN_READS.matcher(name).matches()),
                isIgnored);
        return new Version2Claim(
                request,
                new AccessKeyId(fields.substring(0, colon)),
                Signature.of(fields.substring(colon + 1)),
                Location.HEADER,
                headerTime(request),
                payload(request));
    }

    /** Also accepts a local time with its offset, because shell scripts sign the output of {@code date -R}. */
    private static Instant headerTime(WireRequest request) {
        String text = String.join(
                        ",",
                        request.values(
                                request.has(AuthorizationHeader.DATE_HEADER)
                                        ? AuthorizationHeader.DATE_HEADER
                                        : "date"))
                .strip();
        try {
            return AmzDate.parseHttp(text)
                    .or(() -> AmzDate.parse(text))
                    .orElseGet(() -> DateTimeFormatter.RFC_1123_DATE_TIME.parse(text, Instant::from));
        } catch (DateTimeParseException invalid) {
            throw new SignatureRejectedException(
                    SignatureFault.NO_DATE,
                    "Authentication requires a valid Date or x-amz-date header, such as Fri, 24 May 2013 00:00:00 GMT");
        }
    }

    private static void checkParameters(
            WireRequest request, QueryText query, Predicate<String> isAllowed, Predicate<String> isIgnored) {
        for (String name : query.names()) {
            if (!isAllowed.test(name)) {
                if (!isSigned(name) && isIgnored.test(name)) {
                    continue;
                }
                throw malformed("Signature Version 2 does not cover the parameter '" + name
                        + "'. Use Signature Version 4 (in boto3: Config(signature_version='s3v4'))");
            }
            String value = query.only(name).orElse("");
            if (value.chars().anyMatch(Character::isISOControl)) {
                throw malformed("The parameter '" + name + "' contains control characters");
            }
            if (isSigned(name) && containsSignedParameter(value)) {
                throw malformed("The value of '" + name + "' looks like several parameters. Use Signature Version 4");
            }
            if (STANDARD_HEADERS.contains(name) && !request.values(name).equals(List.of(value))) {
                throw malformed("The header " + name + " must be '" + value + "', as specified in the URL");
            }
        }
    }

    /** Values are signed without encoding, so {@code a=1%26versionId%3D2} has the signature of {@code a=1&versionId=2}. */
    private static boolean containsSignedParameter(String value) {
        return Stream.of(value.split("&", -1)).skip(1).anyMatch(pair -> isSigned(pair.split("=", 2)[0]));
    }

    private static boolean isSigned(String name) {
        return SIGNED_PARAMETERS.contains(name) || SIGNED_IN_HEADER.contains(name);
    }

    /**
     * Returns the strings that the client may have signed. A bucket path without a trailing slash has two candidates,
     * because botocore adds the slash when it signs.
     */
    List<String> stringsToSign() {
        QueryText query = QueryText.parse(request.rawQuery());
        StringBuilder text = new StringBuilder(request.method()).append('\n');
        for (String name : STANDARD_HEADERS) {
            text.append(value(name)).append('\n');
        }
        text.append(location == Location.QUERY ? parameter(query, EXPIRES) : value("date"))
                .append('\n');
        amzValues(query)
                .forEach((name, value) ->
                        text.append(name).append(':').append(value).append('\n'));
        // Include the bucket from the Host header. Otherwise the URL would be valid for the same path in every bucket.
        String path = request.hostBucket().map(bucket -> "/" + bucket).orElse("") + request.rawPath();
        String parameters = signedQuery(query);
        return path.indexOf('/', 1) < 0
                ? List.of(text + path + parameters, text + path + "/" + parameters)
                : List.of(text + path + parameters);
    }

    /**
     * Collects the {@code x-amz-*} headers and query parameters. A header overrides a parameter with the same name, so
     * the signature covers the value that the request handler will use.
     */
    private TreeMap<String, String> amzValues(QueryText query) {
        TreeMap<String, String> values = new TreeMap<>();
        for (String name : query.names()) {
            if (isAmz(name)) {
                values.put(name, query.only(name).orElse(""));
            }
        }
        for (String name : request.headers().keySet()) {
            if (name.startsWith(AMZ_PREFIX)) {
                values.put(name, value(name));
            }
        }
        return values;
    }

    private String value(String header) {
        return request.values(header).stream().map(String::strip).collect(Collectors.joining(","));
    }

    /** MinIO's clients send {@code ?location=} with a header that signs {@code ?location}. */
    private String signedQuery(QueryText query) {
        String text = query.names().stream()
                .filter(Version2Claim::isSigned)
                .sorted()
                .map(name -> query.hasValue(name)
                                && (location == Location.QUERY
                                        || !query.only(name).orElse("").isEmpty())
                        ? name + "=" + query.only(name).orElse("")
                        : name)
                .collect(Collectors.joining("&"));
        return text.isEmpty() ? "" : "?" + text;
    }

    private static boolean isCovered(String name) {
        return SIGNED_PARAMETERS.contains(name)
                || STANDARD_HEADERS.contains(name)
                || isAmz(name)
                || List.of(ACCESS_KEY, SIGNATURE, EXPIRES).contains(name);
    }

    /**
     * Returns true for an {@code x-amz-*} name in lower case, which is how all clients write it. If other spellings
     * were accepted, one parameter could appear twice with different values. A name with a colon or a line feed could
     * stand for several lines of the string to sign.
     */
    private static boolean isAmz(String name) {
        return name.startsWith(AMZ_PREFIX) && LOWER_CASE_TOKEN.matcher(name).matches();
    }

    /** Rejects signed chunks, because their signatures must chain from a Version 4 signature. */
    private static Payload payload(WireRequest request) {
        List<String> header = request.values(AuthorizationHeader.PAYLOAD_HEADER);
        Payload payload = header.isEmpty() ? Payload.UNSIGNED : new Payload(String.join(",", header));
        if (payload.mode().hasSignedChunks()) {
            throw malformed("Signature Version 2 cannot be used with signed chunks");
        }
        return payload;
    }

    private static Instant time(String text) {
        boolean number = text.length() <= MAX_EXPIRES_DIGITS && text.chars().allMatch(c -> c >= '0' && c <= '9');
        if (!number) {
            throw malformed(EXPIRES + " must be a time in seconds since the Unix epoch");
        }
        return Instant.ofEpochSecond(Long.parseLong(text));
    }

    private static String parameter(QueryText query, String name) {
        Optional<String> value = query.only(name).filter(text -> !text.isEmpty());
        return value.orElseThrow(
                () -> malformed("A URL presigned with Signature Version 2 requires the parameter " + name));
    }

    private static SignatureRejectedException malformed(String message) {
        return new SignatureRejectedException(SignatureFault.QUERY_MALFORMED, message);
    }
}
