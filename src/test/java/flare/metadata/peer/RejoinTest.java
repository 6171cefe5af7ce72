package flare.metadata.peer;

import static flare.testing.DiskFailures.await;
import static org.assertj.core.api.Assertions.assertThat;

import flare.metadata.PeerIds;
import flare.metadata.RaftChange;
import flare.metadata.files.FoundPeer;
import flare.metadata.raft.GroupMembers;
import flare.metadata.raft.RemovedPeerException;
import flare.testing.FreePorts;
import flare.testing.Seed;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests a process that has lost all its Raft peers while the other processes of its cluster continue. */
class RejoinTest {

    private static final Duration LIMIT = DiskProcess.LIMIT;

    @TempDir
    Path root;

    @Test
    @Tag("full")
    void aWipedProcessRejoinsAfterTheFoundersAreGone() throws Exception {
        List<String> settings = settingsOf(3);
        try (DiskProcess a = new DiskProcess(root.resolve("a"), 2, settings.get(0));
                DiskProcess b = new DiskProcess(root.resolve("b"), 2, settings.get(1));
                DiskProcess c = new DiskProcess(root.resolve("c"), 2, settings.get(2))) {
            startTogether(a, b, c);
            a.put("key", 1);
            for (DiskProcess process : List.of(a, b)) {
                awaitFiveVoters(a, b, c);
                String founder = process.peerOn(0).orElseThrow();
                process.wipe(0);
                await().atMost(LIMIT)
                        .until(() -> process.peerOn(0)
                                .filter(id -> !id.equals(founder))
                                .isPresent());
            }
            awaitFiveVoters(a, b, c);

            c.stop();
            c.wipe(0);
            c.wipe(1);
            c.start();
            assertThat(c.read("key")).isEqualTo(1);
            awaitFiveVoters(a, b, c);
            assertThat(a.metadata().status().voters()).allMatch(PeerIds::isLocal);
        }
    }

    @Test
    @Tag("slow")
    void aWipedProcessDoesNotWaitForItsFormerListener() throws Exception {
        List<String> settings =
                settingsOf(3).stream().map(own -> own + ", join-silence = 1h").toList();
        try (DiskProcess a = new DiskProcess(root.resolve("a"), 2, settings.get(0));
                DiskProcess b = new DiskProcess(root.resolve("b"), 2, settings.get(1));
                DiskProcess c = new DiskProcess(root.resolve("c"), 1, settings.get(2))) {
            startTogether(a, b, c);
            awaitFiveVoters(a, b, c);
            a.put("key", 1);
            c.stop();
            // Ratis waits only for a listener that has joined in the current term, like this one on a new disk.
            try (DiskProcess grown = new DiskProcess(root.resolve("c"), 2, settings.get(2))) {
                grown.start();
                await().atMost(LIMIT)
                        .until(() -> a.metadata().node().members().listeners().size() == 1);
                List<String> former =
                        List.of(grown.peerOn(0).orElseThrow(), grown.peerOn(1).orElseThrow());
                grown.stop();
                grown.wipe(0);
                grown.wipe(1);

                grown.start();

                await().atMost(LIMIT)
                        .untilAsserted(
                                () -> assertThat(a.metadata().node().members().ids())
                                        .hasSize(6)
                                        .doesNotContainAnyElementsOf(former));
                assertThat(grown.read("key")).isEqualTo(1);
            }
        }
    }

    @Test
    @Tag("slow")
    void aProcessWithOneDiskRejoinsAfterItsPeerWasRemoved() throws Exception {
        List<String> settings = settingsOf(3);
        try (DiskProcess a = new DiskProcess(root.resolve("a"), 1, settings.get(0));
                DiskProcess b = new DiskProcess(root.resolve("b"), 1, settings.get(1));
                DiskProcess c = new DiskProcess(root.resolve("c"), 1, settings.get(2))) {
            startTogether(a, b, c);
            c.stop();
            a.put("key", 1);
            DiskProcess.get(a.metadata().peers().change(new RaftChange.Remove(List.of("p2"), true)));

            c.open();
            await().atMost(LIMIT)
                    .until(() -> !c.failures.isEmpty()
                            || a.metadata().status().voters().size() == 3);
            assertThat(c.failures).isEmpty();
            assertThat(c.read("key")).isEqualTo(1);
            assertThat(retiredPeers(c, 0)).containsExactly("p2");
        }
    }

    @Test
    @Tag("slow")
    void keepsEveryDirectoryOfAProcessWhosePeersWereAllRemoved() throws Exception {
        List<String> settings = settingsOf(3);
        try (DiskProcess a = new DiskProcess(root.resolve("a"), 2, settings.get(0));
                DiskProcess b = new DiskProcess(root.resolve("b"), 2, settings.get(1));
                DiskProcess c = new DiskProcess(root.resolve("c"), 3, settings.get(2))) {
            startTogether(a, b, c);
            awaitSettled(a, b, c);
            await().atMost(LIMIT)
                    .until(() -> c.peerOn(1)
                            .filter(FoundPeer.in(c.meta(1)).members()::containsKey)
                            .isPresent());
            c.stop();
            List<String> removed =
                    List.of(c.peerOn(0).orElseThrow(), c.peerOn(1).orElseThrow());
            a.put("key", 1);
            DiskProcess.get(a.metadata().peers().change(new RaftChange.Remove(removed, true)));

            c.open();

            for (int disk : List.of(0, 1)) {
                await().atMost(LIMIT)
                        .until(() -> c.peerOn(disk).filter(removed::contains).isEmpty());
                assertThat(retiredPeers(c, disk)).containsExactly(removed.get(disk));
            }
        }
    }

