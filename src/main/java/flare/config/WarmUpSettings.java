package flare.config;

import flare.config.value.Allowed;
import flare.config.value.NotAllowedException;
import java.time.Duration;

/**
 * Settings of the warm-up, which makes the JVM compile the request path before clients need it.
 *
 * @param limit the maximum time spent sending warm-up requests to one scratch store
 * @param cluster true if a scratch cluster follows the scratch server
 */
public record WarmUpSettings(When when, Duration limit, boolean cluster) {

    /** The upper bound of {@code limit}. Warm-up requests are signed only once, and expire after 15 minutes. */
    private static final Duration MAX_LIMIT = Duration.ofMinutes(5);

    public enum When {
        /** After startup, while there is almost no client traffic. */
        IDLE,
        /** Before the server reports that it is ready. */
        START,
        NEVER
    }

    public WarmUpSettings {
        Allowed.positive("limit", limit);
        if (limit.compareTo(MAX_LIMIT) > 0) {
            throw new NotAllowedException("limit", "at most 5 minutes");
        }
    }
}
