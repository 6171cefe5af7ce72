package flare.sync.backup;

import org.jspecify.annotations.Nullable;

/**
 * The results of the backup worker, which the metadata stores as JSON. It lets every machine report the state.
 *
 * @param served the start number of the last request that has ended
 * @param requested the result of that request
 * @param scheduled the last run for the schedule's destination
 * @param lastScheduled the last good backup at the schedule's destination
 * @param lastGood the last good backup at any destination
 */
public record BackupLog(
        long served,
        @Nullable Result requested,
        @Nullable Result scheduled,
        @Nullable Result lastScheduled,
        @Nullable Result lastGood,
        @Nullable Running running) {

    static final BackupLog EMPTY = new BackupLog(0, null, null, null, null, null);

    /**
     * @param number the number of the backup, or 0 if the run has failed
     * @param millis the instant that the backup has, or the time of the failure
     */
    public record Result(
            String destination,
            long number,
            long millis,
            long sentBytes,
            boolean needsStaticKey,
            @Nullable String error) {}

    /** @param id a random value that identifies the run */
    public record Running(long id, String destination, long doneBytes, long totalBytes, long sentBytes) {}

    BackupLog withRunning(@Nullable Running now) {
        return new BackupLog(served, requested, scheduled, lastScheduled, lastGood, now);
    }

    /** @param request the start number of the request that the run has served, or 0 if it was only scheduled */
    BackupLog withResult(Result result, long request, boolean isAtScheduledDestination) {
        boolean isGood = result.error == null;
        return new BackupLog(
                Math.max(served, request),
                request > 0 ? result : requested,
                isAtScheduledDestination ? result : scheduled,
                isAtScheduledDestination && isGood ? result : lastScheduled,
                isGood ? result : lastGood,
                null);
    }
}
