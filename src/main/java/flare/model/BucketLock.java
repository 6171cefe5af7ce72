package flare.model;

import flare.model.VersionLock.Mode;
import flare.model.VersionLock.Retention;
import java.time.Instant;
import java.time.ZoneOffset;
import java.util.Objects;
import java.util.Optional;

/**
 * Of a bucket whose versions can be locked. It stays one for ever, and keeps versions.
 *
 * @param defaultRetention how long versions are retained that are written without a word about it
 */
public record BucketLock(Optional<DefaultRetention> defaultRetention) {

    public static final int MAX_DAYS = 36_500;
    public static final int MAX_YEARS = 100;

    /** In days or in years, one of the two. */
    public record DefaultRetention(Mode mode, int days, int years) {

        public DefaultRetention {
            Objects.requireNonNull(mode);
            if ((days > 0) == (years > 0) || days < 0 || years < 0 || days > MAX_DAYS || years > MAX_YEARS) {
                throw new IllegalArgumentException("a default retention has 1 to " + MAX_DAYS + " days or 1 to "
                        + MAX_YEARS + " years, not " + days + " days and " + years + " years");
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
