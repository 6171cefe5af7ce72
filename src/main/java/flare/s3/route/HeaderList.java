package flare.s3.route;

import flare.http.Headers;
import flare.model.encryption.ServerEncryption;
import flare.model.lifecycle.StorageClasses;
import flare.model.replica.ReplicaHeader;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;

/**
 * Classifies the {@code x-amz-*} headers of the S3 API, SDKs and proxies. A header is accepted if Flare supports it, if
 * it has no effect, or if it requests the default behavior. Any other header may request a feature that Flare lacks.
 */
public final class HeaderList {

    /** The session token of temporary credentials. */
    public static final String SECURITY_TOKEN = "x-amz-security-token";

    public static final String STORAGE_CLASS = StorageClasses.HEADER;
    /** The location to which a static website redirects requests for the object. */
    public static final String REDIRECT = "x-amz-website-redirect-location";

    public static final String OBJECT_LOCK = "x-amz-bucket-object-lock-enabled";
    public static final String LOCK_MODE = "x-amz-object-lock-mode";
    public static final String LOCK_UNTIL = "x-amz-object-lock-retain-until-date";
    public static final String LOCK_HOLD = "x-amz-object-lock-legal-hold";
    public static final String BYPASS = "x-amz-bypass-governance-retention";

    /** Suppresses the test event for new notification rules, which Flare never sends. */
    static final String SKIP_VALIDATION = "x-amz-skip-destination-validation";

    /** The minimum object size for lifecycle transitions. */
    public static final String TRANSITION_SIZE = "x-amz-transition-default-minimum-object-size";

    /** Requests encryption with a key that the cluster manages (SSE-S3 or SSE-KMS). */
    public static final String ENCRYPTION = ServerEncryption.HEADER;

    public static final String KMS_KEY = ServerEncryption.KEY_HEADER;
    public static final String KMS_CONTEXT = ServerEncryption.CONTEXT_HEADER;
    /** The prefix of the three SSE-C headers: algorithm, key and key-md5. */
    public static final String CUSTOMER_KEY_PREFIX = "x-amz-server-side-encryption-customer-";

    public static final String SOURCE_KEY_PREFIX = "x-amz-copy-source-server-side-encryption-customer-";

    public static final String COPY_RANGE = "x-amz-copy-source-range";
    /** The expected size of a completed multipart upload. */
    public static final String OBJECT_SIZE = "x-amz-mp-object-size";
    /** The header that lists the attributes that GetObjectAttributes should return. */
    public static final String ATTRIBUTES = "x-amz-object-attributes";

    public static final String MAX_PARTS = "x-amz-max-parts";
    public static final String PART_MARKER = "x-amz-part-number-marker";

    public static final String META_PREFIX = "x-amz-meta-";
    public static final String CHECKSUM_PREFIX = "x-amz-checksum-";

    private static final String PREFIX = "x-amz-";

    /** Preconditions that a presigned URL can include, for example to prevent an upload from overwriting an object. */
    private static final Set<String> CONDITIONS =
            Set.of("if-match", "if-none-match", "if-modified-since", "if-unmodified-since");

    private static final Set<String> SUPPORTED = Set.of(
            "x-amz-acl",
            "x-amz-algorithm",
            OBJECT_LOCK,
            BYPASS,
            LOCK_MODE,
            LOCK_UNTIL,
            LOCK_HOLD,
            "x-amz-content-sha256",
            "x-amz-copy-source",
            "x-amz-copy-source-if-match",
            "x-amz-copy-source-if-modified-since",
            "x-amz-copy-source-if-none-match",
            "x-amz-copy-source-if-unmodified-since",
            COPY_RANGE,
            "x-amz-credential",
            "x-amz-date",
            "x-amz-decoded-content-length",
            "x-amz-expected-bucket-owner",
            "x-amz-expires",
            ReplicaHeader.NAME,
            MAX_PARTS,
            "x-amz-metadata-directive",
            OBJECT_SIZE,
            ATTRIBUTES,
            "x-amz-object-ownership",
            PART_MARKER,
            "x-amz-sdk-checksum-algorithm",
            ENCRYPTION,
            KMS_KEY,
            KMS_CONTEXT,
            "x-amz-signature",
            "x-amz-signedheaders",
            "x-amz-source-expected-bucket-owner",
            STORAGE_CLASS,
            "x-amz-tagging",
            "x-amz-tagging-directive",
            "x-amz-trailer",
            REDIRECT,
            SKIP_VALIDATION,
            TRANSITION_SIZE);

    private static final List<String> SUPPORTED_PREFIXES =
            List.of(META_PREFIX, CHECKSUM_PREFIX, "x-amz-grant-", CUSTOMER_KEY_PREFIX, SOURCE_KEY_PREFIX);

