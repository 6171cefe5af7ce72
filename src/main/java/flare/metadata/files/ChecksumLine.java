package flare.metadata.files;

import java.nio.charset.StandardCharsets;
import java.util.zip.CRC32C;

/** The last line of a peer's small text files, which holds a checksum of the lines before it. */
final class ChecksumLine {

    private ChecksumLine() {}

    static String appendTo(CharSequence body) {
        CRC32C crc = new CRC32C();
        crc.update(body.toString().getBytes(StandardCharsets.UTF_8));
        return body + "crc32c " + Long.toHexString(crc.getValue()) + "\n";
    }
}
