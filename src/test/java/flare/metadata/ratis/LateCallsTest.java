package flare.metadata.ratis;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.ratis.protocol.ClientId;
import org.junit.jupiter.api.Test;

class LateCallsTest {

    private static final ClientId CALLER = ClientId.randomId();

    private final AtomicLong callersNanos = new AtomicLong(TimeUnit.DAYS.toNanos(3));
    private final AtomicLong nanos = new AtomicLong(-5);
    private final CallIds numbers = new CallIds(callersNanos::get);
    private final LateCalls calls = new LateCalls(Duration.ofSeconds(3), nanos::get);

    private void pass(Duration time) {
        callersNanos.addAndGet(time.toNanos());
        nanos.addAndGet(time.toNanos());
    }

    @Test
    void aCallOlderThanTheTimeoutIsLateAndTheNextIsNot() {
        assertThat(calls.isLate(CALLER, numbers.next())).isFalse();
        pass(Duration.ofHours(1));
        long cut = numbers.next();
        long cutToo = numbers.next();
        pass(Duration.ofMillis(2_900));
        assertThat(calls.isLate(CALLER, cut)).isFalse();
        pass(Duration.ofSeconds(20));
        assertThat(calls.isLate(CALLER, cut)).isTrue();
        assertThat(calls.isLate(CALLER, cutToo)).isTrue();
        assertThat(calls.isLate(CALLER, numbers.next())).isFalse();
    }

    @Test
    void theFirstCallAfterALongPartitionCanBeLate() {
        assertThat(calls.isLate(CALLER, numbers.next())).isFalse();
        pass(Duration.ofMinutes(10));
        long cut = numbers.next();
        pass(Duration.ofMillis(3_001));
        assertThat(calls.isLate(CALLER, cut)).isTrue();
        assertThat(calls.isLate(CALLER, numbers.next())).isFalse();
    }

    @Test
    void clocksMayDriftApartForDays() {
        for (int minute = 0; minute < 7 * 24 * 60; minute++) {
            assertThat(calls.isLate(CALLER, numbers.next())).isFalse();
            nanos.addAndGet(TimeUnit.SECONDS.toNanos(60));
            callersNanos.addAndGet(TimeUnit.MILLISECONDS.toNanos(59_950));
        }
    }

    @Test
    void clocksMayDriftApartUnderLoad() {
        LateCalls strict = new LateCalls(Duration.ofMillis(10), nanos::get);
        for (int call = 0; call < 100_000; call++) {
            assertThat(strict.isLate(CALLER, numbers.next())).isFalse();
            nanos.addAndGet(TimeUnit.MICROSECONDS.toNanos(400));
            callersNanos.addAndGet(399_600);
        }
    }

    /** After a machine is suspended, its clock is slewed until it is correct again. */
    @Test
    void slewingAClockMakesNoCallLate() {
        for (int second = 0; second < 12 * 60; second++) {
            assertThat(calls.isLate(CALLER, numbers.next())).isFalse();
            nanos.addAndGet(TimeUnit.MILLISECONDS.toNanos(1_083));
            callersNanos.addAndGet(TimeUnit.MILLISECONDS.toNanos(917));
        }
    }

    @Test
    void acceptsACallerAgainAfterItsMachineWasSuspended() {
        assertThat(calls.isLate(CALLER, numbers.next())).isFalse();
        nanos.addAndGet(TimeUnit.DAYS.toNanos(1));
        pass(Duration.ofSeconds(1));
        assertThat(calls.isLate(CALLER, numbers.next())).isTrue();
        pass(LateCalls.RESYNC_AFTER.minusMillis(1));
        assertThat(calls.isLate(CALLER, numbers.next())).isTrue();
        pass(Duration.ofMillis(1));
        assertThat(calls.isLate(CALLER, numbers.next())).isFalse();
        pass(Duration.ofSeconds(4));
        assertThat(calls.isLate(CALLER, numbers.next())).isFalse();
    }

    @Test
    void callsFromOlderVersionsAreNeverLate() {
        for (long call = 0; call < 3; call++) {
            assertThat(calls.isLate(CALLER, call)).isFalse();
            pass(Duration.ofMinutes(1));
        }
    }

    @Test
    void callIdsAreUnique() {
        long first = numbers.next();
        assertThat(numbers.next()).isGreaterThan(first);
    }
}
