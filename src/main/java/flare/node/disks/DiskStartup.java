package flare.node.disks;

import flare.StartFailedException;
import flare.config.EncryptionSettings;
import flare.config.Settings;
import flare.model.layout.Coding;
import flare.node.process.Await;
import flare.util.io.IoReason;
import flare.util.io.Ownership;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.BooleanSupplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Opens the disks when the process starts. The first start needs all of them. Any later start needs one disk that holds
 * a node of the store, and waits for it indefinitely, because a process that had given up would need a manual restart.
 */
final class DiskStartup {

    private static final Logger LOG = LoggerFactory.getLogger(DiskStartup.class);
    private static final Duration OPEN_LIMIT = Duration.ofMinutes(2);
    private static final Duration LOG_INTERVAL = Duration.ofSeconds(30);
    private static final Duration POLL_INTERVAL = Duration.ofMillis(5);

    private final Settings settings;
    private final List<DiskMonitor> monitors;
    private final DiskRegistry registry;
    private final DataDirRecords dataDir;
    private final Executor dataDirWrites;
    private final Runnable allowFormatting;
    private final Duration timeout;
    private final Map<Path, CompletableFuture<DiskContent>> examinations = new HashMap<>();
    private final Map<UUID, Path> unlisted = new HashMap<>();
    private long logAtNanos = System.nanoTime();

    DiskStartup(
            Settings settings,
            List<DiskMonitor> monitors,
            DiskRegistry registry,
            DataDirRecords dataDir,
            Executor dataDirWrites,
            Runnable allowFormatting) {
        this.settings = settings;
        this.monitors = monitors;
        this.registry = registry;
        this.dataDir = dataDir;
        this.dataDirWrites = dataDirWrites;
        this.allowFormatting = allowFormatting;
        this.timeout = settings.data().diskCheckTimeout();
    }

    /** Returns the data nodes whose disks were taken off the list, with their paths. */
    Map<UUID, Path> run() {
        Map<Path, DiskContent> contents = examineAll();
        while (!tryStart(contents)) {
            // Disks are mounted one after another, so continue only when nothing has changed for a moment.
            Map<Path, DiskContent> before;
            do {
                Await.pause(settings.data().diskCheckInterval());
                before = contents;
                contents = examineAll();
            } while (!contents.equals(before) && monitors.stream().noneMatch(DiskMonitor::isOnline));
        }
        monitors.stream()
                .filter(monitor -> !monitor.isOnline())
                .forEach(monitor -> LOG.error(
                        monitor.servesReads()
                                ? "Using the disk {} only for reads: {}."
                                : "Starting without the disk {}: {}.",
                        monitor.path(),
                        monitor.state().reason()));
        return Map.copyOf(unlisted);
    }

    private boolean tryStart(Map<Path, DiskContent> contents) {
        DiskRules.requireSeparate(contents);
        if (settings.node().dataOnly()) {
            rejectMetadata(contents);
        }
        CompletableFuture<DataDirRecords.Found> reading = CompletableFuture.supplyAsync(dataDir::read, dataDirWrites);
        DataDirRecords.Found found = await(reading::isDone, timeout)
                ? reading.join()
                : new DataDirRecords.Found(List.of(), List.of(settings.node().dataDir()));
        Optional<DiskRecord> chosen = DiskRules.chooseRecord(contents, found.records());
        if (chosen.isEmpty()) {
            startFirst(contents, found.unreadable());
            return true;
        }
        DiskRecord record = chosen.get();
        DiskRules.rejectMistypedPath(record, contents);
        registry.update(current -> current.set().equals(record.set()) ? current : record);
        openAll(contents, true);
        if (monitors.stream().noneMatch(DiskMonitor::servesReads)) {
            logWaiting(record, found, contents);
            return false;
        }
        forgetUnlisted();
        allowFormatting.run();
        openAll(contents, false);
        return true;
    }

