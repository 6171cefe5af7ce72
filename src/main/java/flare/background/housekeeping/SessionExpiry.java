package flare.background.housekeeping;

import flare.background.worker.BlockingMetadata;
import flare.background.worker.Worker;
import flare.config.SessionSettings;
import flare.metadata.Command;
import flare.metadata.Query;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.LongSupplier;

/**
 * Expires sessions that have not been renewed within the configured time. Time is measured on this process's monotonic
 * clock from the moment it became leader, so clocks of different machines are never compared. Any change to a session's
 * timestamp counts as a renewal, even if the timestamp decreases.
 */
public final class SessionExpiry implements Worker {

    private record Seen(Instant stamp, long atNanos) {}

    private final BlockingMetadata metadata;
    private final SessionSettings settings;
    private final LongSupplier nanoTime;
    private final long term;
    private Map<Long, Seen> seen = new HashMap<>();
    private long lastCheckNanos;
    private long appliedIndex;
    private long lastAppliedNanos;
    private long expired;
    private int live;

    public SessionExpiry(BlockingMetadata metadata, SessionSettings settings, LongSupplier nanoTime, long term) {
        this.metadata = metadata;
        this.settings = settings;
        this.nanoTime = nanoTime;
        this.term = term;
        this.lastCheckNanos = nanoTime.getAsLong();
        this.lastAppliedNanos = lastCheckNanos;
    }

    @Override
    public String name() {
        return "session-expiry";
    }

    @Override
    public Step step() {
        List<Query.SessionInfo> sessions =
                metadata.read(new Query.ListSessions()).live();
        long now = nanoTime.getAsLong();
        boolean stalled = wasStalled(now);
        Map<Long, Seen> latest = new HashMap<>();
        for (Query.SessionInfo session : sessions) {
            Seen before = seen.get(session.id());
            boolean renewed = before == null || !before.stamp().equals(session.lastRenewed());
            Seen last = before == null || renewed || stalled ? new Seen(session.lastRenewed(), now) : before;
            latest.put(session.id(), last);
            if (now - last.atNanos() > settings.expireAfter().toNanos()) {
                metadata.submit(new Command.ExpireSession(session.id(), term));
                expired++;
            }
        }
        seen = latest;
        live = sessions.size();
        // A sole session is this process's own, and opening another one is a change.
        return live > 1 ? new Step.Idle(pollInterval()) : Step.Idle.untilChange(pollInterval());
    }

    /**
     * Returns true if sessions may have been unable to renew, in which case the caller restarts their expiry timers.
     * Renewals fail while this process is paused or has no quorum. They also fail if the Raft log stalls, for example
     * on a hung disk. Reads still succeed during such a stall, so it is detected from the applied index, which this
     * process's own renewals normally advance.
     */
    private boolean wasStalled(long now) {
        long limit = settings.expireAfter().toNanos();
        // Sessions renew at least three times per expiry period, and each renewal advances the log.
        boolean stalled = now - lastCheckNanos > limit / 3 || now - lastAppliedNanos > limit / 2;
        lastCheckNanos = now;
        long applied = metadata.appliedIndex();
        if (applied != appliedIndex) {
            appliedIndex = applied;
            lastAppliedNanos = now;
        }
        return stalled;
    }

    /**
     * Returns the poll interval. It must stay well below a third of the expiry period, because {@link #wasStalled}
     * treats a longer gap between checks as a pause of this process.
     */
    private Duration pollInterval() {
        Duration max = settings.expireAfter().dividedBy(6);
        return settings.renewEvery().compareTo(max) < 0 ? settings.renewEvery() : max;
    }

    @Override
    public Stats stats() {
        return new Stats(expired, 0, "live sessions: " + live, Optional.empty(), true);
    }
}
