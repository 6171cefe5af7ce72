package flare.metadata.files;

import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import flare.metadata.Command;
import flare.metadata.peer.LedgerState;
import flare.metadata.peer.RaftCluster;
import flare.metadata.peer.RaftMetadata;
import flare.metadata.state.ReplicatedState;
import flare.metadata.state.ReplicatedState.Position;
import flare.model.BucketId;
import flare.model.BucketName;
import flare.util.io.DurableFiles;
import java.io.IOException;
import java.lang.reflect.Proxy;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.apache.ratis.server.RaftServerConfigKeys.Log.CorruptionPolicy;
import org.apache.ratis.server.storage.RaftStorage;
import org.apache.ratis.util.SizeInBytes;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests startup with damaged snapshots and interrupted installations. */
@Tag("slow")
class SnapshotsTest {

    private static final String PEER = "a";

    @TempDir
    Path root;

    private RaftCluster cluster;

    @BeforeEach
    void prepare() {
        cluster = new RaftCluster(root, 1);
    }

    @AfterEach
    void stop() throws IOException {
        cluster.close();
    }

    @Test
    void startupTakesASnapshotIfNoneIsReadableAndTheLogIsPurged() throws Exception {
        cluster.snapshotEntries = 100;
        RaftMetadata metadata = startReady();
        int commands = 0;
        // A snapshot at shutdown would not do, because Ratis may stop before it purges the log.
        for (; !cluster.hasPurged(PEER); commands += 250) {
            assertThat(commands).isLessThan(500_000);
            create(metadata, commands, 250);
        }
        cluster.stop(PEER);
        for (Path snapshot : snapshots(group().resolve("sm"))) {
            // Insert a character that is not a hexadecimal digit.
            Path digests = snapshot.resolve(SnapshotDigests.FILE);
            Files.writeString(digests, Files.readString(digests).replaceFirst("\n.", "\nx"));
        }

        RaftMetadata again = startReady();
        create(again, commands, 1);
        assertThat(ledger()).hasSize(commands + 1);
        cluster.stop(PEER);
        startReady();
        assertThat(ledger()).hasSize(commands + 1);
    }

    @Test
    void aReadErrorAfterASnapshotDoesNotSelectThePreviousOne() throws Exception {
        Snapshots snapshots = new Snapshots();
        snapshots.init(RaftStorage.newBuilder()
                .setDirectory(root.toFile())
                .setOption(RaftStorage.StartupOption.FORMAT)
                .setLogCorruptionPolicy(CorruptionPolicy.EXCEPTION)
                .setStorageFreeSpaceMin(SizeInBytes.valueOf(0))
                .build());
        try (LedgerState state = LedgerState.open(root.resolve("state"))) {
            state.skip(new Position(1, 1));
            snapshots.take(state);
            state.skip(new Position(1, 2));
            ReplicatedState unreadableAfterCheck = (ReplicatedState) Proxy.newProxyInstance(
                    getClass().getClassLoader(), new Class<?>[] {ReplicatedState.class}, (proxy, method, arguments) -> {
                        if (method.getName().equals("check")) {
                            // A link to itself makes the lookup fail.
                            Path file = ((Path) arguments[0]).resolve("ledger");
                            Files.delete(file);
                            Files.createSymbolicLink(file, file.getFileName());
                        }
                        return method.invoke(state, arguments);
                    });

            snapshots.take(unreadableAfterCheck);

            assertThat(Objects.requireNonNull(snapshots.getLatestSnapshot()).getIndex())
                    .isEqualTo(2);
        }
    }

    @Test
    void aRestoredStateSharesOnlyTheTablesOfItsSnapshot() throws IOException {
        Path source = Files.createDirectory(root.resolve("snapshot"));
        Path table = Files.writeString(source.resolve("000007.sst"), "rows");
        Path manifest = Files.writeString(source.resolve("MANIFEST-000005"), "tables");
        SnapshotDigests digests =
                SnapshotDigests.write(source, Optional.empty()).digests();
        Path state = root.resolve("state");

        new Snapshots.Snapshot(source, new Position(1, 1), digests).copyTo(state);

        assertThat(Files.isSameFile(table, state.resolve("000007.sst"))).isTrue();
        assertThat(Files.isSameFile(manifest, state.resolve("MANIFEST-000005"))).isFalse();
    }