    @Test
    @Tag("slow")
    void aFailureOfTheOnlyLocalPeerLeavesNoPermanentDirectory() throws Exception {
        List<String> settings = settingsOf(5);
        try (DiskProcess a = new DiskProcess(root.resolve("a"), 1, settings.get(0));
                DiskProcess b = new DiskProcess(root.resolve("b"), 1, settings.get(1));
                DiskProcess c = new DiskProcess(root.resolve("c"), 1, settings.get(2));
                DiskProcess d = new DiskProcess(root.resolve("d"), 1, settings.get(3));
                DiskProcess e = new DiskProcess(root.resolve("e"), 2, settings.get(4))) {
            startTogether(a, b, c, d, e);
            await().atMost(LIMIT).until(() -> FoundPeer.in(e.meta(0)).origin().isPresent());

            e.metadata().node().fail(new IOException("The sync timed out"));

            await().atMost(LIMIT).until(() -> e.peerOn(0).isEmpty());
            assertThat(retiredPeers(e, 0)).isEmpty();
            assertThat(FoundPeer.in(e.meta(0).resolveSibling("meta.removed")).id())
                    .contains("p4");
        }
    }

    @Test
    @Tag("slow")
    void resumesAPeerWhoseRemovalIsNotCommitted() throws Exception {
        List<String> settings = settingsOf(3);
        try (DiskProcess a = new DiskProcess(root.resolve("a"), 1, settings.get(0));
                DiskProcess b = new DiskProcess(root.resolve("b"), 1, settings.get(1));
                DiskProcess c = new DiskProcess(root.resolve("c"), 1, settings.get(2))) {
            startTogether(a, b, c);
            c.put("key", 1);
            a.stop();

            c.metadata().node().fail(new RemovedPeerException("p2", false));

            await().atMost(LIMIT)
                    .ignoreExceptions()
                    .until(() -> !c.metadata().node().failed() && c.read("key") == 1);
            assertThat(c.peerOn(0)).contains("p2");
            assertThat(c.failures).isEmpty();
        }
    }

    @Test
    @Tag("slow")
    void aRunningProcessRejoinsOnlyItsOwnGroup() throws Exception {
        List<String> settings = settingsOf(3);
        String firstPort = settings.get(0).substring(settings.get(0).lastIndexOf("port = "));
        try (DiskProcess a = new DiskProcess(root.resolve("a"), 1, settings.get(0));
                DiskProcess b = new DiskProcess(root.resolve("b"), 1, settings.get(1));
                DiskProcess c = new DiskProcess(root.resolve("c"), 1, settings.get(2));
                DiskProcess foreign = new DiskProcess(root.resolve("foreign"), 1, firstPort)) {
            startTogether(a, b, c);
            a.stop();
            foreign.start();

            c.metadata().node().fail(new RemovedPeerException("p2", true));

            await().atMost(LIMIT).until(() -> !c.metadata().node().failed());
            assertThat(c.metadata().node().members().group())
                    .isEqualTo(b.metadata().node().members().group());
        }
    }

    @Test
    @Tag("slow")
    void aStoppingProcessKeepsItsMembers() throws Exception {
        List<String> settings = settingsOf(3);
        try (DiskProcess a = new DiskProcess(root.resolve("a"), 2, settings.get(0));
                DiskProcess b = new DiskProcess(root.resolve("b"), 2, settings.get(1));
                DiskProcess c = new DiskProcess(root.resolve("c"), 2, settings.get(2))) {
            startTogether(a, b, c);
            awaitSettled(a, b, c);
            List<String> members = a.metadata().node().members().ids();
            // The peer manager resumes its round when the first peer takes its final snapshot.
            CompletableFuture<Boolean> paused = new CompletableFuture<>();
            CompletableFuture<Boolean> resumed = new CompletableFuture<>();
            c.disks.beforeListing = () -> {
                if (StackWalker.getInstance()
                        .walk(frames ->
                                frames.anyMatch(frame -> frame.getClassName().endsWith("PeerManager")))) {
                    paused.complete(true);
                    resumed.join();
                }
            };
            DiskProcess.get(paused);
            List<FaultyState> states = List.of(c.state(0), c.state(1));
            states.forEach(state -> {
                state.checks.set(0);
                state.mayCheck = new CompletableFuture<>();
            });
            FutureTask<Boolean> stop = new FutureTask<>(() -> {
                c.abandon();
                return true;
            });
            new Thread(stop).start();
            await().atMost(LIMIT).until(() -> states.stream().anyMatch(state -> state.checks.get() > 0));

            resumed.complete(true);

            await().during(Duration.ofSeconds(3))
                    .untilAsserted(() ->
                            assertThat(a.metadata().node().members().ids()).hasSameElementsAs(members));
            states.forEach(FaultyState::release);
            stop.get();
        }
    }

