package flare.sync.backup;

import flare.model.text.Durations;
import java.time.Duration;

/** The backups that pruning keeps: a number of them, or those within a period before the newest one. */
public record Retention(int count, Duration period) {

    static final String DEFAULT = "30d";

    /** A period keeps at least this many, so that a long pause or a wrong clock does not leave only one backup. */
    private static final int MIN_COUNT_OF_PERIOD = 3;

    private static final int MAX_DIGITS = 6;

    /** Throws {@link IllegalArgumentException} for an invalid rule. */
    public static Retention parse(String text) {
        if (text.matches("[1-9]\\d{0,5}")) {
            return new Retention(Integer.parseInt(text), Duration.ZERO);
        }
        // Someone who writes 6m may mean months.
        return Durations.parse(text, MAX_DIGITS)
                .filter(period -> period.isPositive() && text.matches("\\d+[dh]"))
                .map(period -> new Retention(MIN_COUNT_OF_PERIOD, period))
                .orElseThrow(() -> new IllegalArgumentException("Invalid retention '" + text
                        + "': expected a number of backups, or a period such as 30d or 48h"));
    }

    /** @param age the time from this backup to the newest one */
    boolean keeps(int newerBackups, Duration age) {
        return newerBackups < count || (period.isPositive() && age.compareTo(period) < 0);
    }
}
