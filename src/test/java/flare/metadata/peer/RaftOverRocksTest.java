package flare.metadata.peer;

import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import flare.background.worker.BlockingMetadata;
import flare.metadata.ChangeSignal;
import flare.metadata.ClusterSettings;
import flare.metadata.Command;
import flare.metadata.Command.NewContent;
import flare.metadata.Commands;
import flare.metadata.FeatureLevel;
import flare.metadata.FsckReport;
import flare.metadata.NewCluster;
import flare.metadata.Query;
import flare.metadata.group.RaftTransport;
import flare.metadata.raft.LiveState;
import flare.metadata.raft.RatisNode;
import flare.metadata.rows.StoreMemory;
import flare.metadata.state.RocksState;
import flare.model.BlobId;
import flare.model.BucketId;
import flare.model.BucketName;
import flare.model.Fault;
import flare.model.FlareException;
import flare.model.ObjectAttributes;
import flare.model.ObjectInfo;
import flare.model.ObjectKey;
import flare.model.TimeGaps;
import flare.model.VersionLock.Mode;
import flare.model.VersionLock.Retention;
import flare.model.WriteCondition;
import flare.model.setting.SettingCondition;
import flare.model.setting.SettingRef;
import flare.testing.SetClock;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests the complete metadata stack, as a server starts it. */
@Tag("slow")
class RaftOverRocksTest {

    private static final BucketName NAME = new BucketName("object");

    private final ActorSystem<Void> system = ActorSystem.create(Behaviors.empty(), "rocks");
    private final SetClock clock = SetClock.right();

    @TempDir
    Path directory;

    @AfterEach
    void stop() {
        system.terminate();
    }

    @Test
    void keepsObjectsThroughSnapshotAndRestart() throws Exception {
        try (RaftMetadata metadata = start()) {
            BucketId bucket = bucket(metadata);
            List<CompletableFuture<ObjectInfo>> puts = new ArrayList<>();
            for (int i = 0; i < 500; i++) {
                puts.add(put(metadata, bucket, "key-" + i, WriteCondition.NONE));
            }
            for (CompletableFuture<ObjectInfo> put : puts) {
                put.get(20, SECONDS);
            }
        }
        try (RaftMetadata metadata = start()) {
            BucketId bucket = bucket(metadata);
            for (int i = 0; i < 500; i += 100) {
                ObjectInfo info = metadata.read(new Query.StatObject(bucket, ObjectKey.of("key-" + i)))
                        .toCompletableFuture()
                        .get(10, SECONDS);
                assertThat(info.size()).isEqualTo(4);
            }
            put(metadata, bucket, "after", WriteCondition.NONE).get(20, SECONDS);
        }
    }

    @Test
    void checksItsRowsDuringWritesAndLeavesNoFilesBehind() throws Exception {
        try (RaftMetadata metadata = start()) {
            BucketId bucket = bucket(metadata);
            for (int round = 0; round < 3; round++) {
                List<CompletableFuture<?>> puts = new ArrayList<>();
                for (int i = 0; i < 200; i++) {
                    puts.add(put(metadata, bucket, "key-" + round + "-" + i, WriteCondition.NONE));
                }
                CompletableFuture<FsckReport> checked = metadata.fsck().toCompletableFuture();
                CompletableFuture<FsckReport> second = metadata.fsck().toCompletableFuture();
                assertThat(checked.get(20, SECONDS).first()).isEmpty();
                // The second check succeeds only if the first has already finished.
                assertThat(second.handle((report, failure) -> failure == null ? "" : failure.getMessage())
                                .get(20, SECONDS))
                        .matches("|.*A metadata check is already running. Wait for it to finish.");
                CompletableFuture.allOf(puts.toArray(CompletableFuture<?>[]::new))
                        .get(20, SECONDS);
            }
            FsckReport report = metadata.fsck().toCompletableFuture().get(20, SECONDS);
            assertThat(report.rows()).isGreaterThan(1_200);
            assertThat(report.index()).isPositive();
        }
    }

    @Test
    void leavesNoSessionBehindWhenItIsStopped() throws Exception {
        start().close();
        try (RaftMetadata metadata = start()) {
            Query.Sessions sessions = metadata.read(new Query.ListSessions())
                    .toCompletableFuture()
                    .get(10, SECONDS);
            assertThat(sessions.live()).hasSize(1);
        }
    }

    @Test
    void submitsAConditionalCommandWithoutItsConditionUntilTheUpgrade() throws Exception {
        try (RaftMetadata metadata = start()) {
            BlockingMetadata blocking = new BlockingMetadata(metadata, Duration.ofSeconds(20));
            SettingRef setting = new SettingRef(SettingRef.Kind.VERSIONING, NAME.value());
            Command<Command.Done> outdated = new Command.Conditional(
                    new SettingCondition(setting, Optional.of("outdated")),
                    new Command.SetVersioning(bucket(metadata), true));

            blocking.submit(outdated);
            assertThat(blocking.read(new Query.GetSettingEtag(setting))).isPresent();

            blocking.submit(new Command.RaiseFeatureLevel(FeatureLevel.CONDITIONAL_SETTINGS));
            assertThat(refusal(metadata, outdated).fault()).isEqualTo(Fault.PRECONDITION_FAILED);
        }
    }

