package flare.metadata.peer;

import static org.assertj.core.api.Assertions.assertThat;

import flare.metadata.Command;
import flare.metadata.Commands;
import flare.metadata.peer.ScriptedLog.Proposal;
import flare.model.BlobId;
import flare.model.BucketId;
import flare.model.ChunkId;
import flare.model.Fault;
import flare.model.NodeId;
import flare.model.ObjectAttributes;
import flare.model.ObjectKey;
import flare.model.WriteCondition;
import flare.model.layout.ChunkRecord;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.apache.pekko.actor.typed.ActorRef;
import org.junit.jupiter.api.Test;

/** Tests the limits on queued commands and on the size of a log entry. */
class EntryPackingTest extends MetadataActorFixture {

    /** Lower bound on the encoded size of one chunk in a command. */
    private static final int CHUNK_BYTES = 10;

    @Test
    void batchesCommandsThatArriveWhileEntriesAreInFlight() throws Exception {
        ActorRef<MetadataActor.Message> actor = actor(log);
        queue(actor, 1);
        queue(actor, 2);
        Proposal first = log.next();
        log.next();
        for (int i = 3; i <= 6; i++) {
            queue(actor, i);
        }
        log.expectNothing();

        first.commitAll();
        assertThat(log.next().sequences()).containsExactly(3L, 4L, 5L, 6L);
    }

    @Test
    void keepsTheOrderOfCommands() {
        ActorRef<MetadataActor.Message> actor = actor(log);
        List<Long> seen = new ArrayList<>();
        for (int i = 0; i < MAX_PENDING; i++) {
            queue(actor, i);
        }
        while (seen.size() < MAX_PENDING) {
            Proposal proposal = log.next();
            seen.addAll(proposal.sequences());
            proposal.commitAll();
        }
        assertThat(seen)
                .isEqualTo(LongStream.rangeClosed(1, MAX_PENDING).boxed().toList());
    }

    @Test
    void boundsAnEntryByCount() {
        ActorRef<MetadataActor.Message> actor = actor(log);
        for (int i = 0; i < 2 + MAX_COMMANDS + 1; i++) {
            queue(actor, i);
        }
        Proposal first = log.next();
        Proposal second = log.next();
        first.commitAll();
        assertThat(log.next().commands()).hasSize(MAX_COMMANDS);
        second.commitAll();
        assertThat(log.next().commands()).hasSize(1);
    }

    @Test
    void boundsAnEntryByBytesButAcceptsOneLargerCommand() {
        ActorRef<MetadataActor.Message> actor = actor(log);
        queue(actor, 1);
        queue(actor, 2);
        Proposal first = log.next();
        Proposal second = log.next();
        for (int i = 0; i < 3; i++) {
            send(actor, large(MAX_ENTRY_BYTES + 1));
        }
        first.commitAll();
        assertThat(log.next().commands()).hasSize(1);
        second.commitAll();
        assertThat(log.next().commands()).hasSize(1);
    }

    @Test
    void countsHeadersAndConditionsAgainstTheBoundOfAnEntry() {
        ActorRef<MetadataActor.Message> actor = actor(log);
        queue(actor, 1);
        queue(actor, 2);
        Proposal first = log.next();
        log.next();
        for (int i = 0; i < 4; i++) {
            send(actor, withHeaders(3 * MAX_ENTRY_BYTES / 8));
        }
        first.commitAll();
        assertThat(log.next().commands()).hasSize(2);
    }

    /** The log would reject it on every retry, and the commands in the same batch would never get an outcome. */
    @Test
    void rejectsACommandThatFitsNoEntryAndContinues() {
        ActorRef<MetadataActor.Message> actor = actor(log);
        CompletableFuture<Object> huge = tell(actor, large(5 << 20));
        assertThat(fault(huge)).isEqualTo(Fault.ENTITY_TOO_LARGE);
        queue(actor, 1);
        assertThat(log.next().sequences()).containsExactly(1L);
    }

    @Test
    void rejectsCommandsBeyondMaxPendingExceptSessionCommands() {
        ActorRef<MetadataActor.Message> actor = actor(log);
        for (int i = 0; i < MAX_PENDING; i++) {
            queue(actor, i);
        }
        assertThat(fault(submit(actor, MAX_PENDING))).isEqualTo(Fault.SLOW_DOWN);

        CompletableFuture<Object> renewal = tell(actor, new Command.RenewSession(SESSION, 1, 1, List.of()));
        for (int i = 0; i < 5; i++) {
            log.next().commitAll();
        }
        assertThat(renewal).succeedsWithin(Duration.ofSeconds(10));
        assertThat(submit(actor, 99)).isNotCompletedExceptionally();
    }

    private static Command<?> withHeaders(int chars) {
        return Commands.putObject(
                new BucketId(1),
                ObjectKey.of("key"),
                0,
                "etag",
                new ObjectAttributes(Optional.empty(), Map.of("cache-control", "x".repeat(chars)), Map.of()),
                new Command.NewContent.Inline(new byte[0]),
                WriteCondition.NONE);
    }

    /** Returns a command with enough chunks to have at least the given size. */
    private static Command<?> large(int bytes) {
        BlobId blob = new BlobId(1, 1);
        List<ChunkRecord> chunks = IntStream.rangeClosed(0, bytes / CHUNK_BYTES)
                .mapToObj(i -> new ChunkRecord(new ChunkId(blob, i), 1, -1, List.of(new NodeId(1))))
                .toList();
        return Commands.putObject(
                new BucketId(1),
                ObjectKey.of("key"),
                chunks.size(),
                "etag",
                ObjectAttributes.NONE,
                new Command.NewContent.Blob(blob, 1, chunks),
                WriteCondition.NONE);
    }
}
