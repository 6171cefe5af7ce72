package flare.metadata.state;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import flare.metadata.Command;
import flare.metadata.Commands;
import flare.metadata.Query;
import flare.metadata.codec.Envelope;
import flare.metadata.codec.LogTime;
import flare.metadata.codec.Outcome;
import flare.metadata.state.ReplicatedState.Position;
import flare.model.BlobId;
import flare.model.BucketId;
import flare.model.BucketName;
import flare.model.ChunkId;
import flare.model.Fault;
import flare.model.FlareException;
import flare.model.ObjectAttributes;
import flare.model.ObjectInfo;
import flare.model.ObjectKey;
import flare.model.WriteCondition;
import flare.model.layout.ChunkRecord;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** Tests the rules that apply to every log entry, and the basic errors for objects and buckets. */
final class StateRulesTest extends ChunkRulesFixture {

    @Test
    void i4OperationAppliedTwiceReturnsTheFirstResult() throws Exception {
        Envelope put = new Envelope(session, 5, 3, put(new Command.NewContent.Inline(new byte[2]), 2));
        Outcome first = apply(put);
        assertThat(apply(put)).isEqualTo(first);
        apply(new Envelope(session, 6, 6, new Command.CreateBucket(new BucketName("another"))));
        assertThat(apply(put))
                .isInstanceOfSatisfying(
                        Outcome.Rejected.class, e -> assertThat(e.fault()).isEqualTo(Fault.CONFLICT));
        accept(new Command.CloseSession(session));
        assertThat(apply(new Envelope(session, 7, 6, put.command())))
                .isInstanceOfSatisfying(
                        Outcome.Rejected.class, e -> assertThat(e.fault()).isEqualTo(Fault.UNAVAILABLE));
    }

    @Test
    void i4RejectedCommandDoesNotAffectOthersAndTimeNeverGoesBack() throws Exception {
        index++;
        List<Outcome> outcomes = state.apply(
                new Position(TERM, index),
                LogTime.of(5_000),
                List.of(
                        new Envelope(0, 0, 0, put(new Command.NewContent.Inline(new byte[1]), 1)),
                        new Envelope(0, 0, 0, new Command.DeleteBucket(new BucketId(77))),
                        new Envelope(0, 0, 0, put(new Command.NewContent.Inline(new byte[2]), 2))));
        ObjectInfo one = (ObjectInfo) ((Outcome.Accepted) outcomes.get(0)).value();
        ObjectInfo two = (ObjectInfo) ((Outcome.Accepted) outcomes.get(2)).value();
        assertThat(outcomes.get(1)).isInstanceOf(Outcome.Rejected.class);
        assertThat(two.version()).isGreaterThan(one.version());
        index++;
        Outcome later = state.apply(
                        new Position(TERM, index),
                        LogTime.of(4_000),
                        List.of(new Envelope(0, 0, 0, put(new Command.NewContent.Inline(new byte[1]), 1))))
                .get(0);
        assertThat(((ObjectInfo) ((Outcome.Accepted) later).value())
                        .lastModified()
                        .toEpochMilli())
                .isEqualTo(5_000);
    }

    @Test
    void rejectsCoordinatorCommandsFromAnotherTerm() throws Exception {
        ChunkId chunk = new ChunkId(putBlob(1, NODE_1), 0);
        reject(Fault.CONFLICT, new Command.PlanCopy(chunk, NODE_2, TERM - 1));
        reject(Fault.CONFLICT, new Command.FreeBlob(chunk.blob(), 1, TERM + 1));
        reject(Fault.CONFLICT, new Command.FreeOrphans(NODE_1, List.of(), TERM - 1));
        reject(Fault.CONFLICT, new Command.ExpireSession(session, TERM - 1));
    }

    @Test
    void conditionsAreDecidedByTheCurrentVersion() throws Exception {
        reject(Fault.NO_SUCH_KEY, put(List.of("*"), List.of()));
        accept(put(List.of(), List.of("*")));
        reject(Fault.PRECONDITION_FAILED, put(List.of(), List.of("*")));
        reject(Fault.PRECONDITION_FAILED, put(List.of("other"), List.of()));
        reject(Fault.PRECONDITION_FAILED, put(List.of(), List.of("etag")));
        accept(put(List.of("other", "etag"), List.of("different")));
        reject(
                Fault.PRECONDITION_FAILED,
                Commands.deleteObject(BUCKET, KEY, new WriteCondition(List.of("other"), List.of())));
    }

