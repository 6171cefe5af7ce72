package flare.metadata.state;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import flare.metadata.Command;
import flare.metadata.Commands;
import flare.metadata.FeatureLevel;
import flare.metadata.Query;
import flare.metadata.codec.Envelope;
import flare.metadata.codec.LogTime;
import flare.metadata.codec.Outcome;
import flare.metadata.state.ReplicatedState.Position;
import flare.model.BlobId;
import flare.model.BucketName;
import flare.model.ChunkId;
import flare.model.Fault;
import flare.model.WriteCondition;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.UUID;
import org.junit.jupiter.api.Test;

/** Tests which blobs a session may commit, how read marks delay deletion, and how sessions limit the feature level. */
final class SessionRulesTest extends ChunkRulesFixture {

    @Test
    void i7RejectsBlobBelowTheWriteMarkOrOfAnEndedOrUnknownSession() throws Exception {
        accept(new Command.RenewSession(session, 5, index, List.of()));
        reject(Fault.UNAVAILABLE, put(blob(4, NODE_1), 10));
        accept(put(blob(5, NODE_1), 10));
        accept(new Command.ExpireSession(session, TERM));
        reject(Fault.UNAVAILABLE, put(blob(6, NODE_1), 10));
        session = 9_999;
        reject(Fault.UNAVAILABLE, put(blob(6, NODE_1), 10));
    }

    /**
     * To cancel a command, a process submits a no-op with the same operation id. The first one applied decides the
     * outcome.
     */
    @Test
    void i4CanceledCommandHasNoEffectAfterItsOperationIdIsUsed() throws Exception {
        Envelope given = new Envelope(session, 1, 1, put(blob(1, NODE_1), 10));
        Outcome rejection = apply(given.with(Envelope.NO_EFFECT));
        assertThat(rejection)
                .isInstanceOfSatisfying(
                        Outcome.Rejected.class,
                        rejected -> assertThat(rejected.fault()).isEqualTo(Fault.CONFLICT));
        assertThat(apply(given)).isEqualTo(rejection);
        assertThat(accept(Commands.deleteObject(BUCKET, KEY, WriteCondition.NONE))
                        .removed())
                .isFalse();

        Envelope done = new Envelope(session, 2, 1, put(blob(2, NODE_1), 10));
        assertThat(apply(done)).isInstanceOf(Outcome.Accepted.class);
        assertThat(apply(done.with(Envelope.NO_EFFECT))).isInstanceOf(Outcome.Accepted.class);

        apply(new Envelope(session, 4, 4, new Command.CreateBucket(new BucketName("later"))));
        assertThat(apply(new Envelope(session, 3, 3, put(blob(3, NODE_1), 10)))).isInstanceOf(Outcome.Rejected.class);
    }

    @Test
    void i7AnAbandonedBlobIsNeverCommittedEvenAboveTheWriteMark() throws Exception {
        accept(new Command.RenewSession(session, 0, index, List.of(blob(3, NODE_1))));
        List<Command.FreedCopy> freed = freed(NODE_1);
        assertThat(freed).hasSize(1);
        accept(new Command.ClearFreed(freed));
        reject(Fault.UNAVAILABLE, put(blob(3, NODE_1), 10));
    }

    @Test
    void i13TheLowestReadMarkIsThatOfTheLiveSessions() throws Exception {
        long other = accept(new Command.OpenSession(new UUID(3, 2), Optional.empty()));
        accept(new Command.RenewSession(session, 0, other + 1, List.of()));
        assertThat(state.query(new Query.ListSessions()).lowestReadMark()).isEqualTo(other);
        accept(new Command.CloseSession(other));
        assertThat(state.query(new Query.ListSessions()).lowestReadMark()).isEqualTo(other + 1);
    }

    /** The coordinator reads the mark before the FREED rows. In between, a session may open and a copy may be freed. */
    @Test
    void i13WithoutASessionTheLowestReadMarkCoversOnlyWhatIsFreedAlready() throws Exception {
        BlobId blob = putBlob(1, NODE_1, NODE_2);
        accept(new Command.CloseSession(session));
        accept(new Command.DropCopy(new ChunkId(blob, 0), NODE_1, OptionalLong.empty()));
        long mark = state.query(new Query.ListSessions()).lowestReadMark();
        long reader = accept(new Command.OpenSession(new UUID(3, 2), Optional.empty()));
        state.query(new Query.OpenObject(BUCKET, KEY, Optional.empty(), Optional.empty(), reader));
        delete();
        accept(new Command.FreeBlob(blob, 10, TERM));
        assertThat(freed(NODE_1).get(0).index()).isLessThan(mark);
        assertThat(freed(NODE_2).get(0).index()).isGreaterThanOrEqualTo(mark);
    }

    @Test
    void i13RenewalsAreVisibleAfterTheLeadersClockWasSetBack() throws Exception {
        Command.RenewSession renewal = new Command.RenewSession(session, 0, 0, List.of());
        List<Instant> stamps = new ArrayList<>();
        for (long stampMillis : new long[] {90_000, 1_000, 2_000, 3_000}) {
            index++;
            state.apply(new Position(TERM, index), LogTime.of(stampMillis), List.of(new Envelope(0, 0, 0, renewal)));
            stamps.add(state.query(new Query.ListSessions()).live().get(0).lastRenewed());
        }
        assertThat(stamps).doesNotHaveDuplicates().isSorted();
    }

    @Test
    void theFeatureLevelRisesOnlyWhenEveryLiveSessionSupportsIt() throws Exception {
        int above = FeatureLevel.SUPPORTED + 1;
        accept(new Command.RaiseFeatureLevel(1));
        reject(Fault.CONFLICT, new Command.RaiseFeatureLevel(3));
        long older = accept(new Command.OpenSession(new UUID(3, 8), Optional.empty(), 1));
        reject(Fault.CONFLICT, new Command.RaiseFeatureLevel(2));
        accept(new Command.CloseSession(older));
        for (int level = 2; level < above; level++) {
            accept(new Command.RaiseFeatureLevel(level));
        }
        reject(Fault.CONFLICT, new Command.RaiseFeatureLevel(1));
        reject(Fault.CONFLICT, new Command.RaiseFeatureLevel(above));
        accept(new Command.CloseSession(session));
        reject(Fault.CONFLICT, new Command.RaiseFeatureLevel(above));
        accept(new Command.OpenSession(new UUID(3, 9), Optional.empty(), above));
        index++;
        Envelope raise = new Envelope(0, 0, 0, new Command.RaiseFeatureLevel(above));
        assertThatThrownBy(() -> state.apply(new Position(TERM, index), LogTime.of(1), List.of(raise)))
                .hasMessageContaining("Start a newer version on this node");
    }

    @Test
    void olderProcessRegisteredInTheSameEntryBlocksRaisingTheFeatureLevel() throws Exception {
        index++;
        List<Outcome> outcomes = state.apply(
                new Position(TERM, index),
                LogTime.of(1),
                List.of(
                        new Envelope(0, 0, 0, new Command.OpenSession(new UUID(3, 8), Optional.empty(), 1)),
                        new Envelope(0, 0, 0, new Command.RaiseFeatureLevel(2))));
        assertThat(outcomes.get(1)).isInstanceOf(Outcome.Rejected.class);
    }
}