    /** Keeps a machine from dropping out of the Raft group unnoticed, with the metadata and keys still on its disks. */
    private void rejectMetadata(Map<Path, DiskContent> contents) {
        Stream<Path> responsive = contents.entrySet().stream()
                .filter(disk -> !disk.getValue().problem().equals(Optional.of(DiskMonitor.NOT_RESPONDING)))
                .map(Map.Entry::getKey);
        Stream.concat(responsive, settings.node().metadataDirs().stream())
                .filter(directory -> Stream.of("meta/identity", EncryptionSettings.FILE, EncryptionSettings.SHARE_FILE)
                        .anyMatch(name -> Files.exists(directory.resolve(name))))
                .findFirst()
                .ifPresent(directory -> {
                    throw StartFailedException.misconfigured(
                            "Cannot start with --data-only (FLARE_DATA_ONLY), because " + directory + " holds metadata"
                                    + " or an encryption key. Start the server without the option. To convert the"
                                    + " machine, run 'flare machine retire' for it, and then empty its disks and its"
                                    + " data directory.",
                            null);
                });
    }

    private void startFirst(Map<Path, DiskContent> contents, List<Path> unreadable) {
        List<Path> former = contents.entrySet().stream()
                .filter(disk -> disk.getValue().formerCluster().isPresent())
                .map(Map.Entry::getKey)
                .toList();
        former.forEach(FormerStore::requireStopped);
        if ((!settings.node().peers().isEmpty() || !former.isEmpty())
                && settings.data().requireMounts()) {
            DiskRules.rejectUnmounted(contents, DiskRules.defaultDisk(settings));
        }
        if (settings.data().requireMounts()) {
            DiskRules.rejectMissingMountPoint(contents);
        }
        DiskRecord record = DiskRules.firstRecord(contents);
        if (record.cluster().isEmpty() && !unreadable.isEmpty()) {
            throw new StartFailedException("Cannot tell whether the listed disks are new, because " + unreadable.get(0)
                    + " is damaged or cannot be read. Mount the disks of the existing store. To start a new, empty"
                    + " store instead, delete that file or set FLARE_DATA_DIR to another directory.");
        }
        if (unreadable.isEmpty()
                && contents.values().stream().allMatch(content -> content.node().isEmpty())) {
            dataDir.rejectSecondStore();
        }
        registry.update(current -> record);
        contents.keySet()
                .forEach(path -> DiskRules.findRefusal(path, record, contents).ifPresent(reason -> {
                    throw cannotUse(path, reason);
                }));
        if (unreadable.isEmpty()) {
            dataDir.rejectUnlistedStore(contents);
        }
        if (record.cluster().isEmpty()) {
            requireEnoughDisks();
            requireMountsOfNewStore(contents);
        }
        allowFormatting.run();
        List<CompletableFuture<Void>> steps =
                monitors.stream().map(DiskMonitor::stepNow).toList();
        await(() -> steps.stream().allMatch(CompletableFuture::isDone), OPEN_LIMIT);
        for (DiskMonitor monitor : monitors) {
            if (!monitor.isOnline()) {
                throw cannotUse(monitor.path(), monitor.state().reason());
            }
        }
    }

    private void requireMountsOfNewStore(Map<Path, DiskContent> contents) {
        if (settings.data().requireMounts()) {
            DiskRules.rejectForgottenMount(contents);
            if (DiskRules.mayAllBeUnmounted(contents)) {
                dataDir.requireUsable();
            }
        }
    }

    /** Rejects the settings of a new standalone server that would never become ready. */
    private void requireEnoughDisks() {
        if (!settings.node().isApi()
                || settings.raft().peers().size() > 1
                || !settings.node().dataNodes().isEmpty()) {
            return;
        }
        int shards = settings.coding().choice().scheme().map(Coding::width).orElse(0);
        int copies = settings.object().copies();
        int disks = settings.node().defaultDisks();
        if (Math.max(shards, copies) > disks) {
            throw StartFailedException.misconfigured(
                    (shards > disks
                                    ? "flare.coding = " + settings.coding().choice() + " needs " + shards
                                    : "flare.copies = " + copies + " needs " + copies)
                            + " disks, but flare.disks lists " + disks
                            + (disks < monitors.size() ? " without a declared class" : "")
                            + ". List more disks, or remove the setting to let Flare choose.",
                    null);
        }
    }

    private StartFailedException cannotUse(Path path, String reason) {
        String message = "Cannot use " + path + " as a disk: " + reason + ". The first start needs all listed disks.";
        if (!reason.contains(IoReason.PERMISSION_DENIED)) {
            return new StartFailedException(message);
        }
        List<Path> denied = monitors.stream()
                .filter(monitor ->
                        monitor.path().equals(path) || monitor.state().reason().contains(IoReason.PERMISSION_DENIED))
                .map(DiskMonitor::path)
                .toList();
        return new StartFailedException(
                message + " If the disks are mounted, change their owner. " + Ownership.remedy(denied));
    }

