package flare.metadata.state;

import flare.metadata.codec.EntryCodec;
import flare.metadata.codec.LogTime;
import flare.metadata.rows.EntryBatch;
import flare.metadata.state.ReplicatedState.Position;
import flare.model.Fault;
import flare.model.FlareException;
import java.time.Instant;

/** What the commands of one entry share while they are applied. */
public final class ApplyContext {

    private final EntryBatch batch;
    private final Position position;
    private LogTime time;
    private int commandIndex;

    ApplyContext(EntryBatch batch, Position position, LogTime time) {
        this.batch = batch;
        this.position = position;
        this.time = time;
    }

    public EntryBatch batch() {
        return batch;
    }

    public long index() {
        return position.index();
    }

    long nowMillis() {
        return time.stampMillis();
    }

    /** What has passed for certain: by it locks end. */
    Instant earliestNow() {
        return Instant.ofEpochMilli(Math.min(time.stampMillis(), time.earliestMillis()));
    }

    /** Sets the time for the rest of this entry. The next entry continues from it. */
    void resetTime(long millis) {
        time = new LogTime(millis, time.earliestMillis());
    }

    void startCommand(int indexInEntry) {
        commandIndex = indexInEntry;
    }

    /** Unique and rising: of two writes of one key in one entry, each makes its own version. */
    long version() {
        return position.index() * EntryCodec.MAX_COMMANDS + commandIndex;
    }

    /** A coordinator's command acts in its own term only. */
    void requireTerm(long term) {
        require(
                term == position.term(),
                Fault.CONFLICT,
                () -> "a command of term " + term + " came to be applied in term " + position.term());
    }

    /** Refuses. Always before the command's first write, or half a command would take effect. */
    static void require(boolean condition, Fault fault, java.util.function.Supplier<String> message) {
        if (!condition) {
            throw new FlareException(fault, message.get());
        }
    }
}
