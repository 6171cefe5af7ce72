package flare.metadata;

import flare.model.BlobId;
import flare.model.BucketId;
import flare.model.BucketInfo;
import flare.model.BucketInfo.Document;
import flare.model.BucketName;
import flare.model.CanonicalId;
import flare.model.ChunkId;
import flare.model.DiskClass;
import flare.model.NodeId;
import flare.model.NodeInfo;
import flare.model.NodeState;
import flare.model.ObjectInfo;
import flare.model.ObjectKey;
import flare.model.ObjectPart;
import flare.model.PartInfo;
import flare.model.Quota;
import flare.model.TimeGaps;
import flare.model.UploadId;
import flare.model.UploadInfo;
import flare.model.UploadRef;
import flare.model.VersionId;
import flare.model.encryption.MasterKey;
import flare.model.encryption.WrappedKey;
import flare.model.layout.ChunkRecord;
import flare.model.layout.Coding;
import flare.model.layout.Stripe;
import flare.model.lifecycle.LifecycleDays;
import flare.model.lifecycle.LifecycleRules;
import flare.model.prefix.PrefixUsage;
import flare.model.setting.SettingRef;
import flare.model.user.GroupInfo;
import flare.model.user.GroupName;
import flare.model.user.NamedPolicy;
import flare.model.user.PolicyHolders;
import flare.model.user.PolicyName;
import flare.model.user.ProviderGrants;
import flare.model.user.SharedPolicy;
import flare.model.user.UserInfo;
import flare.model.user.UserName;
import java.net.URI;
import java.time.Duration;
import java.time.Instant;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * A read of the replicated state, with result type {@code R}. Each query runs on a single snapshot.
 *
 * <p>Paged queries return results that follow {@code after}, and start at the beginning if it is empty. The
 * {@code next} value of a page is the {@code after} value for the following page, and is empty on the last page.
 */
public sealed interface Query<R> {

    /** The supertype of the queries that {@link ChangeQuery} declares. */
    sealed interface Changes<R> extends Query<R> permits ChangeQuery {}

    /** The supertype of the queries that {@link HistoryQuery} declares. */
    sealed interface History<R> extends Query<R> permits HistoryQuery {}

    // ---- cluster ----------------------------------------------------------------------------------------------------

    /** Returns the cluster's state, or empty before the cluster is initialized. */
    record GetCluster() implements Query<Optional<ClusterState>> {}

    /** Returns the log time, which is used to date new objects. See {@link Command.ResetTime}. */
    record GetTime() implements Query<Instant> {}

    record GetTimeGaps() implements Query<TimeGaps> {}

    /** Returns empty from the feature level at which the state machine records the gaps. */
    record GetProvisionalGap() implements Query<Optional<ProvisionalGap>> {}

    /** Lists all nodes with their usage, including REMOVED nodes. */
    record ListNodes() implements Query<List<NodeUsage>> {}

    /**
     * Lists the live sessions and their lowest read mark (see {@link Session}). Only copies that were freed before that
     * log index may be deleted (invariant I13).
     */
    record ListSessions() implements Query<Sessions> {}

    /** Returns the master keys, which wrap the data keys. Master keys are wrapped by a key outside the metadata. */
    record GetMasterKeys() implements Query<MasterKeys> {}

    /** Returns row counts for metrics and reports, without scanning. */
    record GetCounts() implements Query<Counts> {}

    /** Returns the totals of the erasure coded blobs that are in use, without scanning. */
    record GetStripeCounts() implements Query<StripeCounts> {}

    /** Returns a worker's saved cursor and its start and pause state. */
    record GetWorker(String worker) implements Query<WorkerState> {}

    /** Returns the cluster's byte totals. The cost does not depend on the amount of stored data. */
    record GetSpace() implements Query<Space> {}

    /** Lists the space used by each bucket, in name order. */
    record ListBucketSpace(String after, int limit) implements Query<BucketSpacePage> {}

    /**
     * Returns the declared prefixes of those buckets that exist.
     *
     * @param folders the number of folders to list, which is divided among the patterns that have an asterisk
     */
    record ListPrefixUsage(List<BucketName> buckets, int folders) implements Query<List<PrefixUsage>> {}

