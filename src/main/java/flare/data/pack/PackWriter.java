package flare.data.pack;

import flare.data.DataNodeException;
import flare.data.DataNodeException.Kind;
import flare.data.disk.FailStopDisk;
import flare.data.pack.PackIndex.State;
import flare.data.pack.PackRecord.Located;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Group commit for packs: all queued records are appended with a single fsync. The next group forms while the
 * previous one is being written, so no timer delays a record.
 *
 * <pre>
 *   records ─► queue ─► group ─► write ─► sync ─► index ─► acknowledge
 * </pre>
 *
 * <p>The store depends on this order (invariant I8). A record is indexed only after it is durable, and acknowledged
 * only after it is indexed.
 */
final class PackWriter {

    private static final int GROUP_BYTES = 4 * 1024 * 1024;
    private static final int GROUP_RECORDS = 256;
    private static final int BUFFER_BYTES = 512 * 1024;

    private final FailStopDisk disk;
    private final PackFolder folder;
    private final ReserveFile reserve;
    private final PackIndex index;
    private final PackLimits limits;
    private final Threads threads;
    private final Consumer<IOException> indexFailed;

    private final Deque<PendingAppend> queue = new ArrayDeque<>();
    private final List<CompletableFuture<Void>> closeRequests = new ArrayList<>();
    private boolean writing;
    /** The error for new appends once the writer has stopped. */
    private @Nullable DataNodeException stopReason;

    private boolean indexHasFailed;

    private final CompletableFuture<Void> idle = new CompletableFuture<>();

    /** The current pack. This field and the buffer are used only by the thread that is writing. */
    private @Nullable OpenPack pack;

    private @Nullable ByteBuffer buffer;

    /**
     * The executors that write groups of records.
     *
     * @param disk writes a group that was queued while another group was being written
     * @param first writes a group that arrives while the writer is idle; it may defer the write so that more records
     *     can join
     */
    record Threads(Executor disk, Executor first) {}

    /** @param indexFailed called if the index cannot be updated, so that the owner can recover it from the packs */
    PackWriter(
            FailStopDisk disk,
            PackFolder folder,
            ReserveFile reserve,
            PackIndex index,
            PackLimits limits,
            Threads threads,
            Consumer<IOException> indexFailed) {
        this.disk = disk;
        this.folder = folder;
        this.reserve = reserve;
        this.index = index;
        this.limits = limits;
        this.threads = threads;
        this.indexFailed = indexFailed;
    }

    /** A queued record. The body holds the bytes that follow the header. */
    record PendingAppend(PackRecord record, ByteBuffer body, CompletableFuture<PackLocation> written) {}

    /** Appends a record, and completes once the record is durable and indexed. An append cannot be canceled. */
    CompletionStage<PackLocation> append(PackRecord record, ByteBuffer body) {
        PendingAppend pending = new PendingAppend(record, body, new CompletableFuture<>());
        synchronized (queue) {
            if (stopReason != null) {
                return CompletableFuture.failedStage(stopReason);
            }
            queue.add(pending);
            if (writing) {
                return pending.written;
            }
            writing = true;
        }
        writeGroupOn(threads.first);
        return pending.written;
    }

    /** Closes the current pack, so that later records go to a new one. */
    CompletionStage<Void> closePack() {
        CompletableFuture<Void> closed = new CompletableFuture<>();
        synchronized (queue) {
            if (stopReason != null) {
                return CompletableFuture.completedStage(null);
            }
            closeRequests.add(closed);
            if (writing) {
                return closed;
            }
            writing = true;
        }
        writeGroupOn(threads.disk);
        return closed;
    }

    private void writeGroup() {
        List<PendingAppend> group = next();
        if (!group.isEmpty()) {
            write(group);
        }
        closeIfRequested();
        synchronized (queue) {
            if (queue.isEmpty() && closeRequests.isEmpty()) {
                writing = false;
                if (stopReason != null) {
                    idle.complete(null);
                }
                return;
            }
        }
        writeGroupOn(threads.disk);
    }

