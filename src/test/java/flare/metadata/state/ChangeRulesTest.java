package flare.metadata.state;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import flare.metadata.ChangeCommand;
import flare.metadata.ChangeQuery;
import flare.metadata.Command;
import flare.metadata.Commands;
import flare.metadata.FsckRepair;
import flare.metadata.codec.CommandSpec.Trait;
import flare.metadata.codec.CommandSpecs;
import flare.metadata.codec.Envelope;
import flare.metadata.fsck.Fsck;
import flare.metadata.fsck.Restore;
import flare.metadata.rows.ChangeRows;
import flare.metadata.rows.EntryBatch;
import flare.metadata.rows.Family;
import flare.model.BucketId;
import flare.model.BucketInfo.Document;
import flare.model.BucketLock;
import flare.model.BucketName;
import flare.model.Fault;
import flare.model.ObjectAttributes;
import flare.model.ObjectInfo;
import flare.model.ObjectKey;
import flare.model.VersionId;
import flare.model.WriteCondition;
import flare.model.change.BucketChange;
import flare.model.change.ChangeKind;
import flare.model.change.ChangeLog;
import flare.model.change.Destination;
import flare.model.change.Purpose;
import flare.model.change.Subscription;
import flare.model.change.SubscriptionId;
import flare.model.target.BucketPair;
import flare.model.target.Target;
import flare.model.target.TargetKind;
import flare.model.target.TargetName;
import flare.sync.targets.TargetDefinition;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Tests the rules of targets, change logs and subscriptions, including invariants EV3 and EV4. */
class ChangeRulesTest extends VersionRulesFixture {
    private static final TargetName HOOK = new TargetName("hook");
    private static final TargetName SITE = new TargetName("site");
    private static final BucketName REMOTE = new BucketName("remote");
    private static final SubscriptionId NOTIFIED = new SubscriptionId(BUCKET, HOOK, Optional.empty());
    private static final SubscriptionId REPLICATED = new SubscriptionId(BUCKET, SITE, Optional.of(REMOTE));

    @BeforeEach
    void raiseFeatureLevel() throws Exception {
        for (int level = 2; level <= 11; level++) {
            accept(new Command.RaiseFeatureLevel(level));
        }
    }

    @Test
    void bucketWithoutReadersHasNoRows() throws Exception {
        put("before");
        accept(new ChangeCommand.SetFeed(BUCKET, Optional.empty()));
        accept(new ChangeCommand.RemoveRules(BUCKET, Purpose.NOTIFICATION));
        reject(Fault.INVALID_ARGUMENT, notifications("no target"));
        assertThat(state.lastChangeLogIndex()).isZero();

        accept(new ChangeCommand.WatchBucket(BUCKET));
        put("watched");
        assertThat(state.lastChangeLogIndex()).isEqualTo(index);
        assertThat(state.isLogged(BUCKET)).isTrue();
        assertThat(trim(Long.MAX_VALUE)).isZero();

        pass(ChangeLog.WATCH_TIME);
        assertThat(trim(Long.MAX_VALUE)).isOne();
        put("after");
        assertThat(state.isLogged(BUCKET)).isFalse();
        assertThat(rowCount()).isZero();
    }

    @Test
    void deleteThatALockRejectsIsNotLogged() throws Exception {
        versioning(true);
        accept(new Command.SetObjectLock(BUCKET, new BucketLock(Optional.empty())));
        Optional<VersionId> version = Optional.of(put("a").versionId());
        subscribe();
        accept(new Command.SetLegalHold(BUCKET, KEY, version, true));
        reject(Fault.ACCESS_DENIED, new Command.DeleteObject(BUCKET, KEY, version, WriteCondition.NONE, false));
        assertThat(page(1).changes()).extracting(BucketChange::kind).containsExactly(ChangeKind.PUT_LEGAL_HOLD);
    }

    @Test
    void aRenameIsLoggedAsACopyAndADeletionAndItsRetryChangesNothing() throws Exception {
        long version = accept(put(KEY, "a", WriteCondition.NONE)).version();
        accept(new ChangeCommand.WatchBucket(BUCKET));
        Command.CopySource source = new Command.CopySource(BUCKET, KEY, Optional.empty(), version);
        ObjectKey moved = ObjectKey.of("moved");

        accept(new Command.RenameObject(source, KEY, WriteCondition.NONE, 6));
        accept(new Command.RenameObject(source, moved, WriteCondition.NONE, 7));
        accept(new Command.RenameObject(source, moved, WriteCondition.NONE, 7));
        reject(Fault.NO_SUCH_KEY, new Command.RenameObject(source, moved, WriteCondition.NONE, 8));

        assertThat(page(1).changes())
                .extracting(BucketChange::kind)
                .containsExactly(ChangeKind.COPY, ChangeKind.DELETE);
    }

