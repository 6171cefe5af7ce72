package flare.admin.doctor;

import flare.metadata.Command;
import flare.model.Durations;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Optional;

/** What another process's clock is worth, compared with this one's. */
final class ClockFinding {

    static final String NAME = "clock";

    private static final Duration OFF = Duration.ofSeconds(5);

    /** Past it requests that are signed by the one clock are refused by the other. */
    private static final Duration FAR_OFF = Duration.ofMinutes(15);

    private ClockFinding() {}

    /** @param offsetMillis the other clock minus this one */
    static Finding of(String subject, long offsetMillis) {
        String value = "its clock is " + Math.abs(offsetMillis) + " ms " + (offsetMillis < 0 ? "behind" : "ahead of")
                + " this one's";
        String wayOut = "have both keep time (chrony, systemd-timesyncd)";
        if (Math.abs(offsetMillis) > FAR_OFF.toMillis()) {
            return Finding.fail(NAME, subject, value, wayOut);
        }
        return Math.abs(offsetMillis) > OFF.toMillis()
                ? Finding.warn(NAME, subject, value, wayOut)
                : Finding.ok(NAME, subject, value);
    }

    /** Returns a finding only if the metadata's time is ahead of the latest of the API processes' clocks. */
    static Optional<Finding> ofMetadata(Instant metadataTime, Instant latestClock) {
        Duration ahead = Duration.between(latestClock, metadataTime);
        if (ahead.compareTo(Command.ResetTime.TOLERANCE) <= 0) {
            return Optional.empty();
        }
        return Optional.of(new Finding(
                NAME,
                "metadata time",
                ahead.compareTo(FAR_OFF) > 0 ? Severity.FAIL : Severity.WARN,
                metadataTime.truncatedTo(ChronoUnit.SECONDS) + " is " + Durations.format(ahead)
                        + " ahead of every clock: new objects get that date, and lifecycle rules wait for it",
                "if it is " + latestClock.truncatedTo(ChronoUnit.SECONDS)
                        + " now, run 'flare metadata reset-time'; otherwise correct the clocks"));
    }
}
