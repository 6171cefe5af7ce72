package flare.metadata.state;

import static org.assertj.core.api.Assertions.assertThat;

import flare.metadata.ChangeCommand;
import flare.metadata.ChangeQuery;
import flare.metadata.Command;
import flare.metadata.Commands;
import flare.metadata.FeatureLevel;
import flare.metadata.HistoryCommand;
import flare.metadata.Query;
import flare.metadata.rows.Family;
import flare.metadata.rows.Keys;
import flare.metadata.rows.RowScan;
import flare.model.BucketId;
import flare.model.BucketInfo;
import flare.model.BucketInfo.Document;
import flare.model.BucketInfo.DocumentKind;
import flare.model.BucketLock;
import flare.model.BucketLock.DefaultRetention;
import flare.model.BucketName;
import flare.model.Fault;
import flare.model.ObjectInfo;
import flare.model.Quota;
import flare.model.VersionLock;
import flare.model.VersionLock.Mode;
import flare.model.VersionLock.Retention;
import flare.model.WriteCondition;
import flare.model.change.BucketChange;
import flare.model.change.ChangeKind;
import flare.model.history.EncryptionRules;
import flare.model.history.HistoryJob;
import flare.model.history.KeySelection;
import flare.model.history.RestoreTotals;
import java.io.ByteArrayOutputStream;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests the rules of restores, forks and purges that {@link HistoryModelTest} does not check. */
class HistoryJobRulesTest extends HistoryFixture {

    private static final Document DOCUMENT = new Document(new byte[1]);

    @ParameterizedTest
    @CsvSource({"false,DELETE", "true,DELETE_MARKER_CREATED"})
    void onlyARestoreAppearsInTheChangeLog(boolean versioned, ChangeKind deletion) throws Exception {
        if (versioned) {
            versioning(true);
        }
        long point = write("key", 1);
        write("key", 2);
        write("newer", 1);
        accept(new ChangeCommand.WatchBucket(BUCKET));

        restore(point);
        assertThat(restore(point).totals()).isEqualTo(RestoreTotals.NONE);
        run(fork(point, FORK));
        run(new HistoryCommand.PurgeKeys(BUCKET, KeySelection.ALL));

        assertThat(state.query(new ChangeQuery.ListChanges(BUCKET, 1, 100))
                        .orElseThrow()
                        .changes())
                .map(BucketChange::kind)
                .containsExactly(ChangeKind.COPY, deletion);
    }

    @Test
    void restoredVersionGetsTheCurrentTimeAndTheDefaultRetention() throws Exception {
        versioning(true);
        long point = write("key", 1);
        accept(new Command.SetObjectLock(
                BUCKET, new BucketLock(Optional.of(new DefaultRetention(Mode.COMPLIANCE, 2, 0)))));
        accept(new Command.SetLegalHold(BUCKET, KEY, Optional.empty(), true));
        delete();
        pass(Duration.ofDays(1));

        restore(point);

        ObjectInfo restored = state.query(new Query.StatObject(BUCKET, KEY));
        assertThat(restored.lastModified()).isEqualTo(now());
        assertThat(restored.extras().lock())
                .isEqualTo(new VersionLock(
                        Optional.of(new Retention(Mode.COMPLIANCE, now().plus(Duration.ofDays(2)))), Optional.empty()));
    }

