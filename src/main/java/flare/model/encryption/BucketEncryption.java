package flare.model.encryption;

import java.nio.charset.StandardCharsets;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Reads a bucket's stored encryption configuration, for the layers that have no XML parser. */
public final class BucketEncryption {

    /** The encryption type of customer-provided keys, as S3 names it. */
    public static final String CUSTOMER_KEYS = "SSE-C";

    private static final Pattern KEY_ID = Pattern.compile("<KMSMasterKeyID>([^<]*)<");

    private BucketEncryption() {}

    /** Returns the key if the default is SSE-KMS. A key id has no characters that XML escapes. */
    public static Optional<KmsKey> kmsKey(byte[] storedDocument) {
        String text = new String(storedDocument, StandardCharsets.UTF_8);
        if (!text.contains("<SSEAlgorithm>" + KmsKey.ALGORITHM + "<")) {
            return Optional.empty();
        }
        Matcher id = KEY_ID.matcher(text);
        return Optional.of(id.find() ? new KmsKey(id.group(1), "") : KmsKey.DEFAULT);
    }

    /**
     * Returns true if the configuration blocks SSE-C. A substring search is reliable, because Flare generates the
     * stored document and it contains no comments or free text.
     */
    public static boolean blocksCustomerKeys(byte[] storedDocument) {
        return new String(storedDocument, StandardCharsets.UTF_8)
                .contains("<EncryptionType>" + CUSTOMER_KEYS + "</EncryptionType>");
    }

    /** Adds the block of SSE-C to a generated document. */
    public static String withCustomerKeysBlocked(String document) {
        return document.replaceAll("<BlockedEncryptionTypes>.*</BlockedEncryptionTypes>", "")
                .replace(
                        "</Rule>",
                        "<BlockedEncryptionTypes><EncryptionType>" + CUSTOMER_KEYS
                                + "</EncryptionType></BlockedEncryptionTypes></Rule>");
    }
}
