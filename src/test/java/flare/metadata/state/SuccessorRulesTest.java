package flare.metadata.state;

import static org.assertj.core.api.Assertions.assertThat;

import flare.metadata.CodedBlobs;
import flare.metadata.Command;
import flare.metadata.Commands;
import flare.metadata.FeatureLevel;
import flare.metadata.FsckRepair;
import flare.metadata.Query;
import flare.metadata.WorkerCursor;
import flare.metadata.fsck.Fsck;
import flare.metadata.rows.Family;
import flare.metadata.rows.Keys;
import flare.model.BlobId;
import flare.model.Fault;
import flare.model.ObjectInfo;
import flare.model.ObjectKey;
import flare.model.WriteCondition;
import flare.model.layout.Coding;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** The state machine's part of invariant E7. */
class SuccessorRulesTest extends StripeRulesFixture {

    private static final ObjectKey COPY = ObjectKey.of("copy");

    @Test
    void successorOutlivesTheVersionsThatSwitchedFirst() throws Exception {
        long first = storeAndAddSuccessor();
        Command.CopySource source = new Command.CopySource(BUCKET, KEY, Optional.empty(), first);
        ObjectInfo copy = accept(Commands.copyObject(
                source,
                BUCKET,
                COPY,
                Optional.empty(),
                Optional.empty(),
                Optional.empty(),
                Optional.empty(),
                Optional.empty(),
                WriteCondition.NONE));
        assertThat(replace(first)).isOne();
        accept(Commands.deleteObject(BUCKET, KEY, WriteCondition.NONE));
        assertThat(deadBlobs()).isEmpty();
        assertThat(Fsck.run(state, 1).first()).isEmpty();

        assertThat(replace(first)).isZero();
        assertThat(replace(copy.version())).isOne();
        assertThat(state.query(new Query.StatObject(BUCKET, COPY))).isEqualTo(copy);
        assertThat(deadBlobs()).containsExactly(blobId());
        accept(new Command.FreeBlob(blobId(), 100, TERM));
        assertThat(deadBlobs()).isEmpty();
        accept(Commands.deleteObject(BUCKET, COPY, WriteCondition.NONE));
        assertThat(deadBlobs()).containsExactly(successorId());
        assertThat(Fsck.run(state, 1).first()).isEmpty();
    }

    @Test
    void unusedSuccessorIsFreedAfterItsPredecessor() throws Exception {
        storeAndAddSuccessor();
        accept(Commands.deleteObject(BUCKET, KEY, WriteCondition.NONE));
        accept(new Command.FreeBlob(blobId(), 1, TERM));
        accept(new Command.FreeBlob(blobId(), 100, TERM));

        assertThat(deadBlobs()).containsExactly(successorId());
    }

    @Test
    void rejectsASuccessorThatIsIncompleteOrUnwanted() throws Exception {
        store();
        reject(Fault.CONFLICT, add(SIZE, -1));
        accept(new Command.RaiseFeatureLevel(FeatureLevel.RECODING));
        reject(Fault.INVALID_ARGUMENT, add(SIZE, 3));
        reject(Fault.INVALID_ARGUMENT, add(SIZE - 1, -1));
        reject(Fault.CONFLICT, new Command.AddSuccessor(blobId(), add(SIZE, -1).successor(), TERM - 1, false));
        accept(new Command.ControlWorker(WorkerCursor.RECODE, Command.WorkerAction.PAUSE));
        reject(Fault.CONFLICT, add(SIZE, -1));
        accept(new Command.ControlWorker(WorkerCursor.RECODE, Command.WorkerAction.START));
        accept(add(SIZE, -1));
    }

    @Test
    void repairUnlinksASuccessorWhoseRowIsLost() throws Exception {
        long version = storeAndAddSuccessor();
        state.change(state.applied(), entry -> entry.batch().delete(Family.BLOB, Keys.blob(successorId())));
        assertThat(Fsck.run(state, 10).first()).anyMatch(problem -> problem.contains("successor"));

        Fsck.repair(state, FsckRepair.KEEP_REFERENCES, 10, 100);

        assertThat(replace(version)).isZero();
    }

    private long storeAndAddSuccessor() throws Exception {
        raiseLevel(FeatureLevel.RECODING);
        accept(new Command.CountSpace(1000, TERM));
        long version = accept(put(blob())).version();
        accept(add(SIZE, -1));
        return version;
    }

    private Command.AddSuccessor add(long size, int missingOrdinal) {
        return new Command.AddSuccessor(
                blobId(),
                CodedBlobs.of(
                        successorId(),
                        new Coding(3, 2),
                        size,
                        SHARD_LENGTH,
                        ordinal -> ordinal == missingOrdinal ? List.of() : List.of(holder(ordinal))),
                TERM,
                false);
    }

    private long replace(long version) throws Exception {
        return accept(new Command.ReplaceBlobs(version, List.of(blobId()), TERM));
    }

    private BlobId successorId() {
        return new BlobId(session, 1);
    }

    private List<BlobId> deadBlobs() {
        return state.query(new Query.ListDeadBlobs(10));
    }
}
