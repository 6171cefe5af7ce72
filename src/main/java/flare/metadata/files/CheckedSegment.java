package flare.metadata.files;

import flare.metadata.files.LogFiles.Segment;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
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
                "{}: discarding log entry {}, which was partially written before a crash ({} bytes at offset {})",
                segment.file(),
                last + 1,
                tornEnd - end,
                end);
        try (FileChannel file = FileChannel.open(segment.file(), StandardOpenOption.WRITE)) {
            ByteBuffer zeros = ByteBuffer.allocate(tornEnd - end);
            while (zeros.hasRemaining()) {
                file.write(zeros, end + (long) zeros.position());
            }
            file.force(true);
        }
    }
}
