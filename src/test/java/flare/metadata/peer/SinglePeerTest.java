package flare.metadata.peer;

import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertAll;

import flare.metadata.ChangeSignal;
import flare.metadata.Command;
import flare.metadata.Query;
import flare.metadata.RaftStatus;
import flare.model.BucketId;
import flare.model.Fault;
import flare.model.FlareException;
import flare.util.io.DurableFiles;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("slow")
public class SinglePeerTest {

    private static final String PEER = "a";

    @TempDir
    Path root;

    private RaftCluster cluster;

    @BeforeEach
    void prepare() throws IOException {
        cluster = new RaftCluster(root, 1);
    }

    @AfterEach
    void stop() throws IOException {
        cluster.close();
    }

    @Test
    void keepsAcknowledgedWritesAcrossARestart() throws Exception {
        RaftMetadata metadata = startReady();
        assertThat(create(metadata, 1).get(10, SECONDS)).isEqualTo(new BucketId(1));
        cluster.stop(PEER);

        RaftMetadata again = startReady();
        assertThat(find(again, 1)).contains(1L);
        assertThat(create(again, 2).get(10, SECONDS)).isEqualTo(new BucketId(2));
    }

    /** A caller may still hold the instance when a disk fault suspends it. */
    @Test
    void callsAfterTheStopFailAsUnavailable() throws Exception {
        RaftMetadata metadata = startReady();
        cluster.stop(PEER);

        assertAll(
                () -> assertUnavailable(create(metadata, 1)),
                () -> assertUnavailable(metadata.read(new Query.ListNodes())),
                () -> assertUnavailable(metadata.readStale(new Query.ListNodes())),
                () -> assertUnavailable(metadata.peers().list()),
                () -> assertUnavailable(metadata.export()),
                () -> assertUnavailable(metadata.fsck()));
    }

    private static void assertUnavailable(CompletionStage<?> call) {
        assertThatThrownBy(() -> call.toCompletableFuture().get(10, SECONDS))
                .cause()
                .isInstanceOfSatisfying(
                        FlareException.class, e -> assertThat(e.fault()).isEqualTo(Fault.UNAVAILABLE));
    }

    @Test
    void signalsCommandsButNotSessionRenewals() throws Exception {
        RaftMetadata metadata = startReady();
        CompletableFuture<Boolean> woken = new CompletableFuture<>();
        renewSession(metadata);
        // The negative poll time avoids waiting until the startup has settled.
        assertThat(metadata.changes().trySleep(() -> woken.complete(true), ChangeSignal.SETTLE_TIME.negated()))
                .isTrue();

        renewSession(metadata);
        assertThat(woken).isNotDone();

        create(metadata, 1).get(10, SECONDS);
        assertThat(woken).isDone();
    }

    private static void renewSession(RaftMetadata metadata) throws Exception {
        metadata.submit(new Command.RenewSession(metadata.session().id(), 0, 0, List.of()))
                .toCompletableFuture()
                .get(10, SECONDS);
    }

    @Test
    void replaysTheLogWhenTheStateIsLost() throws Exception {
        RaftMetadata metadata = startReady();
        createMany(metadata, 1, 50);
        // The state is not written to disk, and no snapshot is taken at shutdown.
        states().forget();
        killWithoutSnapshot();

        RaftMetadata again = startReady();
        assertThat(find(again, 50)).contains(50L);
        assertThat(states().ledger()).hasSize(50);
    }

    @Test
    void restoresTheSnapshotWhenTheStateIsBehindIt() throws Exception {
        cluster.snapshotEntries = 20;
        RaftMetadata metadata = startReady();
        for (int i = 1; i <= 60; i++) {
            create(metadata, i).get(10, SECONDS);
        }
        await().untilAsserted(() -> assertThat(snapshots()).hasSizeBetween(1, 2));
        states().forget();
        cluster.stop(PEER);

        startReady();
        assertThat(states().ledger()).hasSize(60);
    }

