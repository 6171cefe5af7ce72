package flare.data.disk;

import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.nio.channels.FileChannel;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Makes Linux read a part of a file into the page cache in the background (decision 0004). The advice is given for a
 * mapping, because Java does not expose the file descriptor that {@code posix_fadvise} needs. The mapping is never read.
 */
final class Prefetch {

    private static final Logger LOG = LoggerFactory.getLogger(Prefetch.class);

    /** Linux shortens each request to the device's read-ahead or transfer size. This is the default read-ahead. */
    private static final int STEP_BYTES = 128 * 1024;

    private Prefetch() {}

    /** The range must be within the file. A failure is ignored, because the reads that follow will report it. */
    static void start(FileChannel file, long position, long length) {
        long aligned = position - position % STEP_BYTES;
        try (Arena arena = Arena.ofConfined()) {
            MemorySegment range = file.map(FileChannel.MapMode.READ_ONLY, aligned, position + length - aligned, arena);
            for (long at = 0; at < range.byteSize(); at += STEP_BYTES) {
                CLibrary.advise(range.asSlice(at), Math.min(STEP_BYTES, range.byteSize() - at), CLibrary.MADV_WILLNEED);
            }
        } catch (IOException e) {
            LOG.debug("Cannot prefetch a file", e);
        }
    }
}
