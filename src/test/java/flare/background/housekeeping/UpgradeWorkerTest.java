package flare.background.housekeeping;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import flare.background.repair.World;
import flare.background.worker.BlockingMetadata;
import flare.background.worker.Worker;
import flare.metadata.ClusterSettings;
import flare.metadata.ClusterState;
import flare.metadata.Command;
import flare.metadata.FeatureLevel;
import flare.metadata.InMemoryMetadata;
import flare.metadata.Query;
import java.time.Duration;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.slf4j.LoggerFactory;

class UpgradeWorkerTest {

    private static final Command<?> OF_LEVEL_13 = new Command.ConfirmTime();

    private final InMemoryMetadata metadata =
            new InMemoryMetadata(new ClusterSettings(1, World.CHUNK_BYTES, "round-robin"), () -> 0, 12);
    private final BlockingMetadata ask = new BlockingMetadata(metadata, Duration.ofSeconds(5));
    private Set<String> voters = Set.of("api-1", "api-2");
    private long nowNanos;
    private final UpgradeWorker worker =
            new UpgradeWorker(ask, () -> voters, Duration.ofSeconds(2), Duration.ofHours(24), () -> nowNanos);

    @Test
    void raisesTheLevelOnceAllVotersHaveSupportedItForTheSetTime() {
        pass(30);
        assertThat(level()).isEqualTo(12);
        assertThat(worker.stats().note()).isEqualTo("1 of 2 API processes support feature level 13");

        join("api-2", 13);
        pass(0);
        pass(23);
        assertThat(level()).isEqualTo(12);
        assertThat(worker.stats().note())
                .isEqualTo(
                        "all API processes support feature level 13; you can roll back for another"
                                + " 60 min. To finish the upgrade now and give up the rollback, run 'flare settings set feature-level=13'");
        assertThatThrownBy(() -> ask.submit(OF_LEVEL_13))
                .hasMessageContaining("needs feature level 13, but the cluster is at level 12");

        pass(1);
        assertThat(level()).isEqualTo(13);
        ask.submit(OF_LEVEL_13);
        pass(1);
        assertThat(worker.stats()).isEqualTo(new Worker.Stats(1, 0, "", Optional.empty()));
    }

    @Test
    void anOlderProcessRestartsTheWait() {
        join("api-2", 13);
        pass(0);
        pass(23);
        long older = join("api-3", 12);
        pass(1);
        assertThat(worker.stats().note()).isEqualTo("2 of 3 API processes support feature level 13");

        ask.submit(new Command.CloseSession(older));
        pass(0);
        pass(23);
        assertThat(level()).isEqualTo(12);
        pass(1);
        assertThat(level()).isEqualTo(13);
    }

    @Test
    void waitsForAStoppedVoterEvenIfOtherProcessesAreRunning() {
        join("api-3", 13);
        pass(0);
        pass(25);
        assertThat(level()).isEqualTo(12);
        assertThat(worker.stats().note()).isEqualTo("2 of 3 API processes support feature level 13");
    }

    @Test
    void leavesAClusterOfTheHighestLevelAlone() {
        voters = Set.of("api-1");
        ask.submit(new Command.RaiseFeatureLevel(FeatureLevel.SUPPORTED));
        pass(0);
        pass(25);
        assertThat(worker.stats()).isEqualTo(new Worker.Stats(0, 0, "", Optional.empty()));
    }

    @Test
    void logsAnUpgradeButNotTheLevelsOfANewCluster() {
        Logger log = (Logger) LoggerFactory.getLogger(UpgradeWorker.class);
        ListAppender<ILoggingEvent> logged = new ListAppender<>();
        logged.start();
        log.addAppender(logged);
        log.setLevel(Level.INFO);
        try {
            var created = new BlockingMetadata(
                    new InMemoryMetadata(new ClusterSettings(1, World.CHUNK_BYTES, "round-robin"), () -> 0, 12),
                    Duration.ofSeconds(5));
            new UpgradeWorker(created, () -> Set.of("api-1"), Duration.ofSeconds(2), Duration.ZERO, () -> nowNanos)
                    .step();
            assertThat(created.read(new Query.GetCluster()).orElseThrow().featureLevel())
                    .isEqualTo(13);
            assertThat(logged.list).isEmpty();

            join("api-2", 13);
            pass(0);
            pass(24);
            assertThat(logged.list).singleElement().asString().contains("feature level to 13");
        } finally {
            log.setLevel(null);
            log.detachAppender(logged);
        }
    }

    private long join(String peer, int featureLevel) {
        return ask.submit(new Command.OpenSession(Command.OpenSession.processOf(peer), Optional.empty(), featureLevel));
    }

    private void pass(int hours) {
        nowNanos += Duration.ofHours(hours).toNanos();
        worker.step();
    }

    private int level() {
        return ask.read(new Query.GetCluster()).map(ClusterState::featureLevel).orElseThrow();
    }
}
