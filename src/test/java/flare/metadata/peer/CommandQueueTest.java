package flare.metadata.peer;

import static org.assertj.core.api.Assertions.assertThat;

import flare.metadata.Command;
import flare.metadata.codec.CommandBytes;
import flare.metadata.codec.Envelope;
import flare.metadata.peer.CommandQueue.Batch;
import flare.metadata.peer.CommandQueue.Packed;
import flare.metadata.peer.CommandQueue.Pending;
import flare.metadata.peer.MetadataActor.Submit;
import flare.model.Fault;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class CommandQueueTest {

    private static final long SESSION = 7;
    private static final int MOST = 5;
    private static final long NOW = 1_000;

    private final CommandQueue queue =
            new CommandQueue(3 * CommandBytes.of(bucket(1)).size());

    @Test
    void packsInOrderAsManyAsFit() {
        List<Submit> added = List.of(add(bucket(1)), add(bucket(2)), add(bucket(3)), add(bucket(4)));
        assertThat(submits(pack(SESSION))).isEqualTo(added.subList(0, 3));
        assertThat(submits(pack(SESSION))).isEqualTo(added.subList(3, 4));
        assertThat(pack(SESSION).commands()).isEmpty();
    }

    @Test
    void packsNoMoreThanTheGivenLimit() {
        add(bucket(1));
        add(bucket(2));
        assertThat(queue.pack(1, SESSION, NOW).batch().commands()).hasSize(1);
    }

    @Test
    void packsACommandWithTheAloneTraitByItself() {
        Submit before = add(bucket(1));
        Submit alone = add(new Command.RaiseFeatureLevel(2));
        Submit behind = add(bucket(2));
        assertThat(submits(pack(SESSION))).containsExactly(before);
        assertThat(submits(pack(SESSION))).containsExactly(alone);
        assertThat(submits(pack(SESSION))).containsExactly(behind);
    }

    @Test
    void numbersSessionCommandsAndReportsTheLowestPendingSequence() {
        add(bucket(1));
        Batch first = pack(SESSION);
        add(bucket(2));
        add(new Command.CloseSession(3));
        add(bucket(3));
        assertThat(envelopes(pack(SESSION)))
                .containsExactly(
                        new Envelope(SESSION, 2, 1, bucket(2)),
                        new Envelope(0, 0, 0, new Command.CloseSession(3)),
                        new Envelope(SESSION, 3, 1, bucket(3)));
        queue.settle(first);
        add(bucket(4));
        assertThat(envelopes(pack(SESSION))).containsExactly(new Envelope(SESSION, 4, 2, bucket(4)));
        add(bucket(5));
        assertThat(envelopes(pack(SESSION + 1))).containsExactly(new Envelope(SESSION + 1, 1, 1, bucket(5)));
    }

    @Test
    void rejectsSessionCommandsWithoutASession() {
        Submit refused = add(bucket(1));
        Submit opening = add(new Command.OpenSession(new UUID(1, 2), Optional.empty()));
        Packed packed = queue.pack(MOST, 0, NOW);
        assertThat(submits(packed.batch())).containsExactly(opening);
        assertThat(packed.rejected()).hasSize(1);
        assertThat(packed.rejected().get(0).submit()).isEqualTo(refused);
        assertThat(packed.rejected().get(0).reason().fault()).isEqualTo(Fault.UNAVAILABLE);
        assertThat(queue.size()).isEqualTo(1);
    }

    @Test
    void rejectsTimedOutCommandsWithoutCountingTheirBytes() {
        for (int i = 0; i < 4; i++) {
            add(bucket(i), NOW - 1);
        }
        Submit inTime = add(bucket(5), NOW);
        Packed packed = queue.pack(MOST, SESSION, NOW);
        assertThat(packed.rejected())
                .hasSize(4)
                .allSatisfy(refusal -> assertThat(refusal.reason().fault()).isEqualTo(Fault.SLOW_DOWN));
        assertThat(submits(packed.batch())).containsExactly(inTime);
        assertThat(envelopes(packed.batch())).containsExactly(new Envelope(SESSION, 1, 1, bucket(5)));
    }

    @Test
    void replacesAProposedCommandThatTimedOutWithANoOpOfTheSameId() {
        add(bucket(1), NOW);
        add(bucket(2), NOW + 9);
        Batch batch = pack(SESSION);
        assertThat(batch.current(NOW)).isEqualTo(batch);
        assertThat(envelopes(batch.current(NOW + 1)))
                .containsExactly(
                        new Envelope(SESSION, 1, 1, Envelope.NO_EFFECT), new Envelope(SESSION, 2, 1, bucket(2)));
    }

    @Test
    void listsAllCommandsWithoutAnOutcome() {
        Submit answered = add(bucket(1));
        queue.settle(pack(SESSION));
        Submit proposed = add(bucket(2));
        pack(SESSION);
        Submit waiting = add(bucket(3));
        assertThat(queue.all()).containsExactly(proposed, waiting).doesNotContain(answered);
        assertThat(queue.size()).isEqualTo(2);
    }

    private Batch pack(long session) {
        Packed packed = queue.pack(MOST, session, NOW);
        assertThat(packed.rejected()).isEmpty();
        return packed.batch();
    }

    private Submit add(Command<?> command) {
        return add(command, Long.MAX_VALUE / 2);
    }

    private Submit add(Command<?> command, long lastProposalNanos) {
        Submit submit = new Submit(command, CommandBytes.of(command), lastProposalNanos, new CompletableFuture<>());
        queue.add(submit);
        return submit;
    }

    private static Command<?> bucket(int number) {
        return new Command.CreateBucket(LedgerState.name(number));
    }

    private static List<Submit> submits(Batch batch) {
        return batch.commands().stream().map(Pending::submit).toList();
    }

    private static List<Envelope> envelopes(Batch batch) {
        return batch.commands().stream().map(Pending::envelope).toList();
    }
}
