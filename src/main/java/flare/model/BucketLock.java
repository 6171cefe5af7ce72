package flare.model;

import flare.model.VersionLock.Mode;
import flare.model.VersionLock.Retention;
import java.time.Instant;
import java.time.ZoneOffset;
import java.util.Objects;
import java.util.Optional;

/**
 * A bucket's object lock configuration. Once it is enabled, neither object lock nor versioning can be disabled.
 *
 * @param defaultRetention applies to new versions that do not specify a retention
 */
public record BucketLock(Optional<DefaultRetention> defaultRetention) {

    public static final int MAX_DAYS = 36_500;
    public static final int MAX_YEARS = 100;

    /** A retention period in either days or years. */
    public record DefaultRetention(Mode mode, int days, int years) {

        public DefaultRetention {
            Objects.requireNonNull(mode);
            if ((days > 0) == (years > 0) || days < 0 || years < 0 || days > MAX_DAYS || years > MAX_YEARS) {
                throw new IllegalArgumentException("The default retention must be 1 to " + MAX_DAYS + " days or 1 to "
                        + MAX_YEARS + " years, but is " + days + " days and " + years + " years");
            }
        }

        public Retention from(Instant written) {
            return new Retention(
                    mode,
                    written.atOffset(ZoneOffset.UTC)
                            .plusYears(years)
                            .plusDays(days)
                            .toInstant());
        }
    }

    public BucketLock {
        Objects.requireNonNull(defaultRetention);
    }
}
