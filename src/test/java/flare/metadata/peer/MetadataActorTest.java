package flare.metadata.peer;

import static org.assertj.core.api.Assertions.assertThat;

import flare.metadata.Command;
import flare.metadata.Unavailable;
import flare.metadata.codec.EncodedEnvelope;
import flare.metadata.codec.Envelope;
import flare.metadata.codec.LogTime;
import flare.metadata.codec.Outcome;
import flare.metadata.peer.ScriptedLog.Proposal;
import flare.metadata.raft.CommandLog;
import flare.metadata.state.ReplicatedState.Position;
import flare.model.BucketId;
import flare.model.Fault;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.stream.IntStream;
import org.apache.pekko.actor.typed.ActorRef;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Checks that each command gets its outcome or an error, however often its entry is proposed. */
class MetadataActorTest extends MetadataActorFixture {

    @Test
    void retriesWithTheSameOperationIdsUntilThereIsAnOutcome() {
        ActorRef<MetadataActor.Message> actor = actor(log);
        CompletableFuture<Object> result = submit(actor, 1);
        Proposal first = log.next();
        for (int attempt = 0; attempt < 3; attempt++) {
            first.loseAnswer();
            Proposal again = log.next();
            assertThat(again.commands()).isEqualTo(first.commands());
            first = again;
        }
        assertThat(result).isNotDone();
        first.commit(new Outcome.Accepted(new BucketId(5)));
        assertThat(result).succeedsWithin(Duration.ofSeconds(10)).isEqualTo(new BucketId(5));
    }

    @Test
    void asksForTheOutcomeOfATimedOutCommandInsteadOfProposingItAgain() throws Exception {
        ActorRef<MetadataActor.Message> actor = actor(log);
        for (Outcome outcome : List.of(
                new Outcome.Accepted(new BucketId(5)), new Outcome.Rejected(Fault.CONFLICT, "no copy is pending"))) {
            CompletableFuture<Object> result =
                    tell(actor, new Command.CreateBucket(LedgerState.name(1)), Duration.ofSeconds(4));
            Proposal first = log.next();
            // A command may be proposed only in the first half of its time.
            Thread.sleep(2_100);
            first.loseAnswer();
            Proposal again = log.next();
            assertThat(again.commands()).containsExactly(first.commands().get(0).with(Envelope.NO_EFFECT));
            again.commit(outcome);
            if (outcome instanceof Outcome.Accepted accepted) {
                assertThat(result).succeedsWithin(Duration.ofSeconds(10)).isEqualTo(accepted.value());
            } else {
                assertThat(fault(result)).isEqualTo(Fault.SLOW_DOWN);
            }
        }
    }

    @Test
    void neverProposesACommandThatTimedOutInTheQueue() throws Exception {
        ActorRef<MetadataActor.Message> actor = actor(log);
        queue(actor, 1);
        queue(actor, 2);
        Proposal first = log.next();
        log.next();
        CompletableFuture<Object> result =
                tell(actor, new Command.CreateBucket(LedgerState.name(3)), Duration.ofMillis(50));
        queue(actor, 4);
        Thread.sleep(50);
        first.commitAll();
        assertThat(log.next().sequences()).containsExactly(3L);
        assertThat(fault(result)).isEqualTo(Fault.SLOW_DOWN);
    }

    @Test
    void reportsTheLowestPendingSequence() {
        ActorRef<MetadataActor.Message> actor = actor(log);
        queue(actor, 1);
        queue(actor, 2);
        Proposal first = log.next();
        Proposal second = log.next();
        assertThat(second.commands().get(0).lowestUnanswered()).isEqualTo(1);
        queue(actor, 3);
        first.commitAll();
        Proposal third = log.next();
        assertThat(third.commands().get(0).lowestUnanswered()).isEqualTo(2);
        second.commitAll();
        third.commitAll();
        queue(actor, 4);
        assertThat(log.next().commands().get(0).sequence()).isEqualTo(4);
    }

    @Test
    void proposesASecondEntryOnlyWhenEnoughCommandsAreWaiting() throws InterruptedException {
        ActorRef<MetadataActor.Message> actor = actor(log, 3);
        IntStream.rangeClosed(1, 3).forEach(number -> queue(actor, number));
        Proposal first = log.next();
        log.expectNothing();

        queue(actor, 4);
        Proposal second = log.next();
        assertThat(second.sequences()).containsExactly(2L, 3L, 4L);

        queue(actor, 5);
        first.loseAnswer();
        Proposal retried = log.next();
        assertThat(retried.sequences()).containsExactly(1L);
        retried.commitAll();
        log.expectNothing();
        second.commitAll();
        assertThat(log.next().sequences()).containsExactly(5L);
    }

