package flare.background.housekeeping;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import flare.background.repair.World;
import flare.background.worker.BlockingMetadata;
import flare.background.worker.Worker.Step;
import flare.config.LifecycleSettings;
import flare.metadata.Command;
import flare.metadata.Commands;
import flare.metadata.Query;
import flare.metadata.WorkerCursor;
import flare.metadata.fsck.Fsck;
import flare.metadata.state.StoredMetadata;
import flare.model.BucketId;
import flare.model.BucketInfo.Document;
import flare.model.BucketInfo.DocumentKind;
import flare.model.BucketName;
import flare.model.Checksum;
import flare.model.Fault;
import flare.model.FlareException;
import flare.model.ObjectAttributes;
import flare.model.ObjectExtras;
import flare.model.ObjectInfo;
import flare.model.ObjectKey;
import flare.model.UploadId;
import flare.model.VersionId;
import flare.model.VersionLock;
import flare.model.VersionLock.Mode;
import flare.model.VersionLock.Retention;
import flare.model.WriteCondition;
import flare.model.lifecycle.LifecycleDays;
import flare.model.lifecycle.LifecycleRule;
import flare.model.lifecycle.LifecycleRule.Expiration;
import flare.model.lifecycle.LifecycleRule.Filter;
import flare.model.lifecycle.LifecycleRule.Form;
import flare.model.lifecycle.LifecycleRule.Noncurrent;
import flare.model.lifecycle.LifecycleRules;
import flare.model.lifecycle.LifecycleRules.Due;
import flare.model.lifecycle.Lifecycles;
import flare.model.replica.Replica;
import flare.telemetry.audit.AuditLog;
import flare.testing.Rounds;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Applies lifecycle rules over many days, using a manual clock. */
@Tag("slow")
class LifecycleWorkerTest {

    private static final ObjectKey KEY = ObjectKey.of("logs/one");
    private static final Optional<VersionId> NEWEST = Optional.empty();
    private static final int BATCH = 3;

    private StoredMetadata metadata;
    private BlockingMetadata ask;
    private BucketId bucket;
    private LifecycleWorker worker;
    private final SimpleMeterRegistry meters = new SimpleMeterRegistry();

    @BeforeEach
    void start(@TempDir Path directory) throws Exception {
        metadata = new StoredMetadata(directory.resolve("state"));
        ask = new BlockingMetadata(metadata, Duration.ofSeconds(5));
        bucket = metadata.execute(new Command.CreateBucket(new BucketName("expiring")));
        lead();
    }

    @AfterEach
    void stop() {
        metadata.close();
    }

    /** Creates a new worker, as a new leader does. */
    private void lead() {
        worker = new LifecycleWorker(
                ask,
                new LifecycleSettings(Duration.ofDays(1), 1_000_000),
                BATCH,
                new LifecycleMetrics(meters),
                AuditLog.OFF,
                StoredMetadata.TERM);
    }

    private void pass(int days) {
        metadata.now = metadata.now.plus(Duration.ofDays(days));
        // Log time advances only when an entry is appended.
        metadata.execute(new Command.ControlWorker("clock", Command.WorkerAction.RESUME));
        for (int step = 0; !(worker.step() instanceof Step.Idle); step++) {
            assertThat(step).isLessThan(10_000);
        }
        assertThat(Fsck.run(metadata.state, 100).first()).isEmpty();
    }

    private ObjectInfo put(ObjectKey key) {
        return put(key, ObjectExtras.NONE);
    }

    private ObjectInfo put(ObjectKey key, ObjectExtras extras) {
        return metadata.execute(new Command.PutObject(
                bucket,
                key,
                1,
                "e",
                ObjectAttributes.NONE,
                extras,
                new Command.NewContent.Inline(new byte[1]),
                WriteCondition.NONE,
                Optional.empty()));
    }

    private void delete(ObjectKey key) {
        metadata.execute(Commands.deleteObject(bucket, key, WriteCondition.NONE));
    }

    private void versioned() {
        metadata.execute(new Command.SetVersioning(bucket, true));
    }

    private List<ObjectInfo> versions() {
        return metadata.state
                .query(new Query.ListVersions(bucket, new byte[0], new byte[0], Query.VersionsMarker.START, 10_000))
                .versions();
    }

    private void rules(LifecycleRule... rules) {
        metadata.execute(new Command.SetLifecycle(bucket, Optional.of(Lifecycles.of(List.of(rules)))));
    }

    private static LifecycleRule expire(Filter filter, int days) {
        return rule(filter, Optional.of(Lifecycles.afterDays(days)), Optional.empty(), Optional.empty());
    }

