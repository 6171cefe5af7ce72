package flare.sync.replication;

import static org.assertj.core.api.Assertions.assertThat;

import flare.background.housekeeping.LifecycleHold;
import flare.background.worker.BlockingMetadata;
import flare.metadata.ChangeCommand;
import flare.metadata.ChangeQuery;
import flare.metadata.Command;
import flare.metadata.Commands;
import flare.metadata.Query;
import flare.metadata.state.StoredMetadata;
import flare.model.BucketId;
import flare.model.BucketInfo;
import flare.model.BucketName;
import flare.model.ObjectAttributes;
import flare.model.ObjectKey;
import flare.model.VersionId;
import flare.model.WriteCondition;
import flare.model.change.OpenItem;
import flare.model.change.Purpose;
import flare.model.change.Subscription;
import flare.model.target.BucketPair;
import flare.model.target.Target;
import flare.model.target.TargetKind;
import flare.model.target.TargetName;
import flare.object.rules.Destination;
import flare.object.rules.ReplicationRule;
import flare.object.rules.ReplicationRules;
import flare.sync.events.window.WindowBudget;
import flare.sync.replication.transfer.Selection;
import flare.sync.replication.transfer.Transfer;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The limits on a subscription's unsent work, and its effect on lifecycle rules. */
class BacklogTest {
    private static final BucketName NAME = new BucketName("photos");
    private static final Destination WEST = new Destination(new TargetName("west"), NAME);
    private static final ReplicationRules RULES =
            new ReplicationRules(List.of(new ReplicationRule("", true, 0, "", Map.of(), WEST, true, false, false)));
    private static final Failure UNREADABLE = new Failure(Failure.Kind.REJECTED, OpenItem.CUSTOMER_ENCRYPTED);

    private final StoredMetadata stored;
    private final BlockingMetadata metadata;
    private final BucketId bucket;

    BacklogTest(@TempDir Path directory) throws IOException {
        stored = new StoredMetadata(directory.resolve("state"));
        metadata = new BlockingMetadata(stored, Duration.ofMinutes(1));
        bucket = stored.execute(new Command.CreateBucket(NAME));
        stored.execute(new Command.SetVersioning(bucket, true));
        stored.execute(new ChangeCommand.SetTarget(
                new Target(
                        WEST.target(),
                        TargetKind.FLARE,
                        Map.of(),
                        Map.of(),
                        Set.of(),
                        Set.of(new BucketPair(NAME, NAME))),
                false));
        stored.execute(new ChangeCommand.SetRules(
                bucket,
                Purpose.REPLICATION,
                new BucketInfo.Document(RULES.toXml()),
                RULES.subscriptions(),
                Optional.empty()));
    }

    @AfterEach
    void close() {
        stored.close();
    }

    @Test
    void readsTheLogWithinItsBudgetAndRefillsAtHalf() {
        IntStream.range(0, 60).forEach(i -> put("key-" + i));
        Backlog backlog = open();
        Selection selection = new Selection(RULES, WEST);
        backlog.readChanges(metadata, selection);
        assertThat(backlog.changes().size()).isEqualTo(20);
        for (int i = 0; i < 10; i++) {
            assertThat(backlog.readChanges(metadata, selection)).isFalse();
            backlog.changes().acknowledge(backlog.changes().poll(0).orElseThrow());
        }
        assertThat(backlog.readChanges(metadata, selection)).isTrue();
    }

    @Test
    void customerEncryptedVersionsCannotUseUpTheOpenItems() {
        Backlog backlog = open();
        for (int i = 1; i <= OpenItem.MAX_PER_SUBSCRIPTION; i++) {
            backlog.recordFailure(transfer(i), UNREADABLE, stored.now);
            backlog.markSaved();
        }
        assertThat(backlog.hasTooManyItems()).isFalse();
        assertThat(backlog.mayHaveItems()).isTrue();
        backlog.recordFailure(transfer(1), new Failure(Failure.Kind.REJECTED, "denied"), stored.now);
        assertThat(backlog.items().added()).hasSize(1);
    }

    @Test
    void failureWithoutAnItemIsReportedUntilAResync() {
        Backlog backlog = open();
        IntStream.rangeClosed(1, 1500).forEach(i -> backlog.items().defer(transfer(i), stored.now));
        backlog.markSaved();
        backlog.recordFailure(transfer(1501), UNREADABLE, stored.now);
        save(backlog, "first");
        save(backlog, "second");
        assertThat(subscription().items().total()).isZero();
        assertThat(ReplicationHealth.countFailed(subscription())).isPositive();
        assertThat(ReplicationHealth.findAlarm(subscription(), stored.now).orElseThrow())
                .contains("SSE-C");

        stored.execute(new ChangeCommand.RequestScan(subscription().id(), "all"));
        save(backlog, "third");
        assertThat(ReplicationHealth.findAlarm(subscription(), stored.now)).isEmpty();
    }

    @Test
    void alarmForUnlistedFailuresAlsoCountsTheListedOnes() {
        Backlog backlog = open();
        IntStream.rangeClosed(1, 1500).forEach(i -> backlog.items().defer(transfer(i), stored.now));
        backlog.markSaved();
        backlog.recordFailure(transfer(1501), UNREADABLE, stored.now);
        backlog.items().fail(transfer(1502), "denied", 1, stored.now);
        save(backlog, "first");
        assertThat(ReplicationHealth.findAlarm(subscription(), stored.now).orElseThrow())
                .contains("1 version could", "SSE-C");
    }

