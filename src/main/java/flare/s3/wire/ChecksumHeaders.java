package flare.s3.wire;

import flare.http.Headers;
import flare.model.Checksum;
import flare.model.ChecksumAlgorithm;
import flare.model.Fault;
import flare.model.FlareException;
import flare.object.BodyChecks;
import flare.object.RunningChecksum;
import flare.s3.route.HeaderList;
import java.util.ArrayList;
import java.util.Base64;
import java.util.EnumSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.pekko.http.javadsl.model.HttpResponse;
import org.apache.pekko.http.javadsl.model.headers.RawHeader;

/** Parses checksums from headers, form fields and trailers, and adds them to responses. */
public final class ChecksumHeaders {

    private static final String PREFIX = HeaderList.CHECKSUM_PREFIX;
    public static final String ALGORITHM = PREFIX + "algorithm";
    public static final String TYPE = PREFIX + "type";

    private static final String MODE = PREFIX + "mode";
    private static final Set<String> OPTION_HEADERS = Set.of(ALGORITHM, TYPE, MODE);
    private static final String SDK_ALGORITHM = "x-amz-sdk-checksum-algorithm";
    private static final String TRAILER = "x-amz-trailer";

    private ChecksumHeaders() {}

    /** Returns the integrity checks for a PutObject body. The client's checksum is verified and then stored. */
    public static BodyChecks ofObject(Headers headers, RequestContent content) {
        Declaration declaration = Declaration.of(headers, content);
        Optional<ChecksumAlgorithm> named = algorithm(headers);
        if (named.isPresent()
                && declaration.algorithm().filter(named.get()::equals).isEmpty()
                && !declaration.isNone()) {
            throw invalid(ALGORITHM + " is " + named.get() + ", but the request has a "
                    + declaration.algorithm().orElseThrow() + " checksum");
        }
        if (headers.first(TYPE)
                .filter(type -> !type.equals(Checksum.Type.FULL_OBJECT.name()))
                .isPresent()) {
            throw invalid(TYPE + " must be FULL_OBJECT for PutObject");
        }
        return declaration.checks(declaration.algorithm().or(() -> named), content.trailers());
    }

    public static BodyChecks ofForm(Headers fields) {
        Declaration declaration = Declaration.of(declared(fields), List.of());
        return declaration.checks(declaration.algorithm().or(() -> algorithm(fields)), Map::of);
    }

    /**
     * Returns the integrity checks for an UploadPart body or for a document such as a bucket policy.
     *
     * @param stored the algorithm of the checksum to compute and store, if any
     */
    public static BodyChecks of(Headers headers, RequestContent content, Optional<ChecksumAlgorithm> stored) {
        return Declaration.of(headers, content).checks(stored, content.trailers());
    }

    public static boolean hasChecksum(Headers headers, RequestContent content) {
        return !Declaration.of(headers, content).isNone();
    }

    public static Optional<ChecksumAlgorithm> algorithm(Headers headers) {
        return parseAlgorithm(headers, ALGORITHM);
    }

    /** Returns the checksum that the client expects the completed object to have. */
    public static Optional<BodyChecks.Expected> expected(Headers headers) {
        List<BodyChecks.Expected> declared = declaredAsSent(headers);
        if (declared.size() > 1) {
            throw multipleChecksums();
        }
        return declared.stream().findFirst();
    }

    public static Optional<Checksum.Type> type(Headers headers) {
        return headers.first(TYPE).map(text -> switch (text) {
            case "FULL_OBJECT" -> Checksum.Type.FULL_OBJECT;
            case "COMPOSITE" -> Checksum.Type.COMPOSITE;
            default -> throw invalid(TYPE + " must be FULL_OBJECT or COMPOSITE, but is '" + text + "'");
        });
    }

    /** Returns true if the response should include checksums. Throws INVALID_ARGUMENT for an invalid mode. */
    public static boolean isRequested(Headers headers) {
        Optional<String> mode = headers.first(MODE);
        if (mode.isPresent() && !mode.get().equalsIgnoreCase("ENABLED")) {
            throw S3Errors.invalid(MODE, mode.get(), "ENABLED");
        }
        return mode.isPresent();
    }

    /** Returns true if the header carries a checksum of the body or the algorithm of such a checksum. */
    static boolean describesBody(String header) {
        return header.equalsIgnoreCase(SDK_ALGORITHM)
                || algorithmOfHeader(header).isPresent();
    }

    /** Returns true if the header carries the checksum of an empty body. */
    static boolean isOfEmptyBody(String header, String value) {
        return algorithmOfHeader(header)
                .filter(a -> Base64.getEncoder()
                        .encodeToString(RunningChecksum.of(a).finish())
                        .equals(value))
                .isPresent();
    }

    private static Optional<ChecksumAlgorithm> algorithmOfHeader(String header) {
        String name = header.toLowerCase(Locale.ROOT);
        return name.startsWith(PREFIX) ? parseAlgorithm(name.substring(PREFIX.length())) : Optional.empty();
    }

    public static HttpResponse addTo(HttpResponse response, Optional<Checksum> checksum) {
        return checksum.isEmpty()
                ? response
                : addTo(response, checksum, checksum.get().type());
    }

    /** @param type the checksum type of the whole object, even if {@code checksum} covers only one part */
    public static HttpResponse addTo(HttpResponse response, Optional<Checksum> checksum, Checksum.Type type) {
        return checksum.isEmpty()
                ? response
                : response.addHeader(RawHeader.create(
                                header(checksum.get().algorithm()),
                                checksum.get().value()))
                        .addHeader(RawHeader.create(TYPE, type.name()));
    }

    /**
     * The checksums that a client declares before the body. For a checksum in a header, the value is known. For a
     * checksum in a trailer, only the algorithm is known.
     */
    private record Declaration(List<BodyChecks.Expected> declared, List<ChecksumAlgorithm> trailing) {

