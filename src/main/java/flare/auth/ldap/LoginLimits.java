package flare.auth.ldap;

import flare.auth.iam.LoginFailures;
import flare.model.Origin;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;

/**
 * Limits the guessing of passwords: for one account from one address, and for all accounts from one address. The console and
 * STS share these limits.
 */
final class LoginLimits {

    /** Many people can share an address, so its failures expire at a steady rate and cause no long lockout. */
    private static final Duration ADDRESS_REFILL = Duration.ofSeconds(6);

    static final int ADDRESS_BURST = 50;
    private static final int LOCKS = 256;

    private final InstantSource clock;
    private final LoginFailures failures;
    private final List<ReentrantLock> locks =
            Stream.generate(ReentrantLock::new).limit(LOCKS).toList();

    /** The time at which all failures of an address will have expired, in the order of the last failure. */
    private final LinkedHashMap<String, Instant> clearAt = new LinkedHashMap<>();

    LoginLimits(InstantSource clock) {
        this.clock = clock;
        this.failures = new LoginFailures(clock);
    }

    /** Throws THROTTLED if too many logins from the address have failed. */
    synchronized void checkAddress(Origin origin) {
        Duration wait = Duration.between(clock.instant(), clearAt.getOrDefault(origin.toString(), Instant.EPOCH))
                .minus(ADDRESS_REFILL.multipliedBy(ADDRESS_BURST - 1));
        if (wait.isPositive()) {
            throw DirectoryException.throttled("Too many logins from this address have failed", wait);
        }
    }

    /**
     * Runs a password check unless the client is locked out. The checks of one account and address run one at a time. Otherwise,
     * parallel guesses would exceed the limit, or parallel correct logins would count as failures.
     */
    boolean attempt(String account, Origin origin, BooleanSupplier check) throws InterruptedException {
        Lock lock = locks.get(Math.floorMod(Objects.hash(account, origin.toString()), LOCKS));
        lock.lockInterruptibly();
        try {
            failures.lockout(account, origin).ifPresent(wait -> {
                throw DirectoryException.throttled("Too many failed logins with this name", wait);
            });
            // An outage throws here, so it does not count as a failure.
            boolean isAccepted = check.getAsBoolean();
            if (isAccepted) {
                failures.succeeded(account, origin);
            } else {
                var _ = failures.attempt(account, origin);
                recordFailure(origin);
            }
            return isAccepted;
        } finally {
            lock.unlock();
        }
    }

    private synchronized void recordFailure(Origin origin) {
        Instant now = clock.instant();
        Instant earlier = clearAt.getOrDefault(origin.toString(), now);
        clearAt.putLast(origin.toString(), (earlier.isAfter(now) ? earlier : now).plus(ADDRESS_REFILL));
        if (clearAt.size() > LoginFailures.MAX_ENTRIES) {
            clearAt.pollFirstEntry();
        }
    }
}
