package flare.metadata.state;

import static org.assertj.core.api.Assertions.assertThat;

import flare.metadata.Command;
import flare.metadata.FsckRepair;
import flare.metadata.HistoryCommand;
import flare.metadata.Query;
import flare.metadata.Referent;
import flare.metadata.fsck.ChunkUsers;
import flare.metadata.fsck.Fsck;
import flare.metadata.rows.EntryBatch;
import flare.metadata.rows.Family;
import flare.metadata.rows.HistoryKeys;
import flare.metadata.rows.Keys;
import flare.model.BlobId;
import flare.model.ChunkId;
import flare.model.NodeId;
import flare.model.history.BucketHistory;
import flare.model.history.EncryptionRules;
import flare.model.history.KeySelection;
import flare.model.layout.ChunkRecord;
import java.io.IOException;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Tests that fsck finds and repairs damaged history rows, and names a history that uses a chunk. */
class HistoryFsckTest extends HistoryFixture {

    private static final long ID = BUCKET.value();

    /** The point and version number of an object that record 0 has created, and whose content record 1 owns. */
    private long point;

    @BeforeEach
    void writeAndDelete() throws Exception {
        point = write("key", 5);
        remove("key");
        assertThat(problems()).isEmpty();
    }

    @Test
    void repairsTheIndexTheTotalsAndTheFlag() throws Exception {
        BucketHistory before = history();

        repair(
                "is missing from the index",
                batch -> batch.delete(Family.HISTORY, HistoryKeys.index(ID, KEY.bytes(), 1)));
        repair(
                "an index row does not match",
                batch -> batch.put(Family.HISTORY, HistoryKeys.index(ID, bytes("other"), 1), NONE));
        repair(
                "bytes of the history",
                batch -> Objects.requireNonNull(batch.history(ID)).setBytes(77));
        repair(
                "does not record its history",
                batch -> Objects.requireNonNull(batch.bucket(BUCKET)).setRecorded(false));

        assertThat(problems()).isEmpty();
        assertThat(history()).isEqualTo(before);
        assertThat(run(fork(point, FORK)).totals().recovered()).isOne();
    }

    @Test
    void replacesAMissingRecordSoThatTrimmingContinues() throws Exception {
        repair(
                "record 0 of the history of bucket object is missing",
                batch -> batch.delete(Family.HISTORY, HistoryKeys.record(ID, 0)));

        assertThat(problems()).isEmpty();
        assertThat(run(fork(point, FORK)).totals().recovered()).isOne();
        pass(KEEP);
        assertThat(trim()).isEqualTo(2);
    }

    @Test
    void reportsLostContentUntilItsRecordExpires() throws Exception {
        repair("has no content", batch -> batch.delete(Family.EXTENTS, Keys.number(point)));

        assertThat(problems()).anyMatch(problem -> problem.contains("has no content"));
        pass(KEEP);
        assertThat(trim()).isEqualTo(2);
        assertThat(problems()).isEmpty();
    }

    @Test
    void forgetsAMissingJobSoThatAnotherCanStart() throws Exception {
        long job =
                accept(new HistoryCommand.StartRestore(BUCKET, point, KeySelection.ALL, false, EncryptionRules.BUCKET));

        repair("the running job", batch -> batch.delete(Family.HISTORY, HistoryKeys.job(ID, job)));

        assertThat(problems()).isEmpty();
        assertThat(restore(point).totals().recovered()).isOne();
    }

    @Test
    void opensAForkWhoseJobIsLostSoThatItCanBeDeleted() throws Exception {
        long job = accept(fork(point, FORK));
        assertThat(problems()).isEmpty();
        repair("the running job", batch -> batch.delete(Family.HISTORY, HistoryKeys.job(ID, job)));

        accept(new Command.DeleteBucket(state.query(new Query.FindBucket(FORK)).orElseThrow()));
        assertThat(run(fork(point, FORK)).totals().recovered()).isOne();
    }

    @Test
    void bucketWhoseHistoryIsLostAcceptsWritesAndANewHistory() throws Exception {
        repair("records changes, but has no history", batch -> batch.removeHistory(ID));

        assertThat(problems()).noneMatch(problem -> problem.contains("history"));
        write("key", 1);
        accept(new HistoryCommand.SetHistory(BUCKET, KEEP, Optional.empty(), false));
        assertThat(run(fork(write("other", 2), FORK)).totals().bytes()).isEqualTo(3);
    }

    @Test
    void namesTheHistoryOfADeletedBucketAsTheUserOfAChunk() throws Exception {
        ChunkId chunk = new ChunkId(new BlobId(session, 1), 0);
        accept(ChunkRulesFixture.put(
                new Command.NewContent.Blob(
                        chunk.blob(), 1, List.of(new ChunkRecord(chunk, 10, 7, List.of(new NodeId(1))))),
                10));
        remove("key");
        accept(new Command.DeleteBucket(BUCKET));

        List<Referent> users = state.read(rows -> new ChunkUsers(rows, 10).of(Set.of(chunk)));

        assertThat(users)
                .singleElement()
                .isInstanceOf(Referent.InHistory.class)
                .returns(NAME, Referent::bucket)
                .returns(KEY, Referent::key);
    }

    private void repair(String expectedProblem, Consumer<EntryBatch> damage) throws IOException {
        state.change(state.applied(), entry -> damage.accept(entry.batch()));
        assertThat(problems()).anyMatch(problem -> problem.contains(expectedProblem));
        Fsck.repair(state, FsckRepair.ALL, 100, 100);
    }

    private List<String> problems() {
        return Fsck.run(state, 100).first();
    }
}
