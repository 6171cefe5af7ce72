package flare.metadata.backup;

import flare.util.Hashes;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;

/** A text format whose first line names the format and whose last line is a checksum of all preceding lines. */
public final class ChecksummedText {

    private static final String CHECKSUM_PREFIX = "crc32c ";

    private ChecksummedText() {}

    public static byte[] encode(String format, List<String> lines) {
        StringBuilder text = new StringBuilder(format).append('\n');
        lines.forEach(line -> text.append(line).append('\n'));
        String crc = crc(text.toString());
        return text.append(CHECKSUM_PREFIX).append(crc).append('\n').toString().getBytes(StandardCharsets.UTF_8);
    }

    /** Verifies the text and returns the lines between the format and the checksum. */
    public static List<String> decode(String format, byte[] bytes, String what) throws BackupException {
        String text = new String(bytes, StandardCharsets.UTF_8);
        int end = text.lastIndexOf(CHECKSUM_PREFIX);
        boolean valid = end > 0
                && text.substring(end).equals(CHECKSUM_PREFIX + crc(text.substring(0, end)) + "\n")
                && Arrays.equals(text.getBytes(StandardCharsets.UTF_8), bytes);
        if (!valid) {
            throw new BackupException(what + " is damaged: checksum mismatch");
        }
        List<String> lines = text.substring(0, end).lines().toList();
        if (!lines.get(0).equals(format)) {
            throw new BackupException(what + " has the format '" + lines.get(0) + "', but this version of Flare reads '"
                    + format + "'. Use the version that wrote it, or a newer one.");
        }
        return lines.subList(1, lines.size());
    }

    private static String crc(String text) {
        return String.format("%08x", Hashes.crc32c(text));
    }
}