    @Test
    void retriedCommandIsLoggedOnce() throws Exception {
        accept(new ChangeCommand.WatchBucket(BUCKET));
        Envelope put = new Envelope(session, 1, 1, put(KEY, "a", WriteCondition.NONE));
        assertThat(apply(put)).isEqualTo(apply(put));
        assertThat(page(1).changes()).hasSize(1);
    }

    @Test
    void epochChangesAfterAnInterruptionAndAfterARestore() throws Exception {
        accept(new ChangeCommand.WatchBucket(BUCKET));
        long first = page(1).log().epoch();
        pass(ChangeLog.WATCH_TIME);
        trim(Long.MAX_VALUE);
        accept(new ChangeCommand.WatchBucket(BUCKET));
        long second = page(1).log().epoch();
        Restore.of(state, new UUID(1, 1), new ReplicatedState.Position(TERM, index + 1));
        assertThat(List.of(first, second, page(1).log().epoch())).doesNotHaveDuplicates();
    }

    @Test
    void targetInUseCannotBeRemovedOrNarrowed() throws Exception {
        subscribe();
        reject(Fault.IN_USE, new ChangeCommand.RemoveTarget(HOOK));
        reject(Fault.IN_USE, target(HOOK, TargetKind.WEBHOOK, "other"));
        reject(Fault.IN_USE, target(HOOK, TargetKind.S3, "object"));
        accept(new ChangeCommand.RemoveRules(BUCKET, Purpose.NOTIFICATION));
        accept(target(HOOK, TargetKind.WEBHOOK, "other"));
        reject(Fault.INVALID_ARGUMENT, notifications("forbidden"));
        accept(new ChangeCommand.RemoveTarget(HOOK));
        reject(Fault.NO_SUCH_TARGET, new ChangeCommand.RemoveTarget(HOOK));
    }

    @Test
    void replicationNeedsVersioningAndAnAllowedPair() throws Exception {
        accept(target(SITE, TargetKind.FLARE, "object"));
        reject(Fault.INVALID_REQUEST, replication(REMOTE));
        replicate();
        reject(Fault.INVALID_ARGUMENT, replication(new BucketName("other")));
        reject(Fault.INVALID_BUCKET_STATE, new Command.SetVersioning(BUCKET, false));
        accept(new ChangeCommand.RemoveRules(BUCKET, Purpose.REPLICATION));
        versioning(false);
    }

    @Test
    void progressUnderOldRulesOrOfAnOldTermIsNotSaved() throws Exception {
        subscribe();
        put("a");
        Subscription old = subscription();
        accept(notifications("rules"));
        assertThat(subscription())
                .usingRecursiveComparison()
                .ignoringFields("endSequencer")
                .isEqualTo(old);
        List<ChangeCommand.Progress> progress = List.of(new ChangeCommand.Progress(
                NOTIFIED, old.rulesRevision(), 2, Optional.empty(), List.of(), List.of(), "", "", false));
        reject(Fault.CONFLICT, new ChangeCommand.AdvanceSubscriptions(progress, TERM - 1));
        accept(notifications("other rules"));
        accept(new ChangeCommand.AdvanceSubscriptions(progress, TERM));
        assertThat(subscription().backlog().changes()).isOne();
    }

    @Test
    void logAndRulesOutliveTheBucketUntilTheyAreDelivered() throws Exception {
        subscribe();
        put("a");
        delete();
        accept(new Command.DeleteBucket(BUCKET));
        assertThat(trim(Long.MAX_VALUE)).isZero();
        assertThat(page(1).changes()).extracting(BucketChange::kind).containsExactly(ChangeKind.PUT, ChangeKind.DELETE);
        assertThat(state.query(new ChangeQuery.GetRules(BUCKET, Purpose.NOTIFICATION)))
                .isPresent();
        reject(Fault.IN_USE, new ChangeCommand.RemoveTarget(HOOK));

        advance(new ChangeCommand.Progress(
                NOTIFIED, subscription().rulesRevision(), 3, Optional.empty(), List.of(), List.of(), "", "", false));
        trim(Long.MAX_VALUE);
        accept(new ChangeCommand.RemoveTarget(HOOK));
        assertThat(rowCount()).isZero();
    }

    @Test
    void lossStartsAReplicationScanThatAnOlderScanCannotFinish() throws Exception {
        replicate();
        ObjectInfo written = put("a");
        assertThat(subscription().passedNumber()).isLessThan(written.version());
        trim(0);
        long older = subscription().scan().orElseThrow().request();
        put("b");
        trim(0);
        finishScan(older);
        assertThat(subscription().losses().unresolved()).isPresent();

        finishScan(subscription().scan().orElseThrow().request());
        assertThat(subscription().scan()).isEmpty();
        assertThat(subscription().cursor()).isEqualTo(3);
        assertThat(subscription().losses()).isEqualTo(new Subscription.Losses(2, 0, Optional.empty()));
    }

