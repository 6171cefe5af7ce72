package flare.model.change;

import flare.model.BucketName;
import flare.model.ObjectKey;
import java.time.Instant;
import java.util.Optional;

/**
 * The saved progress of one destination in a bucket's change log.
 *
 * @param bucketOwner the canonical id of the bucket's owner, or empty for root
 * @param bucketDeleted true if the bucket no longer exists. The subscription then ends when nothing is left to send, and no
 *     loss of notifications is unresolved.
 * @param created the version number of the command that created the subscription
 * @param rulesRevision the version number of the command that stored the current rules. These rules were applied to
 *     every change with a higher number that the cursor has passed.
 * @param cursor the sequence number of the oldest change that has not been acknowledged
 * @param passedNumber the cursor has passed every change whose {@link BucketChange#number} is at most this value
 * @param endSequencer a sequencer between those of all logged changes and those of all future changes
 * @param scan the scan that is requested or running
 * @param existingScanned true if a scan of the existing objects has finished, even under earlier rules
 * @param lacksReplicas true if the latest scan has left out a replica that the destination lacks
 * @param destinationId the identity that a Flare destination last reported for its bucket, or empty
 * @param unlistedFailures true if a version has failed without an open item since an operator last requested a scan
 * @param lastError the error that the worker saved with its last progress, or empty
 */
public record Subscription(
        SubscriptionId id,
        BucketName bucketName,
        String bucketOwner,
        boolean bucketDeleted,
        long created,
        long rulesRevision,
        long cursor,
        long passedNumber,
        long endSequencer,
        boolean paused,
        Backlog backlog,
        Losses losses,
        Items items,
        Optional<Scan> scan,
        boolean existingScanned,
        boolean lacksReplicas,
        String destinationId,
        boolean unlistedFailures,
        String lastError) {

    /**
     * The changes from the cursor to the end of the log, including those that match no rule.
     *
     * @param bytes the total size of the objects that these changes created
     * @param oldest the time of the change at the cursor
     */
    public record Backlog(long changes, long bytes, Optional<Instant> oldest) {}

    /** Returns true if damage has removed the change at the cursor. The lag and {@link #passedNumber} are then invalid. */
    public boolean isNextChangeMissing() {
        return backlog.changes() > 0 && passedNumber < 0;
    }

    /**
     * The changes that the cursor passed without an acknowledgment. The counts never decrease.
     *
     * @param lost the number of changes that were dropped because the logs were full
     * @param skipped the number of changes that an operator skipped
     * @param unresolved the time of the last loss, until an operator acknowledges it or a replication scan repairs it
     */
    public record Losses(long lost, long skipped, Optional<Instant> unresolved) {}

    /** The numbers of {@link OpenItem}s, and their total size. */
    public record Items(long pending, long failed, long bytes) {
        public long total() {
            return pending + failed;
        }
    }

    /**
     * A pass over the bucket's keys. Replication starts one automatically when changes are lost or skipped, and when
     * the target's address or the destination's identity changes.
     *
     * @param request a number that changes whenever the scan must start again
     * @param existing true if the rules or an operator requested the scan. If false, the scan only has to cover versions
     *     that have changed since the subscription was created.
     * @param options the options of the operator's request, which the state machine does not interpret
     * @param after all keys up to and including this one are done
     * @param scanned the number of objects or versions that the worker has reported as done
     */
    public record Scan(long request, boolean existing, String options, Optional<ObjectKey> after, long scanned) {
        public static final int MAX_OPTIONS_LENGTH = 4096;

        public boolean hasPassed(ObjectKey key) {
            return after.filter(done -> done.compareTo(key) >= 0).isPresent();
        }
    }
}
