package flare.metadata.ratis;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.LongSupplier;
import org.apache.ratis.conf.Parameters;
import org.apache.ratis.server.RaftConfiguration;
import org.apache.ratis.server.RaftServer;
import org.jspecify.annotations.Nullable;

/** The log appenders that a peer runs while it is the leader, one for each follower. */
public final class LogAppenders {

    private static final String KEY = LogAppenders.class.getName();
    private static final Duration CHOICE_PERIOD = Duration.ofMillis(250);

    private final Map<String, CatchUpAppender> running = new ConcurrentHashMap<>();
    private final LongSupplier nanoTime;
    private volatile Spares spares;

    private record Spares(Set<String> ids, long untilNanos) {}

    public LogAppenders(LongSupplier nanoTime) {
        this.nanoTime = nanoTime;
        this.spares = new Spares(Set.of(), nanoTime.getAsLong());
    }

    /** Adds this registry to a Ratis server's parameters, so that its log appenders can register themselves. */
    public Parameters attachTo(Parameters parameters) {
        parameters.put(KEY, this, LogAppenders.class);
        return parameters;
    }

    static LogAppenders of(@Nullable Parameters parameters) {
        return Optional.ofNullable(parameters)
                .map(given -> given.get(KEY, LogAppenders.class))
                .orElseGet(() -> new LogAppenders(System::nanoTime));
    }

    /** Tells one follower that an entry is committed, without waiting for the next regular heartbeat. */
    public void announceCommit(String follower, long index) {
        CatchUpAppender appender = running.get(follower);
        if (appender != null) {
            appender.announceCommit(index);
        }
    }

    public List<FollowerProgress> progress() {
        return running.values().stream()
                .filter(CatchUpAppender::isRunning)
                .map(CatchUpAppender::progress)
                .toList();
    }

    /** Sends deferred entries soon, so that they are not purged before a spare peer has them. */
    public void suspendBatching() {
        spares = new Spares(Set.of(), nanoTime() + CHOICE_PERIOD.toNanos());
        running.values().forEach(appender -> appender.getEventAwaitForSignal().signal());
    }

    /** Returns true if commits do not need this follower at present. None is spare during a membership change. */
    boolean isSpare(RaftServer.Division leader, String follower) {
        RaftConfiguration conf = leader.getRaftConf();
        if (conf.getLogEntryIndex() > leader.getRaftLog().getLastCommittedIndex()) {
            return false;
        }
        long now = nanoTime();
        if (now - spares.untilNanos >= 0) {
            List<SparePeers.Candidate> followers = running.values().stream()
                    .map(appender -> appender.candidate(conf))
                    .toList();
            spares = new Spares(
                    SparePeers.choose(
                            leader.getId().toString(), conf.getCurrentPeers().size(), followers),
                    now + CHOICE_PERIOD.toNanos());
        }
        return spares.ids.contains(follower);
    }

    long nanoTime() {
        return nanoTime.getAsLong();
    }

    void add(CatchUpAppender appender) {
        running.put(appender.getFollowerId().toString(), appender);
    }

    void remove(CatchUpAppender appender) {
        running.remove(appender.getFollowerId().toString(), appender);
    }
}