    private static LifecycleRule noncurrent(Integer days, @Nullable Integer kept) {
        return rule(
                Lifecycles.prefix(""),
                Optional.of(new Expiration(Optional.empty(), Optional.empty(), true)),
                Optional.of(new Noncurrent(Optional.ofNullable(days), Optional.ofNullable(kept))),
                Optional.empty());
    }

    private static LifecycleRule rule(
            Filter filter,
            Optional<Expiration> expiration,
            Optional<Noncurrent> noncurrent,
            Optional<Integer> abortDays) {
        return new LifecycleRule("rule", true, filter, expiration, noncurrent, abortDays, false, List.of());
    }

    @Test
    void expiresObjectsAtTheMidnightAfterTheirAgeAndNotBefore() {
        for (int i = 0; i < 10; i++) {
            put(ObjectKey.of("logs/" + i));
        }
        put(ObjectKey.of("kept"));
        rules(expire(Lifecycles.prefix("logs/"), 2));
        pass(2);
        assertThat(versions()).hasSize(11);
        put(ObjectKey.of("logs/new"));
        pass(1);
        assertThat(versions())
                .extracting(ObjectInfo::key)
                .containsExactly(ObjectKey.of("kept"), ObjectKey.of("logs/new"));
        assertThat(meters.counter("flare.lifecycle.expired", "kind", "object").count())
                .isEqualTo(10);
    }

    @Test
    void processesSmallBucketsTogetherAndCountsTheOthersIfOneFails() {
        List<BucketId> buckets = new ArrayList<>();
        for (int i = 0; i < BATCH; i++) {
            bucket = metadata.execute(new Command.CreateBucket(new BucketName("small-" + i)));
            buckets.add(bucket);
            rules(expire(Lifecycles.prefix(""), 1));
            put(KEY);
        }
        pass(0);
        metadata.now = metadata.now.plus(Duration.ofDays(2));
        metadata.execute(new Command.ControlWorker("clock", Command.WorkerAction.RESUME));
        worker.step();
        worker.step();
        bucket = buckets.getFirst();
        metadata.beforeNextCommand = () -> rules(expire(Lifecycles.prefix(""), 100));

        assertThatThrownBy(worker::step).hasMessageContaining("have changed");
        assertThat(worker.stats().done()).isEqualTo(BATCH - 1);
        pass(0);
        assertThat(versions()).hasSize(1);
    }

    /** Invariant RP3. The worker has already processed the dates of these versions when they arrive. */
    @Test
    void expiresReplicasWithOldTimes() {
        versioned();
        metadata.execute(new Command.SetDocument(bucket, DocumentKind.IMPORT, Optional.of(new Document(new byte[1]))));
        rules(expire(Lifecycles.prefix("logs/"), 30));
        pass(1);
        putReplica(KEY, 100);
        putReplica(ObjectKey.of("logs/young"), 20);
        pass(1);
        assertThat(versions())
                .filteredOn(version -> version.mark().deleteMarker())
                .extracting(ObjectInfo::key)
                .containsExactly(KEY);
        pass(11);
        assertThat(versions())
                .filteredOn(version -> version.mark().deleteMarker())
                .hasSize(2);
    }

    @Test
    void expiresAnOldObjectThatIsRenamedIntoARulesPrefix() {
        rules(expire(Lifecycles.prefix("trash/"), 30));
        put(KEY);
        pass(40);
        Command.CopySource source = new Command.CopySource(
                bucket, KEY, Optional.empty(), versions().get(0).version());

        metadata.execute(new Command.RenameObject(source, ObjectKey.of("trash/a"), WriteCondition.NONE, 0));
        pass(1);

        assertThat(versions()).isEmpty();
    }

    /** Invariant RP3 for a version that was current when it arrived, and that a later replica made noncurrent. */
    @Test
    void expiresVersionsThatOldReplicasMadeNoncurrent() {
        versioned();
        metadata.execute(new Command.SetDocument(bucket, DocumentKind.IMPORT, Optional.of(new Document(new byte[1]))));
        rules(noncurrent(30, null));
        ObjectKey deleted = ObjectKey.of("deleted");
        putReplica(KEY, 100);
        putReplica(deleted, 100);
        pass(1);
        assertThat(versions()).hasSize(2);
        putReplica(KEY, 90);
        metadata.execute(new Command.PutReplicaMarker(bucket, deleted, replica(90)));
        pass(1);
        pass(1);
        assertThat(versions())
                .extracting(ObjectInfo::versionId)
                .containsExactly(replica(90).id());
    }

