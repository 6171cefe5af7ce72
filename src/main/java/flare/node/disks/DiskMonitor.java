package flare.node.disks;

import flare.config.DataSettings;
import flare.data.DataNode;
import flare.data.DataNodeException;
import flare.data.store.FileChunkStore;
import flare.model.DiskClass;
import flare.util.Poller;
import flare.util.io.IoReason;
import flare.util.io.SpaceReserve;
import flare.util.io.WriteObstacle;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Checks one listed directory, and decides when it is in service. All I/O runs on the monitor's own poller, because it may
 * hang. A failed store serves reads for as long as it can, because it may hold the last copy. It is closed before it
 * is written again, and reopening it recovers it as a restart does (invariant I8).
 */
final class DiskMonitor {

    static final String NOT_RESPONDING = "the disk does not respond. Check the disk, its cable and the kernel log";

    private static final Logger LOG = LoggerFactory.getLogger(DiskMonitor.class);

    /**
     * @param preferred true for the disks that should hold the Raft peers
     * @param beforeCheck runs before each check and each attempt to open the store, so that tests can make them hang
     * @param mayFormat false while nothing proves that the store's other disks are present
     * @param onChange called after each change of the state, and before a failed store is closed
     */
    record Context(
            DiskRegistry registry,
            DataSettings settings,
            Path dataDir,
            Function<Path, DiskClass> classes,
            Predicate<Path> preferred,
            Mount.Finder mounts,
            Consumer<Path> beforeCheck,
            BooleanSupplier mayFormat,
            Runnable onChange) {}

    private final int index;
    private final Path path;
    private final Context context;
    private final DiskRegistry registry;
    private final Poller poller = new Poller();
    private final AtomicBoolean checkRequested = new AtomicBoolean();
    private final ReopenBackoff backoff;
    private final StoreOpener opener;
    private final SpaceReserve reserve;
    private final HangDetector hang = new HangDetector();

    private volatile DiskState state;
    private volatile @Nullable OpenStore open;
    private volatile @Nullable OpenStore readOnly;
    private volatile boolean scheduled;
    private volatile boolean opening;
    private volatile boolean stopping;
    private long generation;

    // Only the poller accesses the following fields.
    private @Nullable DiskContent lastContent;
    private @Nullable DiskRecord written;
    private boolean recordErrorLogged;
    private long steps;

    DiskMonitor(int index, Path path, Context context) {
        this.index = index;
        this.path = path;
        this.reserve = new SpaceReserve(path);
        this.context = context;
        this.registry = context.registry();
        this.opener = new StoreOpener(path, registry, context.settings());
        this.backoff = new ReopenBackoff(context.settings().diskCheckInterval(), System::nanoTime);
        this.state = new DiskState(
                path, Optional.empty(), Optional.empty(), Instant.now(), NOT_RESPONDING, Optional.empty());
    }

    Path path() {
        return path;
    }

    DiskState state() {
        DiskState now = state;
        return new DiskState(
                path,
                registry.record().find(path).flatMap(DiskRecord.Entry::node),
                now.online(),
                now.since(),
                now.reason(),
                Optional.ofNullable(readOnly)
                        .filter(failed -> now.online().isEmpty())
                        .map(failed ->
                                failed.describe(index, 0, context.preferred().test(path))));
    }

    boolean isOnline() {
        return state.online().isPresent();
    }

    boolean servesReads() {
        return isOnline() || readOnly != null;
    }

    boolean isOpening() {
        return opening;
    }

    /** Returns true if another process held the directory's lock at the last attempt to open it. */
    boolean isLocked() {
        return opener.isLocked();
    }

    CompletableFuture<DiskContent> examineOnly() {
        return CompletableFuture.supplyAsync(this::examine, poller);
    }

    /** Checks the disk if it is open, and otherwise tries to put it into service. */
    CompletableFuture<Void> stepNow() {
        return CompletableFuture.runAsync(this::step, poller);
    }

