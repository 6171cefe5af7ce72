package flare.http.token;

import flare.config.NodeSettings;
import flare.http.tls.NodeCertificate;
import flare.util.Hashes;
import flare.util.KeyWrap;
import flare.util.io.SecretFile;
import java.nio.charset.StandardCharsets;
import java.security.SecureRandom;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import javax.crypto.spec.SecretKeySpec;

/**
 * The secret that all processes of a cluster share. During a rotation there are several secrets: the first is used for
 * signing, and all are accepted. They can be replaced at run time. To prevent leaks, this class has no equals, toString
 * or getter.
 */
public final class ClusterSecret {

    /** The maximum number of accepted secrets. A rotation needs two. */
    static final int MAX_SECRETS = 8;

    private static final String ALGORITHM = "HmacSHA256";
    private static final String AES = "AES";
    private static final int RANDOM_BYTES = 32;
    private static final int FINGERPRINT_BYTES = 4;
    /** Of the secrets with 32 random hexadecimal digits, fewer than one in ten million have fewer different digits. */
    private static final int MIN_DIFFERENT_CHARACTERS = 8;

    private static final int MAX_REPEATED_LENGTH = 12;

    /** One secret. The previous release signs with the line as it is written, so a form with a byte order mark is accepted too. */
    private record Key(SecretKeySpec clean, List<SecretKeySpec> accepted) {

        static Key of(String line) {
            String clean = SecretFile.clean(line);
            return new Key(
                    spec(clean),
                    Stream.of(clean, line, SecretFile.BYTE_ORDER_MARK + clean)
                            .distinct()
                            .map(Key::spec)
                            .toList());
        }

        private static SecretKeySpec spec(String text) {
            return new SecretKeySpec(text.getBytes(StandardCharsets.UTF_8), ALGORITHM);
        }
    }

    /** The accepted secrets. The list is never empty, and its first secret is used for signing. */
    private volatile List<Key> keys;

    private volatile boolean rejectsPatterns;

    private ClusterSecret(List<Key> keys) {
        this.keys = keys;
    }

    /**
     * Parses one secret per line. The first secret is used for signing. Throws {@link IllegalArgumentException} if a
     * secret is too short. The exception message does not include the secret.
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
                        + (keys.isEmpty() ? "" : " on line " + (keys.size() + 1)) + ", but needs at least "
                        + NodeSettings.MIN_SECRET.bytes() + " random bytes");
            }
            keys.add(Key.of(line));
        }
        if (keys.isEmpty() || keys.size() > MAX_SECRETS) {
            throw new IllegalArgumentException(
                    "found " + keys.size() + " cluster secrets; expected 1 to " + MAX_SECRETS + ", one per line");
        }
        return List.copyOf(keys);
    }

    /** Replaces the secrets. If the text is invalid, throws {@link IllegalArgumentException} and changes nothing. */
    void replace(String text) {
        List<Key> parsed = parse(text);
        if (rejectsPatterns) {
            parsed.forEach(ClusterSecret::requireNoPattern);
        }
        keys = parsed;
    }

    /**
     * Throws {@link IllegalArgumentException} if a secret is obviously not random, and applies the same check to later
     * replacements. A secret that passes may still be guessable.
     */
    public void rejectPatterns() {
        rejectsPatterns = true;
        keys.forEach(ClusterSecret::requireNoPattern);
    }

    private static void requireNoPattern(Key key) {
        String text = new String(key.clean().getEncoded(), StandardCharsets.UTF_8);
        boolean repeats = IntStream.rangeClosed(1, Math.min(MAX_REPEATED_LENGTH, text.length() / 2))
                .anyMatch(length -> text.startsWith(text.substring(length)));
        if (repeats || text.codePoints().distinct().count() < MIN_DIFFERENT_CHARACTERS) {
            throw new IllegalArgumentException("the cluster secret is easy to guess, because it "
                    + (repeats ? "repeats a short text" : "has too few different characters")
                    + "; create a random one with 'openssl rand -hex 32'");
        }
    }

    /** Generates a new secret. Store it in a file that only its owner can read. */
    public static String randomText(SecureRandom random) {
        byte[] bytes = new byte[RANDOM_BYTES];
        random.nextBytes(bytes);
        return HexFormat.of().formatHex(bytes);
    }

    /** Returns a short hash of each secret, in order, so that operators can compare secrets without revealing them. */
    public List<String> fingerprints() {
        return keys.stream().map(ClusterSecret::fingerprint).toList();
    }

    private static String fingerprint(Key key) {
        return HexFormat.of().formatHex(sign(key.clean(), "flare-fingerprint-v1"), 0, FINGERPRINT_BYTES);
    }

    /** Returns a keyed hash of the value for each secret, so that processes can compare values without revealing them. */
    public List<String> fingerprintsOf(String value) {
        return keys.stream()
                .map(key ->
                        HexFormat.of().formatHex(sign(key.clean(), "flare-setting-v1\n" + value), 0, FINGERPRINT_BYTES))
                .toList();
    }

    /** Returns the seed of a certificate authority for each secret, in order. */
    public List<NodeCertificate.Seed> authoritySeeds() {
        return keys.stream()
                .map(key -> new NodeCertificate.Seed(fingerprint(key), sign(key.clean(), "flare-nodes-ca-v1")))
                .toList();
    }

    /** Returns an admin token for each secret, in order. A token does not reveal its secret. */
    public List<String> adminTokens() {
        return keys.stream()
                .map(key -> HexFormat.of().formatHex(sign(key.clean(), "flare-admin-token-v1")))
                .toList();
    }

    byte[] sign(String message) {
        return sign(keys.get(0).clean(), message);
    }

    /** Returns true if the message's signature under one of the accepted secrets matches. */
    boolean isSigned(String message, Predicate<byte[]> matches) {
        for (Key key : keys) {
            for (SecretKeySpec accepted : key.accepted()) {
                if (matches.test(sign(accepted, message))) {
                    return true;
                }
            }
        }
        return false;
    }

    private Stream<SecretKeySpec> acceptedKeys() {
        return keys.stream().flatMap(key -> key.accepted().stream());
    }

    /** Encrypts a key for another process of the cluster with AES key wrap (RFC 3394). */
    public byte[] wrap(byte[] key) {
        return KeyWrap.wrap(wrapping(keys.get(0).clean()), key);
    }

    /** Decrypts a wrapped key, or returns empty if none of the accepted secrets wrapped it. */
    public Optional<byte[]> unwrap(byte[] wrapped) {
        return acceptedKeys()
                .flatMap(secret -> KeyWrap.unwrap(wrapping(secret), wrapped).stream())
                .findFirst();
    }

    private static SecretKeySpec wrapping(SecretKeySpec secret) {
        return new SecretKeySpec(sign(secret, "flare-wrap-v1"), AES);
    }

    private static byte[] sign(SecretKeySpec key, String message) {
        return Hashes.mac(key).doFinal(message.getBytes(StandardCharsets.UTF_8));
    }
}