    /** Returns true if {@link Command.CountSpace} has existing objects to count for a declared prefix. */
    record HasUncountedPrefixes() implements Query<Boolean> {}

    // ---- buckets and objects ----------------------------------------------------------------------------------------

    record FindBucket(BucketName name) implements Query<Optional<BucketId>> {}

    /**
     * Fails with QUOTA_EXCEEDED if an object of this size cannot fit in the quota, so that the request can be rejected
     * before its body is sent. Otherwise returns true. The command that stores the object makes the final check.
     */
    record CheckQuota(BucketId bucket, ObjectKey key, long bytes) implements Query<Boolean> {}

    /**
     * Returns true from {@link FeatureLevel#DESTINATION_RULES}. Below that level, fails if the bucket's rules would reject
     * or change the renamed object.
     */
    record CheckRename(BucketId bucket, ObjectKey source) implements Query<Boolean> {}

    /** Like {@link CheckRename}, for an imported version without a retention. */
    record CheckImport(BucketId bucket) implements Query<Boolean> {}

    /** Returns the bucket properties that a write needs, or empty if the bucket does not exist. */
    record FindWriteTarget(BucketName name) implements Query<Optional<WriteTarget>> {}

    record GetBucket(BucketName name) implements Query<Optional<BucketInfo>> {}

    /** Returns the disk class for a new object. Fails with INVALID_REQUEST if that class has too few disks. */
    record ChooseClass(BucketId bucket, String storageClass) implements Query<DiskClass> {}

    /** Returns the class whose disks are of this kind. Fails with INVALID_REQUEST if there is none, or if it is too small. */
    record RequireClass(DiskClass kind) implements Query<DiskClass> {}

    /** Returns true if all blobs of a version are in the class, and no transition is moving them out of it. */
    record IsInClass(long version, DiskClass diskClass) implements Query<Boolean> {}

    /** Lists all buckets in name order. Unlike {@link ListBuckets}, it includes their documents. */
    record ListBucketDocuments(String after, int limit) implements Query<BucketPage> {}

    /** Returns the ETag for a {@link Command.Conditional}, or empty if the setting is not stored. */
    record GetSettingEtag(SettingRef setting) implements Query<Optional<String>> {}

    /** Returns the bucket's lifecycle rules, if it has any. Fails with NO_SUCH_BUCKET. */
    record GetLifecycle(BucketId bucket) implements Query<Optional<NumberedRules>> {}

    /** Lists the buckets that have an age index for lifecycle rules, in id order. */
    record ListLifecycleBuckets(Optional<BucketId> after, int limit) implements Query<LifecycleBuckets> {}

    /**
     * Lists the versions that became due between the last processed midnight and {@code midnight}, oldest first.
     *
     * @param limit the maximum number of age index rows to read
     */
    record ListDueVersions(BucketId bucket, Instant midnight, LifecycleDays days, Optional<byte[]> after, int limit)
            implements Query<DueVersions> {}

    /** Lists the open uploads that the bucket's lifecycle rules abort at the given midnight. */
    record ListDueUploads(BucketId bucket, Instant midnight, LifecycleDays days, int limit)
            implements Query<List<DueUpload>> {}

    /**
     * Lists buckets in name order, without their configuration documents.
     *
     * @param owners the owners to include, or empty for all. The empty string matches buckets without a specific owner.
     */
    record ListBuckets(Set<String> owners, String prefix, String after, int limit) implements Query<BucketPage> {
        public ListBuckets {
            owners = Set.copyOf(owners);
        }
    }

    /**
     * Returns a version's metadata, by default that of the newest. Fails with NO_SUCH_BUCKET, NO_SUCH_KEY or
     * NO_SUCH_VERSION, and with METHOD_NOT_ALLOWED if the version is a delete marker. If a delete marker causes the
     * failure, {@link flare.model.FlareException#deleteMarker} returns its id.
     */
    record StatObject(BucketId bucket, ObjectKey key, Optional<VersionId> version) implements Query<ObjectInfo> {