    @Test
    void itemThatCannotStartAfterARestartSkipsItsBackoffOnce() {
        Backlog stopped = open();
        stopped.items().fail(transfer(1), "conflict", 20, stored.now);
        save(stopped, "first");

        Backlog backlog = open();
        assertThat(pollLater(backlog.items(), false)).isEmpty();
        assertThat(pollLater(backlog.items(), true)).isPresent();
        backlog.items().fail(transfer(1), "conflict", 21, stored.now);
        save(backlog, "first");
        backlog.items().revisitAt(stored.now);
        assertThat(pollLater(backlog.items(), true)).isEmpty();
    }

    @Test
    void onlyAChangedIdentityStartsAScan() {
        Backlog backlog = open();
        save(backlog, "first");
        assertThat(subscription().scan()).isEmpty();
        assertThat(backlog.findUnsaved("", "first")).isEmpty();
        assertThat(backlog.findUnsaved("", "")).isEmpty();
        save(backlog, "second");
        assertThat(subscription().scan()).isPresent();
    }

    @Test
    void changedIdentityRestartsAFinishingResyncWithItsOptions() {
        stored.execute(new ChangeCommand.RequestScan(subscription().id(), "with-replicas"));
        Backlog backlog = open();
        save(backlog, "first");
        backlog.scan().orElseThrow().add(new VersionSender.Scanned(List.of(), 0, Optional.empty(), false));
        save(backlog, "second");
        assertThat(subscription().scan().map(Subscription.Scan::options)).contains("with-replicas");
    }

    /** A change after midnight can be the import of a version that is old enough to expire. */
    @Test
    void lifecycleWaitsOnlyForChangesFromBeforeItsPassBecameDue() {
        LifecycleHold hold = new LifecycleHold(metadata);
        Query.LifecycleBucket due = new Query.LifecycleBucket(bucket, NAME, 1, true, Optional.empty());
        Instant midnight = stored.now.minusSeconds(3600);
        put("earlier");
        assertThat(hold.applies(due, midnight, stored.now)).isTrue();

        stored.now = stored.now.plusSeconds(1);
        put("later");
        Subscription saved = subscription();
        stored.execute(new ChangeCommand.AdvanceSubscriptions(
                List.of(new ChangeCommand.Progress(
                        saved.id(),
                        saved.rulesRevision(),
                        saved.cursor() + 1,
                        Optional.empty(),
                        List.of(),
                        List.of(),
                        "",
                        "",
                        false)),
                StoredMetadata.TERM));
        assertThat(hold.applies(due, midnight, stored.now)).isFalse();
    }

    @Test
    void damagedLogRaisesAnAlarmUntilItsGapIsSkipped() throws IOException {
        put("damaged");
        put("also damaged");
        put("later");
        stored.deleteChange(bucket, 1);
        stored.deleteChange(bucket, 2);
        Backlog backlog = open();
        Selection selection = new Selection(RULES, WEST);
        backlog.read(metadata, selection, stored.now);
        save(backlog, "");
        assertThat(subscription().backlog().changes()).isEqualTo(3);
        assertThat(ReplicationHealth.findAlarm(subscription(), stored.now).orElseThrow())
                .contains("is missing");
        assertThat(subscription().lastError()).contains("Change 1", "resync");

        LogRepair.skipGap(metadata, subscription().id());
        backlog.update(subscription());
        backlog.read(metadata, selection, stored.now);
        save(backlog, "");
        assertThat(subscription().lastError()).isEmpty();
        assertThat(subscription().scan()).isPresent();
        backlog.read(metadata, selection, stored.now);
        assertThat(backlog.changes().poll(0).orElseThrow().value().key()).isEqualTo(ObjectKey.of("later"));
    }

    @Test
    void lifecycleWaitsWhileTheLogIsDamaged() throws IOException {
        LifecycleHold hold = new LifecycleHold(metadata);
        Query.LifecycleBucket due = new Query.LifecycleBucket(bucket, NAME, 1, true, Optional.empty());
        put("damaged");
        stored.deleteChange(bucket, 1);
        assertThat(hold.applies(due, stored.now, stored.now)).isTrue();
    }

    private Optional<OpenItem> pollLater(OpenItems items, boolean canStart) {
        stored.now = stored.now.plusSeconds(2);
        items.read(metadata, stored.now);
        return items.poll(transfer -> canStart, stored.now);
    }

    private Transfer transfer(int number) {
        OpenItem.Id id = new OpenItem.Id(ObjectKey.of("key"), new VersionId(number));
        return new Transfer(id, Transfer.Reason.CREATED, false, stored.now, 0, stored.now, 0);
    }

    private void save(Backlog backlog, String destinationId) {
        stored.execute(new ChangeCommand.AdvanceSubscriptions(
                List.of(backlog.findUnsaved("", destinationId).orElseThrow()), StoredMetadata.TERM));
        backlog.markSaved();
        backlog.update(subscription());
    }

    private Backlog open() {
        return new Backlog(subscription(), new WindowBudget(40, Integer.MAX_VALUE));
    }

    private Subscription subscription() {
        return metadata.read(new ChangeQuery.GetSubscriptions(bucket)).get(0);
    }

    private void put(String key) {
        Command.NewContent empty = new Command.NewContent.Inline(new byte[0]);
        stored.execute(Commands.putObject(
                bucket, ObjectKey.of(key), 0, "etag", ObjectAttributes.NONE, empty, WriteCondition.NONE));
    }
}
