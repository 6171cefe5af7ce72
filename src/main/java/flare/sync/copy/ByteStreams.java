package flare.sync.copy;

import flare.sync.client.ByteStream;
import flare.util.Hashes;
import java.nio.ByteBuffer;
import java.security.MessageDigest;
import java.util.HexFormat;

/** Consumes whole streams. */
public final class ByteStreams {

    private ByteStreams() {}

    public static byte[] readAll(ByteStream bytes, long length) {
        ByteBuffer all = ByteBuffer.allocate(Math.toIntExact(length));
        for (ByteBuffer buffer = bytes.next(); buffer != null; buffer = bytes.next()) {
            all.put(buffer);
        }
        if (all.hasRemaining()) {
            throw new IllegalStateException("Expected " + length + " bytes, but the stream had " + all.position());
        }
        return all.array();
    }

    /** Returns the MD5 hash in hexadecimal, and closes the stream. */
    public static String hash(ByteStream bytes) {
        MessageDigest digest = Hashes.md5();
        try (bytes) {
            for (ByteBuffer buffer = bytes.next(); buffer != null; buffer = bytes.next()) {
                digest.update(buffer);
            }
        }
        return HexFormat.of().formatHex(digest.digest());
    }
}
