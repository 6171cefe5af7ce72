package flare.housekeeping;

import flare.config.SessionSettings;
import flare.metadata.Command;
import flare.metadata.Query;
import flare.worker.BlockingMetadata;
import flare.worker.Worker;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.LongSupplier;

/**
 * Ends sessions that no renewal was seen of for the set time, on this process's monotonic clock, counted from its own
 * election: no two clocks are ever compared. A renewal is seen as a change of the session's row, whatever time it says.
 */
public final class SessionExpiry implements Worker {

    private record Seen(Instant stamp, long atNanos) {}

    private final BlockingMetadata ask;
    private final SessionSettings settings;
    private final LongSupplier nanoTime;
    private final long term;
    private Map<Long, Seen> seen = new HashMap<>();
    private long lastLookNanos;
    private long appliedIndex;
    private long lastAppliedNanos;
    private long expired;
    private int live;

    public SessionExpiry(BlockingMetadata ask, SessionSettings settings, LongSupplier nanoTime, long term) {
        this.ask = ask;
        this.settings = settings;
        this.nanoTime = nanoTime;
        this.term = term;
        this.lastLookNanos = nanoTime.getAsLong();
        this.lastAppliedNanos = lastLookNanos;
    }

    @Override
    public String name() {
        return "session-expiry";
    }

    @Override
    public Step step() {
        List<Query.SessionInfo> sessions = ask.read(new Query.ListSessions()).live();
        long now = nanoTime.getAsLong();
        boolean blind = isBlind(now);
        Map<Long, Seen> latest = new HashMap<>();
        for (Query.SessionInfo session : sessions) {
            Seen before = seen.get(session.id());
            boolean renewed = before == null || !before.stamp().equals(session.lastRenewed());
            Seen last = before == null || renewed || blind ? new Seen(session.lastRenewed(), now) : before;
            latest.put(session.id(), last);
            if (now - last.atNanos() > settings.expireAfter().toNanos()) {
                ask.submit(new Command.ExpireSession(session.id(), term));
                expired++;
            }
        }
        seen = latest;
        live = sessions.size();
        return new Step.Idle(pause());
    }

    /**
     * While this process was stopped or without a quorum nobody could renew: that time counts for no one. Nor could they while
     * the log stood still, as on a disk that hangs, though reads go on: this process's own renewals move it otherwise.
     */
    private boolean isBlind(long now) {
        long limit = settings.expireAfter().toNanos();
        // At least three renewals fall into that time, so the log moves each third of it.
        boolean blind = now - lastLookNanos > limit / 3 || now - lastAppliedNanos > limit / 2;
        lastLookNanos = now;
        long applied = ask.appliedIndex();
        if (applied != appliedIndex) {
            appliedIndex = applied;
            lastAppliedNanos = now;
        }
        return blind;
    }

    /** Half of what two looks may be apart, at most: a step takes time, too. */
    private Duration pause() {
        Duration most = settings.expireAfter().dividedBy(6);
        return settings.renewEvery().compareTo(most) < 0 ? settings.renewEvery() : most;
    }

    @Override
    public Tally tally() {
        return new Tally(expired, 0, live + " live", Optional.empty());
    }
}
