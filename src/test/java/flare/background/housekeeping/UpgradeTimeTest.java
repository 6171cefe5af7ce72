package flare.background.housekeeping;

import static org.assertj.core.api.Assertions.assertThat;

import flare.auth.iam.UserService;
import flare.background.worker.BlockingMetadata;
import flare.background.worker.Worker;
import flare.metadata.ClusterSettings;
import flare.metadata.Command;
import flare.metadata.FeatureLevel;
import flare.metadata.ForwardingMetadata;
import flare.metadata.InMemoryMetadata;
import flare.metadata.Metadata;
import flare.metadata.StartupWrites;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

/** Tests that the stored time of an upgrade covers every process that ran the older version. */
class UpgradeTimeTest {

    private static final Duration LIMIT = Duration.ofSeconds(30);

    private InMemoryMetadata metadata = metadataAt(FeatureLevel.REVOCATIONS - 1);
    private final StartupWrites writes = new StartupWrites();
    private Set<String> voters = Set.of("api-1", "api-2");
    private long nowMillis;
    private Worker worker = workerOfNewLeader();

    @Test
    void coversAProcessThatWasKilledBeforeItRecordedItsStart() {
        stepAt(1000);
        openSession("api-2", FeatureLevel.REVOCATIONS);
        await(metadata.submit(new Command.RaiseFeatureLevel(FeatureLevel.REVOCATIONS)));
        assertThat(await(UpgradeTimeWorker.isPending(metadata))).isTrue();

        worker = workerOfNewLeader();
        assertThat(stepAt(3000)).isInstanceOf(Worker.Step.Done.class);
        assertThat(await(UpgradeTimeWorker.isPending(metadata))).isFalse();
        assertThat(storedMillis()).isEqualTo(3000);
    }

    @Test
    void coversAnOlderProcessThatIsNeverUpgraded() {
        long older = openSession("api-2", FeatureLevel.REVOCATIONS - 1);
        stepAt(1000);
        stepAt(2000);
        assertThat(storedMillis()).isEqualTo(1000);

        await(metadata.submit(new Command.CloseSession(older)));
        stepAt(3000);
        assertThat(storedMillis()).isEqualTo(3000);
    }

    @Test
    void startsRecordingWhenAStagedUpgradeEnablesLogins() {
        metadata = metadataAt(FeatureLevel.IDENTITY - 1);
        worker = workerOfNewLeader();
        long older = openSession("api-2", FeatureLevel.REVOCATIONS - 1);
        assertThat(stepAt(1000)).isInstanceOf(Worker.Step.Idle.class);
        assertThat(storedMillis()).isZero();

        await(metadata.submit(new Command.RaiseFeatureLevel(FeatureLevel.IDENTITY)));
        stepAt(2000);
        await(metadata.submit(new Command.CloseSession(older)));
        stepAt(3000);
        assertThat(storedMillis()).isEqualTo(3000);
    }

    @Test
    void keepsTheTimeWhenAnUpgradedProcessStops() {
        long upgraded = openSession("api-2", FeatureLevel.REVOCATIONS);
        processAt(1000, metadata).recordUpgrade(writes);
        stepAt(2000);
        await(metadata.submit(new Command.CloseSession(upgraded)));
        stepAt(3000);
        assertThat(storedMillis()).isEqualTo(1000);
    }

    @Test
    void aNewLeaderCoversItsStoppedPredecessor() {
        stepAt(3000);
        assertThat(storedMillis()).isEqualTo(3000);
    }

    @Test
    void aNewLeaderCoversARemovalThatItsPredecessorMissed() {
        long older = openSession("api-2", FeatureLevel.REVOCATIONS - 1);
        stepAt(1000);
        await(metadata.submit(new Command.CloseSession(older)));
        voters = Set.of("api-1");

        worker = workerOfNewLeader();
        stepAt(3000);
        assertThat(storedMillis()).isEqualTo(3000);

        worker = workerOfNewLeader();
        stepAt(5000);
        assertThat(storedMillis()).isEqualTo(3000);
    }

    @Test
    void keepsTheTimeOfASingleServerThatWasKilledBeforeItsUpgrade() {
        voters = Set.of("api-1");
        long killed = openSession("api-1", FeatureLevel.REVOCATIONS - 1);
        openSession("api-1", FeatureLevel.REVOCATIONS);
        processAt(1000, metadata).recordUpgrade(writes);
        stepAt(2000);
        await(metadata.submit(new Command.CloseSession(killed)));
        stepAt(3000);
        assertThat(storedMillis()).isEqualTo(1000);
    }

    @Test
    void aStartThatCommitsInALaterTermStoresATimeOfThatTerm() {
        CompletableFuture<Void> arrival = new CompletableFuture<>();
        AtomicLong millis = new AtomicLong(1000);
        new UserService(delayedUntil(arrival), LIMIT, () -> Instant.ofEpochMilli(millis.get())).recordUpgrade(writes);
        metadata.elect();
        millis.set(2000);
        arrival.complete(null);
        assertThat(storedMillis()).isEqualTo(2000);
    }

    @Test
    void aSlowStartDoesNotOverwriteTheTimeThatTheLeaderRecorded() {
        CompletableFuture<Void> arrival = new CompletableFuture<>();
        processAt(1000, delayedUntil(arrival)).recordUpgrade(writes);
        stepAt(2000);
        arrival.complete(null);
        assertThat(storedMillis()).isEqualTo(2000);
    }

    private Metadata delayedUntil(CompletableFuture<Void> arrival) {
        return new ForwardingMetadata(() -> metadata) {
            @Override
            public <R> CompletionStage<R> submit(Command<R> command, Duration limit) {
                return arrival.thenCompose(arrived -> super.submit(command, limit));
            }
        };
    }

    private static InMemoryMetadata metadataAt(int level) {
        return new InMemoryMetadata(new ClusterSettings(1, 1 << 20, "x"), () -> 0, level);
    }

    private Worker workerOfNewLeader() {
        return new UpgradeTimeWorker(
                new BlockingMetadata(metadata, LIMIT),
                metadata.status().term(),
                () -> voters,
                () -> processAt(nowMillis, metadata).recordUpgradeNow(metadata.term()));
    }

    private long openSession(String peer, int level) {
        return await(
                metadata.submit(new Command.OpenSession(Command.OpenSession.processOf(peer), Optional.empty(), level)));
    }

    private Worker.Step stepAt(long millis) {
        nowMillis = millis;
        return worker.step();
    }

    private long storedMillis() {
        await(writes.whenCommitted());
        return await(processAt(0, metadata).findTokenCutoffs("provider", "subject", Optional.empty()))
                .sessionMillis();
    }

    private static UserService processAt(long millis, Metadata view) {
        return new UserService(view, LIMIT, InstantSource.fixed(Instant.ofEpochMilli(millis)));
    }

    private static <T> T await(CompletionStage<T> stage) {
        return stage.toCompletableFuture().join();
    }
}
