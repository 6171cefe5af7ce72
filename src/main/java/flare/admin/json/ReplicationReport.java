package flare.admin.json;

import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** The state of replication, with one entry for each bucket and destination. */
public record ReplicationReport(List<Entry> destinations) {

    /**
     * One bucket and destination.
     *
     * @param bucketId distinguishes a deleted bucket that has a backlog from a new bucket with the same name
     * @param bucketDeleted true if the entry disappears once its backlog has been sent
     * @param state {@code paused}, {@code unavailable}, {@code scanning}, {@code sending}, {@code failed},
     *     {@code incomplete} or {@code synced}
     * @param cursor the sequence number of the oldest unsent change. The log ends at {@code cursor + backlogChanges}.
     * @param pendingVersions the number of large versions that are sent apart from the log
     * @param scannedVersions null unless a scan is running
     * @param lacksReplicas true if the latest scan has left out replicas that the destination lacks
     * @param error the reason why the destination is unavailable
     * @param failures some of the failed versions
     */
    public record Entry(
            String bucket,
            long bucketId,
            boolean bucketDeleted,
            String target,
            String destination,
            String state,
            long lagSeconds,
            long cursor,
            long backlogChanges,
            long backlogBytes,
            long pendingVersions,
            long failedVersions,
            long lostChanges,
            @Nullable Long scannedVersions,
            boolean lacksReplicas,
            @Nullable String error,
            @Nullable String alarm,
            List<Rule> rules,
            List<FailedVersion> failures) {

        public String describe() {
            return bucket + " to " + target + "/" + destination;
        }

        public Entry withError(String message) {
            return with("unavailable", scannedVersions, message);
        }

        public Entry withPendingScan() {
            return with("scanning", 0L, null);
        }

        private Entry with(String stateUnlessPaused, @Nullable Long scanned, @Nullable String newError) {
            return new Entry(
                    bucket,
                    bucketId,
                    bucketDeleted,
                    target,
                    destination,
                    state.equals("paused") ? state : stateUnlessPaused,
                    lagSeconds,
                    cursor,
                    backlogChanges,
                    backlogBytes,
                    pendingVersions,
                    failedVersions,
                    lostChanges,
                    scanned,
                    lacksReplicas,
                    newError,
                    alarm,
                    rules,
                    failures);
        }

        /** Returns the remedy for {@link #lacksReplicas}. */
        public String adviseResync() {
            return "Run 'flare replication resync " + bucket + " " + target + "/" + destination + " --with-replicas'";
        }
    }

    public record Rule(
            String id,
            boolean enabled,
            String prefix,
            Map<String, String> tags,
            boolean deleteMarkers,
            boolean versionDeletes,
            boolean existingObjects) {}

    public record FailedVersion(String key, String versionId, String reason, int attempts, String retryAt) {}
}
