package flare.console;

import flare.model.Origin;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;

/**
 * Counts failed logins for each access key and address. After a few failures the client must wait, twice as long each time.
 *
 * <p>The table is bounded and evicts its oldest counter. An address inherits its evicted counters for every key that is not in the table,
 * so attempts with other keys cannot end a lockout.
 */
final class LoginFailures {

    static final int FREE = 5;
    static final int MAX_KNOWN = 10_000;

    private static final Duration FIRST_WAIT = Duration.ofSeconds(5);
    private static final int MAX_DOUBLINGS = 8;
    private static final Duration FORGOTTEN_AFTER = Duration.ofHours(1);

    private record Attempt(String accessKey, String address) {}

    private record Tries(int count, Instant last) {
        boolean isExpired(Instant now) {
            return last.plus(FORGOTTEN_AFTER).isBefore(now);
        }

        Tries max(Tries other) {
            return new Tries(Math.max(count, other.count), last.isAfter(other.last) ? last : other.last);
        }
    }

    private final InstantSource clock;
    private final Map<Attempt, Tries> known = new LinkedHashMap<>();
    private final Map<String, Tries> evictedByAddress = new LinkedHashMap<>();

    LoginFailures(InstantSource clock) {
        this.clock = clock;
    }

    /**
     * Counts an attempt before its outcome is known, so that concurrent attempts cannot bypass the limit.
     *
     * @param accessKey must be well-formed, because its maximum length bounds the table's memory use
     * @return the remaining lockout time, or empty if the attempt is allowed
     */
    synchronized Optional<Duration> attempt(String accessKey, Origin origin) {
        Attempt attempt = new Attempt(accessKey, origin.toString());
        Instant now = clock.instant();
        Tries tries = known.remove(attempt);
        if (tries == null) {
            tries = evictedByAddress.get(attempt.address());
        }
        if (tries == null || tries.isExpired(now)) {
            tries = new Tries(0, now);
        }
        Instant next = tries.last().plus(wait(tries.count()));
        boolean refused = now.isBefore(next);
        known.put(attempt, refused ? tries : new Tries(tries.count() + 1, now));
        if (known.size() > MAX_KNOWN) {
            evictOldest(now);
        }
        return refused ? Optional.of(Duration.between(now, next)) : Optional.empty();
    }

    synchronized void succeeded(String accessKey, Origin origin) {
        known.remove(new Attempt(accessKey, origin.toString()));
    }

    private void evictOldest(Instant now) {
        Map.Entry<Attempt, Tries> oldest = known.entrySet().iterator().next();
        String address = oldest.getKey().address();
        Tries tries = oldest.getValue();
        known.remove(oldest.getKey());
        if (tries.isExpired(now)) {
            return;
        }
        Tries earlier = evictedByAddress.remove(address);
        evictedByAddress.put(address, earlier == null || earlier.isExpired(now) ? tries : tries.max(earlier));
        if (evictedByAddress.size() > MAX_KNOWN) {
            evictedByAddress.remove(evictedByAddress.keySet().iterator().next());
        }
    }

    private static Duration wait(int failures) {
        return failures < FREE
                ? Duration.ZERO
                : FIRST_WAIT.multipliedBy(1L << Math.min(failures - FREE, MAX_DOUBLINGS));
    }
}
