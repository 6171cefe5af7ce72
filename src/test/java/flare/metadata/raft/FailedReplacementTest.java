package flare.metadata.raft;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import flare.metadata.ChangeSignal;
import flare.metadata.files.FoundPeer;
import flare.metadata.group.Membership;
import flare.metadata.group.RaftMembers;
import flare.metadata.group.RaftTransport;
import flare.metadata.peer.LedgerState;
import flare.metadata.peer.RaftCluster;
import flare.metadata.peer.RaftMetadata;
import flare.util.io.DurableFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.FutureTask;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.apache.ratis.thirdparty.io.grpc.StatusRuntimeException;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Write errors in the files that Ratis replaces: the vote and the configuration. */
@Tag("slow")
class FailedReplacementTest {

    private static final Duration LIMIT = Duration.ofSeconds(60);
    private static final List<String> PEERS = List.of("a", "b", "c");

    @TempDir
    Path root;

    @Test
    void allVotersStartWithIncompleteVoteFilesAndNoneVotesTwice() throws Exception {
        try (RaftCluster cluster = new RaftCluster(root, PEERS.size())) {
            cluster.startAll(PEERS);
            awaitSessions(cluster);
            cluster.stopAll();
            for (long term : new long[] {500, 5_000_000}) {
                assertThat(startAndAsk(cluster, "b", term)).isTrue();
                Files.writeString(current("a").resolve("raft-meta"), "");
                assertThat(startAndAsk(cluster, "c", term)).isFalse();
            }

            Files.writeString(current("a").resolve("raft-meta"), "");
            Files.writeString(current("b").resolve("raft-meta"), "#\nvotedFor=a\nte");
            Files.writeString(current("c").resolve("raft-meta"), "");
            cluster.startAll(PEERS);
            awaitSessions(cluster);
            assertThat(cluster.failures).isEmpty();
        }
    }

    /** The thread imitates an election of Ratis whose write of an older vote finishes late. */
    @Test
    void aVoteThatAnEarlierElectionOverwritesIsNotGranted() throws Exception {
        try (RaftCluster cluster = new RaftCluster(root, 2)) {
            cluster.startAll(List.of("a", "b"));
            awaitSessions(cluster);
            cluster.stopAll();
            Path file = current("a").resolve("raft-meta");
            FutureTask<Path> lateWrite = new FutureTask<>(() -> {
                await().atMost(LIMIT).until(() -> Files.readString(file).contains("term=500"));
                return Files.writeString(file, "term=499\nvotedFor=a\n");
            });

            assertThatThrownBy(() -> startAndAsk(
                            cluster, "b", 500, threads -> new Thread(threads, lateWrite, "a-LeaderElection0").start()))
                    .isInstanceOf(StatusRuntimeException.class);
            assertThat(lateWrite.get()).content().contains("term=499");
            assertThat(startAndAsk(cluster, "b", 500)).isTrue();
        }
    }

    @Test
    void aSoleVoterContinuesInALaterTermIfItsVoteFileIsEmptyOrOlderThanItsLog() throws Exception {
        try (RaftCluster cluster = new RaftCluster(root, 1)) {
            RaftMetadata peer = cluster.start("a");
            awaitSessions(cluster);
            for (String content : List.of("", "term=1\nvotedFor=a\n")) {
                long term = peer.status().term();
                cluster.stopAll();
                Files.writeString(current("a").resolve("raft-meta"), content);

                peer = cluster.start("a");

                assertThat(peer.status().term()).isGreaterThan(term);
                awaitSessions(cluster);
            }
        }
    }

    /** To Ratis, failed lookups of the vote file and its directory look like this missing directory. */
    @Test
    void failedLookupsDeleteNoSnapshot() throws Exception {
        try (RaftCluster cluster = new RaftCluster(root, 1)) {
            cluster.start("a");
            awaitSessions(cluster);
            cluster.stopAll();
            List<Path> snapshots = DurableFiles.files(group("a").resolve("sm"));

            assertThatThrownBy(() -> startWithout(cluster, current("a"))).isInstanceOf(IOException.class);

            assertThat(snapshots).isNotEmpty().allMatch(Files::exists);
            Files.move(root.resolve("hidden"), current("a"));
            cluster.start("a");
            awaitSessions(cluster);
        }
    }