    @Test
    void purgesTheLogUpToTheSnapshotAndStartsAgain() throws Exception {
        cluster.snapshotEntries = 100;
        RaftMetadata metadata = startReady();
        // Long names fill segments of 1 MiB, and only closed segments can be purged.
        int commands = 0;
        for (; !cluster.hasPurged(PEER); commands += 500) {
            assertThat(commands).isLessThan(1_000_000);
            createMany(metadata, commands, 500);
        }
        cluster.stop(PEER);
        startReady();
        cluster.stop(PEER);
        startReady();
        assertThat(states().ledger()).hasSize(commands);
        assertThat(logFiles()).noneMatch(name -> name.startsWith("log_0-"));
    }

    @Test
    void reportsAFailedSnapshotAndDoesNotRetryOnEveryEntry() throws Exception {
        cluster.snapshotEntries = 10;
        RaftMetadata metadata = startReady();
        SimpleMeterRegistry metrics = new SimpleMeterRegistry();
        MetadataGauges.register(metrics, metadata, () -> Optional.of(metadata.node()));
        states().fill(true);
        int before = states().checkpoints();
        for (int i = 1; i <= 100; i++) {
            create(metadata, i).get(10, SECONDS);
        }
        await().until(() -> states().checkpoints() > before);
        assertThat(states().checkpoints() - before).isEqualTo(1);
        await().until(() -> metrics.get("flare.snapshot.failures").gauge().value() == 1);
        states().fill(false);
        cluster.stop(PEER);

        assertThat(snapshots()).as("taken at shutdown").hasSize(1);
    }

    @Test
    void keepsRunningWhenADirectoryCannotBeListedForASnapshot() throws Exception {
        cluster.snapshotEntries = 10;
        RaftMetadata metadata = startReady();
        states().failCheckpoints(new UncheckedIOException(new IOException("Input/output error")));
        createMany(metadata, 1, 50);
        await().until(() -> states().checkpoints() > 0);

        createMany(metadata, 51, 50);
        assertThat(find(metadata, 100)).contains(100L);
        assertThat(cluster.failures).isEmpty();
    }

    @Test
    void doesNotReportRemovalWhenRatisStopsAfterAFailure() throws Exception {
        cluster.snapshotEntries = 10;
        RaftMetadata metadata = startReady();
        states().failCheckpoints(new IllegalStateException("injected failure"));
        for (int i = 1; i <= 20; i++) {
            var _ = create(metadata, i);
        }

        await().until(() -> cluster.failures.containsKey(PEER));
        assertThat(cluster.failures.get(PEER))
                .hasMessageContaining("Raft peer a stopped unexpectedly")
                .hasMessageContaining("Restart this process");
    }

    @Test
    void refusesAWipedRaftDirectory() throws Exception {
        startReady();
        cluster.stop(PEER);
        DurableFiles.deleteTree(cluster.directory(PEER).resolve("raft"));

        assertThatThrownBy(() -> cluster.start(PEER))
                .isInstanceOf(IOException.class)
                .hasMessageContaining("was initialized, but its Raft directory")
                .hasMessageContaining("is empty");
    }

    @Test
    void refusesADirectoryThatIsInUse() throws Exception {
        startReady();

        assertThatThrownBy(() -> cluster.start(PEER))
                .isInstanceOf(IOException.class)
                .hasMessageContaining("in use by another process");
    }

    @Test
    void refusesTheDirectoryOfAnotherPeer() throws Exception {
        startReady();
        cluster.stop(PEER);
        Files.move(cluster.directory(PEER), cluster.directory("b"));

        assertThatThrownBy(() -> cluster.start("b"))
                .isInstanceOf(IOException.class)
                .hasMessageContaining("belongs to peer a");
    }

    @Test
    void refusesADamagedIdentity() throws Exception {
        startReady();
        cluster.stop(PEER);
        Path identity = cluster.directory(PEER).resolve("identity");
        Files.writeString(identity, Files.readString(identity).replace("peer a", "peer b"));

        assertThatThrownBy(() -> cluster.start(PEER))
                .isInstanceOf(IOException.class)
                .hasMessageContaining("damaged");
    }

