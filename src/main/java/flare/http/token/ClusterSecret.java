package flare.http.token;

import flare.config.NodeSettings;
import flare.io.SecretFile;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.InvalidKeyException;
import java.security.SecureRandom;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import javax.crypto.Cipher;
import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;

/**
 * What all processes of a cluster share: the secret that signs, and others that are accepted beside it while the cluster
 * goes from one to the next. It may be replaced while it is in use. Never shown: no equals, no toString, no way to read it
 * back.
 */
public final class ClusterSecret {

    /** To go from one to another takes two. */
    static final int MAX_SECRETS = 8;

    private static final String ALGORITHM = "HmacSHA256";
    private static final String AES = "AES";
    private static final String WRAP = "AESWrap";
    private static final int RANDOM_BYTES = 32;
    private static final int FINGERPRINT_BYTES = 4;

    /**
     * One secret. Older versions treat a byte order mark as part of the secret, and must understand this one during a rolling
     * upgrade. So a secret signs as it was written, and is accepted both with and without a mark.
     */
    private record Key(SecretKeySpec written, SecretKeySpec clean, List<SecretKeySpec> accepted) {

        static Key of(String line) {
            String clean = SecretFile.clean(line);
            return new Key(
                    spec(line),
                    spec(clean),
                    Stream.of(line, clean, SecretFile.BYTE_ORDER_MARK + clean)
                            .distinct()
                            .map(Key::spec)
                            .toList());
        }

        private static SecretKeySpec spec(String text) {
            return new SecretKeySpec(text.getBytes(StandardCharsets.UTF_8), ALGORITHM);
        }
    }

    /** The first signs; never empty. */
    private volatile List<Key> keys;

    private ClusterSecret(List<Key> keys) {
        this.keys = keys;
    }

    /**
     * Throws {@link IllegalArgumentException} for a secret short enough to be guessed; the message does not hold it.
     *
     * @param text a secret on each line: the first signs, all are accepted
     */
    public static ClusterSecret of(String text) {
        return new ClusterSecret(parse(text));
    }

    private static List<Key> parse(String text) {
        List<Key> keys = new ArrayList<>();
        for (String line : text.lines().map(String::strip).toList()) {
            if (SecretFile.clean(line).isEmpty()) {
                continue;
            }
            byte[] bytes = line.getBytes(StandardCharsets.UTF_8);
            if (bytes.length < NodeSettings.MIN_SECRET.bytes()) {
                throw new IllegalArgumentException("the cluster secret has " + bytes.length + " bytes"
                        + (keys.isEmpty() ? "" : " on line " + (keys.size() + 1)) + ": at least "
                        + NodeSettings.MIN_SECRET.bytes() + " random ones are allowed");
            }
            keys.add(Key.of(line));
        }
        if (keys.isEmpty() || keys.size() > MAX_SECRETS) {
            throw new IllegalArgumentException(
                    "there are " + keys.size() + " cluster secrets, one a line: 1 to " + MAX_SECRETS + " are allowed");
        }
        return List.copyOf(keys);
    }

    /** From now on other ones sign and are accepted; refuses as {@link #of} and then changes nothing. */
    void replace(String text) {
        keys = parse(text);
    }

    /** Text for a new secret, to be written to a file that only its owner reads. */
    public static String randomText(SecureRandom random) {
        byte[] bytes = new byte[RANDOM_BYTES];
        random.nextBytes(bytes);
        return HexFormat.of().formatHex(bytes);
    }

    /**
     * Of each secret in its order, what shows that two processes have the same and tells nothing else of it: the beginning of
     * what it signs.
     */
    public List<String> fingerprints() {
        return keys.stream()
                .map(key -> HexFormat.of().formatHex(sign(key.clean(), "flare-fingerprint-v1"), 0, FINGERPRINT_BYTES))
                .toList();
    }

    byte[] sign(String message) {
        return sign(keys.get(0).written(), message);
    }

    /** What the message's signature may be: under each secret that is accepted. */
    List<byte[]> accepted(String message) {
        return acceptedKeys().map(key -> sign(key, message)).toList();
    }

    private Stream<SecretKeySpec> acceptedKeys() {
        return keys.stream().flatMap(key -> key.accepted().stream());
    }

    /** A key for another process of the cluster, by AES key wrap (RFC 3394). */
    public byte[] wrap(byte[] key) {
        try {
            Cipher cipher = Cipher.getInstance(WRAP);
            cipher.init(Cipher.WRAP_MODE, wrapping(keys.get(0).written()));
            return cipher.wrap(new SecretKeySpec(key, AES));
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("every JDK has " + WRAP, e);
        }
    }

    /** Empty for what was wrapped under no secret that is accepted. */
    public Optional<byte[]> unwrap(byte[] wrapped) {
        return acceptedKeys().flatMap(secret -> unwrapped(secret, wrapped)).findFirst();
    }

    private static Stream<byte[]> unwrapped(SecretKeySpec secret, byte[] wrapped) {
        try {
            Cipher cipher = Cipher.getInstance(WRAP);
            cipher.init(Cipher.UNWRAP_MODE, wrapping(secret));
            return Stream.of(cipher.unwrap(wrapped, AES, Cipher.SECRET_KEY).getEncoded());
        } catch (InvalidKeyException other) {
            return Stream.empty();
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("every JDK has " + WRAP, e);
        }
    }

    private static SecretKeySpec wrapping(SecretKeySpec secret) {
        return new SecretKeySpec(sign(secret, "flare-wrap-v1"), AES);
    }

    private static byte[] sign(SecretKeySpec key, String message) {
        try {
            Mac mac = Mac.getInstance(ALGORITHM);
            mac.init(key);
            return mac.doFinal(message.getBytes(StandardCharsets.UTF_8));
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("every JDK has " + ALGORITHM, e);
        }
    }
}
