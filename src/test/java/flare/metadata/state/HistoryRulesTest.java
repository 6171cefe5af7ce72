package flare.metadata.state;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.tuple;

import flare.metadata.Command;
import flare.metadata.Commands;
import flare.metadata.HistoryCommand;
import flare.metadata.HistoryQuery;
import flare.metadata.Query;
import flare.metadata.codec.CommandSpec.Trait;
import flare.metadata.codec.CommandSpecs;
import flare.metadata.codec.Envelope;
import flare.metadata.codec.LogTime;
import flare.metadata.codec.Outcome;
import flare.metadata.state.ReplicatedState.Position;
import flare.model.BucketId;
import flare.model.BucketName;
import flare.model.ByteRange;
import flare.model.Checksum;
import flare.model.Fault;
import flare.model.ObjectAttributes;
import flare.model.ObjectExtras;
import flare.model.ObjectKey;
import flare.model.Quota;
import flare.model.TimeGaps;
import flare.model.UploadRef;
import flare.model.VersionId;
import flare.model.WriteCondition;
import flare.model.history.BucketHistory;
import flare.model.history.EncryptionRules;
import flare.model.history.HistoryChange;
import flare.model.history.KeySelection;
import flare.model.history.RestoredKey;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** Tests the settings, limits, expiry and listing of bucket history, including invariant U4. */
class HistoryRulesTest extends HistoryFixture {

    @Test
    void limitBlocksUploadsButNotDeletesOrRestores() throws Exception {
        accept(new HistoryCommand.SetHistory(BUCKET, KEEP, Optional.of(10L), false));
        UploadRef open = new UploadRef(
                BUCKET,
                KEY,
                accept(new Command.CreateUpload(
                        BUCKET,
                        KEY,
                        ObjectAttributes.NONE,
                        ObjectExtras.NONE,
                        Optional.empty(),
                        Checksum.Type.COMPOSITE)));
        long point = write("key", 10);
        write("key", 1);
        Command.CopySource source = new Command.CopySource(BUCKET, KEY, Optional.empty(), write("key", 2));

        reject(Fault.QUOTA_EXCEEDED, upload("other", 1));
        reject(
                Fault.QUOTA_EXCEEDED,
                new Command.PutPart(open, 1, 0, "etag", Optional.empty(), new Command.NewContent.Inline(NONE)));
        reject(
                Fault.QUOTA_EXCEEDED,
                new Command.CopyPart(
                        open, 1, source, new ByteRange(0, 2), Optional.empty(), Optional.empty(), List.of()));
        reject(
                Fault.QUOTA_EXCEEDED,
                Commands.copyObject(
                        source,
                        BUCKET,
                        KEY,
                        Optional.empty(),
                        Optional.empty(),
                        Optional.empty(),
                        Optional.empty(),
                        Optional.empty(),
                        WriteCondition.NONE));
        reject(Fault.QUOTA_EXCEEDED, new Command.RenameObject(source, ObjectKey.of("other"), WriteCondition.NONE, 0));
        rejectQuery(Fault.QUOTA_EXCEEDED, new Query.CheckQuota(BUCKET, KEY, 1));
        assertThat(trim()).isZero();
        remove("key");
        assertThat(restore(point).totals().recovered()).isOne();

        assertThat(run(new HistoryCommand.PurgeKeys(BUCKET, KeySelection.ALL))
                        .totals()
                        .bytes())
                .isEqualTo(13);
        write("other", 1);
    }

    @Test
    void limitDefaultsToTheQuotaWhichIgnoresHistory() throws Exception {
        accept(new Command.SetQuota(BUCKET, new Quota(Optional.of(10L), Optional.empty())));
        for (String key : List.of("a", "b")) {
            write(key, 10);
            remove(key);
        }
        reject(Fault.QUOTA_EXCEEDED, upload("c", 1));

        accept(new HistoryCommand.SetHistory(BUCKET, KEEP, Optional.of(20L), false));
        accept(new HistoryCommand.SetHistory(BUCKET, KEEP.plusDays(1), Optional.empty(), false));
        write("c", 10);
        accept(new HistoryCommand.SetHistory(BUCKET, KEEP, Optional.of(0L), true));
        assertThat(history().maxBytes()).contains(10L);
    }

    @Test
    void recordExpiresOnlyByBothTheWorkersTimeAndTheEarliestTime() throws Exception {
        write("key", 1);
        Instant due = now().plus(KEEP);
        assertThat(history().nextTrim()).contains(due);

        assertThat(trimAt(due, due.minusMillis(1))).isEqualTo(new Outcome.Accepted(0L));
        assertThat(trimAt(due.minusMillis(1), due)).isEqualTo(new Outcome.Accepted(0L));
        assertThat(trimAt(due, due)).isEqualTo(new Outcome.Accepted(1L));
    }

