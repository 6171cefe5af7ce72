package flare.metadata.files;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import flare.metadata.RaftChange;
import flare.metadata.files.LogFiles.Segment;
import flare.metadata.peer.RaftCluster;
import flare.metadata.peer.RaftMetadata;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Starts a founder without {@code flare.disks} that has lost the file with the group's members. */
@Tag("full")
class LostConfigurationTest {

    private static final Duration LIMIT = Duration.ofSeconds(60);

    @TempDir
    Path root;

    @Test
    void theFounderOfAGrownGroupStartsOnlyIfItsLogHasTheVoters() throws IOException {
        try (RaftCluster cluster = RaftCluster.ofOne(root)) {
            RaftMetadata founder = cluster.start("a");
            RaftMetadata joined = cluster.join("b");
            await().atMost(LIMIT).until(() -> joined.status().sessionLive());
            assertThat(founder.peers().change(new RaftChange.Add(List.of("b"), Optional.empty(), true)))
                    .succeedsWithin(LIMIT);
            cluster.stopAll();

            Files.writeString(configuration(), "garbage");
            assertThat(cluster.start("a").status().voters()).hasSize(2);
            assertThat(LogFiles.recordedVoters(current())).hasValue(2);
            cluster.start("b");
            await().atMost(LIMIT).until(() -> cluster.leader().isPresent());
            cluster.stopAll();

            loseConfigurationAndPurgeLog();
            assertThatThrownBy(() -> cluster.start("a"))
                    .hasMessageContainingAll("raft-meta.conf is missing", "--replace a");
        }
        try (RaftCluster withoutListedPeers = new RaftCluster(root, 1)) {
            assertThatThrownBy(() -> withoutListedPeers.start("a")).hasMessageContaining("raft-meta.conf is missing");
        }
    }

    @Test
    void aServerThatWasAlwaysAloneStarts() throws IOException {
        try (RaftCluster cluster = new RaftCluster(root, 1)) {
            RaftMetadata before = cluster.start("a");
            await().atMost(LIMIT).until(() -> before.status().sessionLive());
            cluster.stopAll();

            loseConfigurationAndPurgeLog();
            RaftMetadata after = cluster.start("a");
            await().atMost(LIMIT).until(() -> after.status().sessionLive());
            assertThat(LogFiles.recordedVoters(current())).hasValue(1);
        }
    }

    /** The snapshot that a peer takes at shutdown covers its whole log. */
    private void loseConfigurationAndPurgeLog() throws IOException {
        Files.delete(configuration());
        for (Segment segment : LogFiles.segments(current())) {
            Files.delete(segment.file());
        }
    }

    private Path configuration() throws IOException {
        return current().resolve(LogFiles.CONFIGURATION);
    }

    private Path current() throws IOException {
        Path directory = root.resolve("a");
        return MetaDirectory.current(
                directory, MetaDirectory.readIdentity(directory).orElseThrow());
    }
}
