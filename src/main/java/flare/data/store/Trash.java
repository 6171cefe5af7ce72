package flare.data.store;

import flare.data.DataNodeException;
import flare.data.DataNodeException.Kind;
import flare.data.disk.FailStopDisk;
import flare.data.pack.Packs;
import flare.util.io.IoReason;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.util.Arrays;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.LongPredicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps deleted chunks for a while as protection against mistakes. Each file name starts with the time of deletion, so
 * expiry survives a restart. Files with other names expire immediately.
 *
 * <p>After a start, the metadata may refer to files in the trash, for example because it was restored. The trash is
 * therefore <i>held</i> until repair releases it, or until a delete request has arrived and the postponed expiry is due.
 * During the hold, nothing expires, and a full disk removes only the files that were added since the first delete request.
 */
final class Trash {

    private static final Logger LOG = LoggerFactory.getLogger(Trash.class);
    private static final int TIME_DIGITS = 16;

    private final FailStopDisk disk;
    private final Path directory;
    private final Clock clock;
    private final Duration ttl;
    private final Supplier<String> uniqueNames;
    /** The file count, kept in memory so that health checks need no disk access. */
    private final AtomicLong files = new AtomicLong();

    private final AtomicLong bytes = new AtomicLong();
    /** True while a thread is removing files. Only one thread does so, which leaves the others free for I/O. */
    private final AtomicBoolean removing = new AtomicBoolean();
    /** The pending request to empty the trash. Later callers share this request until a thread starts to run it. */
    private final AtomicReference<@Nullable CompletableFuture<TrashUsage>> pendingEmpty = new AtomicReference<>();

    private volatile long keepAllUntilMillis = Long.MIN_VALUE;
    private volatile boolean released;
    private final AtomicLong firstDeleteMillis = new AtomicLong(Long.MAX_VALUE);

    Trash(FailStopDisk disk, Path directory, Clock clock, Duration ttl, Supplier<String> uniqueNames)
            throws IOException {
        this.disk = disk;
        this.directory = directory;
        this.clock = clock;
        this.ttl = ttl;
        this.uniqueNames = uniqueNames;
        disk.list(directory, name -> {
            files.incrementAndGet();
            bytes.addAndGet(sizeOf(directory.resolve(name)));
        });
    }

    /** Durably moves a file into the trash. The caller must sync the source directory. */
    void add(Path file) {
        String name =
                String.format("%0" + TIME_DIGITS + "x-%s-%s", clock.millis(), file.getFileName(), uniqueNames.get());
        long size = sizeOf(file);
        disk.rename(file, directory.resolve(name));
        files.incrementAndGet();
        bytes.addAndGet(size);
        disk.syncDirectory(directory);
    }

    /** Updates the usage after a file was moved back into service. Ignores files that were not in the trash. */
    void onRestored(Path file, long size) {
        if (file.startsWith(directory)) {
            files.decrementAndGet();
            bytes.addAndGet(-size);
        }
    }

    /** Suspends expiry for the length of the TTL, so that repair can restore the files that the metadata refers to. */
    void postponeExpiry() {
        keepAllUntilMillis = clock.millis() + ttl.toMillis();
    }

    /** Ends the hold. The postponed expiry stays. */
    void release() {
        released = true;
    }

    /** Records a delete request. After a metadata restore, none arrives until the operator resumes deletion. */
    void onDeleteRequest() {
        firstDeleteMillis.accumulateAndGet(clock.millis(), Math::min);
    }

    /** Returns true if the hold covers all files, including those that are added now. */
    boolean isFullyHeld() {
        return !released && isAwaitingDeletes();
    }

    private boolean isHeld() {
        return !released && (clock.millis() < keepAllUntilMillis || isAwaitingDeletes());
    }

    private boolean isAwaitingDeletes() {
        return keepAllUntilMillis != Long.MIN_VALUE && firstDeleteMillis.get() == Long.MAX_VALUE;
    }

