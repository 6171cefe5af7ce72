package flare.metadata.peer;

import static flare.testing.DiskFailures.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import flare.metadata.files.FoundPeer;
import flare.metadata.files.PeerRecord.Origin;
import flare.metadata.files.RestoreRecord;
import flare.metadata.files.RestoredGroup;
import flare.metadata.group.RaftMembers.Member;
import flare.metadata.recovery.RetiredDirectories;
import flare.testing.FreePorts;
import flare.util.io.DiskSet.Disk;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs real Raft peers on the disks of one process. */
@Tag("full")
class LocalPeersTest {

    private static final Duration LIMIT = DiskProcess.LIMIT;

    @TempDir
    Path root;

    @Test
    void replacesPeersWhoseDisksFailAndMovesAsideTheOneThatReturns() throws Exception {
        try (DiskProcess process = started(6)) {
            assertThat(process.votingDisks()).containsExactly(0, 1, 2, 3, 4);
            assertThat(process.peerOn(0)).contains("api-1");
            long session = process.metadata().session().id();
            int leader = process.leaderDisk();
            int follower = (leader + 1) % 5;
            String old = process.peerOn(leader).orElseThrow();

            process.failDisk(leader);
            process.failDisk(follower);
            process.wipe(follower);
            process.put("key", 2);
            assertThat(process.read("key")).isEqualTo(2);
            await().atMost(LIMIT).until(() -> process.peerOn(5).isPresent());
            process.awaitVoters(3);
            assertThat(process.meta(follower)).doesNotExist();
            assertThat(process.peerOn(leader)).contains(old);

            process.disks.restore(leader);
            process.awaitVoters(5);
            assertThat(process.metadata().status().voters()).doesNotContain(old);
            assertThat(FoundPeer.in(process.meta(leader).resolveSibling("meta.removed"))
                            .id())
                    .contains(old);
            assertThat(process.read("key")).isEqualTo(2);
            assertThat(process.metadata().session().id()).isEqualTo(session);
            assertThat(process.failures).isEmpty();
        }
    }

    @Test
    void replacesADamagedPeerOnTheSameDisk() throws Exception {
        try (DiskProcess process = started(3)) {
            int leader = process.leaderDisk();
            Optional<String> old = process.peerOn(leader);
            process.breakPeer(leader);

            assertThat(process.read("key")).isEqualTo(1);
            await().atMost(LIMIT).until(() -> !process.peerOn(leader).equals(old));
            process.awaitVoters(3);
            assertThat(process.disks.reported()).extracting(Disk::index).contains(leader);
        }
    }

    @Test
    void restartsOnOtherPortsAfterTwoDisksWereWipedOrDamaged() throws Exception {
        try (DiskProcess process = started(5)) {
            process.stop();
            process.wipe(0);
            Files.writeString(process.meta(1).resolve("identity"), "garbage");
            int port = FreePorts.run(10);
            process.settings = "port = " + port;

            process.start();
            assertThat(process.read("key")).isEqualTo(1);
            process.awaitVoters(5);
            await().atMost(LIMIT)
                    .untilAsserted(() -> assertThat(
                                    DiskProcess.get(process.metadata().peers().list()))
                            .extracting(peer ->
                                    Member.parse("peer@" + peer.address()).port())
                            .allSatisfy(used -> assertThat(used).isBetween(port, port + 9)));
        }
    }

    @Test
    void acknowledgesNothingOnceAMajorityOfTheLogsIsDeleted() throws Exception {
        try (DiskProcess process = started(5)) {
            int leader = process.leaderDisk();
            List<Integer> followers = List.of((leader + 1) % 5, (leader + 2) % 5, (leader + 3) % 5);
            for (int disk : followers) {
                Files.move(process.meta(disk), root.resolve("moved-" + disk));
            }
            CompletableFuture<?> put = process.submitPut("key", 2).toCompletableFuture();

            await().atMost(LIMIT)
                    .untilAsserted(() -> assertThat(
                                    String.join("", process.metadata().notReadyReasons()))
                            .contains("flare metadata recover")
                            .contains(followers.stream()
                                    .map(disk -> process.meta(disk).toString())
                                    .toList()));
            assertThat(put).isNotDone();
            assertThat(process.failures).isEmpty();

            for (int disk : followers) {
                Files.move(root.resolve("moved-" + disk), process.meta(disk));
            }
            assertThat(put).succeedsWithin(LIMIT);
        }
    }