    void schedule() {
        scheduled = true;
        Duration interval = context.settings().diskCheckInterval();
        poller.repeat(interval, interval, () -> {
            if (open != null || ++steps % 2 == 0) {
                step();
            }
        });
    }

    synchronized void requestCheck() {
        if (!stopping && checkRequested.compareAndSet(false, true)) {
            poller.execute(() -> {
                checkRequested.set(false);
                if (open != null) {
                    step();
                }
            });
        }
    }

    private void step() {
        try {
            OpenStore current = open;
            OpenStore failed = readOnly;
            if (stopping) {
                return;
            } else if (current != null) {
                check(current);
            } else if ((failed != null && failed.isReadable()) || closeReadOnly()) {
                tryOpen();
            }
        } catch (RuntimeException | OutOfMemoryError e) {
            // An exception would cancel the schedule, and the disk would never be checked again.
            LOG.error("Cannot check the disk {}; will retry", path, e);
        } finally {
            opening = false;
        }
    }

    private DiskContent examine() {
        DiskContent content = DiskContent.of(path, context.mounts()).acceptingDataDir(context.dataDir());
        registry.setContent(path, content);
        lastContent = content;
        return content;
    }

    private void tryOpen() {
        DiskContent before = lastContent;
        DiskContent content = examine();
        Optional<String> refusal = registry.findRefusal(path);
        if (refusal.isPresent()) {
            setOffline(refusal.get());
        } else if (!content.equals(before)) {
            // Wait until the content is stable, because an operator may still be deleting or mounting.
            return;
        } else if (content.node().isEmpty() && !context.mayFormat().getAsBoolean()) {
            setOffline("the directory is empty or missing, and no other disk of the store is present. Mount the disks");
        } else if (backoff.isLockedOut(content)) {
            setOffline("the disk has failed repeatedly. Restart Flare to try it again. " + DiskContent.REPLACE);
            openReadOnly(content, "it has failed repeatedly");
        } else if (backoff.isDue(content)) {
            content.node()
                    .flatMap(node -> registry.claim(path, node, content.mount()))
                    .ifPresentOrElse(this::setOffline, () -> open(content));
        }
    }

    private void open(DiskContent content) {
        context.beforeCheck().accept(path);
        if (content.node().isPresent()) {
            reserve.releaseIfNeeded();
        }
        // Reopening the store interrupts its reads, so skip an attempt that cannot succeed.
        if ((readOnly != null && WriteObstacle.in(path).isPresent()) || !closeReadOnly()) {
            return;
        }
        opening = content.node().isPresent();
        FileChunkStore store;
        try {
            store = opener.open(content);
        } catch (IOException e) {
            failOpen(content, IoReason.of(e));
            return;
        } catch (DataNodeException e) {
            failOpen(content, String.valueOf(e.getMessage()));
            return;
        }
        DiskContent after = examine();
        if (!after.mount().volume().equals(content.mount().volume())) {
            opener.abandon(store, after);
            setOffline("the disk was unmounted or has failed while it was being opened");
            return;
        }
        if (context.settings().reserve() > 0) {
            reserve.create();
        }
        opener.register(store, content);
        OpenStore opened = new OpenStore(path, store, after);
        written = null;
        open = opened;
        check(opened);
    }

    private void failOpen(DiskContent content, String error) {
        backoff.addOpenFailure(content);
        setOffline("the directory cannot be opened (" + error + "). Check the disk, its mount and its permissions");
        openReadOnly(content, error);
    }

    private void check(OpenStore current) {
        Optional<String> failure;
        hang.beginCheck();
        try {
            context.beforeCheck().accept(path);
            failure = current.check();
            if (failure.isEmpty()) {
                storeRecord(current);
                maintainReserve(current.store());
            } else if (current.isReadable()) {
                readOnly = current;
            }
        } finally {
            hang.endCheck();
        }
        if (failure.isEmpty()) {
            setOnline(current);
            return;
        }
        open = null;
        if (readOnly == null) {
            opener.beginClosing(current.store());
        }
        lastContent = null;
        registry.forgetContent(path);
        backoff.addFailure(current.content());
        setOffline(failure.get() + ". Check the disk and the kernel log. " + DiskContent.REPLACE);
        opener.finishClosing();
    }