    private Map<Path, DiskContent> examineAll() {
        for (DiskMonitor monitor : monitors) {
            examinations.compute(
                    monitor.path(), (path, last) -> last == null || last.isDone() ? monitor.examineOnly() : last);
        }
        await(() -> examinations.values().stream().allMatch(CompletableFuture::isDone), timeout);
        Map<Path, DiskContent> contents = new LinkedHashMap<>();
        for (DiskMonitor monitor : monitors) {
            DiskContent hung = DiskContent.unusable(monitor.path(), DiskMonitor.NOT_RESPONDING);
            contents.put(
                    monitor.path(),
                    examinations
                            .getOrDefault(monitor.path(), CompletableFuture.completedFuture(hung))
                            .getNow(hung));
        }
        return contents;
    }

    /**
     * Opens the directories that hold a data node if {@code withNode} is true, and otherwise those that hold none.
     * Leaves out a disk that takes much longer than the others.
     */
    private void openAll(Map<Path, DiskContent> contents, boolean withNode) {
        List<CompletableFuture<Void>> steps = monitors.stream()
                .filter(monitor -> {
                    DiskContent content = contents.get(monitor.path());
                    return content != null
                            && content.node().isPresent() == withNode
                            && !content.problem().equals(Optional.of(DiskMonitor.NOT_RESPONDING));
                })
                .map(DiskMonitor::stepNow)
                .toList();
        BooleanSupplier done = () -> steps.stream().allMatch(CompletableFuture::isDone);
        await(() -> done.getAsBoolean() || monitors.stream().anyMatch(DiskMonitor::isOnline), OPEN_LIMIT);
        await(done, timeout);
        for (DiskMonitor monitor : monitors) {
            if (monitor.isLocked()) {
                throw new StartFailedException(
                        monitor.path() + " is in use by another Flare process. Stop that process first.");
            }
        }
    }

    private void forgetUnlisted() {
        List<Path> listed = settings.node().disks();
        for (DiskRecord.Entry entry : registry.record().entries()) {
            if (entry.node().isPresent() && !listed.contains(entry.path())) {
                LOG.warn(
                        "The disk {} is no longer listed in flare.disks. List it again, unless you have removed its"
                                + " data node or the disk is gone. 'flare node list' shows the node's number and state.",
                        entry.path());
            }
            if (!listed.contains(entry.path())) {
                entry.lastNode().ifPresent(node -> unlisted.put(node, entry.path()));
            }
        }
        registry.update(record -> record.retainNodes(listed));
    }

    private void logWaiting(DiskRecord record, DataDirRecords.Found found, Map<Path, DiskContent> contents) {
        if (System.nanoTime() - logAtNanos < 0) {
            return;
        }
        logAtNanos = System.nanoTime() + LOG_INTERVAL.toNanos();
        String disks = monitors.stream()
                .map(monitor -> monitor.path() + ": " + describe(monitor, contents.get(monitor.path()), record))
                .collect(Collectors.joining("; "));
        String files = found.records().stream()
                .map(known -> dataDir.file(known).toString())
                .collect(Collectors.joining(" and "));
        LOG.warn(
                "Waiting for the disks of cluster {}, because none of them is available. Mount them, and the start"
                        + " continues. {}. {}",
                record.cluster().map(String::valueOf).orElse("unknown"),
                settings.node().peers().isEmpty()
                                || files.isEmpty()
                                || contents.values().stream()
                                        .anyMatch(content -> DiskRules.isOfAnotherCluster(content, record))
                        ? DiskRules.describeAlternativeToWaiting(record, contents, files)
                        : "If all disks of this machine are gone, delete " + files
                                + " and restart. The machine then rejoins its cluster with empty disks",
                disks);
    }

    private static String describe(DiskMonitor monitor, @Nullable DiskContent content, DiskRecord record) {
        if (content != null && DiskRules.isOfAnotherCluster(content, record)) {
            return "the disk belongs to cluster " + content.cluster().orElseThrow();
        }
        return content == null || content.node().isPresent()
                ? monitor.state().reason()
                : content.problem().orElse("the directory is empty or missing");
    }

    static boolean await(BooleanSupplier condition, Duration limit) {
        return Await.until(condition, POLL_INTERVAL, System.nanoTime() + limit.toNanos());
    }
}