    /** Invariant RP3 for a replica that arrives after a newer version. */
    @Test
    void expiresThePredecessorOfALateReplicaAndLaterTheRenumberedVersion() {
        versioned();
        rules(noncurrent(30, null));
        for (int ageDays : List.of(100, 20, 10, 90)) {
            Replica old = replica(ageDays);
            putReplica(
                    KEY,
                    Replica.replicated(old.id(), old.modified(), old.modified().toEpochMilli()));
            pass(1);
        }
        assertThat(versions())
                .extracting(ObjectInfo::versionId)
                .containsExactly(replica(10).id(), replica(20).id(), replica(90).id());
        pass(25);
        assertThat(versions())
                .extracting(ObjectInfo::versionId)
                .containsExactly(replica(10).id());
    }

    /** Invariant RP3 for a history that is long enough for the second late replica to get a reserved number. */
    @Test
    void expiresThePredecessorOfAReplicaInAGap() {
        versioned();
        rules(noncurrent(30, null));
        for (int i = 0; i < 100; i++) {
            put(KEY);
        }
        for (Replica old : List.of(replica(100), replica(90))) {
            putReplica(
                    KEY,
                    Replica.replicated(old.id(), old.modified(), old.modified().toEpochMilli()));
            pass(1);
        }
        assertThat(versions())
                .extracting(ObjectInfo::versionId)
                .contains(replica(90).id())
                .doesNotContain(replica(100).id());
    }

    @Test
    void expiresAReplicaWithoutHidingANewerOneThatIsInTransit() {
        versioned();
        rules(expire(Lifecycles.prefix(""), 30));
        for (Replica sent : List.of(replica(40), replica(2))) {
            putReplica(
                    KEY,
                    Replica.replicated(
                            sent.id(), sent.modified(), sent.modified().toEpochMilli()));
            pass(1);
        }
        assertThat(versions())
                .extracting(version -> version.tracking().lifecycleMarker())
                .containsExactly(false, true, false);
    }

    private Replica replica(int ageDays) {
        Instant time = metadata.now.minus(Duration.ofDays(ageDays));
        return Replica.imported(VersionId.parse("written-days-ago-" + ageDays), time, time.toEpochMilli());
    }

    private void putReplica(ObjectKey key, int ageDays) {
        putReplica(key, replica(ageDays));
    }

    private void putReplica(ObjectKey key, Replica replica) {
        metadata.execute(new Command.PutObject(
                bucket,
                key,
                1,
                "e",
                ObjectAttributes.NONE,
                ObjectExtras.NONE,
                new Command.NewContent.Inline(new byte[1]),
                WriteCondition.NONE,
                Optional.of(replica)));
    }

    /** The cost of a pass depends on the number of expired versions, not on the total. */
    @Test
    void readsOnlyExpiredVersions() {
        rules(expire(Lifecycles.prefix(""), 5));
        for (int day = 0; day < 8; day++) {
            for (int i = 0; i < 4; i++) {
                put(ObjectKey.of("d" + day + "-" + i));
            }
            double before = meters.counter("flare.lifecycle.read").count();
            pass(1);
            double read = meters.counter("flare.lifecycle.read").count() - before;
            assertThat(read).as("day %d", day).isEqualTo(day < 5 ? 0 : 4);
        }
        assertThat(versions()).hasSize(20);
    }

    @Test
    void versionedExpiryAddsAMarkerThenRemovesTheVersionThenTheMarker() {
        versioned();
        put(KEY);
        rules(
                new LifecycleRule(
                        "a",
                        true,
                        Lifecycles.prefix(""),
                        Optional.of(Lifecycles.afterDays(1)),
                        Optional.empty(),
                        Optional.empty(),
                        false,
                        List.of()),
                noncurrent(3, null));
        pass(2);
        assertThat(versions()).extracting(info -> info.mark().deleteMarker()).containsExactly(true, false);
        pass(3);
        assertThat(versions()).hasSize(2);
        pass(1);
        assertThat(versions()).isEmpty();
    }

    @Test
    void theNewestNoncurrentVersionsStay() {
        versioned();
        rules(noncurrent(1, 2));
        List<VersionId> made = new ArrayList<>();
        for (int i = 0; i < 6; i++) {
            made.add(0, put(KEY).versionId());
            pass(1);
        }
        assertThat(versions()).extracting(ObjectInfo::versionId).containsExactlyElementsOf(made.subList(0, 3));
    }

