package flare.data.store;

import flare.model.BlobId;
import flare.model.ChunkId;
import java.io.Closeable;
import java.io.EOFException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Deque;
import java.util.List;
import java.util.PriorityQueue;
import java.util.UUID;

/**
 * An external sort of chunk ids. The ids are written to a scratch file in sorted runs of equal length, which are merged
 * when they are read. The file has no name, so it disappears when it is closed or the process ends. Not thread-safe.
 */
final class SortedRuns implements Closeable {
    private static final int ID_BYTES = 2 * Long.BYTES + Integer.BYTES;

    /** The number of ids that a merge reads from a run at a time. */
    private static final int READ_IDS = 256;

    private final FileChannel file;
    private final int runLength;
    private long count;

    SortedRuns(Path directory, int runLength) throws IOException {
        this.runLength = runLength;
        this.file = FileChannel.open(
                directory.resolve("listing-" + UUID.randomUUID()),
                StandardOpenOption.CREATE_NEW,
                StandardOpenOption.READ,
                StandardOpenOption.WRITE,
                StandardOpenOption.DELETE_ON_CLOSE);
    }

    /** Appends a sorted run. Only the last run may be shorter than the run length. */
    void append(List<ChunkId> run) throws IOException {
        ByteBuffer bytes = ByteBuffer.allocate(READ_IDS * ID_BYTES);
        for (int from = 0; from < run.size(); from += READ_IDS) {
            bytes.clear();
            run.subList(from, Math.min(run.size(), from + READ_IDS))
                    .forEach(id -> bytes.putLong(id.blob().session())
                            .putLong(id.blob().counter())
                            .putInt(id.ordinal()));
            bytes.flip();
            while (bytes.hasRemaining()) {
                file.write(bytes);
            }
        }
        count += run.size();
    }

    /** Returns up to one run length of the smallest ids after the given one, in order. */
    List<ChunkId> readAfter(ChunkId after) throws IOException {
        PriorityQueue<Cursor> cursors = new PriorityQueue<>(Comparator.comparing(cursor -> cursor.buffered.element()));
        for (long start = 0; start < count; start += runLength) {
            long end = Math.min(count, start + runLength);
            Cursor cursor = new Cursor(indexAfter(after, start, end), end);
            if (cursor.fill()) {
                cursors.add(cursor);
            }
        }
        List<ChunkId> ids = new ArrayList<>();
        while (ids.size() < runLength && !cursors.isEmpty()) {
            Cursor smallest = cursors.remove();
            ids.add(smallest.buffered.remove());
            if (smallest.fill()) {
                cursors.add(smallest);
            }
        }
        return ids;
    }

    private long indexAfter(ChunkId id, long start, long end) throws IOException {
        long low = start;
        long high = end;
        while (low < high) {
            long middle = (low + high) >>> 1;
            if (read(middle, 1).element().compareTo(id) <= 0) {
                low = middle + 1;
            } else {
                high = middle;
            }
        }
        return low;
    }

    private Deque<ChunkId> read(long index, int length) throws IOException {
        ByteBuffer bytes = ByteBuffer.allocate(length * ID_BYTES);
        while (bytes.hasRemaining()) {
            if (file.read(bytes, index * ID_BYTES + bytes.position()) < 0) {
                throw new EOFException("The scratch file of the listing ends before id " + (index + length));
            }
        }
        bytes.flip();
        Deque<ChunkId> ids = new ArrayDeque<>(length);
        while (bytes.hasRemaining()) {
            ids.add(new ChunkId(new BlobId(bytes.getLong(), bytes.getLong()), bytes.getInt()));
        }
        return ids;
    }

    @Override
    public void close() throws IOException {
        file.close();
    }

    /** The unread part of one run. */
    private final class Cursor {
        private final long end;
        private long next;
        private Deque<ChunkId> buffered = new ArrayDeque<>();

        Cursor(long next, long end) {
            this.next = next;
            this.end = end;
        }

        /** Returns false at the end of the run. */
        boolean fill() throws IOException {
            if (buffered.isEmpty()) {
                buffered = read(next, (int) Math.min(READ_IDS, end - next));
                next += buffered.size();
            }
            return !buffered.isEmpty();
        }
    }
}
