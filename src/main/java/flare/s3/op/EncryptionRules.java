package flare.s3.op;

import flare.model.Fault;
import flare.model.FlareException;
import flare.model.encryption.BucketEncryption;
import flare.model.encryption.KmsKey;
import flare.s3.wire.EncryptionHeaders;
import flare.s3.wire.XmlWriter;
import flare.util.xml.XmlElement;
import java.util.List;
import java.util.Locale;
import java.util.Optional;

/**
 * A bucket's encryption configuration. Every valid configuration makes SSE-S3 or SSE-KMS the default for new objects,
 * and it may also block SSE-C. {@code BucketKeyEnabled} has no effect without an external key service. It is stored anyway,
 * because tools such as Terraform expect to read back the value that they wrote.
 */
public final class EncryptionRules {

    private static final String ROOT = "ServerSideEncryptionConfiguration";
    private static final String BY_DEFAULT = "ApplyServerSideEncryptionByDefault";
    private static final String BUCKET_KEY = "BucketKeyEnabled";
    private static final String BLOCKED = "BlockedEncryptionTypes";
    private static final String TYPE = "EncryptionType";
    private static final String AES256 = "AES256";
    private static final List<String> BLOCKED_TYPES = List.of("NONE", BucketEncryption.CUSTOMER_KEYS);

    private EncryptionRules() {}

    /** Returns the document to store, or throws {@link FlareException}. As in S3, its key need not exist yet. */
    static byte[] parse(byte[] document) {
        XmlElement root = XmlElement.parse(document, ROOT).allowOnly("Rule");
        XmlElement rule = root.only("Rule").allowOnly(BY_DEFAULT, BUCKET_KEY, BLOCKED);
        List<String> blocked =
                rule.child(BLOCKED).map(EncryptionRules::blockedTypes).orElse(List.of());
        // As in S3, a rule that lists blocked encryption types may omit the default encryption, which is then SSE-S3.
        Optional<KmsKey> kms = blocked.isEmpty() || rule.child(BY_DEFAULT).isPresent()
                ? parseDefault(rule.only(BY_DEFAULT))
                : Optional.empty();
        return document(
                kms, rule.child(BUCKET_KEY).map(EncryptionRules::isEnabled).orElse(false), blocked);
    }

    /** Returns the key for SSE-KMS, or empty for SSE-S3. */
    private static Optional<KmsKey> parseDefault(XmlElement byDefault) {
        byDefault.allowOnly("SSEAlgorithm", "KMSMasterKeyID");
        String algorithm = byDefault.value("SSEAlgorithm");
        if (!List.of(AES256, "aws:kms", "aws:kms:dsse").contains(algorithm)) {
            throw XmlElement.malformed("SSEAlgorithm must be AES256 or aws:kms, but is '" + algorithm + "'");
        }
        EncryptionHeaders.requireKnown(algorithm);
        if (algorithm.equals(KmsKey.ALGORITHM)) {
            String id = byDefault.optionalValue("KMSMasterKeyID").orElse("").strip();
            return Optional.of(FlareException.validated(() -> new KmsKey(id, "")));
        }
        if (byDefault.child("KMSMasterKeyID").isPresent()) {
            throw new FlareException(
                    Fault.INVALID_ARGUMENT,
                    "KMSMasterKeyID requires the algorithm aws:kms and cannot be used with " + AES256);
        }
        return Optional.empty();
    }

    private static List<String> blockedTypes(XmlElement blocked) {
        List<String> types = blocked.allowOnly(TYPE).children().stream()
                .map(type -> type.text().strip())
                .distinct()
                .toList();
        if (types.size() > 1 || !BLOCKED_TYPES.containsAll(types)) {
            throw XmlElement.malformed(
                    BLOCKED + " must be either " + String.join(" or ", BLOCKED_TYPES) + ", but is " + types);
        }
        return types;
    }

    private static boolean isEnabled(XmlElement bucketKey) {
        String text = bucketKey.text().strip();
        return switch (text.toLowerCase(Locale.ROOT)) {
            case "true", "1" -> true;
            case "false", "0", "" -> false;
            default -> throw XmlElement.malformed(BUCKET_KEY + " must be true or false, but is '" + text + "'");
        };
    }

    /** Returns the configuration for a new bucket that has default encryption enabled. */
    public static byte[] document() {
        return document(Optional.empty(), false, List.of());
    }

    private static byte[] document(Optional<KmsKey> kms, boolean bucketKey, List<String> blocked) {
        return XmlWriter.document(ROOT, out -> {
            out.open("Rule");
            out.open(BY_DEFAULT);
            out.element("SSEAlgorithm", kms.isPresent() ? KmsKey.ALGORITHM : AES256);
            kms.filter(key -> !key.id().isEmpty()).ifPresent(key -> out.element("KMSMasterKeyID", key.id()));
            out.close();
            out.element(BUCKET_KEY, Boolean.toString(bucketKey));
            if (!blocked.isEmpty()) {
                out.open(BLOCKED);
                blocked.forEach(type -> out.element(TYPE, type));
                out.close();
            }
            out.close();
        });
    }
}