    private void closeIfRequested() {
        List<CompletableFuture<Void>> requests;
        synchronized (queue) {
            requests = List.copyOf(closeRequests);
            closeRequests.clear();
        }
        OpenPack open = pack;
        if (!requests.isEmpty() && open != null && disk.failure().isEmpty()) {
            pack = null;
            close(open);
        }
        requests.forEach(closed -> closed.complete(null));
    }

    private void writeGroupOn(Executor thread) {
        try {
            thread.execute(this::writeGroup);
        } catch (RejectedExecutionException closing) {
            writeGroup();
        }
    }

    private List<PendingAppend> next() {
        List<PendingAppend> group = new ArrayList<>();
        long bytes = 0;
        synchronized (queue) {
            while (!queue.isEmpty() && group.size() < GROUP_RECORDS && bytes < GROUP_BYTES) {
                PendingAppend pending = queue.remove();
                group.add(pending);
                bytes += pending.record.bytes();
            }
        }
        return group;
    }

    private void write(List<PendingAppend> group) {
        List<Located> written;
        OpenPack target;
        try {
            checkIndexUsable();
            disk.checkNotFailed();
            target = open();
            written = append(target, group);
        } catch (IOException | RuntimeException e) {
            fail(group, asDataNodeException(e));
            return;
        }
        try {
            index.apply(target.number(), written, target.end());
        } catch (IOException e) {
            fail(group, indexFailed(e));
            return;
        }
        for (int i = 0; i < group.size(); i++) {
            group.get(i).written.complete(written.get(i).location());
        }
        if (target.isFull(limits)) {
            pack = null;
            close(target);
        }
    }

    /** Throws if the index has failed since the current group of records was queued. */
    private void checkIndexUsable() {
        synchronized (queue) {
            if (stopReason != null && indexHasFailed) {
                throw stopReason;
            }
        }
    }

    private OpenPack open() throws IOException {
        if (pack == null) {
            pack = OpenPack.create(disk, folder, reserve);
        }
        return pack;
    }

    /** Appends the group. After any failure the pack is abandoned, and the next group starts a new one. */
    private List<Located> append(OpenPack target, List<PendingAppend> group) throws IOException {
        if (buffer == null) {
            buffer = ByteBuffer.allocateDirect(BUFFER_BYTES);
        }
        try {
            return target.append(group, buffer);
        } catch (IOException | RuntimeException e) {
            pack = null;
            if (target.abandon() && disk.failure().isEmpty()) {
                markComplete(target, State.UNFINISHED);
            }
            throw e;
        }
    }

    private void close(OpenPack full) {
        State state = full.finish() ? State.CLOSED : State.UNFINISHED;
        if (disk.failure().isEmpty()) {
            markComplete(full, state);
        }
    }

    private void markComplete(OpenPack full, State state) {
        try {
            index.markComplete(full.number(), full.end(), state);
        } catch (IOException e) {
            indexFailed(e);
        }
    }

    private DataNodeException indexFailed(IOException e) {
        DataNodeException busy = new DataNodeException(Kind.BUSY, String.valueOf(e.getMessage()), e);
        synchronized (queue) {
            indexHasFailed = true;
            stopReason = busy;
        }
        indexFailed.accept(e);
        return busy;
    }

    private static void fail(List<PendingAppend> group, DataNodeException cause) {
        group.forEach(pending -> pending.written.completeExceptionally(cause));
    }

    private static DataNodeException asDataNodeException(Exception e) {
        return e instanceof DataNodeException known
                ? known
                : new DataNodeException(Kind.REFUSED, "Cannot write to a pack: " + e.getMessage(), e);
    }

    /** Rejects further appends, and completes once all queued appends have finished. */
    CompletionStage<Void> stop(DataNodeException reason) {
        synchronized (queue) {
            if (stopReason == null) {
                stopReason = reason;
            }
            if (!writing) {
                idle.complete(null);
            }
        }
        return idle;
    }

    /** Closes the current pack so that the next start does not have to scan it. Call this after {@link #stop}. */
    void finish() {
        if (pack != null && disk.failure().isEmpty() && !indexHasFailed) {
            close(pack);
        } else if (pack != null) {
            pack.abandon();
        }
        pack = null;
    }
}
