package flare.node.disks;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import flare.config.Settings;
import flare.model.DiskClass;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class DiskMonitorTest {

    @Test
    void writesNoRecordIntoAMountPointThatWasUnmountedDuringACheck(@TempDir Path root) throws Exception {
        Path disk = Files.createDirectory(root.resolve("disk"));
        DiskRegistry registry = new DiskRegistry(List.of(disk));
        registry.update(record -> record.withCluster(UUID.randomUUID()));
        List<Thread> checkers = new CopyOnWriteArrayList<>();
        DiskMonitor monitor = new DiskMonitor(
                0,
                disk,
                new DiskMonitor.Context(
                        registry,
                        Settings.load("flare.data.reserve = 0").data(),
                        root.resolve("state"),
                        _ -> DiskClass.DEFAULT,
                        _ -> false,
                        Mount::of,
                        path -> checkers.add(Thread.currentThread()),
                        () -> true,
                        () -> {}));
        try {
            monitor.examineOnly().join();
            monitor.stepNow().join();
            assertThat(disk.resolve(DiskRecord.FILE)).exists();

            // The next step may run on another thread.
            checkers.clear();
            CompletableFuture<Void> step;
            // The monitor needs this lock after it has checked the disk, and before it writes the record.
            synchronized (registry) {
                step = monitor.stepNow();
                await().atMost(Duration.ofMinutes(1))
                        .until(() -> checkers.stream().anyMatch(checker -> checker.getState() == Thread.State.BLOCKED));
                Files.move(disk, root.resolve("unmounted"));
                Files.createDirectory(disk);
            }
            step.join();

            assertThat(disk).isEmptyDirectory();
        } finally {
            monitor.stop().join();
        }
    }
}