    @Test
    void bucketsAreFoundByTheIdThatWasAuthorized() throws Exception {
        reject(Fault.BUCKET_ALREADY_OWNED, new Command.CreateBucket(new BucketName("object")));
        accept(put(List.of(), List.of()));
        reject(Fault.BUCKET_NOT_EMPTY, new Command.DeleteBucket(BUCKET));
        delete();
        accept(new Command.DeleteBucket(BUCKET));
        reject(Fault.NO_SUCH_BUCKET, new Command.DeleteBucket(BUCKET));
        BucketId newKeys = accept(new Command.CreateBucket(new BucketName("object")));
        assertThat(newKeys).isNotEqualTo(BUCKET);
        reject(Fault.NO_SUCH_BUCKET, put(List.of(), List.of()));
        reject(Fault.NO_SUCH_BUCKET, Commands.deleteObject(BUCKET, KEY, WriteCondition.NONE));
    }

    @Test
    void applyRejectsInvalidCommands() throws Exception {
        reject(Fault.INVALID_ARGUMENT, put(new Command.NewContent.Inline(new byte[3]), Long.MIN_VALUE));
        reject(Fault.INVALID_ARGUMENT, put(new Command.NewContent.Inline(new byte[3]), 4));
        reject(Fault.INVALID_ARGUMENT, put(new Command.NewContent.Inline(new byte[70_000]), 70_000));
        reject(Fault.INVALID_ARGUMENT, put(blob(1, NODE_1), 11));
        reject(Fault.INVALID_ARGUMENT, put(blob(1), 10));
        reject(Fault.INVALID_ARGUMENT, put(blob(1, NODE_1, NODE_1), 10));
        reject(Fault.INVALID_ARGUMENT, put(new Command.NewContent.Blob(new BlobId(session, 1), 1, List.of()), 0));
        ChunkRecord huge = new ChunkRecord(new ChunkId(new BlobId(session, 1), 0), Long.MAX_VALUE, 0, List.of(NODE_1));
        reject(
                Fault.INVALID_ARGUMENT,
                put(new Command.NewContent.Blob(new BlobId(session, 1), 1, List.of(huge)), Long.MAX_VALUE));
        reject(Fault.INVALID_ARGUMENT, new Command.RenewSession(session, -1, 0, List.of()));
        reject(Fault.INVALID_ARGUMENT, new Command.FreeBlob(new BlobId(session, 1), 0, TERM));
    }

    @Test
    void anEntryBelowThePositionChangesNothing() throws Exception {
        accept(put(List.of(), List.of()));
        Outcome again = state.apply(
                        new Position(TERM, index),
                        LogTime.of(1),
                        List.of(new Envelope(0, 0, 0, Commands.deleteObject(BUCKET, KEY, WriteCondition.NONE))))
                .get(0);
        assertThat(again).isInstanceOf(Outcome.Rejected.class);
        assertThat(state.query(new Query.StatObject(BUCKET, KEY)).key()).isEqualTo(KEY);
    }

    @Test
    void openingAnObjectNeedsALiveSessionAndAClosedStateIsUnavailable() throws Exception {
        accept(put(List.of(), List.of()));
        assertThat(state.query(new Query.OpenObject(BUCKET, KEY, Optional.empty(), Optional.empty(), session))
                        .appliedIndex())
                .isEqualTo(index);
        accept(new Command.CloseSession(session));
        fails(Fault.UNAVAILABLE, new Query.OpenObject(BUCKET, KEY, Optional.empty(), Optional.empty(), session));
        fails(Fault.NO_SUCH_KEY, new Query.StatObject(BUCKET, ObjectKey.of("none")));
        state.close();
        fails(Fault.UNAVAILABLE, new Query.StatObject(BUCKET, KEY));
    }

    private static Command.PutObject put(List<String> ifMatch, List<String> ifNoneMatch) {
        return Commands.putObject(
                BUCKET,
                KEY,
                0,
                "etag",
                ObjectAttributes.NONE,
                new Command.NewContent.Inline(new byte[0]),
                new WriteCondition(ifMatch, ifNoneMatch));
    }

    private void fails(Fault fault, Query<?> query) {
        assertThatThrownBy(() -> state.query(query))
                .isInstanceOfSatisfying(
                        FlareException.class,
                        rejected -> assertThat(rejected.fault()).isEqualTo(fault));
    }
}
