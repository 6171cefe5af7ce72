package flare.node.disks;

import flare.config.Settings;
import flare.data.disk.Disk;
import flare.model.NodeInfo;
import flare.model.NodeState;
import flare.util.DaemonThreads;
import flare.util.Poller;
import flare.util.io.DiskSet;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The disks in {@code flare.disks}, each with its chunk store. See decision 0057. */
public final class ManagedDisks implements DiskSet, AutoCloseable {

    private static final Logger LOG = LoggerFactory.getLogger(ManagedDisks.class);
    private static final Duration CLOSE_LIMIT = Duration.ofSeconds(40);

    private final Settings settings;
    private final DiskRegistry registry;
    private final List<DiskMonitor> monitors;
    private final DataDirRecords dataDir;
    private final List<Runnable> listeners = new CopyOnWriteArrayList<>();
    private final Poller watchdog = new Poller();
    private final Poller dataDirWrites = new Poller();
    private volatile Map<UUID, Path> unlisted = Map.of();
    private volatile boolean formatting;
    private volatile boolean started;

    public ManagedDisks(Settings settings) {
        this(settings, Mount::of, path -> {});
    }

    ManagedDisks(Settings settings, Mount.Finder mounts, Consumer<Path> beforeCheck) {
        List<Path> paths = settings.node().disks();
        this.settings = settings;
        this.registry = new DiskRegistry(paths);
        this.dataDir = new DataDirRecords(settings);
        DiskMonitor.Context context = new DiskMonitor.Context(
                registry,
                settings.data(),
                settings.node().dataDir(),
                settings.node()::classOf,
                settings.node()::isPreferredForMetadata,
                mounts,
                beforeCheck,
                this::mayFormat,
                this::notifyListeners);
        this.monitors = IntStream.range(0, paths.size())
                .mapToObj(index -> new DiskMonitor(index, paths.get(index), context))
                .toList();
    }

    /** Opens the disks and starts to check them. Waits until one disk is present, or the thread is interrupted. */
    public ManagedDisks start() {
        unlisted = new DiskStartup(settings, monitors, registry, dataDir, dataDirWrites, () -> formatting = true).run();
        started = true;
        awaitRecordStored();
        monitors.forEach(DiskMonitor::schedule);
        Duration tick = settings.data().diskCheckTimeout().dividedBy(HangDetector.TICKS_PER_TIMEOUT);
        watchdog.repeat(Duration.ZERO, tick, this::watch);
        dataDirWrites.repeat(
                Duration.ZERO, settings.data().diskCheckInterval(), () -> dataDir.write(registry.record()));
        return this;
    }

    /** If all disks vanish at once, they were probably unmounted, and there would be nothing to rebuild from. */
    private boolean mayFormat() {
        return formatting && (!started || monitors.stream().anyMatch(DiskMonitor::isOnline));
    }

    private void watch() {
        List<DiskMonitor> responsive =
                monitors.stream().filter(DiskMonitor::isResponsive).toList();
        monitors.forEach(monitor -> monitor.watch(responsive.stream().anyMatch(other -> !other.equals(monitor))));
    }

    private void notifyListeners() {
        for (Runnable listener : listeners) {
            try {
                listener.run();
            } catch (RuntimeException e) {
                LOG.error("Cannot apply a change of the disks", e);
            }
        }
    }

    /** Returns the remedy if the node's disk is no longer listed, but the node is still in use. */
    public Optional<String> describeUnlisted(NodeInfo node) {
        return Optional.ofNullable(unlisted.get(node.uuid()))
                .filter(path -> node.state() != NodeState.REMOVED)
                .map(path -> ("Node %1$s is on the disk %2$s, which is no longer listed. If the disk is gone, run"
                                + " 'flare node lost %1$s', and 'flare node remove %1$s' once its data is rebuilt.")
                        .formatted(node.id(), path));
    }

    /** Forgets the node's disk if it is no longer listed and the node was removed, so that nothing reports it again. */
    public void forgetIfRemoved(NodeInfo node) {
        if (node.state() == NodeState.REMOVED) {
            registry.update(record -> record.withoutUnlisted(node.uuid(), directories()));
        }
    }

    public Optional<UUID> cluster() {
        return registry.record().cluster();
    }

    /** Records the cluster that this process has joined. The disks store it with their next check. */
    public void adoptCluster(UUID cluster) {
        if (cluster().isEmpty()) {
            registry.update(record -> record.withCluster(cluster));
            monitors.forEach(DiskMonitor::requestCheck);
        }
    }

    /** Waits until the current record is stored everywhere, but no longer than a disk may hang. */
    public void awaitRecordStored() {
        List<CompletableFuture<Void>> writes = new ArrayList<>();
        writes.add(CompletableFuture.runAsync(() -> dataDir.write(registry.record()), dataDirWrites));
        monitors.stream().filter(DiskMonitor::isOnline).forEach(monitor -> writes.add(monitor.stepNow()));
        DiskStartup.await(
                () -> writes.stream().allMatch(CompletableFuture::isDone),
                settings.data().diskCheckTimeout());
    }

    /** Returns the state of each listed directory, ordered by index. */
    public List<DiskState> states() {
        return monitors.stream().map(DiskMonitor::state).toList();
    }

    @Override
    public List<Path> directories() {
        return settings.node().disks();
    }

    @Override
    public List<Disk> healthy() {
        return states().stream()
                .flatMap(state -> state.online().stream())
                .map(DiskState.Online::disk)
                .toList();
    }

    @Override
    public List<Disk> readOnly() {
        return states().stream()
                .flatMap(state -> state.readOnly().stream())
                .map(DiskState.Online::disk)
                .toList();
    }

    @Override
    public List<Path> opening() {
        return monitors.stream()
                .filter(DiskMonitor::isOpening)
                .map(DiskMonitor::path)
                .toList();
    }

    @Override
    public Duration gracePeriod() {
        return settings.repair().lostAfter();
    }

    /** The listener also runs when only the reason for a disk's failure changes. */
    @Override
    public void onChange(Runnable listener) {
        listeners.add(listener);
    }

    @Override
    public void reportError(Disk disk, Throwable cause) {
        LOG.debug("Checking {} after an error: {}", disk.directory(), cause.toString());
        monitors.get(disk.index()).requestCheck();
    }

    /** Closes all stores. Waits only briefly for a disk that is out of service, because it may hang forever. */
    @Override
    public void close() {
        watchdog.shutdown();
        dataDirWrites.shutdown();
        CompletableFuture<?>[] stopped = monitors.stream()
                .map(monitor -> {
                    Duration limit =
                            monitor.isOnline() ? CLOSE_LIMIT : settings.data().diskCheckTimeout();
                    return monitor.stop()
                            .orTimeout(limit.toMillis(), TimeUnit.MILLISECONDS)
                            .exceptionally(failure -> {
                                LOG.warn("The disk {} did not close: {}", monitor.path(), failure.toString());
                                return null;
                            });
                })
                .toArray(CompletableFuture<?>[]::new);
        CompletableFuture.allOf(stopped).join();
        DaemonThreads.stop(dataDirWrites, "A write to flare.data-dir");
    }
}