    @Test
    void doesNotAdviseARecoveryWhileDisksAreStillBeingOpened() throws Exception {
        try (DiskProcess process = started(3)) {
            process.stop();
            process.disks.delayOpening(1);
            process.disks.delayOpening(2);
            process.open();

            // The advice would appear once the election is overdue.
            await().atMost(LIMIT)
                    .during(Duration.ofSeconds(7))
                    .untilAsserted(
                            () -> assertThat(String.join("", process.metadata().notReadyReasons()))
                                    .contains("disk-1 is still being opened")
                                    .doesNotContain("recover"));
            process.disks.restore(1);
            process.initialize();
            assertThat(process.read("key")).isEqualTo(1);
        }
    }

    @Test
    void waitsForMissingDisksAndNeverFoundsASecondGroup() throws Exception {
        try (DiskProcess process = started(2)) {
            process.stop();
            process.failDisk(0);
            process.wipe(1);
            ExecutorService starter = Executors.newSingleThreadExecutor();
            Future<?> start = starter.submit(() -> {
                process.start();
                return true;
            });
            starter.shutdown();
            await().atMost(LIMIT).until(() -> process.step.contains("disk-0"));
            assertThat(process.meta(1)).doesNotExist();

            process.disks.restore(0);
            assertThat(start).succeedsWithin(LIMIT);
            assertThat(process.read("key")).isEqualTo(1);

            process.stop();
            process.wipe(0);
            process.wipe(1);
            assertThatThrownBy(process::open).hasMessageContaining("No disk holds usable metadata");
            assertThat(process.meta(0)).doesNotExist();
        }
    }

    @Test
    void stopsTheProcessWhenALateDiskShowsALaterRestore() throws Exception {
        try (DiskProcess process = started(3)) {
            process.stop();
            process.failDisk(2);
            Origin restored = new Origin(process.cluster.orElseThrow(), 1, RestoredGroup.newId(Instant.now()));
            RestoreRecord record = RestoreRecord.in(process.disks.directories().get(2), restored);
            record.write();
            process.start();
            assertThat(process.failures).isEmpty();

            process.disks.restore(2);
            await().atMost(LIMIT).until(() -> !process.failures.isEmpty());
            assertThat(process.failures.get(0))
                    .hasMessageContainingAll(
                            "was replaced by a restore", record.file().toString());
        }
    }

    @Test
    void stopsTheProcessWhenItsLastPeerFails() throws Exception {
        try (DiskProcess process = started(1)) {
            process.breakPeer(0);
            await().atMost(LIMIT).until(() -> !process.failures.isEmpty());
            assertThat(process.failures.get(0)).hasMessageContaining("Input/output error");
        }
    }

    @Test
    void movesTheMetadataOfAnExistingServerToItsDisks() throws Exception {
        try (DiskProcess process = new DiskProcess(root, 3, "port = " + FreePorts.run(10))) {
            process.startWithoutDisks();
            process.put("key", 1);
            process.stop();
            assertThat(RetiredDirectories.hasMovedToDisks(process.formerDirectory()))
                    .isFalse();

            process.start();
            process.awaitVoters(3);
            await().atMost(LIMIT).until(() -> Files.notExists(process.formerDirectory()));
            assertThat(root.resolve("data")).isDirectoryContaining("glob:**/meta.retired-*");
            assertThat(RetiredDirectories.hasMovedToDisks(process.formerDirectory()))
                    .isTrue();
            process.stop();

            process.start();
            assertThat(process.read("key")).isEqualTo(1);
        }
    }

    private DiskProcess started(int disks) throws Exception {
        DiskProcess process = new DiskProcess(root, disks, "port = 0");
        try {
            process.start();
            process.put("key", 1);
            return process;
        } catch (Exception | AssertionError e) {
            process.close();
            throw e;
        }
    }
}
