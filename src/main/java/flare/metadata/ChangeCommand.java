package flare.metadata;

import flare.model.BucketId;
import flare.model.BucketInfo.Document;
import flare.model.Cause;
import flare.model.ObjectKey;
import flare.model.change.Destination;
import flare.model.change.OpenItem;
import flare.model.change.Purpose;
import flare.model.change.SubscriptionId;
import flare.model.target.Target;
import flare.model.target.TargetName;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;

/**
 * The commands for targets, change logs and subscriptions (decision 0077). An
 * operator's command for a subscription fails with NO_SUCH_CONFIGURATION if the subscription does not exist.
 */
public sealed interface ChangeCommand<R> extends Command.Changes<R> {

    /**
     * Adds or replaces a target. Fails with LIMIT_EXCEEDED, or with IN_USE if the new target would not allow an existing
     * subscription. If the kind or URL of a replication target changes, each of its subscriptions starts a scan.
     *
     * @param replace false to fail with CONFLICT if a different target has the same name
     */
    record SetTarget(Target target, boolean replace) implements ChangeCommand<Command.Done> {
        /** Allows all buckets in a cluster whose feature level cannot limit a target to the buckets of root. */
        public SetTarget forLevel(int featureLevel) {
            return target.isLimitedToRoot() && featureLevel < FeatureLevel.ROOT_TARGETS
                    ? new SetTarget(target.withBuckets(Set.of(Target.ALL_BUCKETS)), replace)
                    : this;
        }
    }

    /** Fails with NO_SUCH_TARGET, or with IN_USE if a subscription uses the target. */
    record RemoveTarget(TargetName name) implements ChangeCommand<Command.Done> {}

    /**
     * Stores a bucket's rules. A new destination gets a subscription at the end of the log. An existing one keeps its
     * backlog, and its running scan starts again. Subscriptions of other destinations are removed with their backlog.
     * Storing the same rules again has no effect.
     *
     * <p>Fails with INVALID_ARGUMENT if a target does not exist or does not allow the bucket, and with INVALID_REQUEST for
     * replication without versioning.
     *
     * @param document the rules, which the state machine does not interpret
     * @param destinations the destinations of the rules, each listed once
     * @param narrowing the notification targets whose backlog is counted as discarded, although their cursor stays
     * @param expectedRevision fails the command with CONFLICT unless the stored rules have this revision, where 0 means no
     *     rules.
     */
    record SetRules(
            BucketId bucket,
            Purpose purpose,
            Document document,
            List<Destination> destinations,
            Optional<Narrowing> narrowing,
            OptionalLong expectedRevision)
            implements ChangeCommand<Command.Done> {
        public static final int MAX_DOCUMENT_BYTES = 512 * 1024;

        public SetRules {
            destinations = List.copyOf(destinations);
        }

        public SetRules(
                BucketId bucket,
                Purpose purpose,
                Document document,
                List<Destination> destinations,
                Optional<Narrowing> narrowing) {
            this(bucket, purpose, document, destinations, narrowing, OptionalLong.empty());
        }
    }

    /**
     * The targets whose new rules may omit events that their old rules select.
     *
     * @param baseRevision the revision of the old rules, or 0 if there were none
     */
    record Narrowing(long baseRevision, List<TargetName> targets) {
        public Narrowing {
            targets = List.copyOf(targets);
        }

        /** Returns true if the target is listed, or if a concurrent change of the rules has outdated the list. */
        public boolean affects(TargetName target, long storedRevision) {
            return storedRevision != baseRevision || targets.contains(target);
        }
    }

    /** Removes the rules, if any, with their subscriptions and backlog. This also works for a deleted bucket. */
    record RemoveRules(BucketId bucket, Purpose purpose, OptionalLong expectedRevision)
            implements ChangeCommand<Command.Done> {
        public RemoveRules(BucketId bucket, Purpose purpose) {
            this(bucket, purpose, OptionalLong.empty());
        }
    }

    /** Sets the retention of the bucket's change feed, or turns the feed off. */
    record SetFeed(BucketId bucket, Optional<Duration> retention) implements ChangeCommand<Command.Done> {}

    /**
     * Starts or renews the listeners' lease for {@link flare.model.change.ChangeLog#WATCH_TIME}, and returns the sequence
     * number of the next change. Fails with NO_SUCH_BUCKET.
     */
    record WatchBucket(BucketId bucket) implements ChangeCommand<Long> {}