    @Test
    @Tag("full")
    void settlesAfterJoinsAreInterruptedUnderLoad() throws Exception {
        List<String> settings = settingsOf(3).stream()
                .map(own -> own + ", join-silence = 10s, snapshot-entries = 300")
                .toList();
        Random random = new Random(Seed.VALUE);
        ScheduledExecutorService load = Executors.newSingleThreadScheduledExecutor();
        try (DiskProcess a = new DiskProcess(root.resolve("a"), 2, settings.get(0));
                DiskProcess b = new DiskProcess(root.resolve("b"), 2, settings.get(1));
                DiskProcess c = new DiskProcess(root.resolve("c"), 2, settings.get(2))) {
            startTogether(a, b, c);
            awaitSettled(a, b, c);
            var _ = load.scheduleWithFixedDelay(() -> c.submitPut("load", 0), 0, 20, TimeUnit.MILLISECONDS);
            for (int round = 0; round < Integer.getInteger("storm.join-rounds", 9); round++) {
                DiskProcess leader = random.nextBoolean() ? a : b;
                makeLeader(leader);
                await().atMost(LIMIT).until(() -> leader.metadata().status().sessionLive());
                leader.put("key", round);

                int disk = random.nextInt(2);
                replacePeer(c, disk);
                Thread.sleep(random.nextInt(300));
                if (round % 3 != 0) {
                    c.disks.fail(disk);
                }
                if (round % 3 != 1) {
                    leader.abandon();
                    leader.open();
                }
                if (round % 3 != 0) {
                    replacePeer(c, disk);
                }

                awaitSettled(a, b, c);
                assertThat(c.read("key")).isEqualTo(round);
            }
        } finally {
            load.shutdownNow();
        }
    }

    /** Returns when the new peer has begun to start. */
    private static void replacePeer(DiskProcess process, int disk) throws InterruptedException {
        Optional<String> former = process.peerOn(disk);
        process.disks.fail(disk);
        Thread.sleep(1_000);
        process.wipe(disk);
        process.disks.restore(disk);
        await().atMost(LIMIT)
                .pollInterval(Duration.ofMillis(5))
                .until(() -> process.peerOn(disk), id -> id.isPresent() && !id.equals(former));
    }

    private static void makeLeader(DiskProcess process) {
        await().atMost(LIMIT)
                .ignoreExceptions()
                .untilAsserted(() -> DiskProcess.get(process.metadata()
                        .peers()
                        .change(new RaftChange.Transfer(
                                process.peerOn(process.votingDisks().get(0))))));
    }

    /** Waits until each process has two members, and every process knows that configuration to be committed. */
    private static void awaitSettled(DiskProcess... processes) {
        await().atMost(LIMIT).ignoreExceptions().untilAsserted(() -> {
            List<String> peers = Stream.of(processes)
                    .flatMap(process -> Stream.of(process.peerOn(0), process.peerOn(1)))
                    .map(id -> id.orElse("missing"))
                    .toList();
            for (DiskProcess process : processes) {
                GroupMembers members = process.metadata().node().members();
                assertThat(members.ids()).containsExactlyInAnyOrderElementsOf(peers);
                assertThat(members.voterIds()).hasSize(5);
                assertThat(members.isFinal()).isTrue();
            }
        });
    }

    private static List<String> retiredPeers(DiskProcess process, int disk) throws IOException {
        try (Stream<Path> directories = Files.list(process.disks.directories().get(disk))) {
            return directories
                    .filter(directory -> directory.toString().contains("meta.retired-"))
                    .flatMap(directory -> FoundPeer.in(directory).id().stream())
                    .toList();
        }
    }

    private static List<String> settingsOf(int processes) {
        List<Integer> ports =
                Stream.generate(() -> FreePorts.run(10)).limit(processes).toList();
        String peers = IntStream.range(0, processes)
                .mapToObj(i -> "\"p" + i + "@127.0.0.1:" + ports.get(i) + "\"")
                .collect(Collectors.joining(",", "peers = [", "], port = "));
        return ports.stream().map(port -> peers + port).toList();
    }

    private static void startTogether(DiskProcess... processes) throws Exception {
        List<Callable<Boolean>> starts = Stream.of(processes)
                .<Callable<Boolean>>map(process -> () -> {
                    process.start();
                    return true;
                })
                .toList();
        ExecutorService threads = Executors.newCachedThreadPool();
        try {
            for (Future<Boolean> start : threads.invokeAll(starts)) {
                start.get();
            }
        } finally {
            threads.shutdownNow();
        }
    }

    private static void awaitFiveVoters(DiskProcess... processes) {
        await().atMost(LIMIT)
                .until(() -> Stream.of(processes)
                                .mapToInt(process -> process.votingDisks().size())
                                .sum()
                        == 5);
    }
}
