package flare.telemetry;

import java.security.SecureRandom;
import java.util.HexFormat;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Generates 16-character request ids. They are unique within a process, and ids of two processes collide with a
 * probability of 2^-64. Each id is the scrambled value of a counter that starts at a random number. Without scrambling,
 * consecutive ids would look alike and be easy to confuse.
 */
public final class RequestIds {

    /** The MDC key of the current request's id, which appears in every log line. */
    public static final String MDC_KEY = "request";

    private final AtomicLong counter;
    private final String host = HexFormat.of().withUpperCase().toHexDigits(new SecureRandom().nextLong());

    public RequestIds() {
        this(new SecureRandom().nextLong());
    }

    RequestIds(long start) {
        counter = new AtomicLong(start);
    }

    /** Returns this process's random host id. In a cluster, the id identifies the process that served a request. */
    public String host() {
        return host;
    }

    public String next() {
        // Use HexFormat because it is faster than String.format, and this code runs for every request.
        return HexFormat.of().withUpperCase().toHexDigits(scrambled(counter.getAndIncrement()));
    }

    /** Applies the finalizer of SplitMix64. It is a bijection, so distinct inputs stay distinct. */
    private static long scrambled(long value) {
        long mixed = (value ^ (value >>> 30)) * 0xBF58476D1CE4E5B9L;
        mixed = (mixed ^ (mixed >>> 27)) * 0x94D049BB133111EBL;
        return mixed ^ (mixed >>> 31);
    }
}
