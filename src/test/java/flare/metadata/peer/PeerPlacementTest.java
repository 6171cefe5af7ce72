package flare.metadata.peer;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import flare.testing.FreePorts;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("slow")
class PeerPlacementTest {

    @TempDir
    Path root;

    @Test
    void aLateDiskKeepsItsVoterUntilTheGracePeriodEnds() throws Exception {
        try (DiskProcess process = new DiskProcess(root, 5, "port = " + FreePorts.run(10))) {
            process.start();
            process.awaitVoters(5);
            Set<String> voters = process.metadata().status().voters();
            process.stop();
            process.disks.setGracePeriod(Duration.ofHours(1));
            process.failDisk(0);
            process.failDisk(1);

            process.start();
            process.put("key", 1);
            process.disks.restore(0);

            await().during(Duration.ofSeconds(2))
                    .until(() -> process.metadata().status().voters().equals(voters));
            process.disks.setGracePeriod(Duration.ZERO);
            await().atMost(DiskProcess.LIMIT).until(() -> !process.votingDisks().contains(1));
        }
    }

    @Test
    void aMetadataDirectoryTakesOverAVoteAndTheLeadership() throws Exception {
        try (DiskProcess process = new DiskProcess(root, 6, "port = 0")) {
            process.start();
            process.put("key", 1);

            process.disks.restoreForMetadata(5);

            await().atMost(DiskProcess.LIMIT).until(() -> process.leaderDisk() == 5);
            process.awaitVoters(5);
            process.failDisk(5);
            process.awaitVoters(5);
            assertThat(process.read("key")).isEqualTo(1);
        }
    }
}
