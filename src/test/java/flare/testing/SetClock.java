package flare.testing;

import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneId;
import java.time.ZoneOffset;

/** A wall clock for tests that is either fixed or follows the system clock with an offset. */
public final class SetClock extends Clock {

    /** The initial time. */
    public static final Instant START = Instant.ofEpochMilli(1_800_000_000_000L);

    private volatile Clock shown = Clock.fixed(START, ZoneOffset.UTC);

    /** Returns a clock that follows the system clock until a test changes it. */
    public static SetClock right() {
        SetClock clock = new SetClock();
        clock.wrongBy(Duration.ZERO);
        return clock;
    }

    /** Fixes the clock at the given time. */
    public void set(Instant now) {
        shown = Clock.fixed(now, ZoneOffset.UTC);
    }

    /** Moves the clock by the given amount. */
    public void move(Duration distance) {
        shown = Clock.offset(shown, distance);
    }

    /** Makes the clock follow the system clock with the given offset. */
    public void wrongBy(Duration distance) {
        shown = Clock.offset(Clock.systemUTC(), distance);
    }

    @Override
    public Instant instant() {
        return shown.instant();
    }

    @Override
    public ZoneId getZone() {
        return ZoneOffset.UTC;
    }

    @Override
    public Clock withZone(ZoneId zone) {
        throw new UnsupportedOperationException();
    }
}