        public StatObject(BucketId bucket, ObjectKey key) {
            this(bucket, key, Optional.empty());
        }
    }

    /**
     * Opens a version for reading. The caller must hold a {@link Session.Pin}. Fails with the same errors as
     * {@link StatObject}, and with UNAVAILABLE if the session has ended.
     *
     * @param part the number of the part to return. The result never lists all parts, because an object can have up to
     *     10,000 of them.
     */
    record OpenObject(BucketId bucket, ObjectKey key, Optional<VersionId> version, Optional<Integer> part, long session)
            implements Query<OpenedObject> {}

    /** Returns the wrapped keys that encrypt a version's content. Fails with the same errors as {@link StatObject}. */
    record ListContentKeys(BucketId bucket, ObjectKey key, Optional<VersionId> version) implements Query<ContentKeys> {}

    /** Lists the parts of a completed multipart object in order. Fails with the same errors as {@link StatObject}. */
    record ListObjectParts(BucketId bucket, ObjectKey key, Optional<VersionId> version, int after, int limit)
            implements Query<ObjectParts> {}

    /**
     * Lists versions and delete markers, with keys in byte order and the newest version of each key first. The prefix,
     * delimiter and limit work as in {@link ListObjects}. Fails with NO_SUCH_BUCKET.
     */
    record ListVersions(BucketId bucket, byte[] prefix, byte[] delimiter, VersionsMarker after, int limit)
            implements Query<VersionPage> {}

    /** Returns an open upload, or the result of a recently completed one. Fails with NO_SUCH_UPLOAD. */
    record StatUpload(UploadRef upload) implements Query<UploadState> {}

    /** Lists the parts of an open upload in order. Fails with NO_SUCH_UPLOAD. */
    record ListParts(UploadRef upload, int after, int limit) implements Query<PartPage> {}

    /**
     * Opens a part of an open upload as if it were an object. Fails with NO_SUCH_UPLOAD, or with INVALID_PART if the part
     * has been replaced.
     */
    record OpenPart(UploadRef upload, PartInfo part) implements Query<OpenedObject> {}

    /**
     * Lists open uploads, with keys in byte order and the oldest upload of each key first. Fails with NO_SUCH_BUCKET.
     */
    record ListUploads(BucketId bucket, byte[] prefix, byte[] delimiter, UploadsMarker after, int limit)
            implements Query<UploadPage> {}

    /**
     * Lists the uploads that are due for {@link Command.ExpireUploads}, oldest first, except those covered by a
     * lifecycle rule.
     *
     * @param limit the maximum number of uploads to examine
     */
    record ListOldUploads(Optional<UploadId> after, Duration maxAge, int limit) implements Query<OldUploads> {}

    /**
     * Lists a blob's chunks in order. If the blob is no longer referenced, each chunk lists the nodes that hold its
     * FREED copies, because a read in flight may still use them (I13). The page of an erasure coded blob is extended
     * at both ends to whole stripes, so it can start before {@code fromOrdinal} and exceed the limit.
     */
    record ListChunks(BlobId blob, int fromOrdinal, int limit) implements Query<List<ChunkRecord>> {}

    /**
     * Lists a bucket's objects in the byte order of their keys. Fails with NO_SUCH_BUCKET.
     *
     * @param delimiter if not empty, keys that are equal up to the first delimiter after the prefix form one common
     *     prefix
     * @param after the key or common prefix to continue after
     * @param limit the maximum number of results, at least 1. A common prefix counts as one result.
     */
    record ListObjects(BucketId bucket, byte[] prefix, byte[] delimiter, byte[] after, int limit)
            implements Query<ObjectPage> {}

    // ---- users ------------------------------------------------------------------------------------------------------

    /** Returns the user who owns the access key, or empty if the key is unknown. */
    record FindAccessKey(String accessKey, boolean withPolicies) implements Query<Optional<Account>> {}

    /** Works like {@link FindAccessKey} for a caller that has no access key. */
    record GetAccount(CanonicalId id, boolean withPolicies) implements Query<Optional<Account>> {}

    /** Returns the user that was created for an account at an identity provider. */
    record FindExternalUser(String provider, String subject) implements Query<Optional<UserInfo>> {}

