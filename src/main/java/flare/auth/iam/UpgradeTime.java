package flare.auth.iam;

import flare.metadata.StartupWrites;
import flare.metadata.WorkerCursor;
import java.time.InstantSource;
import java.util.Map;
import java.util.concurrent.CompletionStage;

/**
 * Stores the latest time at which an older version, which recorded no revocation times, may have been running.
 *
 * <p>Processes that start together can overwrite each other's time. Any of their times is late enough, because a process
 * that has waited for an older one to stop records the time again.
 */
final class UpgradeTime {

    /** The first and the last recorded time of the upgrade, or 0 if there was none. */
    record Span(long firstMillis, long lastMillis) {

        Span including(long millis) {
            return millis == 0
                    ? this
                    : new Span(firstMillis == 0 ? millis : Math.min(firstMillis, millis), Math.max(lastMillis, millis));
        }
    }

    private static final String STARTS = "upgrade";
    /** Earlier releases recorded the stop of an older process under this key. */
    private static final String STOPS = "upgrade-stops";

    private static final String FIRST_MILLIS = "first-millis";
    private static final String LAST_MILLIS = "millis";

    private final CursorStore cursors;
    private final InstantSource clock;
    private volatile long ownStartMillis;

    UpgradeTime(IdentityStore store, InstantSource clock) {
        this.cursors = new CursorStore(store);
        this.clock = clock;
    }

    void record(StartupWrites writes) {
        ownStartMillis = clock.millis();
        writes.submit("record the time of the upgrade", this::saveNow);
    }

    CompletionStage<Span> read() {
        return read(STARTS)
                .thenCombine(
                        read(STOPS),
                        (starts, stops) -> starts.including(stops.firstMillis()).including(stops.lastMillis()));
    }

    /** Includes this process's start time, which may not be committed yet. */
    private CompletionStage<Span> read(String key) {
        return cursors.read(key)
                .thenApply(stored ->
                        new Span(stored.number(FIRST_MILLIS), stored.number(LAST_MILLIS)).including(ownStartMillis));
    }

    private CompletionStage<Void> saveNow() {
        return read(STARTS).thenCompose(stored -> {
            Span span = stored.including(clock.millis());
            return cursors.save(
                    STARTS,
                    new WorkerCursor("", Map.of(FIRST_MILLIS, span.firstMillis(), LAST_MILLIS, span.lastMillis())));
        });
    }
}
