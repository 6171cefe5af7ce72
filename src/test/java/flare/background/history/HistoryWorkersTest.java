package flare.background.history;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import flare.admin.MetadataReader;
import flare.admin.history.HistoryRequest;
import flare.admin.history.RestoreAdministration;
import flare.background.repair.ReadabilityCheck;
import flare.background.repair.copies.CopyVerifier.Verdict;
import flare.background.worker.BlockingMetadata;
import flare.background.worker.Worker;
import flare.metadata.Command;
import flare.metadata.Commands;
import flare.metadata.FeatureLevel;
import flare.metadata.HistoryCommand;
import flare.metadata.HistoryQuery;
import flare.metadata.WorkerCursor;
import flare.metadata.state.StoredMetadata;
import flare.model.BlobId;
import flare.model.BucketId;
import flare.model.BucketName;
import flare.model.ChunkId;
import flare.model.NodeId;
import flare.model.ObjectAttributes;
import flare.model.ObjectKey;
import flare.model.WriteCondition;
import flare.model.history.BucketHistory;
import flare.model.history.EncryptionRules;
import flare.model.history.HistoryJob;
import flare.model.history.KeySelection;
import flare.model.history.RestoreTotals;
import flare.model.layout.ChunkRecord;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

class HistoryWorkersTest {
    private static final Duration KEEP = Duration.ofMinutes(1);
    private static final KeySelection LOGS = KeySelection.prefix("logs/");

    private StoredMetadata stored;
    private BlockingMetadata metadata;
    private BucketId bucket;
    private int nextKey = 100_000;
    private long nanos;
    private Verdict verdict = Verdict.GOOD;

    @BeforeEach
    void createBucket(@TempDir Path directory) throws IOException {
        stored = new StoredMetadata(directory);
        stored.finishUpgrade();
        metadata = new BlockingMetadata(stored, Duration.ofMinutes(1));
        bucket = stored.execute(new Command.CreateBucket(new BucketName("photos")));
        stored.execute(new HistoryCommand.SetHistory(bucket, KEEP, Optional.empty(), false));
    }

    @AfterEach
    void close() {
        stored.close();
    }

    @ParameterizedTest
    @EnumSource
    void jobEndsAlthoughClientsKeepAddingKeysAheadOfIt(HistoryJob.Kind kind) {
        long point = history().oldest().point();
        appendKeys(50);
        stored.execute(
                switch (kind) {
                    case RESTORE -> new HistoryCommand.StartRestore(bucket, point, LOGS, true, EncryptionRules.BUCKET);
                    case FORK ->
                        new HistoryCommand.StartFork(
                                bucket, Optional.empty(), LOGS, new BucketName("fork"), EncryptionRules.BUCKET);
                    case PURGE -> new HistoryCommand.PurgeKeys(bucket, LOGS);
                });
        Worker worker = slowJobWorker();

        for (int step = 0; step < 10; step++) {
            stored.beforeNextCommand = () -> appendKeys(64);
            worker.step();
        }

        assertThat(history().job()).isEmpty();
    }

