package flare.metadata.state;

import static org.assertj.core.api.Assertions.assertThat;

import flare.metadata.Command;
import flare.metadata.CopyStatus;
import flare.metadata.Query;
import flare.metadata.fsck.Restore;
import flare.metadata.state.ReplicatedState.Position;
import flare.model.BlobId;
import flare.model.ChunkId;
import flare.model.Fault;
import flare.model.layout.ChunkRecord;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.UUID;
import org.junit.jupiter.api.Test;

/** Tests how copies of chunks are created, dropped, freed and identified as orphans. */
final class CopyRulesTest extends ChunkRulesFixture {

    @Test
    void i2AReferenceCountNeverRisesFromZero() throws Exception {
        BlobId blob = putBlob(1, NODE_1);
        delete();
        reject(Fault.CONFLICT, put(blob(1, NODE_1), 10));
        reject(Fault.CONFLICT, new Command.PlanCopy(new ChunkId(blob, 0), NODE_2, TERM));
        assertThat(counts().deadBlobs()).isEqualTo(1);
    }

    @Test
    void i12UnusedCopiesOfACommittedBlobAreFreedButItsLocationsAreNot() throws Exception {
        BlobId blob = putBlob(1, NODE_1, NODE_2);
        ChunkId chunk = new ChunkId(blob, 0);
        accept(new Command.RenewSession(session, 2, index, List.of(blob(1, NODE_1, NODE_3))));
        assertThat(freed(NODE_1)).isEmpty();
        assertThat(freed(NODE_3)).extracting(Command.FreedCopy::chunk).containsExactly(chunk);
        reject(Fault.CONFLICT, new Command.PlanCopy(chunk, NODE_3, TERM));
        accept(new Command.ClearFreed(freed(NODE_3)));
        assertThat(chunks(blob).get(0).nodes()).containsExactly(NODE_1, NODE_2);

        accept(new Command.PlanCopy(chunk, NODE_3, TERM));
        accept(new Command.RenewSession(session, 2, index, List.of(blob(1, NODE_3))));
        assertThat(freed(NODE_3)).as("repair is using the copy").isEmpty();
    }

    @Test
    void i12PendingFreedAndLocatedAreMutuallyExclusive() throws Exception {
        BlobId blob = putBlob(1, NODE_1, NODE_2);
        ChunkId chunk = new ChunkId(blob, 0);
        reject(Fault.CONFLICT, new Command.PlanCopy(chunk, NODE_1, TERM));
        long pending = accept(new Command.PlanCopy(chunk, NODE_3, TERM));
        reject(Fault.CONFLICT, new Command.PlanCopy(chunk, NODE_3, TERM));
        reject(Fault.CONFLICT, new Command.CommitCopy(chunk, NODE_3, pending + 1));
        accept(new Command.AbandonCopy(chunk, NODE_3, pending));
        assertThat(freed(NODE_3).get(0).index()).isGreaterThan(pending);
        reject(Fault.CONFLICT, new Command.PlanCopy(chunk, NODE_3, TERM));
        reject(Fault.CONFLICT, new Command.CommitCopy(chunk, NODE_3, pending));
        accept(new Command.ClearFreed(freed(NODE_3)));
        long again = accept(new Command.PlanCopy(chunk, NODE_3, TERM));
        accept(new Command.CommitCopy(chunk, NODE_3, again));
        assertThat(chunks(blob).get(0).nodes()).containsExactly(NODE_1, NODE_2, NODE_3);
        assertThat(counts().repairs()).isZero();
    }

    @Test
    void i12FreedIsClearedOnlyWithItsOwnIndex() throws Exception {
        ChunkId chunk = new ChunkId(putBlob(1, NODE_1, NODE_2), 0);
        accept(new Command.DropCopy(chunk, NODE_2, OptionalLong.empty()));
        Command.FreedCopy row = freed(NODE_2).get(0);
        accept(new Command.ClearFreed(List.of(new Command.FreedCopy(NODE_2, chunk, row.index() - 1))));
        assertThat(freed(NODE_2)).containsExactly(row);
        assertThat(state.query(new Query.FindFreed(NODE_2, chunk))).contains(row);
        accept(new Command.ClearFreed(List.of(row)));
        assertThat(freed(NODE_2)).isEmpty();
        assertThat(state.query(new Query.FindFreed(NODE_2, chunk))).isEmpty();
    }

    @Test
    void i13ADeadBlobKeepsItsChunkListUntilItsLastFreedRowIsCleared() throws Exception {
        BlobId blob = putBlob(1, NODE_1, NODE_2);
        delete();
        assertThat(accept(new Command.FreeBlob(blob, 10, TERM))).isFalse();
        accept(new Command.ClearFreed(freed(NODE_1)));
        assertThat(chunks(blob)).hasSize(1);
        assertThat(chunks(blob).get(0).nodes())
                .as("the nodes that a pinned read continues on")
                .contains(NODE_2);
        accept(new Command.ClearFreed(freed(NODE_2)));
        assertThat(chunks(blob)).isEmpty();
        assertThat(counts()).isEqualTo(new Query.Counts(0, 0, 0, 0, 0, 0, 0));
    }

