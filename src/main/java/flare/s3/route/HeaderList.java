package flare.s3.route;

import flare.http.Headers;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;

/**
 * What Flare makes of the {@code x-amz-*} headers that S3's API has, and of those that SDKs and proxies send beside them. Taken is
 * what something here acts on, what changes nothing, and what asks for what is so anyway. Every other header asks for something
 * that would not happen, or may do so.
 */
public final class HeaderList {

    public static final String STORAGE_CLASS = "x-amz-storage-class";
    /** Where a static website sends whoever asks for the object; kept and told, since Flare serves no websites. */
    public static final String REDIRECT = "x-amz-website-redirect-location";

    public static final String OBJECT_LOCK = "x-amz-bucket-object-lock-enabled";
    public static final String LOCK_MODE = "x-amz-object-lock-mode";
    public static final String LOCK_UNTIL = "x-amz-object-lock-retain-until-date";
    public static final String LOCK_HOLD = "x-amz-object-lock-legal-hold";
    /** Asks for a retention in governance mode to be passed over. */
    public static final String BYPASS = "x-amz-bypass-governance-retention";

    /** Of a bucket's lifecycle rules: from which size on objects change their storage class. */
    public static final String TRANSITION_SIZE = "x-amz-transition-default-minimum-object-size";

    /** Asks for encryption with a key of the cluster's. */
    public static final String ENCRYPTION = "x-amz-server-side-encryption";

    public static final String KMS_KEY = "x-amz-server-side-encryption-aws-kms-key-id";
    public static final String KMS_CONTEXT = "x-amz-server-side-encryption-context";
    /** Three headers that give a key of the client's: algorithm, key, key-md5. */
    public static final String CUSTOMER_KEY_PREFIX = "x-amz-server-side-encryption-customer-";

    public static final String SOURCE_KEY_PREFIX = "x-amz-copy-source-server-side-encryption-customer-";

    public static final String COPY_RANGE = "x-amz-copy-source-range";
    /** What a completed upload's length must be. */
    public static final String OBJECT_SIZE = "x-amz-mp-object-size";
    /** Which attributes are asked for, and of its parts how many, behind which. */
    public static final String ATTRIBUTES = "x-amz-object-attributes";

    public static final String MAX_PARTS = "x-amz-max-parts";
    public static final String PART_MARKER = "x-amz-part-number-marker";

    public static final String META_PREFIX = "x-amz-meta-";
    public static final String CHECKSUM_PREFIX = "x-amz-checksum-";

    private static final String PREFIX = "x-amz-";

    /** Signed into the URL of an upload, {@code If-None-Match} lets it be used once. */
    private static final Set<String> CONDITIONS =
            Set.of("if-match", "if-none-match", "if-modified-since", "if-unmodified-since");

    /** Acted on by the signature, the body, or the operations that have them. */
    private static final Set<String> ACTED_ON = Set.of(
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
            TRANSITION_SIZE);

    private static final List<String> ACTED_ON_PREFIXES =
            List.of(META_PREFIX, CHECKSUM_PREFIX, "x-amz-grant-", CUSTOMER_KEY_PREFIX, SOURCE_KEY_PREFIX);

    /**
     * Change nothing, whatever they say: leave to pass over MFA where there is none, to pay where nobody is billed, or to
     * be told what no object has; and what agents and proxies say of themselves. {@code x-amz-te} offers to take an MD5 behind the
     * bytes of a GET, as the AWS SDK for Java does with every one; an answer without x-amz-transfer-encoding has none.
     */
    private static final Set<String> HARMLESS = Set.of(
            "x-amz-cf-id",
            "x-amz-confirm-remove-self-bucket-access",
            "x-amz-mfa",
            "x-amz-optional-object-attributes",
            "x-amz-request-payer",
            "x-amz-te",
            "x-amz-user-agent");

    /** Told by answers. s3cmd sends back all that a HEAD told when it changes an object's metadata. */
    private static final Set<String> TOLD = Set.of(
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

    /** Ask for what is so anyway with these values, in lower case, and for something else with any other. */
    private static final Map<String, Set<String>> SO_ANYWAY = Map.of(
            // AWS's SDK for C++ names the only version there is with every request.
            "x-amz-api-version", Set.of("2006-03-01"),
            // No object has annotations; AWS CLI 2 asks with each copy to leave them out, minio-go by the second name.
            "x-amz-object-annotation-directive", Set.of("copy", "exclude"),
            "x-amz-annotation-directive", Set.of("copy", "exclude"),
            "x-amz-bucket-namespace", Set.of("global"),
            "x-amz-object-lock-event-hold", Set.of("off"),
            // Bucket keys concern only KMS keys, which are rejected.
            "x-amz-server-side-encryption-bucket-key-enabled", Set.of("false", "true"));

    /** Without a value they say nothing: programs set them from a setting that is empty. Conditions and checksums are not among them. */
    private static final Set<String> NOTHING_IF_BLANK = Set.of(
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
            ENCRYPTION,
            KMS_KEY,
            KMS_CONTEXT,
            STORAGE_CLASS,
            "x-amz-tagging",
            "x-amz-tagging-directive",
            REDIRECT);

    /** What to do about headers that ask for what Flare does not do, by how their names begin. */
    private static final Map<String, String> WAYS_OUT = Map.of(
            ENCRYPTION,
            "keys of a KMS are not there. Ask for AES256 alone",
            "x-amz-object-lock-event",
            "locks have no event holds. Use a legal hold",
            "x-amz-write-offset",
            "nothing is appended to objects. Use a multipart upload with UploadPartCopy");

    private HeaderList() {}

    public static boolean isOfAmazon(String name) {
        return name.toLowerCase(Locale.ROOT).startsWith(PREFIX);
    }

    /** Of an object or of a copy's target. */
    public static boolean isCondition(String name) {
        return CONDITIONS.contains(name.toLowerCase(Locale.ROOT));
    }

    /**
     * Whether a query parameter is what could also be a header: those of the signature, and what SDKs sign into the query
     * so that whoever has a URL need not send it.
     */
    public static boolean isHeader(String parameter) {
        return isOfAmazon(parameter) || isCondition(parameter);
    }

    /** @param name in lower case */
    static boolean isTaken(String name, String value) {
        return ACTED_ON.contains(name)
                || HARMLESS.contains(name)
                || TOLD.contains(name)
                || SO_ANYWAY.getOrDefault(name, Set.of()).contains(value.strip().toLowerCase(Locale.ROOT))
                || ACTED_ON_PREFIXES.stream().anyMatch(name::startsWith);
    }

    static String wayOut(String name) {
        return WAYS_OUT.entrySet().stream()
                .filter(entry -> name.startsWith(entry.getKey()))
                .map(Map.Entry::getValue)
                .findFirst()
                .orElse("leave it out");
    }

    /** The headers without those that say nothing. */
    public static Headers saying(Headers headers) {
        boolean all = true;
        for (String name : headers.names()) {
            all &= !saysNothing(name, headers);
        }
        return all ? headers : headers.only(name -> !saysNothing(name, headers));
    }

    private static boolean saysNothing(String name, Headers headers) {
        return NOTHING_IF_BLANK.contains(name)
                && headers.joined(name).filter(String::isBlank).isPresent();
    }
}
