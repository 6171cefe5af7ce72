package flare.admin.doctor;

import static org.assertj.core.api.Assertions.assertThat;

import flare.admin.doctor.ListedDisksCheck.Disk;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class ListedDisksCheckTest {

    @Test
    void reportsFailedRemovedAndSharedDisks() {
        List<Disk> disks = List.of(
                disk(1, "a"),
                disk(2, "b"),
                disk(3, "b"),
                disk(4, "c"),
                disk(5, "root"),
                new Disk(Path.of("/d6"), Optional.empty(), "", false, Optional.of("it is an empty mount point")));

        List<Finding> findings = ListedDisksCheck.create(
                        () -> disks, () -> CompletableFuture.completedStage(Set.of(new UUID(0, 4))))
                .run()
                .toCompletableFuture()
                .join();

        assertThat(findings)
                .map(finding -> finding.severity() + " " + finding.value())
                .containsExactly(
                        "OK in service",
                        "WARN on the same file system as /d3, so they count as one disk",
                        "WARN on the same file system as /d2, so they count as one disk",
                        "FAIL the disk is not used, because its data node was removed from the cluster",
                        "WARN on the root file system",
                        "FAIL it is an empty mount point");
    }

    private static Disk disk(int number, String volume) {
        return new Disk(
                Path.of("/d" + number),
                Optional.of(new UUID(0, number)),
                volume,
                volume.equals("root"),
                Optional.empty());
    }
}