    @Test
    void newKindOrUrlOfAStoreStartsAScanButANewSecretDoesNot() throws Exception {
        replicate();
        for (Command<?> move : List.of(
                store(TargetKind.FLARE, "https://one.example", "secret"),
                store(TargetKind.FLARE, "https://two.example", "secret"),
                store(TargetKind.S3, "https://two.example", "secret"))) {
            accept(move);
            finishScan(subscription().scan().orElseThrow().request());
        }
        accept(store(TargetKind.S3, "https://two.example", "rotated"));
        assertThat(subscription().scan()).isEmpty();
    }

    @Test
    void feedEndsWithItsBucket() throws Exception {
        accept(new ChangeCommand.SetFeed(BUCKET, Optional.of(ChangeLog.MAX_FEED_RETENTION)));
        put("a");
        delete();
        accept(new Command.DeleteBucket(BUCKET));
        assertThat(trim(Long.MAX_VALUE)).isEqualTo(2);
        assertThat(rowCount()).isZero();
    }

    @Test
    void pairStaysWithItsFirstOwnerUntilAnOperatorRemovesIt() throws Exception {
        accept(target(SITE, TargetKind.FLARE, "object"));
        BucketId first = recreate(BUCKET, "ann");
        accept(replication(first, REMOTE));
        BucketId second = recreate(first, "ann");
        accept(replication(second, REMOTE));
        accept(new ChangeCommand.RemoveRules(second, Purpose.REPLICATION));

        BucketId foreign = recreate(second, "bob");
        accept(store(TargetKind.FLARE, "https://one.example", "rotated"));
        reject(Fault.INVALID_ARGUMENT, replication(foreign, REMOTE));

        accept(target(SITE, TargetKind.FLARE, "other"));
        accept(target(SITE, TargetKind.FLARE, "object"));
        accept(replication(foreign, REMOTE));
    }

    @Test
    void rangeDeletionCoversStoredRowsAndRowsOfTheSameEntry() throws Exception {
        state.change(state.applied(), entry -> putChangeRows(entry.batch(), 1, 2, 5));
        state.change(state.applied(), entry -> {
            EntryBatch batch = entry.batch();
            putChangeRows(batch, 2, 3, 4, 6);
            byte[] end = ChangeRows.changeKey(1, 6);
            assertThat(batch.deleteFirst(Family.CHANGE, ChangeRows.CHANGES, end, 3))
                    .isEqualTo(3);
            assertThat(batch.deleteFirst(Family.CHANGE, ChangeRows.CHANGES, end, 3))
                    .isEqualTo(2);
            batch.delete(Family.CHANGE, end);
        });
        assertThat(rowCount()).isZero();
    }

    @Test
    void pageIsBoundedInBytes() throws Exception {
        subscribe();
        ObjectAttributes large = new ObjectAttributes(
                Optional.empty(), Map.of(), Map.of("a", "x".repeat(ChangeQuery.ListChanges.MAX_PAGE_BYTES / 32)));
        for (int i = 0; i < 40; i++) {
            accept(Commands.putObject(
                    BUCKET, KEY, 0, "e", large, new Command.NewContent.Inline(NONE), WriteCondition.NONE));
        }
        assertThat(page(1).changes()).hasSize(32);
        assertThat(page(33).changes()).hasSize(8);
    }

    @Test
    void backlogCanBeDeliveredAndTrimmedOnANearlyFullDisk() {
        assertThat(List.<Command<?>>of(
                        new ChangeCommand.TrimChanges(BUCKET, 1, 0, TERM),
                        new ChangeCommand.AdvanceSubscriptions(List.of(), TERM),
                        new ChangeCommand.SkipChanges(NOTIFIED, 1),
                        new ChangeCommand.RemoveRules(BUCKET, Purpose.NOTIFICATION),
                        new ChangeCommand.SetFeed(BUCKET, Optional.empty()),
                        target(HOOK, TargetKind.WEBHOOK, "object")))
                .noneMatch(command -> CommandSpecs.of(command).is(Trait.GROWS));
    }

