package flare.model.text;

import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.HexFormat;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Encodes user metadata for responses. Like S3, Flare sends only ASCII, which all HTTP clients read the same way.
 * Non-ASCII text is sent as RFC 2047 encoded words, such as {@code =?UTF-8?Q?Jos=C3=A9?=}. Encoded words in the stored
 * value are decoded first, so the result does not depend on how the client sent the text. The stored value itself is
 * never changed.
 *
 * @see <a href="https://docs.aws.amazon.com/AmazonS3/latest/userguide/UsingMetadata.html#UserMetadata">User-defined
 *     metadata</a>
 */
public final class EncodedWords {

    /** RFC 2047 section 2 limits an encoded word to 75 characters, of which the charset and delimiters take 12. */
    private static final int MAX_TEXT = 63;

    private static final Pattern WORD = Pattern.compile(
            "(?<![^ \\t])=\\?(?<charset>[^?*\\s]+)(\\*[^?\\s]*)?\\?(?<kind>[BbQq])\\?(?<text>[^?\\s]*)\\?=(?![^ \\t])");

    private static final Pattern CONTROL_CHARACTER = Pattern.compile("[\\p{Cntrl}&&[^\\t]]");
    private static final Map<String, Charset> CHARSETS = Map.of(
            "utf-8", StandardCharsets.UTF_8,
            "us-ascii", StandardCharsets.US_ASCII,
            "iso-8859-1", StandardCharsets.ISO_8859_1);

    private EncodedWords() {}

    /** @param stored the stored value as the client sent it, without control characters */
    public static String encode(String stored) {
        String text = decode(stored);
        return isAscii(text) ? text : encodeWords(text, isMostlyAscii(text));
    }

    /** Decodes the encoded words. Returns the value unchanged if a word is invalid or contains control characters. */
    public static String decode(String stored) {
        Matcher words = WORD.matcher(stored);
        StringBuilder text = new StringBuilder();
        int end = 0;
        while (words.find()) {
            String between = stored.substring(end, words.start());
            // White space between two encoded words is only a separator (RFC 2047 section 6.2).
            if (end == 0 || !between.isBlank()) {
                text.append(between);
            }
            Optional<String> word = decodeWord(words);
            if (word.isEmpty() || CONTROL_CHARACTER.matcher(word.get()).find()) {
                return stored;
            }
            text.append(word.get());
            end = words.end();
        }
        return text.append(stored, end, stored.length()).toString();
    }

    private static Optional<String> decodeWord(Matcher word) {
        Charset charset = CHARSETS.get(word.group("charset").toLowerCase(Locale.ROOT));
        if (charset == null) {
            return Optional.empty();
        }
        try {
            byte[] bytes = word.group("kind").equalsIgnoreCase("B")
                    ? Base64.getDecoder().decode(word.group("text"))
                    : quoted(word.group("text"));
            return Optional.of(
                    charset.newDecoder().decode(ByteBuffer.wrap(bytes)).toString());
        } catch (IllegalArgumentException | CharacterCodingException e) {
            return Optional.empty();
        }
    }

    /** Decodes the "Q" encoding. Throws {@link IllegalArgumentException} for an invalid escape. */
    private static byte[] quoted(String text) {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        for (int i = 0; i < text.length(); i++) {
            char c = text.charAt(i);
            if (c == '=' && i + 2 >= text.length()) {
                throw new IllegalArgumentException("Truncated escape sequence");
            } else if (c == '=') {
                bytes.write(HexFormat.fromHexDigits(text, i + 1, i + 3));
                i += 2;
            } else {
                bytes.write(c == '_' ? ' ' : c);
            }
        }
        return bytes.toByteArray();
    }

    /** Encodes the text. Like S3, it splits long text in half repeatedly until each piece fits in an encoded word. */
    private static String encodeWords(String text, boolean quoted) {
        byte[] bytes = text.getBytes(StandardCharsets.UTF_8);
        String coded = quoted ? quoted(bytes) : Base64.getEncoder().encodeToString(bytes);
        if (coded.length() <= MAX_TEXT) {
            return "=?UTF-8?" + (quoted ? "Q" : "B") + "?" + coded + "?=";
        }
        int half = text.length() / 2;
        int cut = Character.isHighSurrogate(text.charAt(half - 1)) ? half - 1 : half;
        return encodeWords(text.substring(0, cut), quoted) + " " + encodeWords(text.substring(cut), quoted);
    }

    private static String quoted(byte[] bytes) {
        StringBuilder text = new StringBuilder();
        for (byte b : bytes) {
            if (b == ' ') {
                text.append('_');
            } else if (b > ' ' && b < 0x7F && "=?_".indexOf(b) < 0) {
                text.append((char) b);
            } else {
                text.append('=').append(HexFormat.of().withUpperCase().toHexDigits(b));
            }
        }
        return text.toString();
    }

    private static boolean isAscii(String text) {
        return text.chars().allMatch(c -> c < 0x80);
    }

    /** S3 uses the "Q" encoding for text that is mostly ASCII, and base64 otherwise. */
    private static boolean isMostlyAscii(String text) {
        return text.chars().filter(c -> c < 0x80).count() * 2 > text.length();
    }
}