    @Test
    void recordFromTheFutureAgesFromTheResetAndNeedsAPoint() throws Exception {
        long point = write("key", 1);
        Instant before = now();
        pass(Duration.ofDays(365));
        remove("key");
        pass(Duration.ofDays(-364));
        applyAt(new LogTime(now().toEpochMilli(), now().toEpochMilli()), new Command.ResetTime(now()));

        rejectQuery(Fault.INVALID_ARGUMENT, new HistoryQuery.FindPoint(BUCKET, before));
        assertThat(run(fork(point, FORK)).totals().recovered()).isOne();
        pass(KEEP.minusSeconds(1));
        assertThat(trim()).isOne();
        pass(Duration.ofSeconds(1));
        assertThat(trim()).isOne();
    }

    @Test
    void refusesATimeThatAChangeWithAnEarlyDateMayFollow() throws Exception {
        accept(new Command.RaiseFeatureLevel(TimeGaps.FEATURE_LEVEL));
        long before = write("key", 1);
        pass(Duration.ofMinutes(1));
        Instant dated = now();
        long latest = dated.plusSeconds(30).toEpochMilli();
        applyAt(new LogTime(dated.toEpochMilli(), Long.MAX_VALUE, false, 0, latest), upload("key", 2));
        long after = state.query(new HistoryQuery.FindPoint(BUCKET, dated.plusSeconds(30)));
        long nearest = state.query(new HistoryQuery.FindPoint(BUCKET, dated.minusMillis(1)));

        assertThatThrownBy(() -> state.query(new HistoryQuery.FindPoint(BUCKET, dated.plusSeconds(29))))
                .hasMessageContaining("Point " + nearest + " is before", "point " + after + " is after");
        assertThat(nearest).isBetween(before, after - 1);
    }

    @Test
    void refusesATimeInAGapOrBeforeAChangeThatMayBeDatedLate() throws Exception {
        accept(new Command.RaiseFeatureLevel(TimeGaps.FEATURE_LEVEL));
        write("key", 1);
        long start = now().toEpochMilli();
        long hour = Duration.ofHours(1).toMillis();
        applyAt(new LogTime(start + hour, Long.MAX_VALUE, false, 1, 0), upload("key", 2));
        applyAt(
                new LogTime(start + 9 * hour, Long.MAX_VALUE, false, 8 * hour, 0),
                new Command.CreateBucket(new BucketName("other")));
        applyAt(new LogTime(start + 5 * hour, start + 5 * hour, false, 1, 0), upload("key", 4));
        applyAt(new LogTime(start + 10 * hour, Long.MAX_VALUE, false, hour, 0), upload("key", 5));

        assertThatThrownBy(
                        () -> state.query(new HistoryQuery.FindPoint(BUCKET, Instant.ofEpochMilli(start + hour / 2))))
                .hasMessageContaining("--point");
        assertThatThrownBy(
                        () -> state.query(new HistoryQuery.FindPoint(BUCKET, Instant.ofEpochMilli(start + 6 * hour))))
                .hasMessageContaining("in doubt");
        assertThat(state.query(new HistoryQuery.FindPoint(BUCKET, Instant.ofEpochMilli(start + 2 * hour))))
                .isPositive();
    }

    @Test
    void defaultPeriodAppliesOnlyToNewBuckets() throws Exception {
        accept(new Command.CreateBucket(new BucketName("before")));
        accept(new HistoryCommand.SetDefaultHistory(Duration.ofDays(1)));
        assertThat(state.query(new HistoryQuery.GetDefaultHistory())).hasDays(1);
        BucketId during = accept(new Command.CreateBucket(new BucketName("during")));
        accept(new HistoryCommand.SetDefaultHistory(Duration.ZERO));
        accept(new Command.CreateBucket(new BucketName("after")));

        assertThat(HistoryQuery.streamAll(state::query))
                .extracting(BucketHistory::id, BucketHistory::keep)
                .containsExactly(tuple(BUCKET, KEEP), tuple(during, Duration.ofDays(1)));
    }

