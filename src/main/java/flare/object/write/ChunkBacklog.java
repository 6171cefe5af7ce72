package flare.object.write;

import flare.chunk.RunningCrc;
import flare.data.DataNode.CopyReceipt;
import java.util.ArrayDeque;
import java.util.Optional;
import org.apache.pekko.util.ByteString;

/** Retains a chunk's buffers until all copies have consumed them. Also computes the chunk's running checksum. */
final class ChunkBacklog {

    private final ArrayDeque<ByteString> pieces = new ArrayDeque<>();
    private final RunningCrc crc = new RunningCrc();
    /** Index, within the chunk, of the oldest retained buffer. */
    private long first;

    void add(ByteString piece) {
        crc.update(piece);
        pieces.addLast(piece);
    }

    long end() {
        return first + pieces.size();
    }

    /** Returns true if no buffer has been dropped, so that a new copy could still start from the first byte. */
    boolean hasAllBuffers() {
        return first == 0;
    }

    /** Returns a retained buffer. Callers nearly always request the oldest or the newest buffer. */
    ByteString get(long number) {
        if (number == first) {
            return pieces.getFirst();
        }
        if (number == end() - 1) {
            return pieces.getLast();
        }
        return pieces.stream().skip(number - first).findFirst().orElseThrow();
    }

    void dropBefore(long number) {
        while (first < number) {
            pieces.removeFirst();
            first++;
        }
    }

    long length() {
        return crc.length();
    }

    int crc32c() {
        return crc.value();
    }

    Optional<String> findMismatch(CopyReceipt receipt) {
        return StoredCopies.findMismatch(crc, receipt);
    }
}
