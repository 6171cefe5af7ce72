package flare.background.housekeeping;

import flare.background.worker.BlockingMetadata;
import flare.config.SessionSettings;
import flare.metadata.Command;
import flare.metadata.FeatureLevel;
import flare.metadata.Metadata;
import flare.metadata.Query;
import flare.model.FlareException;
import flare.telemetry.CrashPoint;
import flare.util.DaemonThreads;
import java.net.URI;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.IntConsumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Raises a new or older store to {@link FeatureLevel#BASELINE}. Every API process runs it before it starts its workers.
 * No level is raised until all voters and live processes support the baseline. Each level is a command of its own, so the
 * next start continues after a stop.
 */
public final class BaselineUpgrade implements AutoCloseable {

    private static final Logger LOG = LoggerFactory.getLogger(BaselineUpgrade.class);
    private static final long FIRST_PAUSE_MILLIS = 5;

    /** {@link SessionExpiry} needs several checks within the lifetime of a session. */
    private static final long MAX_PAUSE_MILLIS = 200;

    /** A shorter wait is not logged, because the sessions of processes that start together open one after the other. */
    private static final Duration QUIET_TIME = Duration.ofSeconds(2);

    private final Metadata metadata;
    private final BlockingMetadata blocking;
    private final SessionSettings sessions;
    private final boolean isStandalone;
    private final IntConsumer afterWait;
    private final CompletableFuture<Boolean> reached = new CompletableFuture<>();
    private final Thread thread = DaemonThreads.create("baseline-upgrade", this::run);
    private volatile String obstacle = "it is being raised";
    private OptionalInt waitedAtLevel = OptionalInt.empty();
    private OptionalLong expiryTerm = OptionalLong.empty();
    private @Nullable SessionExpiry expiry;

    /**
     * @param isStandalone true if no other process can use the metadata
     * @param afterWait runs when a wait for other processes has ended, before this process raises the level. It
     *     receives the level at which an older version may have run until then.
     */
    public BaselineUpgrade(
            Metadata metadata,
            SessionSettings sessions,
            Duration timeout,
            boolean isStandalone,
            IntConsumer afterWait) {
        this.metadata = metadata;
        this.blocking = new BlockingMetadata(metadata, timeout);
        this.sessions = sessions;
        this.isStandalone = isStandalone;
        this.afterWait = afterWait;
    }

    /** Raises the level in the background if {@code storedLevel} is below the baseline. */
    public void start(int storedLevel) {
        if (storedLevel >= FeatureLevel.BASELINE) {
            reached.complete(true);
        } else {
            thread.start();
        }
    }

    public CompletionStage<?> whenReached() {
        return reached;
    }

    /** Returns the reason why the store accepts no writes yet. Once the result is empty, it stays empty. */
    public Optional<String> waitReason() {
        return reached.isDone()
                ? Optional.empty()
                : Optional.of("writes need feature level " + FeatureLevel.BASELINE + ", and " + obstacle);
    }

    private void run() {
        long startNanos = System.nanoTime();
        String logged = "";
        for (long pauseMillis = FIRST_PAUSE_MILLIS;
                !step();
                pauseMillis = Math.min(2 * pauseMillis, MAX_PAUSE_MILLIS)) {
            try {
                Thread.sleep(pauseMillis);
            } catch (InterruptedException e) {
                return;
            }
            if (System.nanoTime() - startNanos > QUIET_TIME.toNanos() && !obstacle.equals(logged)) {
                logged = obstacle;
                LOG.warn("This process is not ready: {}", waitReason().orElseThrow());
            }
        }
        if (!logged.isEmpty()) {
            LOG.info("The store has reached feature level {}, and accepts writes", FeatureLevel.BASELINE);
        }
        reached.complete(true);
    }

    /** Returns true if the baseline is reached. Otherwise records the obstacle. */
    boolean step() {
        try {
            int level = blocking.read(new Query.GetCluster()).orElseThrow().featureLevel();
            List<String> outdated = level < FeatureLevel.BASELINE ? findOutdated() : List.of();
            if (!outdated.isEmpty()) {
                waitedAtLevel = OptionalInt.of(level);
                obstacle = "these processes are down or run a version without it: " + String.join(", ", outdated)
                        + ". Start them with this version, or remove them. A killed process is listed until its session expires";
                expireSessions();
                return false;
            }
            waitedAtLevel.ifPresent(afterWait);
            waitedAtLevel = OptionalInt.empty();
            for (int next = level + 1; next <= FeatureLevel.BASELINE; next++) {
                CrashPoint.BEFORE_BASELINE_RAISE.reached();
                blocking.submit(new Command.RaiseFeatureLevel(next));
            }
            return true;
        } catch (RuntimeException e) {
            // The disk may be full, a startup write may be pending, or another process may be raising the level.
            obstacle = "it cannot be raised yet: " + FlareException.rootMessage(e);
            return false;
        }
    }

    /** Returns the voters that do not support the baseline. If there are none, returns the other such processes. */
    private List<String> findOutdated() {
        List<Query.SessionInfo> live = blocking.read(new Query.ListSessions()).live();
        List<String> voters = FeatureLevel.votersWithout(
                FeatureLevel.BASELINE, metadata.status().voters(), live);
        return !voters.isEmpty()
                ? voters
                : live.stream()
                        .filter(session -> session.featureLevel() < FeatureLevel.BASELINE)
                        .map(session -> session.url().map(URI::toString).orElse(session.process()))
                        .distinct()
                        .toList();
    }

    /** The session of a killed older process blocks the raise, and the worker that expires it has not started yet. */
    private void expireSessions() {
        if (isStandalone) {
            // This process holds the lock of the metadata directory, so its predecessors have stopped.
            blocking.read(new Query.ListSessions()).live().stream()
                    .filter(session -> session.featureLevel() < FeatureLevel.BASELINE)
                    .forEach(session -> blocking.submit(new Command.CloseSession(session.id())));
            return;
        }
        OptionalLong term = metadata.status().leadingTerm();
        if (!term.equals(expiryTerm)) {
            expiryTerm = term;
            expiry =
                    term.isPresent() ? new SessionExpiry(blocking, sessions, System::nanoTime, term.getAsLong()) : null;
        }
        if (expiry != null) {
            expiry.step();
        }
    }

    @Override
    public void close() {
        thread.interrupt();
    }
}