    @Test
    void aWrongClockEndsNoLockAndNoUploadDuringOrAfterAnUpgrade() throws Exception {
        Command.DeleteObject delete;
        try (RaftMetadata metadata = start()) {
            BlockingMetadata blocking = new BlockingMetadata(metadata, Duration.ofSeconds(20));
            bucket(metadata);

            BucketId vault = blocking.submit(new Command.CreateBucket(new BucketName("vault"), "", Map.of(), true));
            ObjectInfo info = put(metadata, vault, "key", WriteCondition.NONE).get(20, SECONDS);
            var version = Optional.of(info.versionId());
            var retention = new Retention(Mode.COMPLIANCE, clock.instant().plus(Duration.ofDays(30)));
            blocking.submit(new Command.SetRetention(vault, info.key(), version, Optional.of(retention), false));
            delete = new Command.DeleteObject(vault, info.key(), version, WriteCondition.NONE, false);
        }
        Instant written = clock.instant();
        clock.wrongBy(Duration.ofDays(365));
        start().close();

        try (RaftMetadata metadata = start()) {
            BlockingMetadata blocking = new BlockingMetadata(metadata, Duration.ofSeconds(20));
            assertThat(refusal(metadata, delete)).hasMessageContaining("protected by Object Lock");
            assertThat(blocking.read(new Query.ListOldUploads(Optional.empty(), Duration.ofDays(7), 10))
                            .createdBeforeMillis())
                    .isLessThan(written.toEpochMilli());
            blocking.submit(new Command.RaiseFeatureLevel(TimeGaps.FEATURE_LEVEL));
            assertThat(refusal(metadata, delete)).hasMessageContaining("of downtime or clock jumps");
        }
    }

    /** Simulates an embedding application that cancels the start while Ratis opens its files. */
    @Test
    void anInterruptLeavesTheDirectoryUsable() throws Exception {
        start().close();
        Thread starting = Thread.currentThread();
        LiveState.Opener opener = state -> {
            starting.interrupt();
            return RocksState.open(state, new StoreMemory(1 << 20, 1 << 20));
        };
        assertThatThrownBy(() -> OneDirectory.start(
                        system,
                        options(),
                        new RatisNode.Replicated(
                                opener, Clock.systemUTC(), RaftTransport.plain(), new ChangeSignal(System::nanoTime)),
                        failure -> {
                            throw new AssertionError(failure);
                        }))
                .hasMessageContaining("Interrupted");

        assertThat(Thread.interrupted()).isTrue();
        start().close();
    }

    @Test
    void rejectsACommandThatMustNotReachTheLog() throws Exception {
        try (RaftMetadata metadata = start()) {
            bucket(metadata);
            CompletableFuture<Boolean> freed = metadata.submit(new Command.FreeBlob(new BlobId(1, 1), 0, 1))
                    .toCompletableFuture();
            assertThat(freed)
                    .failsWithin(Duration.ofSeconds(10))
                    .withThrowableOfType(ExecutionException.class)
                    .havingCause()
                    .isInstanceOfSatisfying(
                            FlareException.class, e -> assertThat(e.fault()).isEqualTo(Fault.INVALID_ARGUMENT));
        }
    }

    @Test
    void proposesNothingAboveTheClustersFeatureLevel() throws Exception {
        Command<?> create = new Command.CreateBucket(new BucketName("early"));
        try (RaftMetadata metadata = start()) {
            BlockingMetadata blocking = new BlockingMetadata(metadata, Duration.ofSeconds(20));
            blocking.submit(new Command.InitCluster(UUID.randomUUID(), new ClusterSettings(1, 8 << 20, "round-robin")));
            for (int level = 2; level <= FeatureLevel.BASELINE; level++) {
                assertThat(refusal(metadata, create).fault()).isEqualTo(Fault.UNAVAILABLE);
                blocking.submit(new Command.RaiseFeatureLevel(level));
            }
            blocking.submit(create);
            assertThat(refusal(metadata, new Command.ConfirmTime()).fault()).isEqualTo(Fault.NOT_IMPLEMENTED);
        }
    }

    private static FlareException refusal(RaftMetadata metadata, Command<?> command) throws Exception {
        try {
            throw new AssertionError(
                    "answered " + metadata.submit(command).toCompletableFuture().get(20, SECONDS));
        } catch (ExecutionException e) {
            if (e.getCause() instanceof FlareException refusal) {
                return refusal;
            }
            throw e;
        }
    }

    private static BucketId bucket(RaftMetadata metadata) throws Exception {
        NewCluster.initialize(metadata);
        return metadata.read(new Query.FindBucket(NAME))
                .toCompletableFuture()
                .get(10, SECONDS)
                .orElseThrow();
    }

    private static CompletableFuture<ObjectInfo> put(
            RaftMetadata metadata, BucketId bucket, String key, WriteCondition condition) {
        byte[] bytes = {1, 2, 3, 4};
        return metadata.submit(Commands.putObject(
                        bucket,
                        ObjectKey.of(key),
                        bytes.length,
                        "etag",
                        ObjectAttributes.NONE,
                        new NewContent.Inline(bytes),
                        condition))
                .toCompletableFuture();
    }

    private RaftMetadata.Options options() {
        return new RaftMetadata.Options(
                flare.config.Settings.load("flare.raft.port = 0").raft(),
                RaftCluster.sessions(),
                directory,
                "127.0.0.1",
                OptionalInt.empty(),
                RaftTransport.plain());
    }

    private RaftMetadata start() throws IOException {
        RaftMetadata metadata = OneDirectory.start(system, options(), clock, failure -> {
            throw new AssertionError(failure);
        });
        await().atMost(Duration.ofSeconds(30))
                .pollInterval(Duration.ofMillis(5))
                .until(() -> metadata.status().sessionLive());
        return metadata;
    }
}
