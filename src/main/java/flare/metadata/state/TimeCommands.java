package flare.metadata.state;

import flare.metadata.Command;
import flare.metadata.HandlerTable;
import flare.metadata.codec.LogTime;
import flare.model.TimeGaps;
import flare.model.text.Durations;
import java.time.Duration;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

/**
 * Records the gaps in the log time, and resets it. A reset does not change future timestamps that are already stored in
 * rows. It can therefore delay an expiry or the end of a lock, but never make one happen earlier (decision 0046).
 */
final class TimeCommands {

    static final HandlerTable<TimeCommands> HANDLERS = new HandlerTable<TimeCommands>()
            .on(Command.ResetTime.class, TimeCommands::reset)
            .on(Command.ConfirmTime.class, TimeCommands::confirm);

    private static final Logger LOG = LoggerFactory.getLogger(TimeCommands.class);

    /** A shorter gap is most likely a reboot. */
    private static final Duration WARN_GAP = Duration.ofDays(1);

    private final ApplyContext entry;
    private final LifecycleCommands lifecycles;

    TimeCommands(ApplyContext entry, LifecycleCommands lifecycles) {
        this.entry = entry;
        this.lifecycles = lifecycles;
    }

    /** Records a forward jump of the clocks, or follows its correction. Must run before the entry's commands. */
    void followClocks() {
        LogTime time = entry.stamped();
        long clock = time.stampMillis();
        long expected = entry.lastMillis() + time.witnessedMillis();
        if (time.witnessedMillis() == 0
                || entry.lastMillis() == 0
                || Math.abs(clock - expected) <= TimeGaps.TOLERANCE.toMillis()
                || !entry.recordsTimeGaps()) {
            return;
        }
        if (clock > expected) {
            entry.setTimeGaps(entry.timeGaps().plus(new TimeGaps.Gap(expected, clock, entry.version())));
            Duration length = Duration.ofMillis(clock - expected);
            LOG.atLevel(length.compareTo(WARN_GAP) > 0 ? Level.WARN : Level.INFO)
                    .log(
                            "The store was down for {}, or the clock jumped forward to {}. That time does not count"
                                    + " toward lifecycle rules, object locks or history.",
                            Durations.format(length),
                            entry.clock());
        } else if (!time.disputed() && entry.timeGaps().isUndoneBy(clock, entry.lastMillis())) {
            LOG.info("The clock was corrected. Setting the metadata time back to {}.", entry.clock());
            setBack(clock);
        }
    }

    private Command.Done reset(Command.ResetTime reset) {
        long millis = Math.max(reset.clock().toEpochMilli(), entry.earliestNow().toEpochMilli());
        if (millis < entry.nowMillis()) {
            setBack(millis);
        }
        return new Command.Done();
    }

    private Command.Done confirm(Command.ConfirmTime confirm) {
        if (!entry.timeGaps().gaps().isEmpty()) {
            entry.setTimeGaps(TimeGaps.NONE);
            // A daily pass reads only the versions that became due since the last one.
            lifecycles.restartAll();
        }
        return new Command.Done();
    }

    private void setBack(long millis) {
        entry.resetTime(millis);
        entry.setTimeGaps(entry.timeGaps().before(millis));
        lifecycles.restartAll();
        new HistoryRecorder(entry).recordTimeReset(millis);
        // An earlier renewal time does not end a session, because the coordinator treats any change as a renewal.
        entry.batch().sessions().forEach(session -> session.setRenewedMillis(millis));
    }
}
