package flare.metadata.state;

import flare.metadata.Command;
import flare.metadata.codec.EntryCodec;
import flare.metadata.codec.Envelope;
import flare.metadata.codec.LogTime;
import flare.metadata.rows.EntryBatch;
import flare.metadata.rows.Family;
import flare.metadata.rows.Keys;
import flare.metadata.rows.MetaRows;
import flare.metadata.state.ReplicatedState.Position;
import flare.metadata.wire.ObjectRow;
import flare.metadata.wire.TimeGapsRow;
import flare.model.Fault;
import flare.model.FlareException;
import flare.model.TimeGaps;
import java.time.Duration;
import java.time.Instant;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** The state shared by the commands of one log entry while they are applied. */
public final class ApplyContext {

    private final EntryBatch batch;
    private final Position position;
    private final long lastMillis;
    private final LogTime stamped;
    private long nowMillis;
    private @Nullable TimeGaps gaps;
    private Command<?> command = Envelope.NO_EFFECT;
    private int versionOffset;
    private int commandCount;
    private int sparesTaken;
    private long lastTaken;

    /** @param lastMillis the log time of the previous entry */
    ApplyContext(EntryBatch batch, Position position, LogTime stamped, long lastMillis) {
        this.batch = batch;
        this.position = position;
        this.stamped = stamped;
        this.lastMillis = lastMillis;
        this.nowMillis = Math.max(stamped.stampMillis(), lastMillis);
    }

    public EntryBatch batch() {
        return batch;
    }

    public long index() {
        return position.index();
    }

    long nowMillis() {
        return nowMillis;
    }

    /** Returns the log time of the previous entry. */
    long lastMillis() {
        return lastMillis;
    }

    /** Returns the time as the leader reported it. */
    LogTime stamped() {
        return stamped;
    }

    /** Returns the time on the voters' clocks. Unlike the log time, it goes back with them. */
    Instant clock() {
        return Instant.ofEpochMilli(stamped.stampMillis());
    }

    boolean isTimeDisputed() {
        return stamped.disputed();
    }

    /** Returns the log time, or the clocks' time if that is earlier. */
    Instant earliestNow() {
        // The gaps replace the leader's own bound, which would not advance past a suspend until the next restart.
        boolean usesClock =
                stamped.earliestMillis() != Long.MAX_VALUE && stamped.witnessedMillis() > 0 && recordsTimeGaps();
        return Instant.ofEpochMilli(Math.min(nowMillis, usesClock ? stamped.stampMillis() : stamped.earliestMillis()));
    }

    /** Returns the time by which periods end. Unlike {@link #earliestNow}, it continues while the clocks are set back. */
    Instant runningNow() {
        return timeGaps().isSetBack() ? Instant.ofEpochMilli(nowMillis) : earliestNow();
    }

    /** Returns the time to compare the retention of a version with. It excludes the gaps since the retention was set. */
    Instant lockTime(ObjectRow version) {
        boolean followsClocks =
                timeGaps().isDuringSetback(Math.max(version.getVersion(), version.getRetentionVersion()));
        return timeGaps().discount(retentionStart(version), followsClocks ? earliestNow() : runningNow());
    }

    /** Returns the length of the gaps that postpone the end of a version's retention. */
    Duration retentionDelay(ObjectRow version) {
        Instant now = Instant.ofEpochMilli(nowMillis);
        return Duration.between(timeGaps().discount(retentionStart(version), now), now);
    }

    private static Instant retentionStart(ObjectRow version) {
        long start = version.getRetentionStartMillis();
        return Instant.ofEpochMilli(start == 0 ? version.getModifiedMillis() : start);
    }

    boolean recordsTimeGaps() {
        return hasLevel(TimeGaps.FEATURE_LEVEL);
    }

    /** Returns true if the cluster is initialized and has at least this feature level. */
    boolean hasLevel(int level) {
        return MetaRows.featureLevel(batch) >= level;
    }

    TimeGaps timeGaps() {
        // An earlier command of this entry may have raised the feature level.
        if (gaps == null || gaps.equals(TimeGaps.NONE)) {
            gaps = MetaRows.timeGaps(batch);
        }
        return gaps;
    }

    void setTimeGaps(TimeGaps changed) {
        if (!changed.equals(timeGaps())) {
            TimeGapsRow.Builder row = TimeGapsRow.newBuilder().setAgreedBefore(changed.agreedBefore());
            changed.gaps()
                    .forEach(gap -> row.addGapsBuilder()
                            .setFromMillis(gap.fromMillis())
                            .setToMillis(gap.toMillis())
                            .setVersion(gap.version()));
            batch.put(Family.META, Keys.TIME_GAPS, row.build());
            gaps = changed;
        }
    }

    /** Sets the log time for the remaining commands of this entry and as the starting point for the next entry. */
    void resetTime(long millis) {
        nowMillis = millis;
    }

    void startCommand(int indexInEntry) {
        versionOffset = indexInEntry + sparesTaken;
        lastTaken = version();
    }

    /**
     * Returns a unique, increasing number for the current command. Commands in the same entry get different numbers.
     */
    long version() {
        return position.index() * EntryCodec.MAX_COMMANDS + versionOffset;
    }

    void setCommand(Command<?> current) {
        command = current;
    }

    ChangeOrigin origin() {
        return ChangeOrigin.of(command);
    }

    void reserveVersions(int commands) {
        commandCount = commands;
    }

    /** Returns how many of this entry's version numbers are unused and not reserved for a command. */
    int spareVersions() {
        return EntryCodec.MAX_COMMANDS - commandCount - sparesTaken;
    }

    /** Allocates the next version numbers, and returns the highest. The entry's remaining commands get higher ones. */
    long takeSpareVersions(int count) {
        if (spareVersions() < count) {
            throw new IllegalStateException("Entry " + index() + " has no version numbers left");
        }
        sparesTaken += count;
        lastTaken += count;
        return lastTaken;
    }

    /** Gives the current command the next spare number, so that it can write another version. */
    void advanceVersion() {
        versionOffset += (int) (takeSpareVersions(1) - version());
    }

    /** Rejects a coordinator's command that is applied in a different term than it was issued in. */
    void requireTerm(long term) {
        require(
                term == position.term(),
                Fault.CONFLICT,
                () -> "The leader changed: the command was issued in term " + term + ", but applied in term "
                        + position.term());
    }

    /**
     * Rejects the command unless the condition holds. Call this before any write, because writes are not rolled back.
     */
    static void require(boolean condition, Fault fault, Supplier<String> message) {
        if (!condition) {
            throw new FlareException(fault, message.get());
        }
    }
}