    @Test
    void startupDeletesLeftoversOfTransfersAndInstallations() throws Exception {
        create(startReady(), 0, 1);
        cluster.stop(PEER);
        Path aborted = plant(group().resolve("tmp").resolve("snapshot-1f0c").resolve("snapshot.1_9"));
        Path replaced = plant(group().resolve("sm.tmp20250101-000000").resolve("snapshot.1_1"));

        startReady();
        assertThat(aborted).doesNotExist();
        assertThat(group().resolve("tmp").resolve("snapshot-1f0c")).doesNotExist();
        assertThat(replaced.getParent()).doesNotExist();
        assertThat(ledger()).hasSize(1);
    }

    /** Ratis first moves the old snapshots aside. */
    @Test
    void aCrashBetweenTheStepsOfAnInstallationLosesNoSnapshot() throws Exception {
        create(startReady(), 0, 3);
        cluster.stop(PEER);
        List<Path> before = snapshots(group().resolve("sm"));
        assertThat(before).isNotEmpty();
        Files.move(group().resolve("sm"), group().resolve("sm.tmp20250101-000000"));
        DurableFiles.deleteTree(cluster.directory(PEER).resolve("state"));

        startReady();
        assertThat(snapshots(group().resolve("sm"))).containsAll(before);
        assertThat(group().resolve("sm.tmp20250101-000000")).doesNotExist();
        assertThat(ledger()).hasSize(3);
    }

    /** Ratis closes the outdated log segment only after the installation. */
    @Test
    void aCrashRightAfterAnInstallationLeavesAUsableLog() throws Exception {
        RaftMetadata metadata = startReady();
        create(metadata, 0, 3);
        Path current = group().resolve("current");
        LogFiles.Segment open = LogFiles.segments(current).stream()
                .filter(segment -> segment.last().isEmpty())
                .findFirst()
                .orElseThrow();
        byte[] passed = Files.readAllBytes(open.file());
        create(metadata, 3, 3);
        cluster.stop(PEER);
        for (LogFiles.Segment segment : LogFiles.segments(current)) {
            Files.delete(segment.file());
        }
        Files.write(open.file(), passed);

        create(startReady(), 6, 1);
        assertThat(ledger()).hasSize(7);
    }

    private static Path plant(Path snapshot) throws IOException {
        Files.createDirectories(snapshot);
        Files.writeString(snapshot.resolve("ledger"), "half");
        return snapshot;
    }

    private Path group() throws IOException {
        try (var groups = Files.list(cluster.directory(PEER).resolve("raft"))) {
            return groups.findFirst().orElseThrow();
        }
    }

    private static List<Path> snapshots(Path directory) throws IOException {
        try (var children = Files.list(directory)) {
            return children.filter(path -> path.getFileName().toString().startsWith("snapshot."))
                    .toList();
        }
    }

    private List<String> ledger() {
        return Objects.requireNonNull(cluster.states.get(PEER)).ledger();
    }

    /** Creates buckets with names of maximum length to fill segments, because only closed segments are purged. */
    private static void create(RaftMetadata metadata, int from, int count) throws Exception {
        List<CompletableFuture<BucketId>> all = new ArrayList<>();
        for (int i = from; i < from + count; i++) {
            all.add(metadata.submit(new Command.CreateBucket(new BucketName("b" + String.format("%062d", i))))
                    .toCompletableFuture());
        }
        CompletableFuture.allOf(all.toArray(CompletableFuture[]::new)).get(60, SECONDS);
    }

    private RaftMetadata startReady() throws IOException {
        RaftMetadata metadata = cluster.start(PEER);
        await().atMost(Duration.ofSeconds(20))
                .pollInterval(Duration.ofMillis(5))
                .until(() -> metadata.status().sessionLive());
        return metadata;
    }
}