    @Test
    void aCandidateThatCannotStoreItsVoteFails() throws Exception {
        try (RaftCluster cluster = new RaftCluster(root, 2)) {
            cluster.startAll(List.of("a", "b"));
            awaitSessions(cluster);
            cluster.stopAll();
            cluster.start("a");
            Files.createDirectory(current("a").resolve("raft-meta.tmp"));
            cluster.start("b");

            await().dontCatchUncaughtExceptions().atMost(LIMIT).until(() -> cluster.failures.containsKey("a"));
            assertThat(cluster.failures.get("a")).hasMessageContaining("Cannot store the Raft vote");
        }
    }

    @Test
    void aPeerThatCannotStoreItsConfigurationFailsAndStartsAgain() throws Exception {
        try (RaftCluster cluster = RaftCluster.ofOne(root)) {
            cluster.start("a");
            awaitSessions(cluster);
            cluster.stopAll();
            // The snapshot that a peer takes at shutdown covers its whole log.
            for (Path file : DurableFiles.files(current("a"))) {
                if (file.getFileName().toString().startsWith("log_")) {
                    Files.delete(file);
                }
            }
            Path obstacle = current("a").resolve("raft-meta.conf.tmp");
            Files.createDirectories(obstacle.resolve("child"));
            cluster.start("a");
            await().dontCatchUncaughtExceptions().atMost(LIMIT).until(() -> cluster.failures.containsKey("a"));
            cluster.stopAll();

            DurableFiles.deleteTree(obstacle);
            Files.writeString(current("a").resolve("raft-meta.conf"), "");
            assertThat(FoundPeer.in(cluster.directory("a")).damage()).isEmpty();
            cluster.start("a");
            awaitSessions(cluster);
        }
    }

    /** To Ratis, a directory that cannot be listed looks like this empty one. */
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aUsedDirectoryIsNeverFormatted(boolean isUnmounted) throws Exception {
        try (RaftCluster cluster = new RaftCluster(root, 1)) {
            cluster.start("a");
            awaitSessions(cluster);
            cluster.stopAll();
            Path hidden = isUnmounted ? cluster.directory("a") : group("a");

            assertThatThrownBy(() -> startWithout(cluster, hidden)).isInstanceOf(IOException.class);
            assertThat(hidden).doesNotExist();
        }
    }

    /** Hides a directory after Flare has checked it. */
    private void startWithout(RaftCluster cluster, Path hidden) throws IOException {
        RaftMembers members = RaftMembers.of(cluster.settings("a"), "127.0.0.1");
        PeerStart start = new PeerStart(
                cluster.settings("a"),
                "127.0.0.1",
                new RatisNode.Replicated(
                        LedgerState::open,
                        Clock.systemUTC(),
                        RaftTransport.plain(),
                        new ChangeSignal(System::nanoTime)),
                new LocalGroup("a", Clock.systemUTC(), root, false, List::of),
                List::of,
                failure -> {});
        PeerStart.Enrollment hides = directory -> {
            Membership membership = Membership.resume(directory, members, members.own());
            Files.move(hidden, root.resolve("hidden"));
            return membership;
        };
        start.start(cluster.directory("a"), members, hides).close();
    }

    private boolean startAndAsk(RaftCluster cluster, String candidate, long term) throws IOException {
        return startAndAsk(cluster, candidate, term, threads -> {});
    }

    private boolean startAndAsk(RaftCluster cluster, String candidate, long term, Consumer<ThreadGroup> beforeRequest)
            throws IOException {
        UUID group = UUID.fromString(group("a").getFileName().toString());
        RatisNode.Replicated replicated = new RatisNode.Replicated(
                LedgerState::open, Clock.systemUTC(), RaftTransport.plain(), new ChangeSignal(System::nanoTime));
        try (RatisNode voter = BarePeer.start(
                        cluster.settings("a"),
                        cluster.directory("a"),
                        "127.0.0.1",
                        replicated,
                        failure -> cluster.failures.put("a", failure));
                VoteRequests requests = new VoteRequests("a", voter.address().getPort(), group)) {
            requests.awaitVoter();
            beforeRequest.accept(voter.division().get().getThreadGroup());
            return requests.isGranted(candidate, term);
        }
    }

    private static void awaitSessions(RaftCluster cluster) {
        await().atMost(LIMIT)
                .until(() -> cluster.running.values().stream()
                        .allMatch(peer -> peer.status().sessionLive()));
    }

    private Path current(String peer) throws IOException {
        return group(peer).resolve("current");
    }

    private Path group(String peer) throws IOException {
        try (Stream<Path> groups = Files.list(root.resolve(peer).resolve("raft"))) {
            return groups.findFirst().orElseThrow();
        }
    }
}
