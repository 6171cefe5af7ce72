package flare.metadata.peer;

import flare.metadata.Unavailable;
import flare.metadata.codec.CommandSpec.Trait;
import flare.metadata.codec.CommandSpecs;
import flare.metadata.codec.EncodedEnvelope;
import flare.metadata.codec.Envelope;
import flare.metadata.peer.MetadataActor.Submit;
import flare.model.Fault;
import flare.model.FlareException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * Holds the commands that have no outcome yet, either waiting in arrival order or packed into batches. Each batch
 * becomes one log entry. Packing assigns an operation id, which the command keeps across retries. Does no I/O.
 */
final class CommandQueue {

    record Pending(EncodedEnvelope written, Submit submit) {

        Envelope envelope() {
            return written.envelope();
        }

        /**
         * Returns the command to propose on a retry. A timed-out command is replaced by a no-op with the same operation
         * id. If the original was applied, the no-op returns its outcome. Otherwise the no-op keeps it from being
         * applied later.
         */
        private Pending current(long nowNanos) {
            return envelope().session() == 0 || !submit.isTimedOut(nowNanos)
                    ? this
                    : new Pending(written.withoutEffect(), submit);
        }
    }

    record Batch(long number, List<Pending> commands) {

        Batch current(long nowNanos) {
            return new Batch(
                    number,
                    commands.stream().map(command -> command.current(nowNanos)).toList());
        }
    }

    record Rejection(Submit submit, FlareException reason) {}

    /** The result of packing. The batch is empty if no waiting command could be packed. */
    record Packed(Batch batch, List<Rejection> rejected) {}

    private final long maxEntryBytes;
    private final ArrayDeque<Submit> waiting = new ArrayDeque<>();
    private final TreeMap<Long, Batch> inFlight = new TreeMap<>();
    private int size;
    private long nextBatch;
    private long numberedSession;
    private long nextSequence;

    /** Creates a queue whose batches hold up to {@code maxEntryBytes}. A batch with one command may be larger. */
    CommandQueue(long maxEntryBytes) {
        this.maxEntryBytes = maxEntryBytes;
    }

    /** Returns the number of unfinished commands, both those already in a batch and those still queued. */
    int size() {
        return size;
    }

    /** Returns the number of commands that are not in a batch yet. */
    int unpacked() {
        return waiting.size();
    }

    void add(Submit submit) {
        waiting.add(submit);
        size++;
    }

    /** Packs the next batch of at most {@code maxCommands} commands. {@code session} is 0 if there is no live session. */
    Packed pack(int maxCommands, long session, long nowNanos) {
        if (session != 0 && session != numberedSession) {
            numberedSession = session;
            nextSequence = 1;
        }
        long lowestUnanswered = lowestUnanswered(session);
        List<Pending> commands = new ArrayList<>();
        List<Rejection> rejected = new ArrayList<>();
        long bytes = 0;
        while (!waiting.isEmpty() && commands.size() < maxCommands) {
            Submit next = waiting.element();
            boolean needsSession = !is(next, Trait.WITHOUT_SESSION);
            if (next.isTimedOut(nowNanos)) {
                rejected.add(new Rejection(waiting.remove(), timedOut()));
            } else if (needsSession && session == 0) {
                rejected.add(new Rejection(
                        waiting.remove(), Unavailable.because("This process has no live metadata session")));
            } else if (fits(next, commands, bytes)) {
                Envelope envelope = needsSession
                        ? new Envelope(session, nextSequence++, lowestUnanswered, next.command())
                        : new Envelope(0, 0, 0, next.command());
                commands.add(new Pending(new EncodedEnvelope(envelope, next.bytes()), waiting.remove()));
                bytes += next.bytes().size();
            } else {
                break;
            }
        }
        size -= rejected.size();
        Batch batch = new Batch(nextBatch, List.copyOf(commands));
        if (!commands.isEmpty()) {
            inFlight.put(nextBatch++, batch);
        }
        return new Packed(batch, rejected);
    }

    private boolean fits(Submit next, List<Pending> commands, long bytes) {
        return commands.isEmpty()
                || (bytes + next.bytes().size() <= maxEntryBytes
                        && !is(next, Trait.ALONE)
                        && !is(commands.get(0).submit, Trait.ALONE));
    }

    private static boolean is(Submit submit, Trait trait) {
        return CommandSpecs.of(submit.command()).is(trait);
    }

    /** Returns the session's lowest sequence number without an outcome. Batches are stored in sequence order. */
    private long lowestUnanswered(long session) {
        return inFlight.values().stream()
                .flatMap(batch -> batch.commands.stream())
                .map(Pending::envelope)
                .filter(envelope -> envelope.session() == session)
                .mapToLong(Envelope::sequence)
                .findFirst()
                .orElse(nextSequence);
    }

    /** Removes a batch whose outcomes have arrived. */
    void settle(Batch batch) {
        inFlight.remove(batch.number);
        size -= batch.commands.size();
    }

    Stream<Submit> all() {
        return Stream.concat(
                inFlight.values().stream()
                        .flatMap(batch -> batch.commands.stream())
                        .map(Pending::submit),
                waiting.stream());
    }

    static FlareException timedOut() {
        return new FlareException(
                Fault.SLOW_DOWN, "The command timed out waiting for the Raft log and was not applied");
    }
}
