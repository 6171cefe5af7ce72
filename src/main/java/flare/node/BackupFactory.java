package flare.node;

import flare.admin.doctor.BackupCheck;
import flare.admin.doctor.Check;
import flare.background.worker.BlockingMetadata;
import flare.config.BackupSettings;
import flare.config.Settings;
import flare.metadata.PeerIds;
import flare.metadata.backup.BackupSchedule;
import flare.node.process.ShutdownStack;
import flare.util.DaemonThreads;
import flare.util.Poller;
import flare.util.io.DiskSet;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import java.util.UUID;

/** Starts the scheduled metadata backups of an API node. */
record BackupFactory(Settings settings, Optional<DiskSet> disks, OpenedMetadata opened) {

    /** The delay of the first check, and the time between checks. */
    private static final Duration CHECK_INTERVAL = Duration.ofMinutes(10);

    /** The fraction of a disk that a backup leaves free beyond the reserve. Any destination may share a data disk. */
    private static final double FREE_SHARE = 0.01;

    /** Returns the doctor's check, or empty if no backups are expected. */
    Optional<Check> start(UUID cluster, ShutdownStack shutdown) {
        BackupSettings backup = settings.backup();
        if (backup.schedule() == BackupSettings.Schedule.NEVER) {
            return Optional.empty();
        }
        boolean isOn = backup.schedule() == BackupSettings.Schedule.ALWAYS
                || backup.dir().isPresent()
                || settings.node().hasSeveralDisks();
        BackupSchedule schedule = schedule(cluster, isOn, shutdown);
        return isOn
                ? Optional.of(new BackupCheck(schedule, backup.interval(), InstantSource.system()))
                : Optional.empty();
    }

    private BackupSchedule schedule(UUID cluster, boolean isOn, ShutdownStack shutdown) {
        String owner = cluster.toString().substring(0, 8) + "-"
                + PeerIds.processOf(opened.metadata().status().peer());
        double reserve = settings.data().reserve() + FREE_SHARE;
        BackupSchedule schedule = new BackupSchedule(
                settings.backup(),
                new BackupSchedule.Destination(this::directories, owner, reserve),
                () -> opened.metadata().export().toCompletableFuture().join(),
                InstantSource.system());
        // Use a separate poller, because a disk or a network file system may hang.
        Poller poller = new Poller();
        // Check several times per interval, because a backup that is due waits for the next check.
        Duration period = Duration.ofMillis(
                Math.clamp(settings.backup().interval().toMillis() / 10, 1000, CHECK_INTERVAL.toMillis()));
        poller.execute(schedule::refresh);
        if (isOn) {
            poller.repeat(period, period, schedule::runIfDue);
        }
        BlockingMetadata metadata =
                new BlockingMetadata(opened.metadata(), settings.repair().callTimeout());
        new OutdatedBackups(metadata, schedule, isOn, poller).start();
        shutdown.add("metadata backups", () -> {
            poller.shutdownNow();
            DaemonThreads.stop(poller, "A metadata backup");
        });
        return schedule;
    }

    private List<Path> directories() {
        return settings.backup()
                .dir()
                .map(dir -> List.of(dir.toAbsolutePath()))
                .or(() -> disks.map(set -> set.healthy().stream()
                        .filter(set::isMounted)
                        .map(disk -> disk.directory().resolve(BackupSchedule.DIRECTORY))
                        .toList()))
                .orElseGet(
                        () -> List.of(settings.node().dataDir().toAbsolutePath().resolve(BackupSchedule.DIRECTORY)));
    }
}
