package flare.chunk;

import java.nio.ByteBuffer;
import java.util.zip.CRC32C;
import org.apache.pekko.util.ByteString;

/** An incremental CRC32C and byte count over {@link ByteString}s, computed without copying them. */
public final class RunningCrc {

    private final CRC32C crc = new CRC32C();
    private long length;

    public void update(ByteString bytes) {
        update(bytes, 0, bytes.size());
    }

    public void update(ByteString bytes, int from, int count) {
        if (bytes.isCompact()) {
            crc.update(bytes.compact().toArrayUnsafe(), from, count);
        } else {
            for (ByteBuffer buffer : bytes.slice(from, from + count).getByteBuffers()) {
                crc.update(buffer);
            }
        }
        length += count;
    }

    public int value() {
        return (int) crc.getValue();
    }

    public long length() {
        return length;
    }

    public void reset() {
        crc.reset();
        length = 0;
    }
}
