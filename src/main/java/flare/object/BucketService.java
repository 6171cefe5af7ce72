package flare.object;

import flare.metadata.Query.BucketPage;
import flare.model.BucketId;
import flare.model.BucketInfo;
import flare.model.BucketInfo.Document;
import flare.model.BucketInfo.DocumentKind;
import flare.model.BucketLock;
import flare.model.BucketName;
import flare.model.BucketRef;
import flare.model.ObjectInfo;
import flare.model.change.Destination;
import flare.model.change.Purpose;
import flare.model.lifecycle.LifecycleRules;
import flare.model.replica.ReplicationStatus;
import flare.model.setting.SettingCondition;
import flare.model.setting.SettingRef;
import flare.model.target.TargetKind;
import flare.model.target.TargetName;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletionStage;

/**
 * Manages buckets and their configuration. Methods that modify a bucket take the bucket id that the request was
 * authorized for, not the name (I5). The returned stages fail with {@link flare.model.FlareException}.
 */
public interface BucketService {

    /** Returns the current state of a bucket, including its configuration documents, such as the bucket policy. */
    CompletionStage<Optional<BucketInfo>> find(BucketName name);

    /** Returns the ETag of a setting, or empty if the setting is not stored. */
    CompletionStage<Optional<String>> etag(SettingRef setting);

    /** Returns a view of this service whose changes of settings fail with PRECONDITION_FAILED unless the condition holds. */
    BucketService when(Optional<SettingCondition> condition);

    /**
     * Lists buckets in name order, without their configuration documents (policy, CORS and so on).
     *
     * @param owners the owners to include, where "" matches buckets without an owner; an empty set includes all
     * @param after the name to start after, or empty to start at the beginning
     * @param limit at least 1
     */
    CompletionStage<BucketPage> list(Set<String> owners, String prefix, String after, int limit);

    /**
     * Creates a bucket together with its initial documents. If the name is taken, fails with BUCKET_ALREADY_OWNED (same
     * owner) or BUCKET_ALREADY_EXISTS (different owner). Fails with INVALID_ARGUMENT if a document is too large.
     *
     * @param objectLock true to enable versioning and object lock
     */
    CompletionStage<BucketId> create(
            BucketName name, String owner, Map<DocumentKind, Document> documents, boolean objectLock);

    /** Deletes a bucket and aborts its uploads. Fails with BUCKET_NOT_EMPTY if it has a version or a delete marker. */
    CompletionStage<Void> delete(BucketId bucket);

    /** Enables object lock permanently. Fails with INVALID_BUCKET_STATE unless versioning is enabled. */
    CompletionStage<Void> setObjectLock(BucketId bucket, BucketLock lock);

    /** Enables or suspends versioning. Suspending fails with INVALID_BUCKET_STATE if object lock is enabled. */
    CompletionStage<Void> setVersioning(BucketId bucket, boolean enabled);

    CompletionStage<Optional<LifecycleRules>> lifecycle(BucketId bucket);

    /** Returns the lifecycle rules with the given {@link flare.model.VersionMark#rulesRevision}, using a cache. */
    CompletionStage<Optional<LifecycleRules>> lifecycle(BucketRef bucket, long number);

    /** Replaces or removes the rules. Fails with NOT_IMPLEMENTED if the cluster's feature level is too low. */
    CompletionStage<Void> setLifecycle(BucketId bucket, Optional<LifecycleRules> rules);

    /** Returns the bucket's notification or replication rules. */
    CompletionStage<Optional<Document>> rules(BucketId bucket, Purpose purpose);

    /** Replaces the rules. Fails with INVALID_ARGUMENT if a target does not exist or does not allow the bucket. */
    CompletionStage<Void> setRules(BucketId bucket, Purpose purpose, Document document, List<Destination> destinations);

    /** Removes the rules, if any. Waiting notifications are still sent, but replication ends at once. */
    CompletionStage<Void> removeRules(BucketId bucket, Purpose purpose);

    /** Returns the status of a version that the caller has just read, or empty if no replication rule covers it. */
    CompletionStage<Optional<ReplicationStatus>> replicationStatus(BucketRef bucket, ObjectInfo version);

    /** Returns the targets to which the bucket may send notifications. */
    CompletionStage<Map<TargetName, TargetKind>> notificationTargets(BucketInfo bucket);

    /** Returns the targets to which the bucket may replicate. */
    CompletionStage<Map<TargetName, TargetKind>> replicationTargets(BucketName bucket);

    /** Stores or removes a document. Fails with INVALID_ARGUMENT if it exceeds the size limit of its kind. */
    CompletionStage<Void> setDocument(BucketId bucket, DocumentKind kind, Optional<byte[]> document);

    /** Returns true if the cluster's feature level allows a {@link flare.model.VersionAnnouncement}. */
    CompletionStage<Boolean> acceptsAnnouncedVersions();

    /** Returns true if {@link #recordEndpoint} was called for the host on any API node. */
    CompletionStage<Boolean> isEndpoint(String host);

    /** Records permanently that a host, with or without a port, addresses the store and not a bucket. */
    CompletionStage<?> recordEndpoint(String host);
}
