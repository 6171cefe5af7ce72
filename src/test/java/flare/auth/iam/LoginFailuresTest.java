package flare.auth.iam;

import static org.assertj.core.api.Assertions.assertThat;

import flare.model.Origin;
import flare.testing.SetClock;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.time.Duration;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class LoginFailuresTest {

    private static final Origin HERE = new Origin(InetAddress.getLoopbackAddress(), false);

    private final SetClock clock = new SetClock();
    private final LoginFailures failures = new LoginFailures(clock);

    private Duration waitAfter(int attempts) {
        for (int i = 0; i < attempts; i++) {
            Optional<Duration> wait = failures.attempt("anna", HERE);
            wait.ifPresent(time -> clock.set(clock.instant().plus(time)));
            assertThat(wait.isEmpty() || failures.attempt("anna", HERE).isEmpty())
                    .isTrue();
        }
        return failures.attempt("anna", HERE).orElse(Duration.ZERO);
    }

    @Test
    void increasesLockoutAfterEachFailure() {
        Duration first = waitAfter(LoginFailures.FREE_ATTEMPTS);
        Duration second = waitAfter(1);
        Duration third = waitAfter(1);

        assertThat(first).isPositive();
        assertThat(second).isEqualTo(first.multipliedBy(2));
        assertThat(third).isEqualTo(first.multipliedBy(4));
    }

    @Test
    void countsKeysAndAddressesSeparately() throws UnknownHostException {
        waitAfter(LoginFailures.FREE_ATTEMPTS);

        assertThat(failures.attempt("bert", HERE)).isEmpty();
        assertThat(failures.attempt("anna", new Origin(InetAddress.getByName("192.0.2.1"), true)))
                .isEmpty();
        assertThat(failures.attempt("anna", HERE)).isPresent();
    }

    @Test
    void resetsAfterSuccessOrTimeout() {
        waitAfter(LoginFailures.FREE_ATTEMPTS);
        failures.succeeded("anna", HERE);
        assertThat(failures.attempt("anna", HERE)).isEmpty();

        waitAfter(LoginFailures.FREE_ATTEMPTS - 1);
        clock.set(clock.instant().plus(Duration.ofHours(2)));
        assertThat(waitAfter(LoginFailures.FREE_ATTEMPTS - 1)).isZero();
    }

    @Test
    void attemptsWithOtherKeysDoNotEndALockout() throws UnknownHostException {
        Duration wait = waitAfter(LoginFailures.FREE_ATTEMPTS + 3);
        for (int i = 0; i < 3 * LoginFailures.MAX_ENTRIES; i++) {
            failures.attempt("key-" + i, HERE);
        }
        assertThat(failures.attempt("anna", HERE)).contains(wait);
        assertThat(failures.attempt("anna", address(0))).isEmpty();

        clock.set(clock.instant().plus(Duration.ofHours(2)));
        assertThat(waitAfter(LoginFailures.FREE_ATTEMPTS - 1)).isZero();
    }

    @Test
    void boundsTheNumberOfEntries() throws UnknownHostException {
        waitAfter(LoginFailures.FREE_ATTEMPTS);
        for (int i = 0; i < 2 * LoginFailures.MAX_ENTRIES; i++) {
            failures.attempt("key", address(i));
        }
        assertThat(failures.attempt("anna", HERE)).isEmpty();
    }

    private static Origin address(int number) throws UnknownHostException {
        return new Origin(InetAddress.getByAddress(new byte[] {10, 0, (byte) (number >> 8), (byte) number}), false);
    }
}
