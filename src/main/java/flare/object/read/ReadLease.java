package flare.object.read;

import flare.metadata.Session.Pin;
import flare.object.common.ObjectMetrics;
import flare.object.common.TransferAdmission;
import flare.util.memory.MemoryBudget.Reservation;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Stream;
import org.apache.pekko.actor.Cancellable;
import org.jspecify.annotations.Nullable;

/**
 * The resources of one download: its pin, its memory reservation, and chunks that were opened ahead but not yet read.
 * They are released once, when the stream completes, fails, is canceled, or is not started in time. Thread-safe.
 */
final class ReadLease {

    private final Pin pin;
    private final ObjectMetrics metrics;
    private final AtomicReference<State> state = new AtomicReference<>(State.WAITING);
    private final Set<ChunkRangeRead> ahead = ConcurrentHashMap.newKeySet();

    private volatile Cancellable expiry = Cancellable.alreadyCancelled();
    private volatile @Nullable Reservation memory;
    private volatile @Nullable Reservation readAheadMemory;
    private volatile int readAhead = 1;

    private final AtomicReference<@Nullable Reconstruction> reconstruction = new AtomicReference<>();

    private enum State {
        WAITING,
        RUNNING,
        CLOSED
    }

    ReadLease(Pin pin, ObjectMetrics metrics) {
        this.pin = pin;
        this.metrics = metrics;
        metrics.reads.incrementAndGet();
    }

    long session() {
        return pin.session();
    }

    /** Takes ownership of the download's memory reservation. Must be called before the lease can be closed. */
    void hold(Reservation reservation) {
        memory = reservation;
    }

    /** Takes ownership of the memory for reading several chunks ahead. Must be called before the lease can be closed. */
    void hold(TransferAdmission.ReadAhead granted) {
        readAhead = granted.chunks();
        readAheadMemory = granted.memory();
    }

    /** Returns the number of chunks that the download has the memory to open ahead. */
    int readAhead() {
        return readAhead;
    }

    /** Takes ownership of the current stripe's reconstruction, and closes that of the previous stripe. */
    void hold(Reconstruction current) {
        replaceReconstruction(current);
        if (state.get() == State.CLOSED) {
            current.close();
        }
    }

    private void replaceReconstruction(@Nullable Reconstruction next) {
        Reconstruction previous = reconstruction.getAndSet(next);
        if (previous != null) {
            previous.close();
        }
    }

    /** Marks the stream as started. Returns false if the lease has expired or the stream was started before. */
    boolean start() {
        boolean started = state.compareAndSet(State.WAITING, State.RUNNING);
        expiry.cancel();
        return started;
    }

    /** Sets the timer that closes the lease if the stream never starts. Call this before returning the stream. */
    void expireWith(Cancellable timer) {
        expiry = timer;
    }

    /** Opens a chunk range ahead of time. The lease discards it if no stream takes it. */
    ChunkRangeRead openAhead(ChunkRangeRead read) {
        if (ahead.add(read)) {
            read.openAhead();
        }
        if (state.get() == State.CLOSED && ahead.remove(read)) {
            read.discard();
        }
        return read;
    }

    /** Hands a chunk range over to the stream that reads it. The stream is then responsible for releasing it. */
    ChunkRangeRead take(ChunkRangeRead read) {
        ahead.remove(read);
        return read;
    }

    void closeUnlessStarted() {
        if (state.compareAndSet(State.WAITING, State.CLOSED)) {
            release();
        }
    }

    void close() {
        if (state.getAndSet(State.CLOSED) != State.CLOSED) {
            release();
        }
    }

    private void release() {
        pin.close();
        metrics.reads.decrementAndGet();
        Stream.of(memory, readAheadMemory).filter(Objects::nonNull).forEach(Reservation::close);
        for (ChunkRangeRead read : List.copyOf(ahead)) {
            if (ahead.remove(read)) {
                read.discard();
            }
        }
        replaceReconstruction(null);
    }
}