    @Test
    void aLockedVersionStaysUntilItsLockEnds() {
        bucket = metadata.execute(new Command.CreateBucket(new BucketName("locked"), "", Map.of(), true));
        Retention retention = new Retention(Mode.GOVERNANCE, metadata.now.plus(Duration.ofDays(10)));
        ObjectInfo retained =
                put(KEY, ObjectExtras.NONE.withLock(new VersionLock(Optional.of(retention), Optional.empty())));
        put(KEY);
        ObjectKey other = ObjectKey.of("held");
        ObjectInfo held = put(other, ObjectExtras.NONE.withLock(new VersionLock(Optional.empty(), Optional.of(true))));
        put(other);
        rules(noncurrent(1, null));
        pass(9);
        assertThat(versions()).extracting(ObjectInfo::version).contains(retained.version(), held.version());
        metadata.execute(new Command.SetLegalHold(bucket, other, Optional.of(held.versionId()), false));
        pass(1);
        assertThat(versions()).extracting(ObjectInfo::version).contains(retained.version());
        assertThat(versions()).extracting(ObjectInfo::version).doesNotContain(held.version());
        pass(1);
        assertThat(versions()).hasSize(2);
    }

    @Test
    void expiresAnOldObjectThatIsTaggedLater() {
        Filter tagged = new Filter(
                Form.SINGLE, Optional.empty(), Map.of("temporary", "yes"), Optional.empty(), Optional.empty());
        put(KEY);
        rules(expire(tagged, 3));
        pass(30);
        assertThat(versions()).hasSize(1);
        metadata.execute(new Command.AmendVersion(
                bucket, KEY, NEWEST, Optional.of(Map.of("temporary", "yes")), Optional.empty()));
        pass(1);
        assertThat(versions()).isEmpty();
    }

    /** The change happens after the worker finds the version and before it submits the expiry. */
    @Test
    void keepsAVersionThatChangedAfterItWasFound() {
        Filter tagged = new Filter(
                Form.SINGLE, Optional.empty(), Map.of("temporary", "yes"), Optional.empty(), Optional.empty());
        List<Runnable> changes = List.of(
                () -> put(KEY),
                () -> rules(expire(Lifecycles.prefix("else"), 1)),
                () -> metadata.execute(new Command.SetLifecycle(bucket, Optional.empty())),
                () -> metadata.execute(
                        new Command.AmendVersion(bucket, KEY, NEWEST, Optional.of(Map.of()), Optional.empty())));
        for (int i = 0; i < changes.size(); i++) {
            put(KEY, ObjectExtras.NONE.withTags(Map.of("temporary", "yes")));
            rules(expire(tagged, 1));
            pass(0);
            metadata.now = metadata.now.plus(Duration.ofDays(2));
            metadata.execute(new Command.ControlWorker("clock", Command.WorkerAction.RESUME));
            Runnable change = changes.get(i);
            // The first step lists the buckets, the second starts a pass, and the third reads and then submits.
            worker.step();
            worker.step();
            metadata.beforeNextCommand = change;
            try {
                worker.step();
            } catch (FlareException refused) {
                assertThat(refused.fault()).isEqualTo(Fault.CONFLICT);
            }
            pass(0);
            assertThat(versions()).as("change %d", i).hasSize(1);
        }
    }

    @Test
    void expiresNothingUntilMidnightHasCertainlyPassed() {
        put(KEY);
        rules(expire(Lifecycles.prefix(""), 1));
        pass(0);
        metadata.clockUncertainty = Duration.ofDays(30);
        metadata.now = metadata.now.plus(Duration.ofDays(20));
        metadata.execute(new Command.ControlWorker("clock", Command.WorkerAction.RESUME));
        worker.step();
        worker.step();
        assertThatThrownBy(() -> worker.step()).hasMessageContaining("a clock jumped ahead");
        assertThat(versions()).hasSize(1);
        metadata.clockUncertainty = Duration.ZERO;
        pass(0);
        assertThat(versions()).isEmpty();
    }

    /** Runs the action with a clock that is ahead, then corrects the clock. The log's time stays ahead. */
    private void withClockAhead(Duration ahead, Runnable action) {
        Instant right = metadata.now;
        metadata.now = right.plus(ahead);
        metadata.execute(new Command.ControlWorker("clock", Command.WorkerAction.RESUME));
        action.run();
        metadata.now = right;
    }

    private void resetTime() {
        metadata.execute(new Command.ResetTime(metadata.now));
    }

