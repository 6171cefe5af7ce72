package flare.warmup;

import java.time.Duration;

/** Decides when the warm-up ends: when the JIT compiler is idle, or the time or request limit is reached. */
public final class WarmUpProgress {

    /** Limits disk usage, because each request writes about 5 KB. */
    static final long MOST_REQUESTS = 150_000;

    /** The JIT optimizes a method only after thousands of calls, so an idle compiler means nothing before this. */
    static final long FEWEST_REQUESTS = 30_000;

    private static final Duration WINDOW = Duration.ofSeconds(3);
    private static final int RESTS_BELOW_PERCENT = 20;

    private final Duration limit;
    private Duration sent = Duration.ZERO;
    private Duration windowBegan = Duration.ZERO;
    private long compiledBeforeMillis;
    private boolean rests;
    private long requests;

    /** @param limit the maximum time spent sending */
    public WarmUpProgress(Duration limit) {
        this.limit = limit;
    }

    /**
     * Records a burst of requests.
     *
     * @param time the time spent sending since the last call
     * @param requestsSoFar the total number of requests
     * @param compiledMillis the JVM's total compilation time
     */
    public void add(Duration time, long requestsSoFar, long compiledMillis) {
        sent = sent.plus(time);
        requests = requestsSoFar;
        Duration window = sent.minus(windowBegan);
        if (window.compareTo(WINDOW) >= 0) {
            rests = (compiledMillis - compiledBeforeMillis) * 100 < window.toMillis() * RESTS_BELOW_PERCENT;
            windowBegan = sent;
            compiledBeforeMillis = compiledMillis;
        }
    }

    public boolean isDone() {
        return sent.compareTo(limit) >= 0 || requests >= MOST_REQUESTS || (rests && requests >= FEWEST_REQUESTS);
    }
}
