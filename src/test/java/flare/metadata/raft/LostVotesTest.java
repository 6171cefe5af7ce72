package flare.metadata.raft;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import flare.harness.LoopImage;
import flare.harness.Programs;
import flare.metadata.ChangeSignal;
import flare.metadata.files.FoundPeer;
import flare.metadata.group.RaftTransport;
import flare.metadata.peer.DiskProcess;
import flare.metadata.peer.LedgerState;
import flare.metadata.peer.RaftCluster;
import flare.testing.FreePorts;
import flare.testing.Results;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.util.List;
import java.util.Properties;
import java.util.UUID;
import java.util.stream.Stream;
import org.apache.ratis.util.ExitUtils;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Cuts a peer's power right after it grants a vote. After the restart it must not grant
 * another vote in that term, or two leaders could be elected. Compares its responses with the contents of its disk.
 * Needs root and loop devices.
 */
@Tag("full")
class LostVotesTest {

    private static final int CYCLES = Integer.getInteger("storm.votes", 200);
    private static final int CONTROL_CYCLES = 5;
    private static final Duration LIMIT = Duration.ofSeconds(30);
    private static final List<String> PEERS = List.of("a", "b", "c");
    private static final String VOTER = "a";
    private static final List<String> CANDIDATES = List.of("b", "c");

    @TempDir
    Path directory;

    private record Vote(long term, String candidate) {}

    /** Counts votes, votes lost from the disk, and terms in which both candidates got the peer's vote. */
    private record Found(int votes, int forgotten, int twice) {}

    /** On ext4 the peer sets the D attribute. On xfs it syncs the directory. */
    @ParameterizedTest
    @CsvSource({"ext4, defaults", "xfs, defaults"})
    void votesOnceInATerm(String fileSystem, String mountOption) throws IOException {
        Found found = voteAndLosePower(fileSystem, mountOption, CYCLES / 2, true);
        assertThat(found).isEqualTo(new Found(CYCLES / 2, 0, 0));
    }

    @Test
    void aPeerOfAServerWithSeveralDisksKeepsItsVoteOnXfs() throws Exception {
        try (LoopImage image = mount("disk-0", "xfs", "defaults");
                DiskProcess process = new DiskProcess(directory, 3, "port = " + FreePorts.run(10))) {
            process.start();
            process.awaitVoters(3);
            process.stop();
            FoundPeer peer = FoundPeer.in(process.meta(0));
            String voter = peer.id().orElseThrow();
            int port = URI.create("//" + peer.members().get(voter)).getPort();
            Path raft = process.meta(0).resolve("raft");
            UUID group = group(raft);
            Vote vote = new Vote(
                    kept(raft, group).term + 1,
                    FoundPeer.in(process.meta(1)).id().orElseThrow());
            process.failDisk(1);
            process.failDisk(2);

            process.open();
            try (VoteRequests requests = new VoteRequests(voter, port, group)) {
                requests.awaitVoter();
                assertThat(requests.isGranted(vote.candidate, vote.term)).isTrue();
                image.cutPower();
            }
            process.abandon();
            mountAgain(image);

            assertThat(kept(raft, group)).isEqualTo(vote);
        }
    }

    /** Negative control: shows that the test can detect a lost vote. */
    @ParameterizedTest
    @CsvSource("ext4, defaults")
    void votesTwiceIfRenamesAreNotDurable(String fileSystem, String mountOption) throws IOException {
        Found found = voteAndLosePower(fileSystem, mountOption, CONTROL_CYCLES, false);
        assertThat(found.forgotten).isPositive();
        assertThat(found.twice).isEqualTo(found.forgotten);
    }

