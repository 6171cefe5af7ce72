package flare.object.read;

/**
 * Enforces a minimum download rate with a token bucket. The server sees a slow client's progress only in bursts,
 * because the client drains its buffers before it accepts the next large write. Bytes sent in excess of the minimum
 * therefore count as credit for later intervals.
 */
final class MinimumRate {

    /** The largest burst that counts fully toward the minimum rate: one server buffer plus as much on the client. */
    static final long BURST_BYTES = 512 * 1024;

    private final long bytesPerInterval;
    private long creditBytes;
    private long intervalBytes;

    MinimumRate(long bytesPerInterval) {
        this.bytesPerInterval = bytesPerInterval;
        this.creditBytes = bytesPerInterval;
    }

    void sent(long bytes) {
        intervalBytes += bytes;
    }

    /**
     * Ends an interval and returns true if the download kept the minimum rate.
     *
     * @param underPressure true if other downloads are short of memory. Credit from earlier intervals is then ignored.
     */
    boolean endInterval(boolean underPressure) {
        long surplus = intervalBytes - bytesPerInterval;
        intervalBytes = 0;
        creditBytes = Math.min(creditBytes + surplus, BURST_BYTES + bytesPerInterval);
        return (underPressure ? surplus : creditBytes) >= 0;
    }
}