        static Declaration of(Headers headers, RequestContent content) {
            List<ChecksumAlgorithm> trailing = ChecksumHeaders.trailing(headers);
            if (!trailing.isEmpty() && !content.hasTrailers()) {
                throw new FlareException(
                        Fault.MALFORMED_TRAILER,
                        TRAILER + " announces a checksum, but x-amz-content-sha256 specifies a body without trailers");
            }
            Declaration declaration = of(ChecksumHeaders.declared(headers), trailing);
            declaration.requireSdkAlgorithm(headers);
            return declaration;
        }

        static Declaration of(List<BodyChecks.Expected> declared, List<ChecksumAlgorithm> trailing) {
            if (declared.size() + trailing.size() > 1) {
                throw multipleChecksums();
            }
            return new Declaration(declared, trailing);
        }

        Optional<ChecksumAlgorithm> algorithm() {
            return declared.stream()
                    .map(BodyChecks.Expected::algorithm)
                    .findFirst()
                    .or(() -> trailing.stream().findFirst());
        }

        boolean isNone() {
            return algorithm().isEmpty();
        }

        BodyChecks checks(Optional<ChecksumAlgorithm> stored, Supplier<Map<String, String>> trailers) {
            Set<ChecksumAlgorithm> compute = EnumSet.noneOf(ChecksumAlgorithm.class);
            stored.ifPresent(compute::add);
            algorithm().ifPresent(compute::add);
            return compute.isEmpty() ? BodyChecks.NONE : new BodyChecks(compute, stored, () -> expected(trailers));
        }

        private List<BodyChecks.Expected> expected(Supplier<Map<String, String>> trailers) {
            List<BodyChecks.Expected> expected = new ArrayList<>(declared);
            for (ChecksumAlgorithm algorithm : trailing) {
                String value = trailers.get().getOrDefault(header(algorithm), "");
                expected.add(new BodyChecks.Expected(algorithm, value));
            }
            return expected;
        }

        /**
         * Checks that the request's checksum uses the algorithm named in {@code x-amz-sdk-checksum-algorithm}. As in
         * S3, a mismatch is reported as BadDigest.
         */
        private void requireSdkAlgorithm(Headers headers) {
            Optional<ChecksumAlgorithm> named = ChecksumHeaders.parseAlgorithm(headers, SDK_ALGORITHM);
            if (named.isEmpty() || algorithm().equals(named)) {
                return;
            }
            if (isNone()) {
                throw invalid(SDK_ALGORITHM + " is set, but the request has no " + header(named.get())
                        + " header and does not list that checksum in " + TRAILER);
            }
            throw new FlareException(
                    Fault.BAD_DIGEST,
                    SDK_ALGORITHM + " is " + named.get() + ", but the request has a "
                            + algorithm().orElseThrow() + " checksum");
        }
    }

    private static List<BodyChecks.Expected> declared(Headers headers) {
        List<BodyChecks.Expected> declared = declaredAsSent(headers);
        for (BodyChecks.Expected one : declared) {
            if (ObjectHeaders.decodeBase64(one.value()).length
                    != one.algorithm().bytes()) {
                throw new FlareException(
                        Fault.BAD_DIGEST,
                        header(one.algorithm()) + " must be " + one.algorithm().bytes() + " bytes in base64, but is '"
                                + one.value() + "'");
            }
        }
        return declared;
    }

    private static List<BodyChecks.Expected> declaredAsSent(Headers headers) {
        List<BodyChecks.Expected> declared = new ArrayList<>();
        for (String name : headers.names()) {
            if (name.startsWith(PREFIX) && !OPTION_HEADERS.contains(name)) {
                declared.add(new BodyChecks.Expected(
                        byHeader(name), headers.joined(name).orElseThrow().strip()));
            }
        }
        return declared;
    }

    private static List<ChecksumAlgorithm> trailing(Headers headers) {
        List<ChecksumAlgorithm> trailing = new ArrayList<>();
        for (String text : headers.joined(TRAILER).orElse("").split(",", -1)) {
            String name = text.strip().toLowerCase(Locale.ROOT);
            if (name.startsWith(PREFIX)) {
                trailing.add(byHeader(name));
            }
        }
        return trailing;
    }

    private static ChecksumAlgorithm byHeader(String name) {
        return parseAlgorithm(name.substring(PREFIX.length()))
                .orElseThrow(() -> invalid(name
                        + " names an unknown checksum algorithm; expected one of "
                        + Stream.of(ChecksumAlgorithm.values())
                                .map(algorithm -> algorithm.name().toLowerCase(Locale.ROOT))
                                .collect(Collectors.joining(", "))));
    }

    private static Optional<ChecksumAlgorithm> parseAlgorithm(Headers headers, String header) {
        return headers.first(header)
                .map(name -> parseAlgorithm(name.strip())
                        .orElseThrow(() -> invalid("Unknown checksum algorithm '" + name + "' in " + header)));
    }

    private static Optional<ChecksumAlgorithm> parseAlgorithm(String text) {
        for (ChecksumAlgorithm algorithm : ChecksumAlgorithm.values()) {
            if (algorithm.name().equalsIgnoreCase(text)) {
                return Optional.of(algorithm);
            }
        }
        return Optional.empty();
    }

    private static String header(ChecksumAlgorithm algorithm) {
        return PREFIX + algorithm.name().toLowerCase(Locale.ROOT);
    }

    private static FlareException multipleChecksums() {
        return invalid("Only one x-amz-checksum-* header or trailer is allowed");
    }

    private static FlareException invalid(String message) {
        return new FlareException(Fault.INVALID_REQUEST, message);
    }
}
