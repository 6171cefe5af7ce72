package flare.background.housekeeping;

import static org.assertj.core.api.Assertions.assertThat;

import flare.background.worker.BlockingMetadata;
import flare.config.SessionSettings;
import flare.config.Settings;
import flare.metadata.ClusterSettings;
import flare.metadata.Command;
import flare.metadata.FeatureLevel;
import flare.metadata.ForwardingMetadata;
import flare.metadata.InMemoryMetadata;
import flare.metadata.Metadata;
import flare.metadata.Query;
import flare.metadata.RaftStatus;
import flare.metadata.StartupWrites;
import flare.model.Fault;
import flare.model.FlareException;
import java.net.URI;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.IntConsumer;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;

class BaselineUpgradeTest {

    private static final Duration LIMIT = Duration.ofSeconds(30);
    private static final int OLD_LEVEL = 9;
    private static final SessionSettings SESSIONS = Settings.load(
                    "flare.session { renew-every = 100ms, expire-after = 1s }")
            .session();

    private final InMemoryMetadata stored =
            new InMemoryMetadata(new ClusterSettings(1, 1 << 20, "round-robin"), System::currentTimeMillis, OLD_LEVEL);
    private final BlockingMetadata blocking = new BlockingMetadata(stored, LIMIT);
    private final List<Integer> waits = new ArrayList<>();
    private volatile Set<String> voters = Set.of("api-1");
    private volatile int writableUpToLevel = Integer.MAX_VALUE;

    private final Metadata metadata = new ForwardingMetadata(() -> stored) {
        @Override
        public <R> CompletionStage<R> submit(Command<R> command, Duration limit) {
            return command instanceof Command.RaiseFeatureLevel raise && raise.level() > writableUpToLevel
                    ? CompletableFuture.failedFuture(new FlareException(Fault.INSUFFICIENT_STORAGE, "The disk is full"))
                    : super.submit(command, limit);
        }

        @Override
        public RaftStatus status() {
            long index = stored.status().appliedIndex();
            return new RaftStatus("api-1", Optional.of("api-1"), 1, OptionalLong.of(1), index, index, true, voters, -1);
        }
    };

    @Test
    void raisesAnOldStoreToTheBaselineAndNoFurther() {
        try (BaselineUpgrade upgrade = create(metadata, waits::add)) {
            upgrade.start(OLD_LEVEL);

            assertThat(upgrade.whenReached()).succeedsWithin(LIMIT);
            assertThat(upgrade.waitReason()).isEmpty();
        }
        assertThat(level()).isEqualTo(FeatureLevel.BASELINE);
        assertThat(waits).isEmpty();
    }

    @Test
    void raisesNoLevelWhileAVoterIsTooOldOrDown() {
        voters = Set.of("api-1", "api-2", "api-3");
        long older = join("api-2", FeatureLevel.BASELINE - 1);
        BaselineUpgrade upgrade = create(metadata, waits::add);

        assertThat(upgrade.step()).isFalse();
        assertThat(upgrade.waitReason().orElseThrow()).contains(": api-2, api-3.");

        join("api-3", FeatureLevel.BASELINE);
        blocking.submit(new Command.CloseSession(older));
        assertThat(upgrade.step()).isFalse();
        assertThat(upgrade.waitReason().orElseThrow()).contains(": api-2.");
        assertThat(level()).isEqualTo(OLD_LEVEL);
        assertThat(waits).isEmpty();

        join("api-2", FeatureLevel.SUPPORTED);
        assertThat(upgrade.step()).isTrue();
        assertThat(level()).isEqualTo(FeatureLevel.BASELINE);
        assertThat(waits).containsExactly(OLD_LEVEL);
    }

    @Test
    void expiresTheSessionOfAKilledOlderProcess() {
        join("api-1", OLD_LEVEL);
        BaselineUpgrade upgrade = create(metadata, waits::add);
        assertThat(upgrade.step()).isFalse();
        assertThat(upgrade.waitReason().orElseThrow()).contains("http://api-1.test");

        Awaitility.await().atMost(LIMIT).pollInterval(Duration.ofMillis(10)).until(() -> {
            stored.renew();
            return upgrade.step();
        });

        assertThat(level()).isEqualTo(FeatureLevel.BASELINE);
    }

    @Test
    void aStandaloneServerDoesNotWaitForTheSessionsOfItsKilledPredecessors() {
        join("api-1", OLD_LEVEL);
        join("random-id-of-an-early-release", OLD_LEVEL);
        SessionSettings lasting =
                Settings.load("flare.session.expire-after = 1h").session();
        BaselineUpgrade upgrade = new BaselineUpgrade(metadata, lasting, LIMIT, true, waits::add);

        upgrade.step();

        assertThat(upgrade.step()).isTrue();
        assertThat(blocking.read(new Query.ListSessions()).live())
                .extracting(Query.SessionInfo::id)
                .containsExactly(stored.session().id());
    }

    @Test
    void commitsTheWriteThatFollowsAWaitBeforeItRaisesTheLevel() {
        StartupWrites writes = new StartupWrites();
        CompletableFuture<Void> recorded = new CompletableFuture<>();
        BaselineUpgrade upgrade =
                create(writes.guard(metadata), level -> writes.submit("record the upgrade", () -> recorded));
        long older = join("listener", OLD_LEVEL);
        assertThat(upgrade.step()).isFalse();
        blocking.submit(new Command.CloseSession(older));

        assertThat(upgrade.step()).isFalse();
        assertThat(level()).isEqualTo(OLD_LEVEL);

        recorded.complete(null);
        assertThat(upgrade.step()).isTrue();
    }

    @Test
    void theNextStartContinuesAfterAStopBetweenTwoRaises() {
        writableUpToLevel = OLD_LEVEL + 1;
        assertThat(create(metadata, waits::add).step()).isFalse();
        assertThat(level()).isEqualTo(OLD_LEVEL + 1);

        writableUpToLevel = Integer.MAX_VALUE;
        stored.replaceSession();

        assertThat(create(metadata, waits::add).step()).isTrue();
        assertThat(level()).isEqualTo(FeatureLevel.BASELINE);
    }

    @Test
    void keepsTryingUntilTheDiskHasSpace() {
        writableUpToLevel = OLD_LEVEL;
        try (BaselineUpgrade upgrade = create(metadata, waits::add)) {
            upgrade.start(OLD_LEVEL);
            Awaitility.await()
                    .atMost(LIMIT)
                    .until(() -> upgrade.waitReason().orElseThrow().contains("disk is full"));

            writableUpToLevel = Integer.MAX_VALUE;

            assertThat(upgrade.whenReached()).succeedsWithin(LIMIT);
        }
        assertThat(level()).isEqualTo(FeatureLevel.BASELINE);
    }

    private static BaselineUpgrade create(Metadata metadata, IntConsumer afterWait) {
        return new BaselineUpgrade(metadata, SESSIONS, LIMIT, false, afterWait);
    }

    private long join(String name, int featureLevel) {
        return blocking.submit(new Command.OpenSession(
                Command.OpenSession.processOf(name),
                Optional.of(URI.create("http://" + name + ".test")),
                featureLevel));
    }

    private int level() {
        return blocking.read(new Query.GetCluster()).orElseThrow().featureLevel();
    }
}