    /** Returns the time in milliseconds at which the user of an account at a provider was removed, or 0. */
    record GetRemovalTime(String provider, String subject) implements Query<Long> {}

    /** Returns the grants that follow {@code after}, each with the name of the declaration that has given it. */
    record ListDeclaredGrants(String after, int limit) implements Query<Map<String, String>> {}

    record GetUser(CanonicalId id) implements Query<Optional<UserInfo>> {}

    record FindUser(UserName name) implements Query<Optional<UserInfo>> {}

    /** Returns the display names of the given users. Unknown ids are omitted. */
    record GetDisplayNames(Set<CanonicalId> ids) implements Query<Map<CanonicalId, String>> {
        public GetDisplayNames {
            ids = Set.copyOf(ids);
        }
    }

    /** Returns the subset of the names that belong to existing users. */
    record FindUserNames(Set<UserName> names) implements Query<Set<UserName>> {
        public FindUserNames {
            names = Set.copyOf(names);
        }
    }

    record ListUsers(String after, int limit) implements Query<UserPage> {}

    record GetPolicy(PolicyName name) implements Query<Optional<NamedPolicy>> {}

    /** Lists the stored policies by name. A page with fewer than {@code limit} policies is the last one. */
    record ListPolicies(String after, int limit) implements Query<List<NamedPolicy>> {}

    record GetPolicyHolders(PolicyName name) implements Query<PolicyHolders> {}

    record GetGroup(GroupName name) implements Query<Optional<GroupInfo>> {}

    record ListGroups() implements Query<List<GroupInfo>> {}

    record ListMembers(GroupName name) implements Query<List<UserName>> {}

    /** Returns true if at least one of the policies or groups exists. Built-in policies always exist. */
    record ContainsAnyGrant(ProviderGrants grants) implements Query<Boolean> {}

    // ---- copies -----------------------------------------------------------------------------------------------------

    /** Lists the blobs that have no references but whose copies have not all been marked FREED yet. */
    record ListDeadBlobs(int limit) implements Query<List<BlobId>> {}

    /** Lists either the dead blobs that recoding has replaced, or the other ones. May scan all dead blobs. */
    record FindDeadBlobs(boolean replaced, int limit) implements Query<List<BlobId>> {}

    /** Lists a node's FREED rows in chunk order. */
    record ListFreed(NodeId node, Optional<ChunkId> after, int limit) implements Query<List<Command.FreedCopy>> {}

    record FindFreed(NodeId node, ChunkId chunk) implements Query<Optional<Command.FreedCopy>> {}

    /**
     * Lists PENDING rows by node and chunk, starting at node {@code from}. Used to clean up after a failed coordinator.
     */
    record ListPending(NodeId from, int limit) implements Query<List<PendingCopy>> {

        public ListPending(int limit) {
            this(new NodeId(1), limit);
        }
    }

    /**
     * Lists chunks that have too few or too many copies, starting with the chunks that have the fewest. The result
     * includes chunks of unreferenced blobs that have not been freed yet, because skipping them could require a scan of
     * millions of rows. Their wanted number of copies is 0.
     *
     * <p>A shard wants one copy, so it is listed if it is missing or has several locations. A location on a LOST node
     * counts as a copy here, for shards as for replicas, because evacuation replaces those copies.
     */
    record ListRepairs(Optional<RepairItem> after, int limit) implements Query<List<RepairItem>> {}

    /**
     * Returns the status of each given copy on a node, in the same order (invariant I14 in invariants.md).
     */
    record ExplainCopies(NodeId node, List<ChunkId> chunks) implements Query<List<CopyStatus>> {}

    /** Returns those chunks that are in use and have fewer locations than wanted. A shard needs one location. */
    record FindUnderReplicated(List<ChunkId> chunks) implements Query<List<ChunkId>> {}

    /** Returns the stripe of a shard, or empty if the chunk is not a shard or its blob is no longer referenced. */
    record GetStripe(ChunkId shard) implements Query<Optional<Stripe>> {}