    @Test
    void rulesContinueAfterTheTimeIsResetAndFutureObjectsKeepTheirDate() {
        rules(expire(Lifecycles.prefix(""), 2));
        ObjectKey future = ObjectKey.of("future");
        withClockAhead(Duration.ofDays(400), () -> {
            put(future);
            pass(0);
        });
        resetTime();
        assertThat(put(KEY).lastModified()).isEqualTo(metadata.now);
        pass(2);
        assertThat(versions()).hasSize(2);
        pass(1);
        assertThat(versions()).extracting(ObjectInfo::key).containsExactly(future);
        pass(399);
        assertThat(versions()).hasSize(1);
        pass(1);
        assertThat(versions()).isEmpty();
    }

    @Test
    void aPassThatBeganBeforeAResetDeletesNothingEarlyAndDoesNotHang() {
        rules(rule(Lifecycles.prefix(""), Optional.of(Lifecycles.afterDays(2)), Optional.empty(), Optional.of(2)));
        for (boolean withObject : List.of(false, true)) {
            pass(0);
            if (withObject) {
                put(KEY);
            }
            withClockAhead(Duration.ofDays(400), () -> worker.step());
            resetTime();
            UploadId upload = upload("new");
            assertThatThrownBy(() -> pass(0)).hasMessageContaining("a clock jumped ahead");
            pass(2);
            assertThat(uploads()).containsExactly(upload);
            assertThat(versions()).hasSize(withObject ? 1 : 0);
            pass(1);
            assertThat(uploads()).isEmpty();
            assertThat(versions()).isEmpty();
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void oldAndNewObjectsExpireOnRunningTimeAfterAJump(boolean isCorrected) throws Exception {
        metadata.finishUpgrade();
        rules(expire(Lifecycles.prefix(""), 10));
        put(ObjectKey.of("old"));
        pass(4);

        metadata.jump(Duration.ofDays(365));
        pass(0);
        metadata.jump(Duration.ofDays(isCorrected ? -365 : 0));
        put(ObjectKey.of("new"));

        pass(6);
        assertThat(versions()).hasSize(2);
        pass(1);
        assertThat(versions()).map(version -> version.key().text()).containsExactly("new");
        pass(3);
        assertThat(versions()).hasSize(1);
        pass(1);
        assertThat(versions()).isEmpty();
    }

    @Test
    void confirmedDowntimeCounts() throws Exception {
        metadata.finishUpgrade();
        rules(expire(Lifecycles.prefix(""), 10));
        put(KEY);
        metadata.jump(Duration.ofDays(30));
        pass(1);
        assertThat(versions()).hasSize(1);

        metadata.execute(new Command.ConfirmTime());

        pass(0);
        assertThat(versions()).isEmpty();
    }

    @Test
    void anObjectThatASlowClockDatedTooEarlyGetsItsFullPeriod() throws Exception {
        metadata.finishUpgrade();
        rules(expire(Lifecycles.prefix(""), 10));
        metadata.jump(Duration.ofDays(-3650));
        put(KEY);

        metadata.jump(Duration.ofDays(3650 + 30));

        pass(10);
        assertThat(versions()).hasSize(1);
        pass(1);
        assertThat(versions()).isEmpty();
    }

    @Test
    void aJumpPostponesTheDateOfARuleUntilTheRuleIsSetAgain() throws Exception {
        metadata.finishUpgrade();
        Instant date = LifecycleDays.REAL.after(metadata.now, 100);
        LifecycleRule rule = rule(
                Lifecycles.prefix(""),
                Optional.of(new Expiration(Optional.empty(), Optional.of(date), false)),
                Optional.empty(),
                Optional.empty());
        rules(rule);
        metadata.jump(Duration.ofDays(365));
        put(KEY);
        pass(2);
        assertThat(versions()).hasSize(1);

        rules(rule);
        pass(0);
        assertThat(versions()).isEmpty();
    }

    @Test
    void aVersionExpiresAfterALockThatAJumpHasPostponed() throws Exception {
        metadata.finishUpgrade();
        bucket = metadata.execute(new Command.CreateBucket(new BucketName("locked"), "", Map.of(), true));
        rules(noncurrent(1, null));
        Retention retention = new Retention(Mode.COMPLIANCE, metadata.now.plus(Duration.ofDays(10)));
        VersionId locked = put(
                        KEY, ObjectExtras.NONE.withLock(new VersionLock(Optional.of(retention), Optional.empty())))
                .versionId();
        put(KEY);

        metadata.jump(Duration.ofDays(365));

        assertThatThrownBy(() -> metadata.execute(
                        new Command.SetRetention(bucket, KEY, Optional.of(locked), Optional.empty(), false)))
                .hasMessageContaining("cannot be shortened");
        pass(9);
        assertThat(versions()).hasSize(2);
        pass(2);
        assertThat(versions()).hasSize(1);
    }

    @Test
    void aLockThatExpiredUnderAWrongClockAppliesAgainAfterAReset() {
        bucket = metadata.execute(new Command.CreateBucket(new BucketName("locked"), "", Map.of(), true));
        Retention retention = new Retention(Mode.COMPLIANCE, metadata.now.plus(Duration.ofDays(10)));
        put(KEY, ObjectExtras.NONE.withLock(new VersionLock(Optional.of(retention), Optional.empty())));
        rules(noncurrent(1, null));
        withClockAhead(Duration.ofDays(400), () -> pass(0));
        resetTime();
        long newest = put(KEY).version();
        pass(9);
        assertThat(versions()).hasSize(2);
        pass(2);
        assertThat(versions()).extracting(ObjectInfo::version).containsExactly(newest);
    }

    @Test
    void expiresAllVersionsInOrderDespiteOneDatedInTheFuture() {
        versioned();
        rules(noncurrent(1, null));
        long first = put(KEY).version();
        withClockAhead(Duration.ofDays(400), () -> put(KEY));
        resetTime();
        long newest = put(KEY).version();
        pass(1);
        assertThat(versions())
                .extracting(ObjectInfo::version)
                .hasSize(3)
                .startsWith(newest)
                .endsWith(first);
        pass(1);
        assertThat(versions()).extracting(ObjectInfo::version).containsExactly(newest);
    }

    @Test
    void removesTheAgeIndexWithTheRulesAndRebuildsIt() {
        for (int i = 0; i < 10; i++) {
            put(ObjectKey.of("k" + i));
        }
        rules(expire(Lifecycles.prefix(""), 5));
        pass(1);
        metadata.execute(new Command.SetLifecycle(bucket, Optional.empty()));
        pass(1);
        assertThat(metadata.state
                        .query(new Query.ListLifecycleBuckets(Optional.empty(), 10))
                        .buckets())
                .isEmpty();
        rules(expire(Lifecycles.prefix(""), 5));
        pass(4);
        assertThat(versions()).isEmpty();
    }

    @Test
    void reportsPendingBucketsAndTheLastPass() {
        Lifecycle lifecycle = new Lifecycle(
                metadata, new LifecycleSettings(Duration.ofDays(1), 1_000), new SimpleMeterRegistry(), AuditLog.OFF);
        put(KEY);
        assertThat(ask.await(lifecycle.report()).buckets()).isZero();
        rules(expire(Lifecycles.prefix(""), 1));
        LifecycleReport begun = ask.await(lifecycle.report());
        assertThat(begun.state()).isEqualTo(LifecycleReport.State.EXPIRING);
        assertThat(begun.waiting()).containsExactly("expiring");
        pass(2);
        LifecycleReport done = ask.await(lifecycle.report());
        assertThat(done.state()).isEqualTo(LifecycleReport.State.WAITING);
        assertThat(done.buckets()).isEqualTo(1);
        assertThat(done.midnight())
                .isEqualTo(LifecycleDays.REAL.after(metadata.now, 0).toString());
        assertThat(Objects.requireNonNull(done.last()).objects()).isEqualTo(1);
        assertThat(ask.await(lifecycle.pause(true)).state()).isEqualTo(LifecycleReport.State.PAUSED);
        assertThat(ask.await(lifecycle.pause(false)).state()).isEqualTo(LifecycleReport.State.WAITING);
        metadata.execute(new Command.ControlWorker(WorkerCursor.RECLAIM, Command.WorkerAction.PAUSE));
        assertThat(ask.await(lifecycle.report()).state()).isEqualTo(LifecycleReport.State.RESTORED);
    }

    @Test
    void anUploadRuleOverridesTheSettingInBothDirections() {
        rules(
                new LifecycleRule(
                        "short",
                        true,
                        Lifecycles.prefix("s"),
                        Optional.empty(),
                        Optional.empty(),
                        Optional.of(1),
                        false,
                        List.of()),
                new LifecycleRule(
                        "long",
                        true,
                        Lifecycles.prefix("l"),
                        Optional.empty(),
                        Optional.empty(),
                        Optional.of(30),
                        false,
                        List.of()));
        UploadId quick = upload("s");
        UploadId slow = upload("l");
        UploadId other = upload("other");
        UploadExpiry byAge = new UploadExpiry(ask, World.SETTINGS, StoredMetadata.TERM);
        pass(2);
        World.untilIdle(byAge);
        assertThat(uploads()).containsExactlyInAnyOrder(slow, other);
        assertThat(quick).isNotIn(uploads());
        pass(8);
        World.untilIdle(byAge);
        assertThat(uploads()).containsExactly(slow);
        pass(21);
        World.untilIdle(byAge);
        assertThat(uploads()).isEmpty();
    }

    private UploadId upload(String key) {
        return metadata.execute(new Command.CreateUpload(
                bucket,
                ObjectKey.of(key),
                ObjectAttributes.NONE,
                ObjectExtras.NONE,
                Optional.empty(),
                Checksum.Type.FULL_OBJECT));
    }

    private List<UploadId> uploads() {
        return metadata
                .state
                .query(new Query.ListUploads(bucket, new byte[0], new byte[0], Query.UploadsMarker.START, 100))
                .uploads()
                .stream()
                .map(info -> info.id())
                .toList();
    }

    /**
     * Runs days of random writes, changes, deletes and rules. At each midnight a reference implementation scans all
     * versions, to check that exactly the expired ones were removed.
     */
    @Test
    void removesExactlyWhatAFullScanWouldRemove() {
        for (int seed = 1; seed <= Rounds.of(6, 20); seed++) {
            Random random = new Random(seed);
            bucket = metadata.execute(
                    new Command.CreateBucket(new BucketName("random" + seed), "", Map.of(), random.nextInt(3) == 0));
            boolean locks = metadata.state
                    .query(new Query.GetBucket(new BucketName("random" + seed)))
                    .orElseThrow()
                    .lock()
                    .isPresent();
            LifecycleRules rules = Lifecycles.of(List.of());
            for (int day = 0; day < 25; day++) {
                for (int i = random.nextInt(12); i > 0; i--) {
                    metadata.now = metadata.now.plus(Duration.ofMinutes(random.nextInt(100)));
                    change(random, locks);
                }
                if (random.nextInt(6) == 0 || day == 0) {
                    rules = random(random);
                    metadata.execute(new Command.SetLifecycle(bucket, Optional.of(rules)));
                }
                if (seed % 2 == 0 && random.nextInt(5) == 0) {
                    withClockAhead(Duration.ofHours(1 + random.nextInt(200)), () -> {
                        change(random, locks);
                        pass(0);
                        change(random, locks);
                    });
                    resetTime();
                }
                if (random.nextInt(5) == 0) {
                    lead();
                }
                midnight(rules, "seed " + seed + ", day " + day);
            }
        }
    }

    private void midnight(LifecycleRules rules, String where) {
        metadata.now = LifecycleDays.REAL.after(metadata.now, 0);
        metadata.execute(new Command.ControlWorker("clock", Command.WorkerAction.RESUME));
        List<ObjectInfo> before = versions();
        Set<Long> due = due(before, rules, Set.of());
        pass(0);
        List<ObjectInfo> left = versions();
        Set<Long> stayed = due(left, rules, Set.of());
        // A new delete marker may push a version beyond the retained count. That version expires at the next midnight.
        stayed.removeIf(version -> !due.contains(version)
                && left.stream()
                        .anyMatch(info ->
                                info.version() == version && !info.mark().latest()));
        assertThat(stayed).as("left, %s, by %s", where, rules).isEmpty();
        Set<Long> gone = new HashSet<>();
        before.forEach(info -> gone.add(info.version()));
        left.forEach(info -> gone.remove(info.version()));
        // With versioning suspended, the new delete marker replaces the null version, as with any delete.
        before.stream()
                .filter(info -> info.versionId().isNull()
                        && left.stream()
                                .anyMatch(marker -> marker.key().equals(info.key())
                                        && marker.versionId().isNull()
                                        && marker.mark().deleteMarker()))
                .forEach(info -> gone.remove(info.version()));
        // A delete marker may have expired only because this pass removed the key's other versions.
        before.stream()
                .filter(info -> info.mark().deleteMarker() && info.mark().latest())
                .forEach(info -> gone.remove(info.version()));
        // Once a version from the future is gone, its predecessor is noncurrent since the date of a newer one.
        assertThat(due(before, rules, gone)).as("gone, %s, by %s", where, rules).containsAll(gone);
    }

    /** Returns the date of the version's successor, or an earlier date of those that replace it when it is gone. */
    private static Instant noncurrentSince(List<ObjectInfo> versions, int place, Set<Long> gone) {
        ObjectInfo successor = versions.get(place - 1);
        return gone.contains(successor.version()) && !successor.mark().latest()
                ? Collections.min(List.of(successor.lastModified(), noncurrentSince(versions, place - 1, gone)))
                : successor.lastModified();
    }

    private Set<Long> due(List<ObjectInfo> versions, LifecycleRules rules, Set<Long> gone) {
        Set<Long> due = new HashSet<>();
        int newer = 0;
        for (int i = 0; i < versions.size(); i++) {
            ObjectInfo info = versions.get(i);
            boolean marker = info.mark().deleteMarker();
            boolean alone =
                    i + 1 == versions.size() || !versions.get(i + 1).key().equals(info.key());
            Optional<Due> when;
            if (info.mark().latest()) {
                newer = 0;
                when = !marker
                        ? rules.ofCurrent(LifecycleRules.Version.of(info), LifecycleDays.REAL)
                        : alone
                                ? rules.ofExpiredMarker(info.key(), info.lastModified(), LifecycleDays.REAL)
                                : Optional.empty();
            } else {
                when = info.extras().lock().preventsDeletion(metadata.now, false)
                        ? Optional.empty()
                        : rules.ofNoncurrent(
                                LifecycleRules.Version.of(info),
                                noncurrentSince(versions, i, gone),
                                newer,
                                LifecycleDays.REAL);
                newer += marker ? 0 : 1;
            }
            when.filter(that -> !that.at().isAfter(metadata.now)).ifPresent(that -> due.add(info.version()));
        }
        return due;
    }

    private void change(Random random, boolean locks) {
        ObjectKey key = ObjectKey.of("k" + random.nextInt(4));
        List<ObjectInfo> versions = versions();
        Optional<ObjectInfo> one =
                versions.isEmpty() ? Optional.empty() : Optional.of(versions.get(random.nextInt(versions.size())));
        try {
            switch (random.nextInt(10)) {
                case 0, 1 -> delete(key);
                case 2 ->
                    one.ifPresent(info -> metadata.execute(new Command.DeleteObject(
                            bucket, info.key(), Optional.of(info.versionId()), WriteCondition.NONE, false)));
                case 3 ->
                    one.ifPresent(info -> metadata.execute(new Command.AmendVersion(
                            bucket,
                            info.key(),
                            Optional.of(info.versionId()),
                            Optional.of(Map.of("t", "" + random.nextInt(2))),
                            Optional.empty())));
                case 4 -> metadata.execute(new Command.SetVersioning(bucket, locks || random.nextInt(3) > 0));
                case 5 -> {
                    Instant until = metadata.now.plus(Duration.ofHours(1 + random.nextInt(100)));
                    one.ifPresent(info -> metadata.execute(new Command.SetRetention(
                            bucket,
                            info.key(),
                            Optional.of(info.versionId()),
                            Optional.of(new Retention(Mode.GOVERNANCE, until)),
                            true)));
                }
                case 6 ->
                    one.ifPresent(info -> metadata.execute(new Command.SetLegalHold(
                            bucket, info.key(), Optional.of(info.versionId()), random.nextBoolean())));
                default -> put(key, ObjectExtras.NONE.withTags(Map.of("t", "" + random.nextInt(2))));
            }
        } catch (FlareException refused) {
            assertThat(refused.fault()).isNotEqualTo(Fault.INTERNAL);
        }
    }

    private static LifecycleRules random(Random random) {
        List<LifecycleRule> rules = new ArrayList<>();
        for (int i = 0; i <= random.nextInt(3); i++) {
            Filter filter = random.nextBoolean()
                    ? Lifecycles.prefix(random.nextBoolean() ? "" : "k" + random.nextInt(4))
                    : new Filter(
                            Form.SINGLE,
                            Optional.empty(),
                            Map.of("t", "" + random.nextInt(2)),
                            Optional.empty(),
                            Optional.empty());
            Optional<Expiration> expiration = switch (random.nextInt(4)) {
                case 0 -> Optional.empty();
                case 1 -> Optional.of(new Expiration(Optional.empty(), Optional.empty(), true));
                default -> Optional.of(Lifecycles.afterDays(1 + random.nextInt(5)));
            };
            rules.add(new LifecycleRule(
                    "r" + i,
                    true,
                    filter,
                    expiration,
                    Optional.of(new Noncurrent(
                            Optional.of(1 + random.nextInt(5)),
                            random.nextBoolean() ? Optional.empty() : Optional.of(1 + random.nextInt(3)))),
                    Optional.empty(),
                    false,
                    List.of()));
        }
        return Lifecycles.of(rules);
    }
}
