package flare.background.housekeeping;

import static org.assertj.core.api.Assertions.assertThat;

import flare.background.worker.BlockingMetadata;
import flare.background.worker.Worker;
import flare.config.ChangeSettings;
import flare.metadata.ChangeCommand;
import flare.metadata.ChangeQuery;
import flare.metadata.Command;
import flare.metadata.Commands;
import flare.metadata.state.StoredMetadata;
import flare.model.BucketId;
import flare.model.BucketInfo.Document;
import flare.model.BucketName;
import flare.model.ByteSize;
import flare.model.ObjectAttributes;
import flare.model.ObjectKey;
import flare.model.WriteCondition;
import flare.model.change.BucketChange;
import flare.model.change.Destination;
import flare.model.change.Purpose;
import flare.model.change.Subscription;
import flare.model.target.Target;
import flare.model.target.TargetKind;
import flare.model.target.TargetName;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Invariant EV4: the change logs are bounded, and every dropped change is counted. */
class TrimWorkerTest {
    private static final ChangeSettings SETTINGS = new ChangeSettings(ByteSize.mebibytes(1));
    private static final TargetName HOOK = new TargetName("hook");

    /** This many of the test's changes fill about 60% of the limit. */
    private static final int MANY = 1200;

    private final SimpleMeterRegistry registry = new SimpleMeterRegistry();
    private StoredMetadata metadata;
    private TrimWorker worker;

    @BeforeEach
    void start(@TempDir Path directory) throws IOException {
        metadata = new StoredMetadata(directory);
        metadata.execute(new ChangeCommand.SetTarget(
                new Target(HOOK, TargetKind.WEBHOOK, Map.of(), Map.of(), Set.of(Target.ALL_BUCKETS), Set.of()), false));
        worker = new TrimWorker(
                new BlockingMetadata(metadata, Duration.ofSeconds(10)),
                SETTINGS,
                new ChangeLogMetrics(registry, SETTINGS),
                () -> metadata.now,
                StoredMetadata.TERM);
    }

    @AfterEach
    void stop() {
        metadata.close();
    }

    @Test
    void deliveredAndLostChangesAddUpToTheWrittenOnes() {
        BucketId large = subscribe("large");
        BucketId small = subscribe("small");
        write(small, 10);
        write(large, MANY);
        runUntilIdle();
        assertThat(worker.stats().note()).contains("flare.changes.max-bytes", "bucket large");
        assertThat(worker.stats().alarm()).isEmpty();

        write(large, 2 * MANY);
        runUntilIdle();
        long lost = subscription(large).losses().lost();
        assertThat(worker.stats().alarm()).isPresent();
        assertThat(usedShare()).isBetween(0.9, 1.0);
        assertThat(registry.get("flare.changes.dropped").counter().count())
                .isPositive()
                .isEqualTo((double) lost);
        assertThat(deliver(large) + lost).isEqualTo(3 * MANY);
        assertThat(deliver(small)).isEqualTo(10);

        runUntilIdle();
        assertThat(usedShare()).isZero();
        assertThat(worker.stats().alarm()).isEmpty();
        assertThat(subscription(large).losses().unresolved()).isPresent();
    }

    @Test
    void deliveredChangesAreDeletedBeforeAnyAreDropped() {
        BucketId delivered = subscribe("delivered");
        BucketId waiting = subscribe("waiting");
        write(delivered, MANY);
        write(waiting, MANY + 100);
        deliver(delivered);
        runUntilIdle();
        assertThat(deliver(waiting)).isEqualTo(MANY + 100);
    }

    /** EV2. The count does not depend on a worker that has seen the subscriptions. */
    @Test
    void theCountOfDiscardedEventsOutlivesTheRulesTheLogAndTheTarget() {
        for (BucketId bucket : List.of(subscribe("one"), subscribe("two"))) {
            write(bucket, 10);
            deliver(bucket);
            write(bucket, 3);
            metadata.execute(new ChangeCommand.RemoveRules(bucket, Purpose.NOTIFICATION));
        }
        metadata.execute(new ChangeCommand.RemoveTarget(HOOK));
        runUntilIdle();
        assertThat(registry.get("flare.changes.logs").gauge().value()).isZero();
        assertThat(registry.get("flare.events.discarded").gauge().value()).isEqualTo(6.0);
    }

    @Test
    void twoFullLogsShareTheLimit() {
        List<BucketId> buckets = List.of(subscribe("one"), subscribe("two"));
        buckets.forEach(bucket -> write(bucket, 2 * MANY));
        runUntilIdle();
        assertThat(usedShare()).isBetween(0.9, 1.0);
        buckets.forEach(bucket -> assertThat(deliver(bucket)).isGreaterThan(MANY / 2));
    }

    @Test
    void submitsNothingUntilTheRetentionEnds() {
        BucketId bucket = subscribe("feed");
        metadata.execute(new ChangeCommand.SetFeed(bucket, Optional.of(Duration.ofHours(1))));
        write(bucket, 3);
        deliver(bucket);
        long index = metadata.state.applied().index();
        runUntilIdle();
        assertThat(metadata.state.applied().index()).isEqualTo(index);

        metadata.now = metadata.now.plus(Duration.ofHours(1));
        runUntilIdle();
        runUntilIdle();
        assertThat(worker.stats().done()).isEqualTo(3);
        assertThat(metadata.state.applied().index()).isEqualTo(index + 1);
    }

    private void runUntilIdle() {
        assertThat(Stream.generate(worker::step).limit(50).anyMatch(Worker.Step.Idle.class::isInstance))
                .isTrue();
    }

    private double usedShare() {
        return registry.get("flare.changes.bytes").gauge().value()
                / registry.get("flare.changes.max.bytes").gauge().value();
    }

    private BucketId subscribe(String name) {
        BucketId bucket = metadata.execute(new Command.CreateBucket(new BucketName(name)));
        metadata.execute(new ChangeCommand.SetRules(
                bucket,
                Purpose.NOTIFICATION,
                new Document(new byte[0]),
                List.of(Destination.notification(HOOK)),
                Optional.empty()));
        return bucket;
    }

    private void write(BucketId bucket, int count) {
        for (int i = 0; i < count; i++) {
            metadata.execute(Commands.putObject(
                    bucket,
                    ObjectKey.of("k".repeat(470)),
                    0,
                    "e",
                    ObjectAttributes.NONE,
                    new Command.NewContent.Inline(new byte[0]),
                    WriteCondition.NONE));
        }
    }

    /** Reads and acknowledges the backlog, and returns the number of changes that were read. */
    private long deliver(BucketId bucket) {
        long delivered = 0;
        for (Subscription saved = subscription(bucket); saved.backlog().changes() > 0; saved = subscription(bucket)) {
            List<BucketChange> changes = metadata.state
                    .query(new ChangeQuery.ListChanges(bucket, saved.cursor(), 500))
                    .orElseThrow()
                    .changes();
            assertThat(changes.get(0).sequence()).isEqualTo(saved.cursor());
            delivered += changes.size();
            metadata.execute(new ChangeCommand.AdvanceSubscriptions(
                    List.of(new ChangeCommand.Progress(
                            saved.id(),
                            saved.rulesRevision(),
                            saved.cursor() + changes.size(),
                            Optional.empty(),
                            List.of(),
                            List.of(),
                            "",
                            "",
                            false)),
                    StoredMetadata.TERM));
        }
        return delivered;
    }

    private Subscription subscription(BucketId bucket) {
        return metadata.state.query(new ChangeQuery.GetSubscriptions(bucket)).get(0);
    }
}