    @Test
    void rejectsInvalidSettingsAndMomentsOutsideTheHistory() throws Exception {
        long point = write("key", 1);
        reject(Fault.INVALID_ARGUMENT, new HistoryCommand.SetDefaultHistory(BucketHistory.MAX_KEEP.plusMillis(1)));
        reject(Fault.INVALID_ARGUMENT, new HistoryCommand.SetHistory(BUCKET, KEEP.negated(), Optional.empty(), true));
        reject(Fault.INVALID_ARGUMENT, new HistoryCommand.SetHistory(BUCKET, KEEP, Optional.of(-1L), true));
        reject(Fault.INVALID_ARGUMENT, fork(Long.MAX_VALUE, FORK));
        rejectQuery(
                Fault.INVALID_ARGUMENT,
                new HistoryQuery.FindPoint(BUCKET, history().oldest().time().minusMillis(1)));

        accept(new HistoryCommand.SetHistory(BUCKET, Duration.ZERO, Optional.empty(), true));
        reject(Fault.NO_SUCH_CONFIGURATION, fork(point, FORK));
        assertThat(state.query(new Query.FindBucket(FORK))).isEmpty();
    }

    @Test
    void fullDiskBlocksOnlyRestoresAndForks() {
        assertThat(List.<Command<?>>of(
                        new HistoryCommand.StartRestore(BUCKET, 1, KeySelection.ALL, false, EncryptionRules.BUCKET),
                        fork(1, FORK),
                        new HistoryCommand.ContinueCopy(BUCKET, 1, 1)))
                .allMatch(command -> CommandSpecs.of(command).is(Trait.GROWS));
        assertThat(List.<Command<?>>of(
                        new HistoryCommand.SetHistory(BUCKET, Duration.ZERO, Optional.empty(), true),
                        new HistoryCommand.TrimHistory(BUCKET, now(), 1),
                        new HistoryCommand.PurgeKeys(BUCKET, KeySelection.ALL),
                        new HistoryCommand.PurgeBefore(BUCKET, 1),
                        new HistoryCommand.CancelJob(BUCKET, 1),
                        new HistoryCommand.ContinueRemoval(BUCKET, 1, 1)))
                .noneMatch(command -> CommandSpecs.of(command).is(Trait.GROWS));
    }

    @Test
    void listsTheChangesOfAKeyNewestFirst() throws Exception {
        long point = write("key", 1);
        write("key2", 9);
        write("key", 2);
        accept(new Command.AmendVersion(
                BUCKET, KEY, Optional.empty(), Optional.of(Map.of("a", "b")), Optional.empty()));
        versioning(true);
        delete();
        delete();
        delete(VersionId.NULL);
        restore(point);

        assertThat(state.query(new HistoryQuery.ListRecords(
                                BUCKET, KeySelection.key("key"), Long.MAX_VALUE, Long.MAX_VALUE, Optional.empty()))
                        .changes())
                .map(change -> change.source() + " " + change.kind() + " " + change.size())
                .containsExactly(
                        "RESTORE CREATED 1",
                        "CLIENT VERSION_DELETED 2",
                        "CLIENT DELETED 2",
                        "CLIENT UPDATED 2",
                        "CLIENT OVERWRITTEN 1",
                        "CLIENT CREATED 1");
    }

    @Test
    void recordsAndPreviewsContinueOnASecondPage() throws Exception {
        long point = history().oldest().point();
        for (int i = 0; i <= HistoryQuery.PAGE_SIZE; i++) {
            write("k" + (1000 + i), 0);
        }

        long below = state.query(new HistoryQuery.ListRecords(
                        BUCKET, KeySelection.ALL, Long.MAX_VALUE, Long.MAX_VALUE, Optional.empty()))
                .next()
                .orElseThrow();
        var oldest = state.query(
                new HistoryQuery.ListRecords(BUCKET, KeySelection.ALL, Long.MAX_VALUE, below, Optional.empty()));
        assertThat(oldest.changes()).map(HistoryChange::key).containsExactly("k1000");
        assertThat(oldest.next()).isEmpty();
        for (KeySelection keys : List.of(KeySelection.ALL, KeySelection.prefix("k"))) {
            byte[] after = state.query(new HistoryQuery.PreviewRestore(
                            BUCKET, point, keys, true, NONE, EncryptionRules.BUCKET, Optional.empty()))
                    .next()
                    .orElseThrow();
            var last = state.query(new HistoryQuery.PreviewRestore(
                    BUCKET, point, keys, true, after, EncryptionRules.BUCKET, Optional.empty()));
            assertThat(last.keys()).map(RestoredKey::key).containsExactly("k2000");
            assertThat(last.next()).isEmpty();
        }
    }

    /** Trims while the log time is far in the future. */
    private Outcome trimAt(Instant workerTime, Instant earliest) throws IOException {
        return applyAt(
                new LogTime(KEEP.multipliedBy(100).toMillis(), earliest.toEpochMilli()),
                new HistoryCommand.TrimHistory(BUCKET, workerTime, 10));
    }

    private Outcome applyAt(LogTime time, Command<?> command) throws IOException {
        return state.apply(new Position(TERM, ++index), time, List.of(new Envelope(0, 0, 0, command)))
                .get(0);
    }
}
