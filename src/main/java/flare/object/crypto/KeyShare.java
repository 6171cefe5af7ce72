package flare.object.crypto;

import java.nio.charset.StandardCharsets;
import java.util.Collection;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A Shamir share of a file key. Any two shares with different numbers give the key, and one alone does not. The
 * polynomial is derived from the key, so a share that is created years later still combines with the first ones.
 *
 * @param fingerprint identifies the key, and serves as the checksum of a combination
 * @param value the share in hexadecimal
 */
record KeyShare(String fingerprint, int number, String value) {

    static final int NEEDED = Shamir.THRESHOLD;
    static final int MAX_NUMBER = 255;

    private static final String HEADING = """
            # A share of the encryption key of this Flare cluster. The shares of any two disks give the key.
            # This file is not a backup of the key. To create one, run 'flare encryption export-key'.
            """;
    private static final String VERSION = "v1";
    private static final Pattern LINE = Pattern.compile(VERSION + " ([0-9a-f]{16}) ([1-9][0-9]{0,2}) ([0-9a-f]{64})");

    static KeyShare of(SecretKey256 key, int number) {
        return new KeyShare(key.fingerprint(), number, HexFormat.of().formatHex(Shamir.share(key, number)));
    }

    /** Returns the keys that have two intact shares, by fingerprint. */
    static Map<String, SecretKey256> combine(List<KeyShare> shares) {
        Map<String, SecretKey256> keys = new LinkedHashMap<>();
        for (KeyShare one : shares) {
            if (!keys.containsKey(one.fingerprint)) {
                shares.stream()
                        .filter(other -> other.fingerprint.equals(one.fingerprint) && other.number != one.number)
                        .flatMap(other -> one.combineWith(other).stream())
                        .findFirst()
                        .ifPresent(key -> keys.put(one.fingerprint, key));
            }
        }
        return keys;
    }

    private Optional<SecretKey256> combineWith(KeyShare other) {
        HexFormat hex = HexFormat.of();
        return Optional.of(Shamir.combine(hex.parseHex(value), number, hex.parseHex(other.value), other.number))
                .filter(key -> key.fingerprint().equals(fingerprint));
    }

    /** Skips damaged lines, because the shares on the other disks replace them. */
    static List<KeyShare> parse(byte[] file) {
        return new String(file, StandardCharsets.US_ASCII)
                .lines()
                .map(LINE::matcher)
                .filter(Matcher::matches)
                .map(line -> new KeyShare(line.group(1), Integer.parseInt(line.group(2)), line.group(3)))
                .filter(share -> share.number <= MAX_NUMBER)
                .toList();
    }

    static byte[] format(Collection<KeyShare> shares) {
        StringBuilder text = new StringBuilder(HEADING);
        shares.forEach(share ->
                text.append(VERSION + " " + share.fingerprint + " " + share.number + " " + share.value + "\n"));
        return text.toString().getBytes(StandardCharsets.US_ASCII);
    }

    /** Omits the secret value. */
    @Override
    public String toString() {
        return "share " + number + " of the key " + fingerprint;
    }
}
