package flare.metadata.peer;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;

import flare.metadata.files.FoundPeer;
import flare.metadata.files.LogFiles;
import flare.metadata.files.MetaDirectory;
import flare.metadata.files.StoppedPeer;
import flare.metadata.state.ReplicatedState.Position;
import flare.util.io.WriteObstacle;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class PeerDirectoriesTest {

    private static final List<List<String>> FIVE = List.of(List.of("a", "b", "c", "d", "e"));

    @Test
    void aPeerThatHasNotJoinedYetIsNoMajority(@TempDir Path root) throws IOException {
        UUID group = new UUID(1, 1);
        for (String id : List.of("a", "b")) {
            try (MetaDirectory directory = MetaDirectory.open(root.resolve(id))) {
                directory.writeIdentity(new MetaDirectory.Identity(id, group));
            }
        }
        Path voter = root.resolve("a");
        Path joining = root.resolve("b");
        LogFiles.begin(
                Files.createDirectories(voter.resolve("raft/" + group + "/current")),
                new Position(1, 7),
                new MetaDirectory.Identity("a", group),
                "127.0.0.1:1");
        List<FoundPeer> peers = List.of(FoundPeer.in(voter), FoundPeer.in(joining));

        assertThat(new PeerDirectories(
                                peers, List.of(joining), Map.of(voter, WriteObstacle.FULL), true, Path.of("data"))
                        .blocking())
                .contains(WriteObstacle.FULL);
        assertThat(new PeerDirectories(
                                peers, List.of(voter), Map.of(joining, WriteObstacle.FULL), true, Path.of("data"))
                        .blocking())
                .isEmpty();
    }

    /** A named pipe blocks its reader like a hung disk. */
    @Test
    void aHungDiskThatIsOutOfServiceDoesNotBlockTheOthers(@TempDir Path root) throws Exception {
        try (DiskProcess process = new DiskProcess(root, 2, "port = 0")) {
            Path pipe = Files.createDirectories(process.meta(0)).resolve(MetaDirectory.IDENTITY);
            assertThat(new ProcessBuilder("mkfifo", pipe.toString()).start().waitFor())
                    .isZero();
            RaftMetadata.Options options = process.options();
            var disks = Optional.of(
                    new RaftMetadata.Disks(process.disks, Optional.empty(), Set.of(), step -> {}, Optional.empty()));
            PeerDirectories.Examiner examiner = new PeerDirectories.Examiner();
            // The interrupt saves the wait for the time limit.
            Thread.currentThread().interrupt();
            assertThatIOException().isThrownBy(() -> examiner.examine(options, disks));
            assertThat(Thread.interrupted()).isTrue();
            OutputStream writer = Files.newOutputStream(pipe);
            try (writer) {
                assertThatIOException()
                        .isThrownBy(() -> examiner.examine(options, disks))
                        .withMessageContaining("does not respond");

                process.disks.fail(0);

                assertThat(examiner.examine(options, disks).writable()).containsExactly(process.meta(1));
            }
        }
    }

    @Test
    void choosesTheShortestLogThatCouldWinAnElection() {
        assertThat(choose(FIVE, 9, 5, 7, 8, 6)).contains("c");
        assertThat(choose(FIVE, 9, 5, 7, 8)).contains("d");
        assertThat(choose(FIVE, 9, 5, 7)).contains("a");
        assertThat(choose(FIVE, 9, 5)).isEmpty();
    }

    @Test
    void needsBothMajoritiesDuringAChangeOfTheVoters() {
        List<List<String>> joint = List.of(List.of("a"), List.of("a", "b", "c"));

        assertThat(choose(joint, 9)).isEmpty();
        assertThat(choose(joint, 9, 5, 5)).contains("a");
    }

    /** The indexes are the ends of the logs of the peers a, b, c and so on. */
    private static Optional<String> choose(List<List<String>> voters, long... indexes) {
        List<StoppedPeer> logs = IntStream.range(0, indexes.length)
                .mapToObj(i -> new StoppedPeer(
                        Path.of("meta"),
                        new MetaDirectory.Identity(FIVE.get(0).get(i), new UUID(1, 1)),
                        new Position(1, indexes[i]),
                        voters,
                        Optional.empty(),
                        Optional.empty()))
                .toList();
        return PeerDirectories.chooseComplete(logs).map(peer -> peer.identity().peer());
    }
}
