package flare.data.wire;

import static org.assertj.core.api.Assertions.assertThat;

import flare.http.token.SteadyClock;
import flare.testing.SetClock;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class NodeClockTest {

    private static final Duration DAY = Duration.ofDays(1);

    private final SetClock wall = new SetClock();
    private long nanos;
    private final SteadyClock steady = new SteadyClock(wall, () -> nanos);
    private final NodeClock clock = new NodeClock(steady);
    private int measured;

    private void pass(long millis) {
        nanos += TimeUnit.MILLISECONDS.toNanos(millis);
    }

    /** Measures a node whose clock is ahead by the given amount, with a round trip of 200 ms. */
    private CompletionStage<Long> measure(long aheadMillis) {
        measured++;
        NodeClock.Reading reading = clock.begin();
        pass(100);
        long nodeMillis = steady.millis() + aheadMillis;
        pass(100);
        return CompletableFuture.completedFuture(reading.end(nodeMillis));
    }

    private long offset(long aheadMillis) {
        return NodePort.get(clock.offsetMillis(() -> measure(aheadMillis)));
    }

    @Test
    void measuresOnceAtTheMidpointOfTheRoundTrip() {
        assertThat(offset(4_000)).isEqualTo(4_000);
        assertThat(offset(9_000)).isEqualTo(4_000);
        assertThat(measured).isOne();
    }

    @Test
    void measuresAgainAfterInvalidation() {
        offset(4_000);
        clock.invalidate();
        assertThat(offset(-9_000)).isEqualTo(-9_000);
        assertThat(measured).isEqualTo(2);
    }

    @Test
    void ignoresWallClockJumpsEvenDuringAMeasurement() {
        NodeClock.Reading reading = clock.begin();
        wall.move(DAY);
        pass(10);
        assertThat(reading.end(steady.millis() + 4_000)).isEqualTo(4_005);
        wall.move(DAY.negated());
        assertThat(steady.millis() + offset(0)).isEqualTo(SetClock.START.toEpochMilli() + 10 + 4_005);
    }

    @Test
    void usesItsOwnMeasurementEvenIfAnotherCallInvalidatesIt() {
        long shown = NodePort.get(clock.offsetMillis(() -> measure(4_000).thenApply(offset -> {
            clock.invalidate();
            return offset;
        })));
        assertThat(shown).isEqualTo(4_000);
        assertThat(offset(5_000)).isEqualTo(5_000);
    }
}