    /** Returns the name that a file had before it was moved to the trash, followed by a unique suffix. */
    static String originalName(String name) {
        return name.substring(Math.min(name.length(), TIME_DIGITS + 1));
    }

    /** Returns the highest pack number in the trash. New packs must not reuse that number. */
    long newestPack() throws IOException {
        AtomicLong newest = new AtomicLong();
        disk.list(
                directory,
                name -> Arrays.stream(name.split("-"))
                        .flatMap(part -> Packs.number(part).stream())
                        .forEach(number -> newest.accumulateAndGet(number, Math::max)));
        return newest.get();
    }

    /** Returns the usage, which is approximate while files are being added or removed. */
    TrashUsage usage() {
        return new TrashUsage(Math.max(0, files.get()), Math.max(0, bytes.get()));
    }

    /** Removes the files older than the time to live, unless another thread is already removing files. */
    void expire() {
        if (clock.millis() < keepAllUntilMillis || isFullyHeld()) {
            return;
        }
        long limit = clock.millis() - ttl.toMillis();
        // A future date comes from an earlier start, and the file has been held for the time to live since this one.
        removeUnlessBusy(since -> since <= limit || since > clock.millis(), () -> {});
    }

    /** Removes the files that are not held, and runs {@code afterEach} after each. Does nothing during another removal. */
    void empty(Runnable afterEach) {
        if (!isFullyHeld()) {
            removeUnlessBusy(
                    since -> !isHeld() || (since >= firstDeleteMillis.get() && since <= clock.millis()), afterEach);
        }
    }

    /** Empties the trash asynchronously, after any removal that is already running. Returns the remaining usage. */
    CompletionStage<TrashUsage> empty(Executor thread) {
        CompletableFuture<TrashUsage> request = new CompletableFuture<>();
        CompletableFuture<TrashUsage> pending = pendingEmpty.compareAndExchange(null, request);
        if (pending != null) {
            return pending;
        }
        try {
            thread.execute(this::serve);
        } catch (RejectedExecutionException closing) {
            request.completeExceptionally(closing);
        }
        return request;
    }

    private void serve() {
        while (pendingEmpty.get() != null && removing.compareAndSet(false, true)) {
            try {
                // Another thread may have taken the request in the meantime.
                Optional.ofNullable(pendingEmpty.getAndSet(null)).ifPresent(this::serve);
            } finally {
                removing.set(false);
            }
        }
    }

    private void serve(CompletableFuture<TrashUsage> request) {
        try {
            remove(since -> true, () -> {});
            request.complete(usage());
        } catch (IOException e) {
            request.completeExceptionally(new DataNodeException(
                    Kind.REFUSED, "Cannot empty the trash in " + directory + ": " + IoReason.of(e), e));
        } catch (RuntimeException e) {
            request.completeExceptionally(e);
        }
    }

    private void removeUnlessBusy(LongPredicate since, Runnable afterEach) {
        if (!removing.compareAndSet(false, true)) {
            return;
        }
        try {
            remove(since, afterEach);
        } catch (IOException e) {
            LOG.warn("Cannot list the trash in {}: {}", directory, e.getMessage());
        } catch (DataNodeException e) {
            LOG.warn("Cannot remove files from the trash in {}: {}", directory, e.getMessage());
        } finally {
            removing.set(false);
            serve();
        }
    }

    private void remove(LongPredicate since, Runnable afterEach) throws IOException {
        disk.list(directory, name -> {
            if (since.test(time(name))) {
                Path file = directory.resolve(name);
                long size = sizeOf(file);
                disk.delete(file);
                files.decrementAndGet();
                bytes.addAndGet(-size);
                afterEach.run();
            }
        });
    }

    private long sizeOf(Path file) {
        try {
            return disk.size(file);
        } catch (IOException e) {
            return 0;
        }
    }

    private static long time(String name) {
        try {
            return Long.parseLong(name, 0, TIME_DIGITS, 16);
        } catch (NumberFormatException | IndexOutOfBoundsException e) {
            return 0;
        }
    }
}
