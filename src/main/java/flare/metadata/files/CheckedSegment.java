package flare.metadata.files;

import flare.metadata.files.LogFiles.Segment;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.StandardOpenOption;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A log segment and the position at which its valid entries end.
 *
 * @param last index of the last valid entry, or the first index minus one if there is none
 * @param end byte offset of the end of the last valid entry
 * @param tornEnd byte offset of the end of a torn write after that entry; equal to {@code end} if nothing is torn
 */
record CheckedSegment(Segment segment, long last, int end, int tornEnd) {

    private static final Logger LOG = LoggerFactory.getLogger(CheckedSegment.class);

    long first() {
        return segment.first();
    }

    boolean isOpen() {
        return segment.last().isEmpty();
    }

    boolean isEmpty() {
        return last < first();
    }

    boolean contains(long index) {
        return first() <= index && index <= last;
    }

    /** Returns true if the segment has fewer entries than its file name says. */
    boolean isCut() {
        return !isOpen() && last < segment.last().getAsLong();
    }

    /** Overwrites the torn write with zeros. Otherwise Ratis would refuse to start. */
    void clearTorn() throws IOException {
        if (tornEnd == end) {
            return;
        }
        LOG.warn(
                "{}: discarding log entry {}, which was partially written before a crash or a write error ({} bytes at offset {})",
                segment.file(),
                last + 1,
                tornEnd - end,
                end);
        overwrite(ByteBuffer.allocate(tornEnd - end), end);
    }

    /**
     * Makes the entries durable, because Ratis acknowledges all entries that it finds at its start. A sync alone is not
     * enough: after a failed sync, Linux keeps the pages in its cache but never writes them.
     */
    void rewrite() throws IOException {
        overwrite(ByteBuffer.wrap(Files.readAllBytes(segment.file()), 0, end), 0);
    }

    private void overwrite(ByteBuffer bytes, long offset) throws IOException {
        try (FileChannel file = FileChannel.open(segment.file(), StandardOpenOption.WRITE)) {
            while (bytes.hasRemaining()) {
                file.write(bytes, offset + bytes.position());
            }
            file.force(true);
        }
    }
}
