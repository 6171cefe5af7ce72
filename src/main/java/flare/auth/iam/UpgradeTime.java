package flare.auth.iam;

import flare.metadata.StartupWrites;
import flare.metadata.WorkerCursor;
import java.time.InstantSource;
import java.util.Map;
import java.util.concurrent.CompletionStage;

/**
 * Stores the latest time at which an older version, which recorded no revocation times, may have been running.
 *
 * <p>Older feature levels have no compare-and-set, so starting processes can overwrite each other's time. However, each time
 * is from the Raft term in which it commits, so it covers the processes that stopped in earlier terms. An upgraded leader
 * records the stops within its term under a key that only it writes. An older leader's term is covered by the next one.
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

    void recordStart(StartupWrites writes) {
        ownStartMillis = clock.millis();
        writes.submit("record the time of the upgrade", () -> saveNow(STARTS, cursors.term()));
    }

    CompletionStage<Void> recordStop(long leaderTerm) {
        return saveNow(STOPS, leaderTerm);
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

    private CompletionStage<Void> saveNow(String key, long term) {
        return read(key).thenCompose(stored -> {
            Span span = stored.including(clock.millis());
            return cursors.saveInTerm(
                    key,
                    new WorkerCursor("", Map.of(FIRST_MILLIS, span.firstMillis(), LAST_MILLIS, span.lastMillis())),
                    term);
        });
    }
}