    /**
     * Headers that are safe to ignore, regardless of their value. Some concern features that Flare lacks (MFA, billing
     * and optional object attributes), and others identify a client or proxy. With {@code x-amz-te}, the AWS SDK for
     * Java asks for an MD5 at the end of a GET response, but servers are free to ignore that request.
     */
    private static final Set<String> HARMLESS = Set.of(
            // Only RenameObject uses the token.
            RenameSource.TOKEN,
            "x-amz-cf-id",
            "x-amz-confirm-remove-self-bucket-access",
            "x-amz-mfa",
            "x-amz-optional-object-attributes",
            "x-amz-request-payer",
            "x-amz-te",
            "x-amz-user-agent");

    /**
     * Response headers. They are accepted in requests because s3cmd sends back every header of a HEAD response when it
     * modifies metadata.
     */
    private static final Set<String> RESPONSE_HEADERS = Set.of(
            "x-amz-access-point-alias",
            "x-amz-bucket-arn",
            "x-amz-bucket-region",
            "x-amz-delete-marker",
            "x-amz-expiration",
            "x-amz-id-2",
            "x-amz-missing-meta",
            "x-amz-mp-parts-count",
            "x-amz-replication-status",
            "x-amz-request-charged",
            "x-amz-request-id",
            "x-amz-restore",
            "x-amz-tagging-count",
            "x-amz-version-id");

    /** Headers that are accepted only with these lower-case values, which request the default behavior. */
    private static final Map<String, Set<String>> DEFAULT_VALUES = Map.of(
            // The AWS SDK for C++ sends this header with every request. S3 has only one API version.
            "x-amz-api-version", Set.of("2006-03-01"),
            // Flare has no object annotations, but AWS CLI 2 and minio-go each send one of these two headers.
            "x-amz-object-annotation-directive", Set.of("copy", "exclude"),
            "x-amz-annotation-directive", Set.of("copy", "exclude"),
            "x-amz-bucket-namespace", Set.of("global"),
            "x-amz-object-lock-event-hold", Set.of("off"),
            // Bucket keys only save calls to an external key service, which Flare does not use.
            "x-amz-server-side-encryption-bucket-key-enabled", Set.of("false", "true"));

    /** Headers that are ignored if they are blank, because some clients send blank headers for unset options. */
    private static final Set<String> IGNORED_IF_BLANK = Set.of(
            "x-amz-acl",
            "x-amz-grant-full-control",
            "x-amz-grant-read",
            "x-amz-grant-read-acp",
            "x-amz-grant-write",
            "x-amz-grant-write-acp",
            "x-amz-metadata-directive",
            LOCK_HOLD,
            LOCK_MODE,
            LOCK_UNTIL,
            "x-amz-object-ownership",
            "x-amz-request-payer",
            "x-amz-sdk-checksum-algorithm",
            SECURITY_TOKEN,
            ENCRYPTION,
            KMS_KEY,
            KMS_CONTEXT,
            STORAGE_CLASS,
            "x-amz-tagging",
            "x-amz-tagging-directive",
            REDIRECT);

    private static final Map<String, String> ADVICE = Map.of(
            ENCRYPTION,
            "Use only the headers of SSE-S3, SSE-KMS or SSE-C",
            "x-amz-object-lock-event",
            "Event holds are not supported. Use a legal hold",
            "x-amz-write-offset",
            "Appending to objects is not supported. Use a multipart upload with UploadPartCopy");

    private HeaderList() {}

    public static boolean isAmzHeader(String name) {
        return name.toLowerCase(Locale.ROOT).startsWith(PREFIX);
    }

    /** Returns true for a conditional header such as If-Match. Conditions on a copy source are not included. */
    public static boolean isCondition(String name) {
        return CONDITIONS.contains(name.toLowerCase(Locale.ROOT));
    }

    /** Returns true if a query parameter stands for a header, as in presigned URLs. */
    public static boolean isHeader(String parameter) {
        return isAmzHeader(parameter) || isCondition(parameter);
    }

    /** @param name the header name in lower case */
    static boolean isAccepted(String name, String value) {
        return SUPPORTED.contains(name)
                || RenameSource.HEADERS.contains(name)
                || HARMLESS.contains(name)
                || RESPONSE_HEADERS.contains(name)
                || DEFAULT_VALUES
                        .getOrDefault(name, Set.of())
                        .contains(value.strip().toLowerCase(Locale.ROOT))
                || SUPPORTED_PREFIXES.stream().anyMatch(name::startsWith);
    }

    static String advice(String name) {
        return ADVICE.entrySet().stream()
                .filter(entry -> name.startsWith(entry.getKey()))
                .map(Map.Entry::getValue)
                .findFirst()
                .orElse("Remove it");
    }

    /** Removes the headers that have a blank value and are listed in {@link #IGNORED_IF_BLANK}. */
    public static Headers withoutBlank(Headers headers) {
        boolean all = true;
        for (String name : headers.names()) {
            all &= !isIgnoredBlank(name, headers);
        }
        return all ? headers : headers.only(name -> !isIgnoredBlank(name, headers));
    }

    private static boolean isIgnoredBlank(String name, Headers headers) {
        return IGNORED_IF_BLANK.contains(name)
                && headers.joined(name).filter(String::isBlank).isPresent();
    }
}
