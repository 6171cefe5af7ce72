package flare.object.write;

import java.util.ArrayDeque;
import org.apache.pekko.util.ByteString;

/** Retains a chunk's buffers until all copies have consumed them. */
final class ChunkBacklog {

    private final ArrayDeque<ByteString> pieces = new ArrayDeque<>();
    private long length;
    /** Index, within the chunk, of the oldest retained buffer. */
    private long first;

    void add(ByteString piece) {
        length += piece.size();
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
        return length;
    }
}
