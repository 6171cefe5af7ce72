package flare.config;

import java.time.Duration;

/**
 * How a server has its code compiled before clients need it.
 *
 * @param limit of the time that it sends requests for
 */
public record WarmUpSettings(When when, Duration limit) {

    /** Requests are signed once, and a signature is good for a quarter of an hour. */
    private static final Duration LONGEST = Duration.ofMinutes(5);

    public enum When {
        /** After the start, while clients ask for next to nothing. */
        IDLE,
        /** Before the server is ready. */
        START,
        NEVER
    }

    public WarmUpSettings {
        Allowed.positive("limit", limit);
        if (limit.compareTo(LONGEST) > 0) {
            throw new NotAllowedException("limit", limit.toSeconds() + "s", "5 minutes or less is");
        }
    }
}