    /**
     * Lists all chunk records in id order, for scrub and fsck. The page is extended at both ends to whole stripes, so it
     * can exceed the limit, and it repeats the start of a stripe if {@code after} is not that stripe's last shard.
     */
    record ScanChunks(Optional<ChunkId> after, int limit) implements Query<List<ChunkRecord>> {}

    /**
     * Lists the slices of all versions that refer to blobs, ordered by internal version number. A new version always
     * sorts last. The parts of open uploads are not included.
     *
     * @param from the first position to examine
     * @param limit the maximum number of slices to examine. A version without slices counts as one.
     */
    record ScanSlices(SlicePosition from, int limit) implements Query<SlicePage> {}

    // ---- results ----------------------------------------------------------------------------------------------------

    /**
     * An object with the location of its content.
     *
     * @param part the requested part, or empty if the object has no such part
     * @param appliedIndex the log index of the snapshot that the object was read from
     * @param disabledKey the name of the version's key if it is disabled, in which case the data must not be decrypted
     */
    record OpenedObject(
            ObjectInfo info,
            StoredContent content,
            Optional<ObjectPart> part,
            long appliedIndex,
            Optional<String> disabledKey) {}

    /** @param encryption the bucket's encryption configuration */
    record WriteTarget(BucketId id, Optional<Document> encryption) {}

    /** An internal version number, and the index of a slice in the extents of that version. */
    record SlicePosition(long version, int slice) {

        public static final SlicePosition START = new SlicePosition(0, 0);
    }

    /**
     * A slice and the blob that it refers to.
     *
     * @param references the reference count of {@code blob}
     * @param latest the last blob in the chain of successors, or {@code blob} itself if it has no successor
     * @param coding the scheme of {@code latest}, or empty if it is replicated
     * @param origin the id by which backups know the bytes
     * @param diskClass the class of {@code latest}
     * @param transitioned true if a lifecycle transition wants the version on hard disks, and no other version holds the blob back
     */
    record ScannedSlice(
            SlicePosition position,
            BlobId blob,
            long size,
            long references,
            BlobId latest,
            Optional<Coding> coding,
            BlobId origin,
            DiskClass diskClass,
            boolean transitioned) {}

    record SlicePage(List<ScannedSlice> slices, Optional<SlicePosition> next) {}

    /** The wrapped keys of a version's content, and the internal number of that version. */
    record ContentKeys(long version, List<WrappedKey> keys) {
        public ContentKeys {
            keys = List.copyOf(keys);
        }
    }

    /**
     * The cluster's master keys. The last key of each name wraps new data keys.
     *
     * @param revision the value to pass to {@link Command.SetMasterKeys}, or 0 if no key was ever set
     * @param disabled the names of the disabled keys, in order
     */
    record MasterKeys(List<MasterKey> keys, long revision, List<String> disabled) {

        public static final MasterKeys NONE = new MasterKeys(List.of(), 0, List.of());

        public MasterKeys {
            keys = List.copyOf(keys);
            disabled = List.copyOf(disabled);
        }

        public long versions(String name) {
            return keys.stream().filter(key -> key.name().equals(name)).count();
        }
    }

    /** One page of objects. {@code next} is the {@code after} value for the next page, or empty on the last page. */
    record ObjectPage(List<ObjectInfo> objects, List<byte[]> commonPrefixes, Optional<byte[]> next) {}

    /** One page of buckets. {@code next} is the {@code after} value for the next page, or empty on the last page. */
    record BucketPage(List<BucketInfo> buckets, Optional<String> next) {}

    /**
     * A user with everything that is needed to authorize a request.
     *
     * @param keyLimit the limit of the access key that was looked up
     * @param policyVersion increases with each change of a named policy or group. It is 0 for a user who has no
     *     attached policies and no groups.
     * @param policies the attached policies and those of the user's groups. Empty unless the query asked for them.
     */
    record Account(UserInfo user, Optional<Document> keyLimit, long policyVersion, List<SharedPolicy> policies) {}

    record UserPage(List<UserInfo> users, Optional<String> next) {}

