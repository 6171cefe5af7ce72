package flare.data.disk;

import java.lang.foreign.Arena;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/**
 * A bounded pool of native buffers for storing a whole chunk file with one direct write (decision 0039).
 * Idle buffers are freed. Buffers do not count against the JVM's limit on direct memory, which the sockets
 * depend on. Thread-safe.
 */
public final class FileBuffers {

    /** Enough for the largest shard with its header and checksums. */
    public static final int BUFFER_BYTES = 4 * 1024 * 1024 + Disk.BLOCK_BYTES;

    private static final int MAX_BUFFERS = 32;

    /** The shared pool. Its limit is zero on systems other than Linux, because {@link HugePages} requires Linux. */
    public static final FileBuffers OF_PROCESS = new FileBuffers(
            "Linux".equals(System.getProperty("os.name"))
                    ? limitFor(Runtime.getRuntime().maxMemory())
                    : 0,
            Duration.ofSeconds(15));

    private final int limit;
    private final Duration idleTime;

    /** The most recently released buffer comes first. */
    private final Deque<Buffer> idle = new ArrayDeque<>();

    private int allocated;
    private boolean isSweepScheduled;

    /** @param idleTime an unused buffer is freed after between one and two times this duration */
    public FileBuffers(int limit, Duration idleTime) {
        this.limit = limit;
        this.idleTime = idleTime;
    }

    /** Scales the pool with the heap, because a small container has little memory to spare outside it. */
    static int limitFor(long heapBytes) {
        return Math.clamp(((heapBytes >> 20) - 208) / 16, 0, MAX_BUFFERS);
    }

    /** A buffer that is aligned for direct I/O. Its user must release it exactly once. */
    public final class Buffer {

        private final Arena arena;
        private final ByteBuffer bytes;
        private boolean wasUsedSinceSweep;

        private Buffer(Arena arena, ByteBuffer bytes) {
            this.arena = arena;
            this.bytes = bytes;
        }

        public ByteBuffer bytes() {
            return bytes;
        }

        public void release() {
            bytes.clear();
            synchronized (FileBuffers.this) {
                wasUsedSinceSweep = true;
                idle.addFirst(this);
                scheduleSweep();
            }
        }
    }

    /** Returns an empty buffer, unless all of them are in use. */
    @SuppressWarnings("MustBeClosedChecker") // sweep() closes the arena. If allocation fails, it owns nothing.
    public synchronized Optional<Buffer> tryTake() {
        if (!idle.isEmpty() || allocated == limit) {
            return Optional.ofNullable(idle.pollFirst());
        }
        Arena arena = Arena.ofShared();
        return HugePages.allocate(BUFFER_BYTES, arena).map(memory -> {
            allocated++;
            return new Buffer(arena, memory.asByteBuffer());
        });
    }

    /** Returns the number of buffers that occupy memory. */
    public synchronized int allocated() {
        return allocated;
    }

    private void scheduleSweep() {
        if (!isSweepScheduled && !idle.isEmpty()) {
            isSweepScheduled = true;
            CompletableFuture.delayedExecutor(idleTime.toNanos(), TimeUnit.NANOSECONDS)
                    .execute(this::sweep);
        }
    }

    private void sweep() {
        List<Buffer> unused = new ArrayList<>();
        synchronized (this) {
            while (!idle.isEmpty() && !idle.getLast().wasUsedSinceSweep) {
                unused.add(idle.removeLast());
            }
            idle.forEach(buffer -> buffer.wasUsedSinceSweep = false);
            allocated -= unused.size();
            isSweepScheduled = false;
            scheduleSweep();
        }
        // Close outside the lock, because closing a shared arena requires a handshake with every thread.
        unused.forEach(buffer -> buffer.arena.close());
    }
}