    /** Serves reads from a disk that cannot be put into service. */
    private void openReadOnly(DiskContent content, String reason) {
        if (readOnly == null) {
            opener.openReadOnly(content, reason).ifPresent(store -> {
                readOnly = new OpenStore(path, store, content);
                context.onChange().run();
            });
        }
    }

    /** Returns false if the store still holds its lock. */
    private boolean closeReadOnly() {
        OpenStore failed = readOnly;
        if (failed != null) {
            readOnly = null;
            opener.beginClosing(failed.store());
            context.onChange().run();
        }
        return opener.finishClosing();
    }

    private void maintainReserve(FileChunkStore store) {
        if (store.freeInodes() == 0) {
            reserve.releaseIfNeeded();
        } else if (scheduled) {
            reserve.maintain();
        }
    }

    private void storeRecord(OpenStore current) {
        FileChunkStore store = current.store();
        DiskRecord record = registry.record();
        store.setSlot(new DataNode.Slot(
                path.toString(),
                record.find(path).map(DiskRecord.Entry::replaces).orElse(List.of()),
                context.classes().apply(path)));
        Path file = path.resolve(DiskRecord.FILE);
        if (record.cluster().isEmpty() || (record.equals(written) && Files.exists(file))) {
            return;
        }
        // The file is also missing if the disk has just been unmounted.
        if (current.isAnotherDirectory()) {
            return;
        }
        try {
            store.adoptCluster(record.cluster().get());
            record.write(file);
            written = record;
            recordErrorLogged = false;
        } catch (IOException | DataNodeException e) {
            // The disk may only be full. If it has failed, the next check finds that out.
            if (!recordErrorLogged) {
                LOG.warn("Cannot write {}; will retry: {}", file, e.getMessage());
            }
            recordErrorLogged = true;
        }
    }

    /** Returns true if the disk is in service and its checks complete promptly. */
    boolean isResponsive() {
        return isOnline() && hang.isResponsive();
    }

    /** Takes the disk out of service if its check hangs. Called on another thread; see {@link HangDetector#tick}. */
    void watch(boolean othersRespond) {
        OpenStore current = open;
        boolean changed;
        synchronized (this) {
            changed = current != null
                    && hang.tick(current.probe().completedSyncs(), othersRespond)
                    && changeToOffline(NOT_RESPONDING);
        }
        if (changed) {
            context.onChange().run();
        }
    }

    private void setOnline(OpenStore current) {
        synchronized (this) {
            if (isOnline()) {
                return;
            }
            state = new DiskState(
                    path,
                    Optional.empty(),
                    Optional.of(current.describe(
                            index, ++generation, context.preferred().test(path))),
                    Instant.now(),
                    "",
                    Optional.empty());
        }
        LOG.info(
                "The disk {} is in service as data node {}",
                path,
                current.store().uuid());
        context.onChange().run();
    }

    private void setOffline(String reason) {
        if (changeToOffline(reason)) {
            context.onChange().run();
        }
    }

    private synchronized boolean changeToOffline(String reason) {
        if (state.reason().equals(reason)) {
            return false;
        }
        if (generation > 0) {
            LOG.error("The disk {} is out of service: {}.", path, reason);
        }
        state = new DiskState(
                path,
                Optional.empty(),
                Optional.empty(),
                isOnline() ? Instant.now() : state.since(),
                reason,
                Optional.empty());
        return true;
    }

    /** Stops the checks and closes the store. The result does not complete while the disk hangs. */
    synchronized CompletableFuture<Void> stop() {
        stopping = true;
        CompletableFuture<Void> stopped = CompletableFuture.runAsync(
                () -> {
                    OpenStore current = open == null ? readOnly : open;
                    open = null;
                    readOnly = null;
                    if (current != null) {
                        opener.beginClosing(current.store());
                    }
                    opener.finishClosing();
                },
                poller);
        poller.shutdown();
        return stopped;
    }
}
