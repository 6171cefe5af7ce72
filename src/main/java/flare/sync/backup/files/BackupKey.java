package flare.sync.backup.files;

import flare.util.Hashes;
import java.math.BigInteger;
import java.nio.ByteBuffer;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.PrivateKey;
import java.security.PublicKey;
import java.security.spec.NamedParameterSpec;
import java.security.spec.PKCS8EncodedKeySpec;
import java.security.spec.X509EncodedKeySpec;
import java.security.spec.XECPublicKeySpec;
import java.util.Base64;
import java.util.HexFormat;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import javax.crypto.KeyAgreement;
import javax.crypto.spec.SecretKeySpec;
import org.jspecify.annotations.Nullable;

/** An X25519 key that encrypts backups. Writing a backup needs only the public half. It never prints either half. */
public final class BackupKey {

    private static final String ALGORITHM = "X25519";
    private static final Pattern PEM =
            Pattern.compile("-----BEGIN (PRIVATE|PUBLIC) KEY-----([\\s\\w+/=]+)-----END \\1 KEY-----");

    /** The bytes that precede the raw key in its X.509 encoding. */
    private static final String PUBLIC_PREFIX = "302a300506032b656e032100";

    private static final int BASE_POINT = 9;

    private final PublicKey publicKey;
    private final @Nullable PrivateKey privateKey;

    private BackupKey(PublicKey publicKey, @Nullable PrivateKey privateKey) {
        this.publicKey = publicKey;
        this.privateKey = privateKey;
    }

    public static BackupKey generate() {
        try {
            KeyPair pair = KeyPairGenerator.getInstance(ALGORITHM).generateKeyPair();
            return new BackupKey(pair.getPublic(), pair.getPrivate());
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException(ALGORITHM + " is not available", e);
        }
    }

    /** Parses either half in PEM format. Throws {@link IllegalArgumentException} for any other text. */
    public static BackupKey parse(String pem) {
        Matcher found = PEM.matcher(pem);
        String problem = "expected an X25519 key in PEM format, as 'flare backup key' writes it";
        if (!found.find()) {
            throw new IllegalArgumentException(problem);
        }
        try {
            byte[] encoded = Base64.getMimeDecoder().decode(found.group(2));
            KeyFactory keys = KeyFactory.getInstance(ALGORITHM);
            if (found.group(1).equals("PUBLIC")) {
                return new BackupKey(keys.generatePublic(new X509EncodedKeySpec(encoded)), null);
            }
            PrivateKey secret = keys.generatePrivate(new PKCS8EncodedKeySpec(encoded));
            return new BackupKey(publicHalf(keys, secret), secret);
        } catch (GeneralSecurityException | IllegalArgumentException e) {
            throw new IllegalArgumentException(problem, e);
        }
    }

    /** The public key is the result of an agreement with the curve's base point (RFC 7748, section 6.1). */
    private static PublicKey publicHalf(KeyFactory keys, PrivateKey secret) throws GeneralSecurityException {
        KeyAgreement agreement = KeyAgreement.getInstance(ALGORITHM);
        agreement.init(secret);
        agreement.doPhase(
                keys.generatePublic(new XECPublicKeySpec(NamedParameterSpec.X25519, BigInteger.valueOf(BASE_POINT))),
                true);
        HexFormat hex = HexFormat.of();
        return keys.generatePublic(
                new X509EncodedKeySpec(hex.parseHex(PUBLIC_PREFIX + hex.formatHex(agreement.generateSecret()))));
    }

    public boolean hasPrivateHalf() {
        return privateKey != null;
    }

    public String publicPem() {
        return pem("PUBLIC", publicKey.getEncoded());
    }

    public String privatePem() {
        return pem("PRIVATE", privateKey().getEncoded());
    }

    private static String pem(String kind, byte[] encoded) {
        return "-----BEGIN " + kind + " KEY-----\n" + Base64.getEncoder().encodeToString(encoded) + "\n-----END " + kind
                + " KEY-----\n";
    }

    /** Identifies the key at the destination, which must not learn the public half because that could write backups. */
    public String fingerprint() {
        return HexFormat.of().formatHex(Hashes.sha256().digest(publicKey.getEncoded()), 0, Long.BYTES);
    }

    /** Returns the id of a metadata segment. The hash is keyed, so that the destination cannot test guesses. */
    public Item.Id idOf(byte[] segment) {
        return Item.Id.read(ByteBuffer.wrap(Hashes.mac(new SecretKeySpec(publicKey.getEncoded(), "HmacSHA256"))
                .doFinal(segment)));
    }

    PublicKey publicKey() {
        return publicKey;
    }

    PrivateKey privateKey() {
        return Objects.requireNonNull(privateKey, "Only the public half of the backup key is known");
    }
}
