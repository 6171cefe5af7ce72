package flare.warmup;

import java.time.Duration;

/** Says when a warm-up has done what it can: the compiler has come to rest, or time or requests are used up. */
public final class WarmUpProgress {

    /** They write some 5 KB each. */
    static final long MOST_REQUESTS = 150_000;

    /** The JVM optimises a method once it has run some thousand times: before, a compiler at rest says nothing. */
    static final long FEWEST_REQUESTS = 30_000;

    private static final Duration WINDOW = Duration.ofSeconds(3);
    private static final int RESTS_BELOW_PERCENT = 20;

    private final Duration limit;
    private Duration sent = Duration.ZERO;
    private Duration windowBegan = Duration.ZERO;
    private long compiledBeforeMillis;
    private boolean rests;
    private long requests;

    /** @param limit of the time spent sending */
    public WarmUpProgress(Duration limit) {
        this.limit = limit;
    }

    /**
     * @param time that was spent sending since the last call
     * @param requestsSoFar since the first
     * @param compiledMillis by the JVM since it started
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
