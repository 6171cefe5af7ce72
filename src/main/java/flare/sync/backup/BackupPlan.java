package flare.sync.backup;

import flare.sync.backup.files.Location;
import flare.sync.copy.RateLimit;
import org.jspecify.annotations.Nullable;

/**
 * The options of a backup, which the metadata stores as JSON.
 *
 * @param keep the {@link Retention}, or null for that of the destination's newest backup
 * @param bytesPerSecond the rate limit, or 0 for none
 * @param intervalSeconds the time between scheduled backups, or 0 for a single one
 */
public record BackupPlan(
        Location location, String publicKey, @Nullable String keep, long bytesPerSecond, long intervalSeconds) {

    /** Throws {@link IllegalArgumentException} with the reason. */
    public BackupPlan {
        if (keep != null) {
            Retention.parse(keep);
        }
        if (bytesPerSecond != 0) {
            new RateLimit(bytesPerSecond).acquire(0);
        }
    }

    @Override
    public String toString() {
        return "backup to " + location;
    }
}