    @Test
    void fsckRepairsTotalsAndFlags() throws Exception {
        subscribe();
        put("a");
        state.change(state.applied(), entry -> {
            EntryBatch batch = entry.batch();
            ChangeRows rows = new ChangeRows(batch);
            batch.put(
                    Family.CHANGE,
                    ChangeRows.logKey(BUCKET),
                    rows.existingLog(BUCKET).toBuilder()
                            .setBytes(1)
                            .setObjectBytes(1)
                            .build());
            batch.put(
                    Family.CHANGE,
                    ChangeRows.subscriptionKey(NOTIFIED),
                    rows.subscription(NOTIFIED).orElseThrow().toBuilder()
                            .setFailedItems(1)
                            .build());
            Objects.requireNonNull(batch.bucket(BUCKET)).setLogged(false);
        });
        assertThat(Fsck.run(state, 1).first()).hasSize(4);
        Fsck.repair(state, FsckRepair.ALL, 1, 1);
        assertThat(Fsck.run(state, 1).first()).isEmpty();
    }

    @Test
    void missingChangeIsReportedAndCanBeSkipped() throws Exception {
        subscribe();
        put("a");
        put("b");
        put("c");
        state.change(
                state.applied(), entry -> entry.batch().delete(Family.CHANGE, ChangeRows.changeKey(BUCKET.value(), 2)));
        assertThat(Fsck.run(state, 1).first())
                .contains("Changes in the change log of bucket object: recorded 3, counted 2");
        assertThat(page(1).changes()).hasSize(1);
        assertThatThrownBy(() -> page(2)).hasMessageContaining("Change 2 of bucket object is missing");

        accept(new ChangeCommand.SkipChanges(NOTIFIED, 3));
        assertThat(trim(Long.MAX_VALUE)).isEqualTo(2);
        assertThat(page(1).changes()).extracting(BucketChange::etag).containsExactly("c");
    }

    private void subscribe() throws Exception {
        accept(target(HOOK, TargetKind.WEBHOOK, "object"));
        accept(notifications("rules"));
    }

    private void replicate() throws Exception {
        versioning(true);
        accept(target(SITE, TargetKind.FLARE, "object"));
        accept(replication(REMOTE));
    }

    private BucketId recreate(BucketId bucket, String owner) throws Exception {
        accept(new Command.DeleteBucket(bucket));
        BucketId created = accept(new Command.CreateBucket(new BucketName("object"), owner, Map.of(), false));
        accept(new Command.SetVersioning(created, true));
        return created;
    }

    private static void putChangeRows(EntryBatch batch, long... sequences) {
        for (long sequence : sequences) {
            batch.put(Family.CHANGE, ChangeRows.changeKey(1, sequence), NONE);
        }
    }

    private void finishScan(long request) throws Exception {
        advance(new ChangeCommand.Progress(
                REPLICATED,
                subscription().rulesRevision(),
                1,
                Optional.of(new ChangeCommand.ScanProgress(request, Optional.empty(), 1, true)),
                List.of(),
                List.of(),
                "",
                "",
                false));
    }

    private void advance(ChangeCommand.Progress progress) throws Exception {
        accept(new ChangeCommand.AdvanceSubscriptions(List.of(progress), TERM));
    }

    private long trim(long maxBytes) throws Exception {
        return accept(new ChangeCommand.TrimChanges(BUCKET, 100, maxBytes, TERM));
    }

    private Subscription subscription() {
        return state.query(new ChangeQuery.GetSubscriptions(BUCKET)).get(0);
    }

    private ChangeQuery.ChangePage page(long from) {
        return state.query(new ChangeQuery.ListChanges(BUCKET, from, 1000)).orElseThrow();
    }

    private long rowCount() {
        return state.read(rows -> rows.count(Family.CHANGE));
    }

    private static Command<?> target(TargetName name, TargetKind kind, String bucket) {
        return new ChangeCommand.SetTarget(
                new Target(
                        name,
                        kind,
                        Map.of(),
                        Map.of(),
                        Set.of(bucket),
                        Set.of(new BucketPair(new BucketName(bucket), REMOTE))),
                true);
    }

    private static Command<?> store(TargetKind kind, String url, String secret) {
        Map<String, String> options = Map.of("url", url, "access-key", "replicator", "secret-key", "example-" + secret);
        return new ChangeCommand.SetTarget(
                new TargetDefinition(kind, options, Optional.empty(), Optional.of(List.of("object:remote")))
                        .toTarget(SITE),
                true);
    }

    private static Command<?> notifications(String rules) {
        return new ChangeCommand.SetRules(
                BUCKET,
                Purpose.NOTIFICATION,
                new Document(bytes(rules)),
                List.of(Destination.notification(HOOK)),
                Optional.empty());
    }

    private static Command<?> replication(BucketName remote) {
        return replication(BUCKET, remote);
    }

    private static Command<?> replication(BucketId bucket, BucketName remote) {
        return new ChangeCommand.SetRules(
                bucket,
                Purpose.REPLICATION,
                new Document(NONE),
                List.of(Destination.replication(SITE, remote, false)),
                Optional.empty());
    }
}
