package flare.admin.console;

import flare.util.Hashes;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Base64;
import java.util.HexFormat;
import java.util.Objects;
import org.apache.pekko.util.ByteString;

/** A static file of the console, with its Content-Type and an ETag that is derived from its content. */
record PageFile(ByteString bytes, String type, String tag) {

    private static final int TAG_BYTES = 12;

    PageFile {
        Objects.requireNonNull(bytes);
    }

    static PageFile of(byte[] bytes, String type) {
        byte[] digest = Hashes.sha256().digest(bytes);
        return new PageFile(
                ByteString.fromArray(bytes),
                type,
                '"' + HexFormat.of().formatHex(Arrays.copyOf(digest, TAG_BYTES)) + '"');
    }

    /** Returns the Content-Security-Policy hash source that allows an inline script. */
    static String hashSource(String script) {
        return "'sha256-"
                + Base64.getEncoder().encodeToString(Hashes.sha256().digest(script.getBytes(StandardCharsets.UTF_8)))
                + "'";
    }
}