    record PauseSubscription(SubscriptionId id, boolean paused) implements ChangeCommand<Command.Done> {}

    /**
     * Moves the cursor forward to {@code before}, or to the end of the log if that is lower. Returns the number of skipped
     * changes.
     */
    record SkipChanges(SubscriptionId id, long before) implements ChangeCommand<Long> {}

    /** Clears the alarm about the subscription's lost changes. */
    record AcknowledgeLoss(SubscriptionId id) implements ChangeCommand<Command.Done> {}

    /** Starts a scan of the existing objects, which replaces a running scan. Fails with NO_SUCH_BUCKET. */
    record RequestScan(SubscriptionId id, String options) implements ChangeCommand<Command.Done> {}

    /** Saves the progress of a worker. The limits apply to the whole command. */
    record AdvanceSubscriptions(List<Progress> progress, long term) implements ChangeCommand<Command.Done> {
        public static final int MAX_SUBSCRIPTIONS = 100;
        public static final int MAX_ITEMS = 256;

        public AdvanceSubscriptions {
            progress = List.copyOf(progress);
        }
    }

    /**
     * The progress of one subscription. It is ignored if the subscription is gone or has other rules, because the worker
     * may have passed changes that the new rules select. The worker must then continue from the saved state.
     *
     * @param cursor the oldest unacknowledged sequence number. The saved cursor never moves back.
     * @param putItems the items to add or replace, after {@code removeItems} have been removed
     * @param lastError the reason why sending currently fails, or empty
     * @param destinationId the identity of the destination bucket, or empty if it is unknown. A scan starts if it replaces
     *     another identity.
     * @param unlistedFailures true to set {@link flare.model.change.Subscription#unlistedFailures}
     */
    record Progress(
            SubscriptionId id,
            long rulesRevision,
            long cursor,
            Optional<ScanProgress> scan,
            List<OpenItem> putItems,
            List<OpenItem.Id> removeItems,
            String lastError,
            String destinationId,
            boolean unlistedFailures) {
        private static final int MAX_DESTINATION_ID_LENGTH = 128;

        public Progress {
            putItems = List.copyOf(putItems);
            removeItems = List.copyOf(removeItems);
            lastError = lastError.substring(0, Math.min(lastError.length(), OpenItem.MAX_REASON_LENGTH));
            destinationId = destinationId.substring(0, Math.min(destinationId.length(), MAX_DESTINATION_ID_LENGTH));
        }
    }

    /**
     * The position of a scan. It is ignored unless {@code request} identifies the subscription's current scan.
     *
     * @param lacksReplicas true to set {@link flare.model.change.Subscription#lacksReplicas} until the next scan starts
     */
    record ScanProgress(
            long request, Optional<ObjectKey> after, long scanned, boolean finished, boolean lacksReplicas) {
        public ScanProgress(long request, Optional<ObjectKey> after, long scanned, boolean finished) {
            this(request, after, scanned, finished, false);
        }
    }

    /**
     * Deletes up to {@code limit} of the oldest changes that no reader needs, and removes an empty log that has no readers.
     * Returns the number of deleted changes.
     *
     * @param maxBytes while the log is larger, changes are deleted even if they are needed, and are counted as lost
     */
    record TrimChanges(BucketId bucket, int limit, long maxBytes, long term) implements ChangeCommand<Long> {
        public static final int MAX_LIMIT = 2000;
    }

    /** Applies a command that changes a version, and records the cause with the change. */
    record WithCause<R>(Cause cause, Command<R> command) implements ChangeCommand<R> {
        /** Returns the bucket that the command changes, or empty if the command cannot have a cause. */
        public static Optional<BucketId> bucketOf(Command<?> command) {
            return switch (command) {
                case Command.PutObject put -> Optional.of(put.bucket());
                case Command.DeleteObject delete -> Optional.of(delete.bucket());
                case Command.CopyObject copy -> Optional.of(copy.bucket());
                case Command.RenameObject rename -> Optional.of(rename.source().bucket());
                case Command.CompleteUpload complete ->
                    Optional.of(complete.upload().bucket());
                case Command.AmendVersion amend -> Optional.of(amend.bucket());
                case Command.SetRetention set -> Optional.of(set.bucket());
                case Command.SetLegalHold set -> Optional.of(set.bucket());
                default -> Optional.empty();
            };
        }
    }
}