    @Test
    void aRecoveredBucketGetsItsProtectionsBackButNoGrants() throws Exception {
        accept(new Command.RaiseFeatureLevel(FeatureLevel.DESTINATION_RULES));
        long point = write("key", 1);
        remove("key");
        versioning(true);
        BucketLock lock = new BucketLock(Optional.of(new DefaultRetention(Mode.GOVERNANCE, 2, 0)));
        accept(new Command.SetObjectLock(BUCKET, lock));
        Quota quota = new Quota(Optional.of(10L), Optional.empty());
        accept(new Command.SetQuota(BUCKET, quota));
        accept(new Command.SetDocument(BUCKET, DocumentKind.CORS, Optional.of(DOCUMENT)));
        byte[] policy =
                "{\"Statement\":[{\"Effect\":\"Allow\"},{\"Effect\":\"Deny\"}]}".getBytes(StandardCharsets.UTF_8);
        accept(new Command.SetDocument(BUCKET, DocumentKind.POLICY, Optional.of(new Document(policy))));
        accept(new Command.DeleteBucket(BUCKET));

        run(fork(point, FORK));
        run(fork(point, NAME));

        BucketInfo recovered = state.query(new Query.GetBucket(NAME)).orElseThrow();
        assertThat(recovered.versioning()).isEqualTo(BucketInfo.Versioning.ENABLED);
        assertThat(recovered.lock()).contains(lock);
        assertThat(recovered.documents()).containsEntry(DocumentKind.CORS, DOCUMENT);
        assertThat(recovered.document(DocumentKind.POLICY).orElseThrow())
                .asString(StandardCharsets.UTF_8)
                .isEqualTo("{\"Statement\":[{\"Effect\":\"Deny\"}]}");
        assertThat(state.query(new Query.ListBucketSpace("", 10)).buckets())
                .map(bucket -> bucket.quota())
                .containsExactly(Quota.NONE, quota);
        assertThat(state.query(new Query.GetBucket(FORK)).orElseThrow().documents())
                .isEmpty();
    }

    @Test
    void restoreReportsPlaintextAndKeysThatExceedTheQuota() throws Exception {
        write("large", 11);
        long point = write("small", 10);
        remove("large");
        remove("small");
        accept(new Command.SetQuota(BUCKET, new Quota(Optional.of(10L), Optional.empty())));
        accept(new Command.SetDocument(BUCKET, DocumentKind.ENCRYPTION, Optional.of(DOCUMENT)));

        HistoryJob job = restore(point);

        assertThat(job.totals())
                .extracting(RestoreTotals::recovered, RestoreTotals::rejected, RestoreTotals::unencrypted)
                .containsOnly(1L);
        assertThat(job.problems()).map(HistoryJob.Problem::key).containsExactly("large");
    }

    @Test
    void forkIsNotReadyUntilItIsComplete() throws Exception {
        write("key", 1);
        long point = write("other", 1);
        reject(Fault.CONFLICT, fork(point, NAME));
        long job = accept(fork(point, FORK));
        accept(new HistoryCommand.ContinueCopy(BUCKET, job, 1));
        BucketId fork = state.query(new Query.FindBucket(FORK)).orElseThrow();

        for (Command<?> command : List.<Command<?>>of(
                Commands.deleteObject(fork, KEY, WriteCondition.NONE),
                new Command.DeleteBucket(fork),
                new Command.SetVersioning(fork, true),
                new HistoryCommand.SetHistory(fork, KEEP, Optional.empty(), false),
                new HistoryCommand.StartFork(
                        fork, Optional.empty(), KeySelection.ALL, new BucketName("second"), EncryptionRules.BUCKET))) {
            reject(Fault.BUCKET_NOT_READY, command);
        }
        List<Query<?>> reads = List.of(
                new Query.StatObject(fork, KEY),
                new Query.OpenObject(fork, KEY, Optional.empty(), Optional.empty(), session),
                new Query.ListObjects(fork, NONE, NONE, NONE, 10),
                new Query.ListVersions(fork, NONE, NONE, Query.VersionsMarker.START, 10),
                new Query.ListObjectParts(fork, KEY, Optional.empty(), 0, 10));
        reads.forEach(read -> rejectQuery(Fault.BUCKET_NOT_READY, read));

        finishJob();
        reject(Fault.CONFLICT, new HistoryCommand.CancelJob(BUCKET, job));
        reads.forEach(state::query);
    }