    /**
     * A position in a listing of versions.
     *
     * @param key a key or a common prefix, or empty for the start of the listing
     * @param version the version to continue after, or empty to continue after all versions of the key
     */
    record VersionsMarker(byte[] key, Optional<VersionId> version) {

        public static final VersionsMarker START = new VersionsMarker(new byte[0], Optional.empty());
    }

    /** One page of versions and delete markers, in key order and newest first. The last page has no {@code next}. */
    record VersionPage(List<ObjectInfo> versions, List<byte[]> commonPrefixes, Optional<VersionsMarker> next) {}

    record ObjectParts(ObjectInfo info, List<ObjectPart> parts, boolean truncated) {}

    /** An open upload or the object that it produced. Exactly one of the two is present. */
    record UploadState(Optional<UploadInfo> open, Optional<ObjectInfo> completed) {}

    record PartPage(UploadInfo upload, List<PartInfo> parts, boolean truncated) {}

    /**
     * A position in a listing of uploads.
     *
     * @param key a key or a common prefix, or empty for the start of the listing
     * @param upload the upload to continue after, or empty to continue after all uploads of the key
     */
    record UploadsMarker(byte[] key, Optional<UploadId> upload) {

        public static final UploadsMarker START = new UploadsMarker(new byte[0], Optional.empty());
    }

    record UploadPage(List<UploadInfo> uploads, List<byte[]> commonPrefixes, Optional<UploadsMarker> next) {}

    /** A page of old uploads, with the cutoff (in log time) to pass to {@link Command.ExpireUploads}. */
    record OldUploads(List<OldUpload> due, long createdBeforeMillis, Optional<UploadId> next) {}

    /** An old upload and the number of its bucket's lifecycle rule set, which is 0 if the bucket has no rules. */
    record OldUpload(UploadId id, long rules) {}

    /** A lifecycle rule set and its number, which increases every time the rules are set. */
    record NumberedRules(long number, LifecycleRules rules) {}

    /** @param now the time up to which the rules are due. A {@link ProvisionalGap} holds it back. */
    record LifecycleBuckets(List<LifecycleBucket> buckets, Instant now, Optional<BucketId> next) {}

    /**
     * The lifecycle progress of a bucket.
     *
     * @param rules the number of the rule set, or 0 if the rules were removed and the age index must be cleared
     * @param complete true if all of the bucket's versions are in the age index
     * @param processedUntil the last midnight for which the rules were applied, if any
     */
    record LifecycleBucket(
            BucketId id, BucketName name, long rules, boolean complete, Optional<Instant> processedUntil) {}

    /**
     * A page of versions that are due to expire.
     *
     * @param rules the revision of the lifecycle rules that selected the versions, or 0 if the bucket has no rules
     * @param rowsRead the number of age index rows that were read
     * @param abortsUploads true if the rules also abort incomplete uploads
     */
    record DueVersions(
            long rules,
            List<DueVersion> due,
            List<Command.Recheck> rechecks,
            int rowsRead,
            boolean abortsUploads,
            Optional<byte[]> next) {}

    /** A version that is due to expire, and the id of the rule that expires it. */
    record DueVersion(Command.Expiry expiry, VersionId id, boolean deleteMarker, String rule) {}

    /** An upload that is due to be aborted, with the values to pass to {@link Command.ExpireUploads}. */
    record DueUpload(UploadId id, ObjectKey key, long createdBeforeMillis, long rules, String rule) {}

    /**
     * A node and the copies that are located on it.
     *
     * @param leftBehind an upper bound on the copies that were freed while the node was LOST and may still be on its
     *     disk
     * @param timedOut true if the node is LOST only because it did not respond, so that {@link Command.ReturnNode} applies
     */
    record NodeUsage(NodeInfo node, long copies, long bytes, long leftBehind, boolean timedOut) {

        public static List<NodeUsage> inClass(List<NodeUsage> usages, DiskClass diskClass) {
            return usages.stream()
                    .filter(usage -> usage.node().diskClass() == diskClass)
                    .toList();
        }