    @Test
    void writesOfARestoreDoNotEnlargeItsSteps() {
        long point = history().oldest().point();
        appendKeys(200);
        stored.execute(new HistoryCommand.StartRestore(bucket, point, LOGS, true, EncryptionRules.BUCKET));
        Worker worker = slowJobWorker();

        worker.step();
        long first = history().job().orElseThrow().examined();
        worker.step();

        assertThat(history().job().orElseThrow().examined()).isEqualTo(2 * first);
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void restoreWaitsForASilentDataNodeBeforeItRejectsAnObject(boolean returns) {
        startRestoreOfBlobs(1);
        Worker worker = new HistoryJobWorker(metadata, readability(), () -> nanos);
        verdict = Verdict.NO_RESPONSE;

        worker.step();
        assertThat(history().job()).isPresent();
        assertThat(worker.stats().alarm()).get().asString().contains("waiting for data nodes");

        verdict = returns ? Verdict.GOOD : verdict;
        nanos += Duration.ofMinutes(1).toNanos();
        worker.step();

        assertThat(metadata.read(new HistoryQuery.ListJobs(bucket)).get(0).totals())
                .extracting(RestoreTotals::recovered, RestoreTotals::rejected)
                .containsExactly(returns ? 1L : 0L, returns ? 0L : 1L);
    }

    @Test
    void restoreWaitsAgainForADataNodeThatHasReturnedBefore() {
        startRestoreOfBlobs(200);
        Worker worker = new HistoryJobWorker(metadata, readability(), () -> nanos);

        for (int step = 0; step < 100 && history().job().isPresent(); step++) {
            verdict = step % 2 == 0 ? Verdict.NO_RESPONSE : Verdict.GOOD;
            worker.step();
            nanos += Duration.ofSeconds(40).toNanos();
        }

        assertThat(metadata.read(new HistoryQuery.ListJobs(bucket)).get(0).totals())
                .extracting(RestoreTotals::recovered, RestoreTotals::rejected)
                .containsExactly(200L, 0L);
    }

    @Test
    void restoreWaitsAgainForADataNodeThatHasReturnedAfterATimeout() {
        startRestoreOfBlobs(400);
        Worker worker = new HistoryJobWorker(metadata, readability(), () -> nanos);
        verdict = Verdict.NO_RESPONSE;
        worker.step();
        nanos += Duration.ofMinutes(1).toNanos();
        worker.step();
        long first = history().job().orElseThrow().totals().rejected();
        worker.step();
        long second = history().job().orElseThrow().totals().rejected();
        assertThat(second).as("no second wait for a node that is still silent").isGreaterThan(first);

        verdict = Verdict.GOOD;
        worker.step();
        verdict = Verdict.NO_RESPONSE;
        worker.step();

        assertThat(history().job().orElseThrow().totals().rejected()).isEqualTo(second);
        assertThat(worker.stats().alarm()).get().asString().contains("waiting for data nodes");
    }

    @Test
    void restoreThatNeedsTheBucketsRulesIsRefusedBelowTheirFeatureLevel(@TempDir Path directory) throws IOException {
        createBucketBelowTheRules(directory);
        startRestoreOfBlobs(1);
        HistoryJob job = history().job().orElseThrow();
        stored.execute(new HistoryCommand.CancelJob(bucket, job.id()));
        var restores = new RestoreAdministration(
                new MetadataReader(stored, KEEP), InstantSource.system(), readability(), true);
        var request = new HistoryRequest(
                history().name(),
                Optional.empty(),
                Optional.empty(),
                Optional.of(job.point()),
                KeySelection.ALL,
                Optional.empty());

        assertThatThrownBy(() -> restores.restore(request, new RestoreAdministration.Options(false, false)))
                .hasMessageContaining("feature-level=");
        assertThat(restores.restore(request, new RestoreAdministration.Options(false, true))
                        .state())
                .isEqualTo("running");
    }

    @Test
    void restoreOfLostDataWaitsForTheFeatureLevelThatCanRejectIt(@TempDir Path directory) throws IOException {
        createBucketBelowTheRules(directory);
        startRestoreOfBlobs(1);
        verdict = Verdict.NO_RESPONSE;
        Worker worker = slowJobWorker();
        worker.step();
        nanos += Duration.ofMinutes(1).toNanos();
        worker.step();
        assertThat(worker.stats().alarm()).get().asString().contains("feature-level=");

        stored.finishUpgrade();
        worker.step();
        assertThat(metadata.read(new HistoryQuery.ListJobs(bucket))
                        .get(0)
                        .totals()
                        .rejected())
                .isOne();
    }

    @Test
    void restoreOfAReplicatedCopyIsRefusedBelowTheLevelThatRemovesItsStamp(@TempDir Path directory) throws IOException {
        createBucketBelowTheRules(directory);
        ObjectKey key = ObjectKey.of("copy");
        var content = new Command.NewContent.Inline(new byte[1]);
        ObjectAttributes stamped = ObjectAttributes.ofDeleteMarker(Optional.of("stamp"));
        long point = stored.execute(Commands.putObject(bucket, key, 1, "e", stamped, content, WriteCondition.NONE))
                .version();
        stored.execute(Commands.deleteObject(bucket, key, WriteCondition.NONE));
        var restores = new RestoreAdministration(
                new MetadataReader(stored, KEEP), InstantSource.system(), readability(), false);
        var request = new HistoryRequest(
                history().name(),
                Optional.empty(),
                Optional.empty(),
                Optional.of(point),
                KeySelection.ALL,
                Optional.empty());

        assertThatThrownBy(() -> restores.restore(request, new RestoreAdministration.Options(false, false)))
                .hasMessageContaining("feature-level=");
    }

    private void createBucketBelowTheRules(Path directory) throws IOException {
        stored.close();
        stored = new StoredMetadata(directory);
        stored.upgradeTo(FeatureLevel.DESTINATION_RULES - 1);
        metadata = new BlockingMetadata(stored, Duration.ofMinutes(1));
        bucket = stored.execute(new Command.CreateBucket(new BucketName("photos")));
        stored.execute(new HistoryCommand.SetHistory(bucket, KEEP, Optional.empty(), false));
    }

    @Test
    void nothingExpiresAfterAMetadataRestoreUntilDeletionIsResumed() {
        appendKeys(1);
        stored.now = stored.now.plus(KEEP);
        stored.execute(new Command.ControlWorker(WorkerCursor.RECLAIM, Command.WorkerAction.PAUSE));
        assertThat(recordsAfterTrim()).isOne();

        stored.execute(new Command.ControlWorker(WorkerCursor.RECLAIM, Command.WorkerAction.RESUME));
        assertThat(recordsAfterTrim()).isZero();
    }

    @Test
    void historyExpiresOnRunningTime() throws IOException {
        appendKeys(1);
        stored.jump(KEEP.multipliedBy(100));
        assertThat(recordsAfterTrim()).isOne();

        stored.now = stored.now.plus(KEEP);
        appendKeys(2);
        assertThat(recordsAfterTrim()).isEqualTo(2);
    }

    @Test
    void disabledHistoryIsRemovedEvenAfterAMetadataRestore() {
        appendKeys(1);
        stored.execute(new Command.ControlWorker(WorkerCursor.RECLAIM, Command.WorkerAction.PAUSE));
        stored.execute(new HistoryCommand.SetHistory(bucket, Duration.ZERO, Optional.empty(), true));

        assertThat(recordsAfterTrim()).isZero();
    }

    /** Returns a worker to which every command seems slow, so that it uses its smallest batch size. */
    private Worker slowJobWorker() {
        return new HistoryJobWorker(
                metadata, readability(), () -> nanos += Duration.ofSeconds(1).toNanos());
    }

    private ReadabilityCheck readability() {
        return new ReadabilityCheck(
                metadata,
                chunks -> chunks.stream()
                        .collect(Collectors.toMap(
                                ChunkRecord::id, chunk -> Map.of(chunk.nodes().get(0), verdict))));
    }

    /** Starts to restore a deleted object whose data is on a data node. */
    private void startRestoreOfBlobs(int count) {
        NodeId node = stored.execute(new Command.AddNode(new UUID(9, 9), URI.create("http://127.0.0.1:9"), "zone", 1));
        long session = stored.execute(new Command.OpenSession(new UUID(8, 8), Optional.empty()));
        long point = 0;
        for (int i = 1; i <= count; i++) {
            BlobId blob = new BlobId(session, i);
            ChunkRecord chunk = new ChunkRecord(new ChunkId(blob, 0), 10, 1, List.of(node));
            point = stored.execute(Commands.putObject(
                            bucket,
                            ObjectKey.of("key" + i),
                            10,
                            "etag",
                            ObjectAttributes.NONE,
                            new Command.NewContent.Blob(blob, 1, List.of(chunk)),
                            WriteCondition.NONE))
                    .version();
        }
        for (int i = 1; i <= count; i++) {
            stored.execute(Commands.deleteObject(bucket, ObjectKey.of("key" + i), WriteCondition.NONE));
        }
        stored.execute(new HistoryCommand.StartRestore(bucket, point, KeySelection.ALL, false, EncryptionRules.BUCKET));
    }

    private long recordsAfterTrim() {
        new HistoryTrimWorker(metadata, () -> 0).step();
        return metadata.read(new HistoryQuery.GetHistory(bucket))
                .map(BucketHistory::records)
                .orElse(0L);
    }

    private void appendKeys(int count) {
        for (int i = 0; i < count; i++) {
            stored.execute(Commands.putObject(
                    bucket,
                    ObjectKey.of(LOGS.text() + nextKey++),
                    1,
                    "etag",
                    ObjectAttributes.NONE,
                    new Command.NewContent.Inline(new byte[1]),
                    WriteCondition.NONE));
        }
    }

    private BucketHistory history() {
        return metadata.read(new HistoryQuery.GetHistory(bucket)).orElseThrow();
    }

    @Test
    void onlyTheOperatorCancelsAPurge() {
        stored.execute(new HistoryCommand.PurgeKeys(bucket, LOGS));
        var restores = new RestoreAdministration(
                new MetadataReader(stored, KEEP), InstantSource.system(), readability(), false);
        HistoryRequest request = new HistoryRequest(
                history().name(),
                Optional.empty(),
                Optional.empty(),
                Optional.empty(),
                KeySelection.ALL,
                Optional.empty());

        assertThatThrownBy(() -> restores.cancel(request, false)).hasMessageContaining("cannot cancel a purge");
        assertThat(restores.cancel(request, true).state()).isEqualTo("canceled");
    }
}