    @Test
    void forkOfADeletedBucketInheritsEncryptionButNoPolicy() throws Exception {
        long point = write("key", 1);
        remove("key");
        accept(new Command.SetDocument(BUCKET, DocumentKind.ENCRYPTION, Optional.of(DOCUMENT)));
        accept(new Command.SetDocument(BUCKET, DocumentKind.POLICY, Optional.of(DOCUMENT)));
        accept(new Command.DeleteBucket(BUCKET));
        accept(new Command.CreateBucket(NAME));
        accept(new HistoryCommand.SetHistory(BUCKET, KEEP.plusDays(1), Optional.empty(), false));
        pass(KEEP);
        assertThat(trim()).isZero();

        reject(
                Fault.NO_SUCH_BUCKET,
                new HistoryCommand.StartRestore(BUCKET, point, KeySelection.ALL, false, EncryptionRules.BUCKET));
        assertThat(run(fork(point, FORK)).totals().recovered()).isOne();
        assertThat(state.query(new Query.GetBucket(FORK)).orElseThrow().documents())
                .isEqualTo(Map.of(DocumentKind.ENCRYPTION, DOCUMENT));
    }

    @Test
    void runningJobKeepsItsRecordsFromExpiring() throws Exception {
        long point = write("key", 1);
        remove("key");
        accept(fork(point, FORK));
        pass(KEEP);

        assertThat(trim()).isOne();
        finishJob();
        assertThat(jobs().get(0).totals().recovered()).isOne();
        assertThat(trim()).isOne();
    }

    @Test
    void lateCommandsOfAnEarlierJobHaveNoEffect() throws Exception {
        long point = write("key", 1);
        long earlier = restore(point).id();
        accept(fork(point, FORK));
        List<HistoryJob> before = jobs();

        assertThat(accept(new HistoryCommand.ContinueCopy(BUCKET, earlier, 10))).isFalse();
        reject(Fault.CONFLICT, new HistoryCommand.CancelJob(BUCKET, earlier));
        assertThat(jobs()).isEqualTo(before);
    }

    @Test
    void largeContentRowsAreSpreadOverSeveralSteps() throws Exception {
        int count = 300;
        long point = 0;
        for (int i = 0; i < count; i++) {
            point = write("k" + i, 16 << 10);
        }
        for (int i = 0; i < count; i++) {
            remove("k" + i);
        }

        accept(fork(point, FORK));
        assertThat(finishJob()).isEqualTo(2);
        assertThat(jobs().get(0).totals().recovered()).isEqualTo(count);
        accept(new HistoryCommand.PurgeKeys(BUCKET, KeySelection.ALL));
        assertThat(finishJob()).isEqualTo(2);
        assertThat(history().bytes()).isZero();
    }

    @Test
    void purgeErasesTheNameFromAllRows() throws Exception {
        long point = write("secret", 1);
        run(new HistoryCommand.StartRestore(BUCKET, point, KeySelection.key("secret"), false, EncryptionRules.BUCKET));
        write("secret", 2);
        accept(new HistoryCommand.StartRestore(BUCKET, point, KeySelection.ALL, false, EncryptionRules.BUCKET));
        remove("secret");
        finishJob();
        assertThat(jobs().get(0).problems()).map(HistoryJob.Problem::key).containsExactly("secret");
        assertThat(allRows()).contains("secret");

        run(new HistoryCommand.PurgeKeys(BUCKET, KeySelection.key("secret")));

        assertThat(allRows()).doesNotContain("secret");
    }

    private String allRows() {
        return state.read(rows -> {
            ByteArrayOutputStream all = new ByteArrayOutputStream();
            for (Family family : Family.values()) {
                try (RowScan scan = rows.scan(family, Keys.FIRST, Keys.LAST)) {
                    while (scan.next()) {
                        all.writeBytes(scan.key());
                        all.writeBytes(scan.value());
                    }
                }
            }
            return all.toString(StandardCharsets.ISO_8859_1);
        });
    }
}
