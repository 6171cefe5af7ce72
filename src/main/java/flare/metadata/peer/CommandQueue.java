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
 * The commands that have no outcome yet: those that wait, in the order they came, and those that were packed into batches, each of
 * which becomes a log entry. Packing gives a command its operation id, which it keeps until the log has answered. Knows no log, no
 * clock and no actor.
 */
final class CommandQueue {

    /** A command under its operation id. */
    record Pending(EncodedEnvelope written, Submit submit) {

        Envelope envelope() {
            return written.envelope();
        }

        /**
         * What is proposed from now on. Under the id of a command that was given up goes one without effect: it is answered
         * what became of the first if that was applied, and else keeps it from being applied later.
         */
        private Pending current(long nowNanos) {
            return envelope().session() == 0 || !submit.isGivenUp(nowNanos)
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

    record Refusal(Submit submit, FlareException reason) {}

    /** @param batch without commands if nothing that was left could go */
    record Packed(Batch batch, List<Refusal> refused) {}

    private final long maxEntryBytes;
    private final ArrayDeque<Submit> waiting = new ArrayDeque<>();
    private final TreeMap<Long, Batch> unanswered = new TreeMap<>();
    private int size;
    private long nextBatch;
    private long numberedSession;
    private long nextSequence;

    /** @param maxEntryBytes of several commands together; one alone may be larger */
    CommandQueue(long maxEntryBytes) {
        this.maxEntryBytes = maxEntryBytes;
    }

    /** Commands without an outcome, packed or not. */
    int size() {
        return size;
    }

    void add(Submit submit) {
        waiting.add(submit);
        size++;
    }

    /**
     * The next batch, of {@code most} commands at most.
     *
     * @param session the live one's id, 0 while there is none
     */
    Packed pack(int most, long session, long nowNanos) {
        if (session != 0 && session != numberedSession) {
            numberedSession = session;
            nextSequence = 1;
        }
        long lowestUnanswered = lowestUnanswered(session);
        List<Pending> commands = new ArrayList<>();
        List<Refusal> refused = new ArrayList<>();
        long bytes = 0;
        while (!waiting.isEmpty() && commands.size() < most) {
            Submit next = waiting.element();
            boolean needsSession = !is(next, Trait.WITHOUT_SESSION);
            if (next.isGivenUp(nowNanos)) {
                refused.add(new Refusal(waiting.remove(), givenUp()));
            } else if (needsSession && session == 0) {
                refused.add(new Refusal(waiting.remove(), Unavailable.because("this process has no live session")));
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
        size -= refused.size();
        Batch batch = new Batch(nextBatch, List.copyOf(commands));
        if (!commands.isEmpty()) {
            unanswered.put(nextBatch++, batch);
        }
        return new Packed(batch, refused);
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

    /** Batches are numbered in the order of their sequences, so the first one of the session has its lowest. */
    private long lowestUnanswered(long session) {
        return unanswered.values().stream()
                .flatMap(batch -> batch.commands.stream())
                .map(Pending::envelope)
                .filter(envelope -> envelope.session() == session)
                .mapToLong(Envelope::sequence)
                .findFirst()
                .orElse(nextSequence);
    }

    /** The batch has its outcomes. */
    void settle(Batch batch) {
        unanswered.remove(batch.number);
        size -= batch.commands.size();
    }

    Stream<Submit> all() {
        return Stream.concat(
                unanswered.values().stream()
                        .flatMap(batch -> batch.commands.stream())
                        .map(Pending::submit),
                waiting.stream());
    }

    static FlareException givenUp() {
        return new FlareException(
                Fault.SLOW_DOWN, "the metadata log took no entry in time; the command was given up and has no effect");
    }
}
