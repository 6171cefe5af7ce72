package flare.metadata.peer;

import flare.metadata.Command.NewContent;
import flare.metadata.Session;
import flare.metadata.Unavailable;
import flare.model.BlobId;
import flare.model.layout.ChunkRecord;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * This process's session, as used by uploads and reads. {@link SessionKeeper} opens, renews and closes it.
 *
 * <p>Allocating a blob id, pinning a read and computing the write mark and read mark all happen under one lock. The
 * marks therefore never advance past an upload or a read that is still in flight (invariants I7 and I13).
 */
final class LiveSession implements Session {

    /** The maximum number of abandoned chunks per session renewal, so that the renewal fits in a log entry. */
    static final int MAX_REPORTED_CHUNKS = 4_096;

    /**
     * The contents of a session renewal.
     *
     * @param abandoned blobs that will never be committed, and copies that were left out of committed blobs
     * @param more true if more abandoned blobs remain to be reported
     */
    record Marks(long session, long writeMark, long readMark, List<NewContent.Blob> abandoned, boolean more) {
        Marks {
            abandoned = List.copyOf(abandoned);
        }
    }

    private final LongSupplier appliedIndex;
    private final Object lock = new Object();
    private @Nullable Registration registration;
    /**
     * The number of reads in flight for each pinned log index. Pins are kept when the session ends, so that they also
     * protect data that is freed during the next session.
     */
    private final TreeMap<Long, Integer> pins = new TreeMap<>();

    /** @param appliedIndex the last locally applied log index; never decreases */
    LiveSession(LongSupplier appliedIndex) {
        this.appliedIndex = appliedIndex;
    }

    @Override
    public long id() {
        synchronized (lock) {
            return live().id;
        }
    }

    @Override
    public BlobId newBlob() {
        synchronized (lock) {
            Registration live = live();
            long counter = live.nextCounter++;
            live.inFlight.add(counter);
            return new BlobId(live.id, counter);
        }
    }

    @Override
    public void settle(BlobId blob) {
        synchronized (lock) {
            Registration current = registration;
            if (current != null && current.id == blob.session()) {
                current.inFlight.remove(blob.counter());
            }
        }
    }

    @Override
    public void abandon(BlobId blob, List<ChunkRecord> chunks) {
        synchronized (lock) {
            Registration current = registration;
            // Ignore blobs of an ended session. They cannot be committed, and the orphan sweep finds their copies.
            if (current != null && current.id == blob.session() && current.inFlight.contains(blob.counter())) {
                current.abandoned.put(blob.counter(), report(blob, chunks));
            }
        }
    }

    @Override
    public void reportUnusedCopies(BlobId blob, List<ChunkRecord> chunks) {
        synchronized (lock) {
            Registration current = registration;
            if (current != null && current.id == blob.session() && !chunks.isEmpty()) {
                current.abandoned.put(blob.counter(), report(blob, chunks));
            }
        }
    }

    /** Lists up to {@link #MAX_REPORTED_CHUNKS} chunks of the blob. The orphan sweep finds the rest. */
    private static NewContent.Blob report(BlobId blob, List<ChunkRecord> chunks) {
        List<ChunkRecord> named = chunks.subList(0, Math.min(chunks.size(), MAX_REPORTED_CHUNKS));
        return new NewContent.Blob(blob, Math.max(1, copies(named)), named);
    }

    @Override
    public Pin pin() {
        synchronized (lock) {
            Registration live = live();
            long index = appliedIndex.getAsLong();
            pins.merge(index, 1, Integer::sum);
            return new RegisteredPin(live.id, index);
        }
    }

    long idOrZero() {
        synchronized (lock) {
            return registration == null ? 0 : registration.id;
        }
    }

    /** Returns the lowest index that a read in flight has pinned, or the applied index if there is none. */
    long readMark() {
        synchronized (lock) {
            long applied = appliedIndex.getAsLong();
            return pins.isEmpty() ? applied : Math.min(pins.firstKey(), applied);
        }
    }

    /** Returns true if a session is open and has no uploads, reads or unreported blobs. */
    boolean isUnused() {
        synchronized (lock) {
            Registration current = registration;
            return current != null && pins.isEmpty() && current.inFlight.isEmpty() && current.abandoned.isEmpty();
        }
    }

    void opened(long id) {
        synchronized (lock) {
            registration = new Registration(id);
        }
    }

    void ended() {
        synchronized (lock) {
            registration = null;
        }
    }

    /** Returns the write and read marks and as many abandoned blobs as fit in one renewal. Requires a live session. */
    Marks marks(int maxAbandoned) {
        synchronized (lock) {
            Registration live = live();
            List<NewContent.Blob> reported = new ArrayList<>();
            int remaining = MAX_REPORTED_CHUNKS;
            for (NewContent.Blob blob : live.abandoned.values()) {
                if (reported.size() == maxAbandoned || blob.chunks().size() > remaining) {
                    break;
                }
                reported.add(blob);
                remaining -= blob.chunks().size();
            }
            boolean more = reported.size() < live.abandoned.size();
            return new Marks(live.id, live.writeMark(), readMark(), reported, more);
        }
    }

    /** Called after a renewal is applied. Stops tracking the abandoned blobs that the renewal reported. */
    void renewed(Marks marks) {
        synchronized (lock) {
            Registration current = registration;
            if (current != null && current.id == marks.session) {
                for (NewContent.Blob blob : marks.abandoned) {
                    current.abandoned.remove(blob.id().counter());
                    current.inFlight.remove(blob.id().counter());
                }
            }
        }
    }

    private Registration live() {
        if (registration == null) {
            throw Unavailable.because("This process has no live metadata session");
        }
        return registration;
    }

    private static int copies(List<ChunkRecord> chunks) {
        return chunks.stream().mapToInt(chunk -> chunk.nodes().size()).max().orElse(0);
    }

    /** The state of one session. Guarded by the lock. */
    private static final class Registration {
        private final long id;
        private long nextCounter = 1;
        private final TreeSet<Long> inFlight = new TreeSet<>();
        private final Map<Long, NewContent.Blob> abandoned = new LinkedHashMap<>();

        private Registration(long id) {
            this.id = id;
        }

        private long writeMark() {
            return inFlight.isEmpty() ? nextCounter : inFlight.first();
        }
    }

    private final class RegisteredPin implements Pin {
        private final long session;
        private final long index;
        private final AtomicBoolean closed = new AtomicBoolean();

        private RegisteredPin(long session, long index) {
            this.session = session;
            this.index = index;
        }

        @Override
        public long session() {
            return session;
        }

        @Override
        public void close() {
            if (closed.compareAndSet(false, true)) {
                synchronized (lock) {
                    pins.computeIfPresent(index, (i, count) -> count == 1 ? null : count - 1);
                }
            }
        }
    }
}