    @Test
    void i14CopyIsAnOrphanOnlyIfNoRecordCanEverReferToIt() throws Exception {
        ChunkId located = new ChunkId(putBlob(1, NODE_1), 0);
        ChunkId unknown = new ChunkId(new BlobId(session, 8), 0);
        ChunkId foreign = new ChunkId(new BlobId(77_777, 8), 0);
        assertThat(explain(located, unknown, foreign))
                .containsExactly(CopyStatus.LOCATED, CopyStatus.IN_FLIGHT, CopyStatus.UNKNOWN_SESSION);
        Command.FreeOrphans free = new Command.FreeOrphans(NODE_1, List.of(located, unknown, foreign), TERM);
        assertThat(accept(free)).isEmpty();
        accept(new Command.RenewSession(session, 9, index, List.of()));
        assertThat(accept(free)).extracting(Command.FreedCopy::chunk).containsExactly(unknown);
        assertThat(explain(unknown)).containsExactly(CopyStatus.FREED);
        accept(new Command.ExpireSession(session, TERM));
        ChunkId above = new ChunkId(new BlobId(session, 50), 0);
        assertThat(explain(above)).containsExactly(CopyStatus.ORPHAN);
    }

    @Test
    void i14SecondRestoreOfABackupEndsTheSessionsOfTheFirst() throws Exception {
        long ofEarlier = (1L << 48) + index + 1_000;
        Restore.Done restored = Restore.of(state, new UUID(1, 1), new Position(TERM, index + 2_000));
        assertThat(restored.epoch()).isEqualTo(1);
        ChunkId lost = new ChunkId(new BlobId(ofEarlier, 1), 0);
        ChunkId foreign = new ChunkId(new BlobId(ofEarlier + 2_000, 1), 0);
        assertThat(explain(lost, foreign)).containsExactly(CopyStatus.ORPHAN, CopyStatus.UNKNOWN_SESSION);
    }

    @Test
    void copyCreatedAfterTheCheckIsNotDropped() throws Exception {
        accept(new Command.RaiseFeatureLevel(2));
        ChunkId chunk = new ChunkId(putBlob(1, NODE_1, NODE_2, NODE_3), 0);
        OptionalLong checkedAt = OptionalLong.of(index);
        accept(new Command.DropCopy(chunk, NODE_2, checkedAt));
        accept(new Command.ClearFreed(freed(NODE_2)));
        long pending = accept(new Command.PlanCopy(chunk, NODE_2, TERM));
        accept(new Command.CommitCopy(chunk, NODE_2, pending));
        reject(Fault.CONFLICT, new Command.DropCopy(chunk, NODE_2, checkedAt));
        accept(new Command.DropCopy(chunk, NODE_2, OptionalLong.of(index)));
    }

    /** If two retirements each rely on the other's copy, only one takes effect, regardless of their order. */
    @Test
    void copyIsNotRetiredIfOneOfItsReplacementsIsGone() throws Exception {
        ChunkId chunk = new ChunkId(putBlob(1, NODE_1, NODE_2, NODE_3), 0);
        accept(new Command.RetireCopy(chunk, NODE_1, List.of(NODE_2, NODE_3), TERM));
        reject(Fault.CONFLICT, new Command.RetireCopy(chunk, NODE_3, List.of(NODE_1, NODE_2), TERM));
    }

    @Test
    void theLastCopyIsNeverDropped() throws Exception {
        ChunkId chunk = new ChunkId(putBlob(1, NODE_1, NODE_2), 0);
        reject(Fault.CONFLICT, new Command.DropCopy(chunk, NODE_3, OptionalLong.empty()));
        reject(Fault.CONFLICT, new Command.RetireCopy(chunk, NODE_1, List.of(), TERM + 1));
        accept(new Command.RetireCopy(chunk, NODE_1, List.of(NODE_2), TERM));
        reject(Fault.CONFLICT, new Command.RetireCopy(chunk, NODE_2, List.of(), TERM));
        reject(Fault.CONFLICT, new Command.DropCopy(chunk, NODE_2, OptionalLong.empty()));
        assertThat(state.query(new Query.ListRepairs(Optional.empty(), 10))
                        .get(0)
                        .chunk()
                        .nodes())
                .containsExactly(NODE_2);
    }

    private List<ChunkRecord> chunks(BlobId blob) {
        return state.query(new Query.ListChunks(blob, 0, 100));
    }

    private List<CopyStatus> explain(ChunkId... chunks) {
        return state.query(new Query.ExplainCopies(NODE_1, new ArrayList<>(List.of(chunks))));
    }

    private Query.Counts counts() {
        return state.query(new Query.GetCounts());
    }
}