    @Test
    void restartsSequencesInANewSession() {
        ActorRef<MetadataActor.Message> actor = actor(log);
        queue(actor, 1);
        log.next().commitAll();
        session.set(8);
        queue(actor, 2);
        assertThat(log.next().commands())
                .containsExactly(new Envelope(8, 1, 1, new Command.CreateBucket(LedgerState.name(2))));
    }

    @Test
    void rejectsSessionCommandsWithoutASession() {
        ActorRef<MetadataActor.Message> actor = actor(log);
        session.set(0);
        assertThat(fault(submit(actor, 1))).isEqualTo(Fault.UNAVAILABLE);

        send(actor, new Command.OpenSession(UUID.randomUUID(), Optional.empty()));
        assertThat(log.next().commands().get(0).session()).isZero();
    }

    @Test
    void givesEachCommandItsOutcome() {
        ActorRef<MetadataActor.Message> actor = actor(log);
        queue(actor, 1);
        queue(actor, 2);
        Proposal first = log.next();
        CompletableFuture<Object> accepted = submit(actor, 3);
        CompletableFuture<Object> refused = submit(actor, 4);
        first.commitAll();
        log.next().commitAll();
        log.next()
                .commit(
                        new Outcome.Accepted(new BucketId(3)),
                        new Outcome.Rejected(Fault.BUCKET_ALREADY_EXISTS, "there is one"));
        assertThat(accepted).succeedsWithin(Duration.ofSeconds(10)).isEqualTo(new BucketId(3));
        assertThat(fault(refused)).isEqualTo(Fault.BUCKET_ALREADY_EXISTS);
    }

    /** Reads wait while an entry is applied, which is slow if each command deletes thousands of parts. */
    @Test
    void packsFewerCommandsWhenTheyAreExpensive() {
        log.nanosACommand = Duration.ofMillis(25).toNanos();
        ActorRef<MetadataActor.Message> actor = actor(log);
        List<CompletableFuture<Object>> submitted = IntStream.range(0, MAX_PENDING)
                .mapToObj(number -> submit(actor, number))
                .toList();
        for (int seen = 0; seen < submitted.size(); ) {
            Proposal proposal = log.next();
            assertThat(proposal.commands()).hasSizeLessThanOrEqualTo(10);
            seen += proposal.commands().size();
            proposal.commitAll();
        }
    }

    @Test
    void failsPendingCommandsWhenStopped() {
        ActorRef<MetadataActor.Message> actor = actor(log);
        List<CompletableFuture<Object>> results =
                IntStream.range(0, 5).mapToObj(i -> submit(actor, i)).toList();
        actor.tell(new MetadataActor.Stop());
        results.forEach(result -> assertThat(fault(result)).isEqualTo(Fault.UNAVAILABLE));
    }

    /** Each response is lost once after the command was applied, as when a leader dies between commit and reply. */
    @Test
    void aRetriedCommandTakesEffectOnce(@TempDir Path directory) throws Exception {
        LedgerState state = LedgerState.open(directory);
        state.apply(
                new Position(1, SESSION),
                LogTime.of(0),
                List.of(new Envelope(0, 0, 0, new Command.OpenSession(UUID.randomUUID(), Optional.empty()))));
        ActorRef<MetadataActor.Message> actor = actor(new ForgetfulLog(state));
        List<CompletableFuture<Object>> results =
                IntStream.range(0, MAX_PENDING).mapToObj(i -> submit(actor, i)).toList();
        for (CompletableFuture<Object> result : results) {
            assertThat(result).succeedsWithin(Duration.ofSeconds(20));
        }
        assertThat(state.ledger()).hasSize(MAX_PENDING).doesNotHaveDuplicates();
        state.close();
    }

    private static final class ForgetfulLog implements CommandLog {
        private final LedgerState state;
        private int attempts;

        private ForgetfulLog(LedgerState state) {
            this.state = state;
        }

        @Override
        public synchronized CompletionStage<Committed> propose(List<EncodedEnvelope> commands) {
            Position next = new Position(1, state.applied().index() + 1);
            try {
                List<Outcome> outcomes = state.apply(
                        next,
                        LogTime.of(0),
                        commands.stream().map(EncodedEnvelope::envelope).toList());
                return attempts++ % 2 == 0
                        ? CompletableFuture.failedFuture(Unavailable.because("the leader is gone"))
                        : CompletableFuture.completedFuture(new Committed(next.index(), outcomes));
            } catch (IOException e) {
                throw new AssertionError(e);
            }
        }

        @Override
        public long nanosPerCommand() {
            return 0;
        }
    }
}