        /** Returns the LOST nodes that still have copies, in a set that the caller may change. */
        public static Set<NodeId> lostWithCopies(List<NodeUsage> usages) {
            return usages.stream()
                    .filter(usage -> usage.node().state() == NodeState.LOST && usage.copies() > 0)
                    .map(usage -> usage.node().id())
                    .collect(Collectors.toCollection(HashSet::new));
        }
    }

    /**
     * A live session.
     *
     * @param url the URL of the process's admin API, if it reported one
     * @param featureLevel the highest feature level that the process supports
     */
    record SessionInfo(
            long id,
            String process,
            Optional<URI> url,
            int featureLevel,
            long writeMark,
            long readMark,
            Instant lastRenewed) {}

    /**
     * The live sessions and their lowest read mark: the log index from which freed copies must be kept for reads. If no
     * session is live, it is the next log index, because a future session may need any copy freed from then on.
     */
    record Sessions(List<SessionInfo> live, long lowestReadMark) {}

    /**
     * The replicated state of a worker.
     *
     * @param cursor the saved progress, or {@link WorkerCursor#NONE}
     * @param started a number that increases with every requested start, or 0 if none was requested
     */
    record WorkerState(WorkerCursor cursor, long started, boolean paused) {}

    record PendingCopy(NodeId node, ChunkId chunk, long index) {}

    /**
     * A chunk in the repair queue.
     *
     * @param wanted the wanted number of copies, or 0 if the chunk is no longer in use
     * @param rank the number of node failures that can destroy the chunk or its stripe. The lowest rank is listed first.
     */
    record RepairItem(ChunkRecord chunk, int wanted, int rank) {}

    /**
     * The totals of erasure coded blobs. The maps omit entries whose total is 0.
     *
     * @param bytesByScheme the size of the blobs, without parity
     * @param missingShards the number of shards without a location
     * @param stripesByTolerance the number of stripes by the number of nodes that they can lose, which is negative if
     *     too few shards are left. It follows the recorded locations, including those on LOST or unreachable nodes.
     */
    record StripeCounts(
            Map<Coding, Long> bytesByScheme,
            long parityBytes,
            long missingShards,
            Map<Integer, Long> stripesByTolerance) {

        public static final StripeCounts NONE = new StripeCounts(Map.of(), 0, 0, Map.of());

        public StripeCounts {
            bytesByScheme = Map.copyOf(bytesByScheme);
            stripesByTolerance = Map.copyOf(stripesByTolerance);
        }
    }

    record Counts(long objects, long blobs, long chunks, long deadBlobs, long freed, long pending, long repairs) {}

    /**
     * The cluster's byte totals. They are logical sizes, so they are not multiplied by the number of copies.
     *
     * @param counted true if all rows have been counted. Until then, the byte totals are 0, but {@code freed} is valid.
     * @param bytes the size of the current versions
     * @param olderBytes the size of the noncurrent versions
     * @param uploadBytes the size of the parts of open uploads
     * @param blobBytes the size of the referenced blobs
     * @param deadBytes the size of the unreferenced blobs that still have copies
     * @param heldBytes a lower bound on the unused bytes in blobs that are only partly referenced
     * @param freed the pending deletions of each node that has any
     */
    record Space(
            boolean counted,
            long bytes,
            long olderBytes,
            long uploadBytes,
            long blobBytes,
            long deadBytes,
            long heldBytes,
            List<FreedSpace> freed) {
        public Space {
            freed = List.copyOf(freed);
        }
    }

    /** The copies that a node has yet to delete. {@code bytes} excludes copies of failed writes (size unknown). */
    record FreedSpace(NodeId node, long copies, long bytes) {}

    /** A page of bucket totals. {@code counted} has the same meaning as in {@link Space}. */
    record BucketSpacePage(boolean counted, List<BucketSpace> buckets, Optional<String> next) {

        public List<BucketName> names() {
            return buckets.stream().map(BucketSpace::name).toList();
        }
    }

    /**
     * The space used by a bucket. {@code olderVersions} includes delete markers, and {@code uploads} counts open
     * uploads.
     */
    record BucketSpace(
            BucketName name,
            String owner,
            long objects,
            long bytes,
            long olderVersions,
            long olderBytes,
            long uploads,
            long uploadBytes,
            Quota quota) {}
}
