package flare.util.io;

import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.util.HexFormat;

/**
 * Decodes the text files that users write. They are UTF-8, unless they start with the byte order mark of UTF-16 or
 * UTF-32, as the files of Windows PowerShell do. Nothing is guessed or substituted, because that could silently change a
 * secret or a name. Error messages never include the file's content.
 */
public final class TextFile {

    public static final String BYTE_ORDER_MARK = "\uFEFF";

    private TextFile() {}

    /** Returns the text without its byte order mark. Throws {@link IllegalArgumentException} for invalid bytes. */
    public static String decode(byte[] bytes) {
        String text = decodeWithMark(bytes);
        return text.startsWith(BYTE_ORDER_MARK) ? text.substring(1) : text;
    }

    /** Like {@link #decode}, but keeps the byte order mark of UTF-8. */
    static String decodeWithMark(byte[] bytes) {
        Charset charset = charset(bytes);
        if (new String(bytes, charset).indexOf(0) >= 0) {
            throw new IllegalArgumentException("the file contains zero bytes, so it is damaged, or is UTF-16 without a"
                    + " byte order mark. Save the file as UTF-8");
        }
        ByteBuffer input = ByteBuffer.wrap(bytes);
        try {
            return charset.newDecoder().decode(input).toString();
        } catch (CharacterCodingException e) {
            long line = (new String(bytes, 0, input.position(), charset) + "?")
                    .lines()
                    .count();
            throw new IllegalArgumentException(
                    "line " + line + " is not valid " + charset + ". Save the file as UTF-8", e);
        }
    }

    /** The decoders of UTF-16 and UTF-32 read the byte order from the mark, and remove the mark. */
    static Charset charset(byte[] bytes) {
        String start = HexFormat.of().formatHex(bytes, 0, Math.min(bytes.length, Integer.BYTES));
        if (start.equals("fffe0000") || start.equals("0000feff")) {
            return Charset.forName("UTF-32");
        }
        return start.startsWith("fffe") || start.startsWith("feff") ? StandardCharsets.UTF_16 : StandardCharsets.UTF_8;
    }
}
