package flare.metadata;

import flare.model.BucketId;
import flare.model.BucketName;
import flare.model.history.Author;
import flare.model.history.EncryptionRules;
import flare.model.history.KeySelection;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/**
 * The commands for bucket history (decision 0088). They also work for a deleted bucket while its history exists, and fail
 * with NO_SUCH_CONFIGURATION if there is no history. A command that starts a job returns the job's id. It fails with CONFLICT
 * during another job, and with INVALID_ARGUMENT if its point is outside the history.
 */
public sealed interface HistoryCommand<R> extends Command.History<R> {
    /**
     * Enables history or changes its settings. A period of zero disables it and discards all records.
     *
     * @param maxBytes empty to keep the limit, or 0 to use the bucket's quota
     * @param mayShorten false to fail with CONFLICT if the period is shorter than the current one (invariant U4)
     */
    record SetHistory(BucketId bucket, Duration keep, Optional<Long> maxBytes, boolean mayShorten)
            implements HistoryCommand<Command.Done> {}

    /** Sets the period for buckets that are created from now on. Zero means no history. */
    record SetDefaultHistory(Duration keep) implements HistoryCommand<Command.Done> {}

    /**
     * Deletes up to {@code limit} records that have expired both at {@code now} and by the cluster's clocks, and finally an
     * unused history. Returns the number of deleted records.
     */
    record TrimHistory(BucketId bucket, Instant now, int limit) implements HistoryCommand<Long> {}

    /**
     * Starts to return the selected keys of an existing bucket to their state at the point.
     *
     * @param author present to undo only the changes that this author has made after the point (invariant U7)
     */
    record StartRestore(
            BucketId bucket,
            long point,
            KeySelection keys,
            boolean deleteNewer,
            EncryptionRules rules,
            Optional<Author> author)
            implements HistoryCommand<Long> {
        public StartRestore(
                BucketId bucket, long point, KeySelection keys, boolean deleteNewer, EncryptionRules rules) {
            this(bucket, point, keys, deleteNewer, rules, Optional.empty());
        }
    }

    /**
     * Creates a bucket, and starts to fill it with the selected objects. Until the job is done, requests for the new bucket
     * fail with BUCKET_NOT_READY.
     *
     * @param point empty for the current state, which needs no history
     */
    record StartFork(
            BucketId bucket, Optional<Long> point, KeySelection keys, BucketName destination, EncryptionRules rules)
            implements HistoryCommand<Long> {}

    /** Starts to erase the records of the selected keys. All earlier points then show those keys as they are now. */
    record PurgeKeys(BucketId bucket, KeySelection keys) implements HistoryCommand<Long> {}

    /** Starts to delete all records up to the point. */
    record PurgeBefore(BucketId bucket, long point) implements HistoryCommand<Long> {}

    /** Stops a job. Restored keys remain, and an incomplete fork is removed. Fails with CONFLICT if the job has ended. */
    record CancelJob(BucketId bucket, long job) implements HistoryCommand<Command.Done> {}

    /**
     * Processes up to {@code limit} keys of a restore or fork. Returns true if the command should be repeated.
     *
     * @param checkedThrough the position up to which the sender has checked the data of the earlier objects, or empty for all
     * @param unreadableVersions the earlier objects that failed this check, and are therefore rejected
     */
    record ContinueCopy(BucketId bucket, long job, int limit, byte[] checkedThrough, List<Long> unreadableVersions)
            implements HistoryCommand<Boolean> {
        public ContinueCopy(BucketId bucket, long job, int limit) {
            this(bucket, job, limit, new byte[0], List.of());
        }
    }

    /** Works like {@link ContinueCopy} for a purge or a canceled fork. It is accepted even if the disk is nearly full. */
    record ContinueRemoval(BucketId bucket, long job, int limit) implements HistoryCommand<Boolean> {}
}
