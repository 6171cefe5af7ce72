package flare.admin.json;

import org.jspecify.annotations.Nullable;

/**
 * The JSON of {@code GET /admin/backup}: the state of whole-store backups.
 *
 * @param lastGood the last good backup, at the schedule's destination if there is a schedule
 * @param failure the last run for the schedule's destination, if it has failed
 * @param request the number of the last request to run a backup
 * @param served the number of the last request that has ended
 * @param result the result of that request
 * @param rehearsal true if the store was restored, and 'flare backup resume' has not been run
 */
public record BackupStatus(
        @Nullable Schedule schedule,
        @Nullable Run lastGood,
        @Nullable Run failure,
        @Nullable Running running,
        long request,
        long served,
        @Nullable Run result,
        boolean rehearsal) {

    /** @param next null while the store is a rehearsal */
    public record Schedule(
            String destination,
            long intervalSeconds,
            @Nullable String next) {}

    /**
     * @param number the number of the backup, or 0 if the run has failed
     * @param time the instant that the backup has, or the time of the failure
     * @param needsStaticKey true if encrypted objects need a key that is not in the backup
     */
    public record Run(
            String destination,
            long number,
            String time,
            long ageSeconds,
            long sentBytes,
            boolean needsStaticKey,
            @Nullable String error) {}

    /** @param doneBytes the bytes that were sent, or that the destination already had */
    public record Running(String destination, long doneBytes, long totalBytes, long sentBytes) {}
}
