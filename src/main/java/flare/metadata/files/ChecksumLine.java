package flare.metadata.files;

import flare.util.Hashes;

/** The last line of a peer's small text files, which holds a checksum of the lines before it. */
final class ChecksumLine {

    private ChecksumLine() {}

    static String appendTo(CharSequence body) {
        return body + "crc32c " + Integer.toHexString(Hashes.crc32c(body.toString())) + "\n";
    }
}
