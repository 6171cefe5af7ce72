package flare.admin.doctor;

import flare.model.ByteSize;
import flare.telemetry.SyncTimes;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.FileStore;
import java.nio.file.Files;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;

/**
 * Checks the fsync latency and the free space of this process's disks, and warns about in-memory file systems. The
 * disks are measured one at a time with a temporary file.
 */
public final class DiskCheck implements Check {

    static final String SYNC = "fsync";
    private static final String SPACE = "space";

    /** The fsync latency that triggers a warning. It allows for the several rotations that a hard disk needs. */
    private static final Duration SLOW = Duration.ofMillis(50);

    /** Below this latency, a difference between disks is not worth a warning. */
    private static final Duration NOTICEABLE = Duration.ofMillis(15);

    private static final int OUTLIER_FACTOR = 3;

    /** At this latency, clients time out before their writes are acknowledged. */
    private static final Duration TOO_SLOW = Duration.ofMillis(500);

    private static final Set<String> IN_MEMORY = Set.of("tmpfs", "ramfs");

    private final Supplier<List<CheckedDirectory>> directories;
    private final Executor executor;
    private final AtomicBoolean measuring = new AtomicBoolean();
    private final AtomicBoolean readingSpace = new AtomicBoolean();

    /** @param executor an executor whose threads may block */
    public DiskCheck(Supplier<List<CheckedDirectory>> directories, Executor executor) {
        this.directories = directories;
        this.executor = executor;
    }

    @Override
    public String name() {
        return SYNC;
    }

    @Override
    public CompletionStage<List<Finding>> run() {
        return start(measuring, true);
    }

    @Override
    public CompletionStage<List<Finding>> runQuickly() {
        return start(readingSpace, false);
    }

    private CompletionStage<List<Finding>> start(AtomicBoolean running, boolean withSyncs) {
        if (!running.compareAndSet(false, true)) {
            throw new IllegalStateException("an earlier measurement is still running, so a disk is probably hung");
        }
        return CompletableFuture.supplyAsync(() -> measure(withSyncs), executor)
                .whenComplete((findings, failure) -> running.set(false));
    }

    private List<Finding> measure(boolean withSyncs) {
        List<Finding> findings = new ArrayList<>();
        Map<CheckedDirectory, SyncTimes> measured = new LinkedHashMap<>();
        for (CheckedDirectory checked : directories.get()) {
            try {
                Finding space = space(checked);
                // A failed write would make a full disk look broken.
                if (withSyncs && space.severity() != Severity.FAIL) {
                    measured.put(checked, SyncTimes.measure(checked.directory()));
                }
                findings.add(space);
            } catch (IOException | UncheckedIOException e) {
                findings.add(Finding.fail(
                        SYNC,
                        subject(checked),
                        "cannot write to the directory: " + e,
                        Files.notExists(checked.directory())
                                ? "The directory is missing. Mount its disk or move it back"
                                : "Check the disk and the directory's permissions. If a data node's "
                                        + "disk has failed, run 'flare node lost' and replace the disk"));
            }
        }
        findings.addAll(0, compareSyncs(measured));
        return findings;
    }

    /** Rates each disk. Data disks are not compared with metadata directories, which are often on faster devices. */
    static List<Finding> compareSyncs(Map<CheckedDirectory, SyncTimes> measured) {
        List<Finding> findings = new ArrayList<>();
        measured.forEach((checked, times) -> {
            long[] similar = measured.entrySet().stream()
                    .filter(other -> other.getKey().setting().equals(checked.setting()))
                    .mapToLong(other -> other.getValue().medianNanos())
                    .sorted()
                    .toArray();
            long typical = similar[(similar.length - 1) / 2];
            Finding finding = syncs(subject(checked), times);
            boolean isOutlier = times.medianNanos() >= Math.max(NOTICEABLE.toNanos(), OUTLIER_FACTOR * typical);
            findings.add(
                    isOutlier && finding.severity() == Severity.OK
                            ? Finding.warn(
                                    SYNC,
                                    finding.subject(),
                                    finding.value() + "; a typical disk of this machine takes "
                                            + millis(Duration.ofNanos(typical)) + " ms",
                                    "Check the disk's health, and whether another program uses it")
                            : finding);
        });
        return findings;
    }

    static Finding syncs(String subject, SyncTimes times) {
        Duration median = Duration.ofNanos(times.medianNanos());
        String value = "median " + millis(median) + " ms, max " + millis(Duration.ofNanos(times.maxNanos())) + " ms, "
                + times.syncs() + " samples";
        if (IN_MEMORY.contains(times.fileSystem())) {
            return Finding.warn(
                    SYNC,
                    subject,
                    value + "; the file system is " + times.fileSystem(),
                    "This directory is in memory, so a reboot or power loss erases it. Move it to a disk");
        }
        if (median.compareTo(SLOW) < 0) {
            return Finding.ok(SYNC, subject, value);
        }
        String remedy = "Every write waits for fsync. Use a dedicated disk with a write cache that survives power loss";
        return median.compareTo(TOO_SLOW) < 0
                ? Finding.warn(SYNC, subject, value, remedy)
                : Finding.fail(SYNC, subject, value, remedy);
    }

    private static Finding space(CheckedDirectory checked) throws IOException {
        FileStore store = Files.getFileStore(checked.directory());
        return space(checked, store.getUsableSpace(), store.getTotalSpace());
    }

    static Finding space(CheckedDirectory checked, long freeBytes, long totalBytes) {
        double share = totalBytes == 0 ? 0 : (double) freeBytes / totalBytes;
        String value = String.format(Locale.ROOT, "%.1f %% of %s free", share * 100, new ByteSize(totalBytes).format());
        if (share >= 2 * checked.reserve()) {
            return Finding.ok(SPACE, subject(checked), value);
        }
        return share >= checked.reserve()
                ? Finding.warn(
                        SPACE,
                        subject(checked),
                        value,
                        "The disk stops accepting new data at " + checked.reserve() * 100 + " % free ("
                                + checked.setting() + "). Add a disk or a node, or delete objects")
                : Finding.fail(
                        SPACE,
                        subject(checked),
                        value,
                        "The disk accepts no new data because less than " + checked.reserve() * 100 + " % is free ("
                                + checked.setting()
                                + "). Add a disk or a node, or delete objects and run 'flare reclaim'");
    }

    private static String subject(CheckedDirectory checked) {
        return checked.name() + " in " + checked.directory();
    }

    private static String millis(Duration duration) {
        return String.format(Locale.ROOT, "%.2f", duration.toNanos() / 1e6);
    }
}
