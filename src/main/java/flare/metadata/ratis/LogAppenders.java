package flare.metadata.ratis;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.ratis.conf.Parameters;
import org.jspecify.annotations.Nullable;

/** The log appenders that a peer runs while it is the leader, one for each follower. */
public final class LogAppenders {

    private static final String KEY = LogAppenders.class.getName();

    private final Map<String, CatchUpAppender> running = new ConcurrentHashMap<>();

    /** Adds this registry to a Ratis server's parameters, so that its log appenders can register themselves. */
    public Parameters attachTo(Parameters parameters) {
        parameters.put(KEY, this, LogAppenders.class);
        return parameters;
    }

    static LogAppenders of(@Nullable Parameters parameters) {
        return Optional.ofNullable(parameters)
                .map(given -> given.get(KEY, LogAppenders.class))
                .orElseGet(LogAppenders::new);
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

    void add(CatchUpAppender appender) {
        running.put(appender.getFollowerId().toString(), appender);
    }

    void remove(CatchUpAppender appender) {
        running.remove(appender.getFollowerId().toString(), appender);
    }
}