    private Found voteAndLosePower(String fileSystem, String mountOption, int cycles, boolean renamesKept)
            throws IOException {
        // Ratis would exit the JVM when its disk disappears.
        ExitUtils.disableSystemExit();
        int forgotten = 0;
        int twice = 0;
        try (LoopImage image = mount(VOTER, fileSystem, mountOption);
                RaftCluster cluster = new RaftCluster(directory, PEERS.size())) {
            cluster.startAll(PEERS);
            await().atMost(LIMIT).until(() -> cluster.leader().isPresent());
            cluster.stopAll();
            mountAgain(image);
            Path raft = image.mountPoint().resolve("raft");
            UUID group = group(raft);
            Vote last = kept(raft, group);
            for (int cycle = 0; cycle <= cycles; cycle++) {
                RatisNode voter = start(cluster);
                try (VoteRequests requests =
                        new VoteRequests(VOTER, voter.address().getPort(), group)) {
                    requests.awaitVoter();
                    if (cycle > 0) {
                        boolean both = requests.isGranted(other(last.candidate), last.term);
                        twice += both ? 1 : 0;
                        assertThat(requests.isGranted(last.candidate, last.term))
                                .as("asked again in term %d by the candidate that has its vote", last.term)
                                .isEqualTo(!both);
                    }
                    if (cycle == cycles) {
                        break;
                    }
                    if (!renamesKept) {
                        Programs.run("chattr", "-f", "-R", "-D", raft.toString());
                    }
                    last = new Vote(last.term + 1, CANDIDATES.get(cycle % 2));
                    assertThat(requests.isGranted(last.candidate, last.term)).isTrue();
                    image.cutPower();
                } finally {
                    voter.close();
                }
                mountAgain(image);
                forgotten += kept(raft, group).equals(last) ? 0 : 1;
            }
        }
        Results.of("A12 lost votes on " + fileSystem + (renamesKept ? "" : ", directories not synced"))
                .with("mounted with", mountOption)
                .with("votes before a power loss", cycles)
                .with("not on the disk", forgotten)
                .with("terms with two votes", twice)
                .record();
        return new Found(cycles, forgotten, twice);
    }

    private LoopImage mount(String name, String fileSystem, String mountOption) {
        try {
            return LoopImage.create(directory, name, fileSystem, mountOption);
        } catch (IOException e) {
            System.out.println("A12 lost votes: SKIPPED, this host gives no loop images: " + e.getMessage());
            assumeTrue(false, "this host gives no loop images: " + e.getMessage());
            throw new IllegalStateException(e);
        }
    }

    /** Retries, because the peer closes its last files asynchronously and unmaps them only on garbage collection. */
    private static void mountAgain(LoopImage image) {
        await().atMost(LIMIT)
                .pollInterval(Duration.ofMillis(20))
                .ignoreExceptionsInstanceOf(UncheckedIOException.class)
                .untilAsserted(() -> {
                    System.gc();
                    image.mountAgain();
                });
    }

    /** Starts the peer on the image, which is mounted at the peer's directory. */
    private static RatisNode start(RaftCluster cluster) throws IOException {
        return BarePeer.start(
                cluster.settings(VOTER),
                cluster.directory(VOTER),
                "127.0.0.1",
                new RatisNode.Replicated(
                        path -> {
                            LedgerState state = LedgerState.open(path);
                            state.forget();
                            return state;
                        },
                        Clock.systemUTC(),
                        RaftTransport.plain(),
                        new ChangeSignal(System::nanoTime)),
                // The peer is expected to fail when its disk disappears.
                failure -> {});
    }

    private static String other(String candidate) {
        return CANDIDATES.get(1 - CANDIDATES.indexOf(candidate));
    }

    private static UUID group(Path raft) throws IOException {
        try (Stream<Path> groups = Files.list(raft)) {
            return UUID.fromString(groups.toList().get(0).getFileName().toString());
        }
    }

    /** Reads the stored vote in the same way as Ratis. */
    private static Vote kept(Path raft, UUID group) throws IOException {
        Path file = raft.resolve(group.toString()).resolve("current").resolve("raft-meta");
        Properties kept = new Properties();
        try (InputStream in = Files.newInputStream(file)) {
            kept.load(in);
        } catch (NoSuchFileException e) {
            return new Vote(0, "");
        }
        return new Vote(Long.parseLong(kept.getProperty("term", "0")), kept.getProperty("votedFor", ""));
    }
}
