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
 * A limited pool of buffers that each hold a whole file, so that it can be stored with one direct write (decision 0039).
 * Buffers that stay unused are freed. They do not count against the JVM's limit on direct memory, which the sockets
 * depend on. Thread-safe.
 */
public final class FileBuffers {

    /** Enough for the largest shard with its header and checksums. */
    public static final int BUFFER_BYTES = 4 * 1024 * 1024 + Disk.BLOCK_BYTES;

    private static final int MAX_BUFFERS = 32;

    /** The buffers are in {@link HugePages}, so only Linux has them. */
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

    /** A small heap means a small container, which needs the rest of its memory for the JVM and RocksDB. */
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
    @SuppressWarnings("MustBeClosedChecker") // The sweep closes the arena. One without memory needs no closing.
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
        // Closing an arena waits for all threads of the JVM, so it must not hold the lock.
        unused.forEach(buffer -> buffer.arena.close());
    }
}