    @Test
    void stopsWhenApplyFails() throws Exception {
        RaftMetadata metadata = startReady();
        create(metadata, 1).get(10, SECONDS);
        states().breakDisk();

        CompletableFuture<BucketId> lost = create(metadata, 2);
        await().until(() -> cluster.failures.containsKey(PEER));
        assertThat(cluster.failures.get(PEER)).hasMessageContaining("Input/output error");
        assertThat(lost).isNotDone();
        assertThat(metadata.status().leadingTerm()).isEmpty();
        assertThatThrownBy(() -> find(metadata, 1)).hasRootCauseInstanceOf(FlareException.class);
    }

    @Test
    void stopsWhenTheStateCannotBeRead() throws Exception {
        RaftMetadata metadata = startReady();
        create(metadata, 1).get(10, SECONDS);
        states().damage();

        assertThatThrownBy(() -> find(metadata, 1)).hasRootCauseMessage("block checksum mismatch");
        assertThat(metadata.status().leadingTerm()).isEmpty();
        await().untilAsserted(
                        () -> assertThat(cluster.failures.get(PEER)).hasMessageContaining("block checksum mismatch"));
    }

    @Test
    void reportsItsTermAsLeader() throws Exception {
        RaftMetadata metadata = startReady();
        RaftStatus status = metadata.status();
        assertThat(status.leadingTerm()).hasValue(status.term());
        assertThat(status.leader()).contains(PEER);
        assertThat(status.sessionLive()).isTrue();
        assertThat(metadata.address().getPort()).isPositive();
    }

    private RaftMetadata startReady() throws IOException {
        RaftMetadata metadata = cluster.start(PEER);
        await().atMost(Duration.ofSeconds(20))
                .pollInterval(Duration.ofMillis(5))
                .until(() -> metadata.status().sessionLive());
        return metadata;
    }

    private LedgerState states() {
        return Objects.requireNonNull(cluster.states.get(PEER));
    }

    /** Simulates a kill by copying the running peer's files for the next start. */
    private void killWithoutSnapshot() throws IOException {
        Path saved = root.resolve("saved");
        copyTree(cluster.directory(PEER), saved);
        cluster.stop(PEER);
        DurableFiles.deleteTree(cluster.directory(PEER));
        Files.move(saved, cluster.directory(PEER));
    }

    public static void copyTree(Path from, Path to) throws IOException {
        for (Path file : DurableFiles.files(from)) {
            Path target = to.resolve(from.relativize(file).toString());
            Files.createDirectories(target.getParent());
            Files.copy(file, target);
        }
        Files.createDirectories(to.resolve("state"));
    }

    private List<String> snapshots() throws IOException {
        try (var files = Files.walk(cluster.directory(PEER).resolve("raft"))) {
            return files.map(path -> path.getFileName().toString())
                    .filter(name -> name.startsWith("snapshot."))
                    .toList();
        }
    }

    private List<String> logFiles() throws IOException {
        try (var files = Files.walk(cluster.directory(PEER).resolve("raft"))) {
            return files.map(path -> path.getFileName().toString())
                    .filter(name -> name.startsWith("log_"))
                    .toList();
        }
    }

    private static CompletableFuture<BucketId> create(RaftMetadata metadata, int number) {
        return metadata.submit(new Command.CreateBucket(LedgerState.name(number)))
                .toCompletableFuture();
    }

    private static void createMany(RaftMetadata metadata, int from, int count) throws Exception {
        List<CompletableFuture<BucketId>> all = new ArrayList<>();
        for (int i = from; i < from + count; i++) {
            all.add(create(metadata, i));
        }
        CompletableFuture.allOf(all.toArray(CompletableFuture[]::new)).get(60, SECONDS);
    }

    private static Optional<Long> find(RaftMetadata metadata, int number) throws Exception {
        return metadata.read(new Query.FindBucket(LedgerState.name(number)))
                .toCompletableFuture()
                .get(10, SECONDS)
                .map(BucketId::value);
    }
}
