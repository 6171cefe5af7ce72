package flare.http.tls;

import java.io.ByteArrayOutputStream;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.PrivateKey;
import java.security.PublicKey;
import java.security.Signature;
import java.security.spec.PKCS8EncodedKeySpec;
import java.util.Arrays;
import java.util.List;

/**
 * Reads a certificate's private key in PKCS#8, PKCS#1 (RSA) or SEC 1 (EC) format. Java reads only PKCS#8, so the two
 * older formats are converted by adding the algorithm identifier from the certificate.
 */
final class PrivateKeyFile {

    private static final String PKCS8 = "PRIVATE KEY";
    private static final String ENCRYPTED = "ENCRYPTED PRIVATE KEY";
    private static final List<String> OLDER = List.of("RSA PRIVATE KEY", "EC PRIVATE KEY");

    private static final byte SEQUENCE = 0x30;
    private static final byte OCTETS = 0x04;
    private static final byte[] VERSION_0 = {0x02, 0x01, 0x00};
    private static final byte[] PROBE = {1, 2, 3, 4};

    private PrivateKeyFile() {}

    /** Throws {@link InvalidCertificateException} if the key is invalid or does not match the certificate. */
    static PrivateKey read(PemFile file, PublicKey publicKey) {
        if (!file.all(ENCRYPTED).isEmpty()) {
            throw new InvalidCertificateException(
                    file.path(), "the key is encrypted; decrypt it with 'openssl pkey -in FILE -out OTHER'", null);
        }
        try {
            byte[] encoded = pkcs8(file, publicKey);
            PrivateKey key =
                    KeyFactory.getInstance(publicKey.getAlgorithm()).generatePrivate(new PKCS8EncodedKeySpec(encoded));
            if (!isKeyPair(key, publicKey)) {
                throw new InvalidCertificateException(file.path(), "the key does not match the certificate", null);
            }
            return key;
        } catch (GeneralSecurityException e) {
            throw new InvalidCertificateException(
                    file.path(),
                    "the key is corrupt or does not match the certificate's " + publicKey.getAlgorithm() + " key",
                    e);
        }
    }

    private static byte[] pkcs8(PemFile file, PublicKey publicKey) {
        List<byte[]> keys = file.all(PKCS8);
        if (!keys.isEmpty()) {
            return keys.get(0);
        }
        for (String label : OLDER) {
            List<byte[]> older = file.all(label);
            if (!older.isEmpty()) {
                return der(SEQUENCE, VERSION_0, algorithmIdentifier(publicKey.getEncoded()), der(OCTETS, older.get(0)));
            }
        }
        throw new InvalidCertificateException(
                file.path(),
                "no private key found (-----BEGIN PRIVATE KEY-----, RSA PRIVATE KEY or EC PRIVATE KEY)",
                null);
    }

    private static boolean isKeyPair(PrivateKey key, PublicKey certified) throws GeneralSecurityException {
        Signature signature = Signature.getInstance(
                switch (certified.getAlgorithm()) {
                    case "RSA" -> "SHA256withRSA";
                    case "RSASSA-PSS" -> "RSASSA-PSS";
                    case "EC" -> "SHA256withECDSA";
                    default -> certified.getAlgorithm();
                });
        signature.initSign(key);
        signature.update(PROBE);
        byte[] signed = signature.sign();
        signature.initVerify(certified);
        signature.update(PROBE);
        return signature.verify(signed);
    }

    /** Returns the algorithm and curve, the first element of a SubjectPublicKeyInfo (RFC 5280 section 4.1). */
    private static byte[] algorithmIdentifier(byte[] publicKey) {
        int start = contentOf(publicKey, 0);
        int content = contentOf(publicKey, start);
        return Arrays.copyOfRange(publicKey, start, content + length(publicKey, start));
    }

    private static int contentOf(byte[] der, int at) {
        int first = der[at + 1] & 0xFF;
        return at + 2 + (first < 0x80 ? 0 : first & 0x7F);
    }

    private static int length(byte[] der, int at) {
        int first = der[at + 1] & 0xFF;
        if (first < 0x80) {
            return first;
        }
        int length = 0;
        for (int i = 0; i < (first & 0x7F); i++) {
            length = length << 8 | (der[at + 2 + i] & 0xFF);
        }
        return length;
    }

    private static byte[] der(byte tag, byte[]... parts) {
        ByteArrayOutputStream content = new ByteArrayOutputStream();
        for (byte[] part : parts) {
            content.writeBytes(part);
        }
        ByteArrayOutputStream all = new ByteArrayOutputStream();
        all.write(tag);
        // DER requires the shortest length encoding. Three bytes are enough for any key.
        int size = content.size();
        int lengthBytes = size < 0x80 ? 0 : size < 0x100 ? 1 : size < 0x10000 ? 2 : 3;
        all.write(lengthBytes == 0 ? size : 0x80 | lengthBytes);
        for (int i = lengthBytes - 1; i >= 0; i--) {
            all.write(size >> (Byte.SIZE * i));
        }
        all.writeBytes(content.toByteArray());
        return all.toByteArray();
    }
}
