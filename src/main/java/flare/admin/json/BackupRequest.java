package flare.admin.json;

import org.jspecify.annotations.Nullable;

/**
 * The body of the calls that name a destination of whole-store backups. Absent values are taken from the schedule or
 * from the last run, if that has the same destination.
 *
 * @param destination an absolute path on the server, or the URL of a bucket and an optional prefix
 * @param key the public key in PEM format, or the private key for a repair
 * @param keep a number of backups, or a period such as 30d
 * @param startOver true to accept an empty destination that had backups before
 */
public record BackupRequest(
        @Nullable String destination,
        @Nullable String accessKey,
        @Nullable String secretKey,
        @Nullable String caFile,
        @Nullable String key,
        @Nullable String keep,
        @Nullable Long bytesPerSecond,
        @Nullable Long intervalSeconds,
        @Nullable Boolean startOver) {

    /** Omits the secrets. */
    @Override
    public String toString() {
        return "BackupRequest";
    }
}
