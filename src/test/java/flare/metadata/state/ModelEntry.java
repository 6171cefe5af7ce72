package flare.metadata.state;

import flare.metadata.codec.Envelope;
import flare.metadata.codec.LogTime;
import flare.metadata.state.ReplicatedState.Position;
import flare.model.Fault;
import flare.model.FlareException;
import java.time.Instant;

/** The model's current log position and time, which all parts of the model use while applying a command. */
final class ModelEntry {
    ChangeOrigin origin = ChangeOrigin.of(Envelope.NO_EFFECT);
    int featureLevel;
    long sequencer;

    private Position position = new Position(0, 0);
    private long nowMillis;
    private long surelyMillis;
    private int place;

    void begin(Position next, LogTime time) {
        position = next;
        nowMillis = Math.max(nowMillis, time.stampMillis());
        surelyMillis = time.earliestMillis();
    }

    /** Returns true if the time was set back. */
    boolean resetTime(Instant clock) {
        long before = nowMillis;
        nowMillis = Math.min(before, Math.max(clock.toEpochMilli(), surelyMillis));
        return nowMillis < before;
    }

    /** Returns the lower bound on the real time, which is used for locks and lifecycle expiry. */
    Instant earliestNow() {
        return Instant.ofEpochMilli(Math.min(nowMillis, surelyMillis));
    }

    void skip(Position next) {
        position = next;
    }

    void startCommand(int commandIndex) {
        place = commandIndex;
    }

    Position position() {
        return position;
    }

    long index() {
        return position.index();
    }

    long nowMillis() {
        return nowMillis;
    }

    Instant now() {
        return Instant.ofEpochMilli(nowMillis);
    }

    /** Returns the version number for the current command. */
    long version() {
        return position.index() * 65536 + place;
    }

    long issueSequencer() {
        if (featureLevel >= 12) {
            sequencer = Math.max(sequencer + 2, Math.max(nowMillis * 1_000_000, version()));
        }
        return sequencer;
    }

    void requireTerm(long term) {
        require(term == position.term(), Fault.CONFLICT, "term");
    }

    static void require(boolean holds, Fault fault, String message) {
        if (!holds) {
            throw new FlareException(fault, message);
        }
    }
}
