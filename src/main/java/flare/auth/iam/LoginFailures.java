package flare.auth.iam;

import flare.model.Origin;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;

/**
 * Counts failed logins for each pair of access key and client address. After a few failures the client is locked out,
 * and each further failure doubles the lockout.
 *
 * <p>When the table is full, the oldest counter is evicted, and new counters for the same address start at its value.
 * An attacker therefore cannot end a lockout by filling the table with other access keys.
 */
public final class LoginFailures {

    public static final int FREE_ATTEMPTS = 5;
    public static final int MAX_ENTRIES = 10_000;

    private static final Duration FIRST_LOCKOUT = Duration.ofSeconds(5);
    private static final int MAX_DOUBLINGS = 8;
    private static final Duration RESET_AFTER = Duration.ofHours(1);

    private record Attempt(String accessKey, String address) {}

    private record Tries(int count, Instant last) {
        boolean isExpired(Instant now) {
            return last.plus(RESET_AFTER).isBefore(now);
        }

        Optional<Duration> remainingLockout(Instant now) {
            return Optional.of(Duration.between(now, last.plus(lockoutAfter(count))))
                    .filter(Duration::isPositive);
        }

        Tries max(Tries other) {
            return new Tries(Math.max(count, other.count), last.isAfter(other.last) ? last : other.last);
        }
    }

    private final InstantSource clock;
    private final Map<Attempt, Tries> failures = new LinkedHashMap<>();
    private final Map<String, Tries> evictedByAddress = new LinkedHashMap<>();

    public LoginFailures(InstantSource clock) {
        this.clock = clock;
    }

    /**
     * Counts an attempt before its outcome is known, so that concurrent attempts cannot bypass the limit.
     *
     * @param accessKey must be well-formed, because its maximum length bounds the table's memory use
     * @return the remaining lockout time, or empty if the attempt is allowed
     */
    public synchronized Optional<Duration> attempt(String accessKey, Origin origin) {
        Attempt attempt = new Attempt(accessKey, origin.toString());
        Instant now = clock.instant();
        Tries tries = triesOf(attempt, now);
        Optional<Duration> lockout = tries.remainingLockout(now);
        failures.remove(attempt);
        failures.put(attempt, lockout.isPresent() ? tries : new Tries(tries.count() + 1, now));
        if (failures.size() > MAX_ENTRIES) {
            evictOldest(now);
        }
        return lockout;
    }

    /** Returns the remaining lockout time, without counting an attempt. */
    public synchronized Optional<Duration> lockout(String accessKey, Origin origin) {
        Instant now = clock.instant();
        return triesOf(new Attempt(accessKey, origin.toString()), now).remainingLockout(now);
    }

    private Tries triesOf(Attempt attempt, Instant now) {
        Tries tries = failures.getOrDefault(attempt, evictedByAddress.get(attempt.address()));
        return tries == null || tries.isExpired(now) ? new Tries(0, now) : tries;
    }

    public synchronized void succeeded(String accessKey, Origin origin) {
        failures.remove(new Attempt(accessKey, origin.toString()));
    }

    private void evictOldest(Instant now) {
        Map.Entry<Attempt, Tries> oldest = failures.entrySet().iterator().next();
        String address = oldest.getKey().address();
        Tries tries = oldest.getValue();
        failures.remove(oldest.getKey());
        if (tries.isExpired(now)) {
            return;
        }
        Tries earlier = evictedByAddress.remove(address);
        evictedByAddress.put(address, earlier == null || earlier.isExpired(now) ? tries : tries.max(earlier));
        if (evictedByAddress.size() > MAX_ENTRIES) {
            evictedByAddress.remove(evictedByAddress.keySet().iterator().next());
        }
    }

    private static Duration lockoutAfter(int failures) {
        return failures < FREE_ATTEMPTS
                ? Duration.ZERO
                : FIRST_LOCKOUT.multipliedBy(1L << Math.min(failures - FREE_ATTEMPTS, MAX_DOUBLINGS));
    }
}
