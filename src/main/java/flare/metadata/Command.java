package flare.metadata;

import flare.model.BlobId;
import flare.model.BucketId;
import flare.model.BucketInfo.Document;
import flare.model.BucketInfo.DocumentKind;
import flare.model.BucketLock;
import flare.model.BucketName;
import flare.model.ByteRange;
import flare.model.CanonicalId;
import flare.model.Checksum;
import flare.model.ChecksumAlgorithm;
import flare.model.ChunkId;
import flare.model.Deletion;
import flare.model.DiskClass;
import flare.model.NodeId;
import flare.model.NodeState;
import flare.model.ObjectAttributes;
import flare.model.ObjectExtras;
import flare.model.ObjectInfo;
import flare.model.ObjectKey;
import flare.model.PartInfo;
import flare.model.Quota;
import flare.model.UploadId;
import flare.model.UploadRef;
import flare.model.VersionId;
import flare.model.VersionLock;
import flare.model.VersionLock.Retention;
import flare.model.WriteCondition;
import flare.model.encryption.MasterKey;
import flare.model.encryption.Salt;
import flare.model.encryption.WrappedKey;
import flare.model.layout.ChunkRecord;
import flare.model.layout.Coding;
import flare.model.layout.CodingPolicy;
import flare.model.lifecycle.LifecycleRules;
import flare.model.prefix.PrefixRule;
import flare.model.replica.Replica;
import flare.model.setting.SettingCondition;
import flare.model.user.AccessCredentials;
import flare.model.user.PolicyName;
import flare.model.user.UserProfile;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.TreeMap;
import java.util.UUID;

/**
 * A change to the replicated state, with result type {@code R}. The time, operation id and session are added on
 * submission. Applying a command is deterministic, and a failure is returned as a result instead of being thrown (I4).
 * Labels such as I4 refer to docs/development/invariants.md. Upper-case names in the comments below are the
 * {@link flare.model.Fault}s that a command can fail with.
 *
 * <p>The coordinator runs the background workers on the Raft leader. Its commands carry the leader's term, and fail
 * with CONFLICT if they are applied in a different term.
 */
public sealed interface Command<R> {

    record Done() {}

    /** The supertype of the commands that {@link ChangeCommand} declares. */
    sealed interface Changes<R> extends Command<R> permits ChangeCommand {}

    /** The supertype of the commands that {@link HistoryCommand} declares. */
    sealed interface History<R> extends Command<R> permits HistoryCommand {}

    /**
     * Applies a command if a setting is unchanged, and fails with PRECONDITION_FAILED otherwise. Below
     * {@link FeatureLevel#CONDITIONAL_SETTINGS}, the command is submitted without the condition.
     */
    record Conditional(SettingCondition condition, Command<Done> command) implements Command<Done> {

        public static Command<Done> of(Optional<SettingCondition> condition, Command<Done> command) {
            return condition.isPresent() ? new Conditional(condition.get(), command) : command;
        }
    }

    // ---- cluster ----------------------------------------------------------------------------------------------------

    /** Creates the cluster and a bucket named "object", unless the cluster exists. Returns the cluster's state. */
    record InitCluster(UUID clusterId, ClusterSettings settings) implements Command<ClusterState> {}

    /** Adds a node, or returns the id that its UUID already has. Fails with CONFLICT if that node was removed. */
    record AddNode(UUID uuid, URI url, String zone, double weight, Optional<DiskClass> diskClass)
            implements Command<NodeId> {

        /** Adds a node of the default class. */
        public AddNode(UUID uuid, URI url, String zone, double weight) {
            this(uuid, url, zone, weight, Optional.empty());
        }
    }

    /**
     * Records a node's URL and incarnation (its start counter). Fails with CONFLICT if the incarnation is too low,
     * which means that the node's disk was restored from an older image.
     */
    record UpdateNode(NodeId node, URI url, long incarnation) implements Command<Done> {}

    /** Sets a node's state. Setting REMOVED fails with CONFLICT while any copy is still recorded for the node. */
    record SetNodeState(NodeId node, NodeState state) implements Command<Done> {}

    /** Starts draining a node on behalf of the coordinator. Fails with CONFLICT unless the node is ACTIVE. */
    record DrainNode(NodeId node, long term) implements Command<Done> {}

    /** Changes a node's zone, weight or both. Fails with CONFLICT if the node was removed. */
    record PlaceNode(NodeId node, Optional<String> zone, Optional<Double> weight) implements Command<Done> {}

    /**
     * Marks a node LOST, so that its copies are treated as missing. Fails with CONFLICT if the node was removed, or if
     * more than a third of the nodes would be LOST, which suggests a mistake or a network failure. {@link SetNodeState}
     * has no such limit.
     *
     * @param term the coordinator's term, or empty for an operator's command. The coordinator can mark a node LOST only
     *     if it is ACTIVE. If an operator marks the node LOST, {@link ReturnNode} cannot reactivate it.
     */
    record MarkLost(NodeId node, OptionalLong term) implements Command<Done> {}

    /**
     * Reactivates a LOST node that is reachable again, so that its remaining copies can be used. Fails with CONFLICT if
     * the node is not LOST, if an operator marked it LOST, or if its incarnation shows that its disk was rolled back.
     */
    record ReturnNode(NodeId node, long incarnation, long term) implements Command<Done> {}

    /** Raises the feature level by one. Fails with CONFLICT unless every live session supports the new level. */
    record RaiseFeatureLevel(int level) implements Command<Done> {}

    /**
     * Sets the log time back after an incorrect clock has moved it into the future, and restarts lifecycle processing
     * for every bucket. The new time is the later of the proposer's clock and the time that the Raft members agree on.
     * Does nothing unless the log time is ahead of both. Stored objects, uploads and locks keep their dates.
     *
     * @param clock the proposer's clock
     */
    record ResetTime(Instant clock) implements Command<Done> {

        /** The largest lead of the log time over the clocks that needs no reset, because it closes by itself. */
        public static final Duration TOLERANCE = Duration.ofMinutes(1);
    }

    /** Forgets the gaps in the log time, so that past downtime counts toward expiry. */
    record ConfirmTime() implements Command<Done> {}

    /**
     * Changes the given cluster settings. Workers then adjust the number and placement of existing copies. Fails with
     * CONFLICT if more copies are requested than there are ACTIVE nodes.
     */
    record SetClusterSettings(Optional<Integer> copies, Optional<String> strategy) implements Command<ClusterState> {}

    /**
     * Sets the erasure coding policy for new writes. Raises the number of copies to one more than the number of parity
     * shards, so that small objects survive the same failures. Fails with CONFLICT if the nodes that are neither
     * REMOVED nor DRAINING cannot hold a stripe.
     *
     * @param term the term of a coordinator that stores an automatic scheme, or empty for any other change. With a
     *     term, the command fails with CONFLICT unless the current policy is automatic and has the same failure domain,
     *     so that it cannot undo an operator's concurrent change.
     */
    record SetCoding(CodingPolicy policy, OptionalLong term) implements Command<ClusterState> {}

    /** Stores the scheme of the declared disk class. Has no effect in a cluster without one. */
    record SetClassCoding(Optional<Coding> scheme, long term) implements Command<Done> {}

    // ---- buckets and objects ----------------------------------------------------------------------------------------

    /**
     * Creates a bucket. If the name is taken, fails with BUCKET_ALREADY_OWNED or BUCKET_ALREADY_EXISTS.
     *
     * @param owner the owner's canonical id, or empty if the bucket has no specific owner
     * @param documents the bucket's initial configuration documents
     * @param objectLock true to enable versioning and object lock permanently
     */
    record CreateBucket(BucketName name, String owner, Map<DocumentKind, Document> documents, boolean objectLock)
            implements Command<BucketId> {

        public CreateBucket {
            Map<DocumentKind, Document> copy = new EnumMap<>(DocumentKind.class);
            copy.putAll(documents);
            documents = Collections.unmodifiableMap(copy);
        }

        public CreateBucket(BucketName name) {
            this(name, "", Map.of(), false);
        }
    }

    /** Deletes a bucket. Fails with BUCKET_NOT_EMPTY if it contains a version or a delete marker. */
    record DeleteBucket(BucketId bucket) implements Command<Done> {}

    /** Enables or suspends versioning. Suspending fails with INVALID_BUCKET_STATE under object lock or replication. */
    record SetVersioning(BucketId bucket, boolean enabled) implements Command<Done> {}

    /**
     * Enables object lock permanently and sets the default retention. Fails with INVALID_BUCKET_STATE unless versioning
     * is enabled.
     */
    record SetObjectLock(BucketId bucket, BucketLock lock) implements Command<Done> {}

    /**
     * Sets the quota for future writes. Fails with UNAVAILABLE until {@link CountSpace} has counted all existing data.
     */
    record SetQuota(BucketId bucket, Quota quota) implements Command<Done> {}

    /**
     * Replaces the bucket's declared prefixes. A pattern that stays keeps its counters. The command counts up to {@code
     * limit} existing rows, and {@link CountSpace} counts the rest.
     */
    record SetPrefixes(BucketId bucket, List<PrefixRule> rules, int limit) implements Command<Done> {

        /** The number of rows to count in one command. */
        public static final int PAGE_ROWS = 2_000;

        public SetPrefixes {
            rules = PrefixRule.checked(rules);
        }

        public SetPrefixes(BucketId bucket, List<PrefixRule> rules) {
            this(bucket, rules, PAGE_ROWS);
        }
    }

    /**
     * Replaces or removes a bucket's lifecycle rules. While a bucket has rules, new versions are added to the age
     * index. {@link IndexAges} adds the versions that existed before.
     */
    record SetLifecycle(BucketId bucket, Optional<LifecycleRules> rules) implements Command<Done> {}

    /**
     * Adds a batch of existing versions to the bucket's age index, or removes a batch of index rows if the bucket no
     * longer has lifecycle rules. Returns true if more work remains.
     */
    record IndexAges(BucketId bucket, int limit, long term) implements Command<Boolean> {}

    /**
     * Expires versions that are due under the bucket's lifecycle rules. A version is skipped if it is locked or if any
     * condition of its {@link Expiry} no longer holds. Fails with CONFLICT if the rules have changed, and with
     * UNAVAILABLE if {@code midnight} may still be in the future.
     *
     * @param rules the number of the rule set that selected the versions
     * @param midnight the midnight at which the versions are due
     * @param rechecks the {@link Recheck} requests that have been processed and can be removed
     * @param last true if this is the bucket's last batch for that midnight
     */
    record ExpireVersions(
            BucketId bucket,
            long rules,
            Instant midnight,
            List<Expiry> expiries,
            List<Recheck> rechecks,
            boolean last,
            long term)
            implements Command<Expired> {

        public ExpireVersions {
            expiries = List.copyOf(expiries);
            rechecks = List.copyOf(rechecks);
        }
    }

    /** Marks buckets with nothing to expire as processed up to {@code midnight}, unless their rules have changed. */
    record PassMidnight(List<BucketRules> buckets, Instant midnight, long term) implements Command<Done> {
        public PassMidnight {
            buckets = List.copyOf(buckets);
        }
    }

    /** A bucket and the revision number of its current lifecycle rules. */
    record BucketRules(BucketId bucket, long rules) {}

    /**
     * A version or delete marker that is due to expire, with the conditions that must still hold.
     *
     * @param successor the next newer version, which made this version noncurrent. If it is 0, this version must still
     *     be the newest. If it is 0 and this version is a delete marker, the key must have no other version.
     * @param newerKept how many newer noncurrent versions must exist, not counting delete markers
     * @param tags the tags that the version must have
     * @param storageClass if present, the version is not removed, but gets this storage class and moves to hard disks
     */
    record Expiry(
            ObjectKey key,
            long version,
            long successor,
            int newerKept,
            Map<String, String> tags,
            Optional<String> storageClass) {

        public Expiry(ObjectKey key, long version, long successor, int newerKept, Map<String, String> tags) {
            this(key, version, successor, newerKept, tags, Optional.empty());
        }

        public Expiry {
            tags = Collections.unmodifiableMap(new TreeMap<>(tags));
        }
    }

    /**
     * A request to evaluate the lifecycle rules for a version again, regardless of its age.
     *
     * @param millis the time at which the recheck becomes due
     * @param requestedAt distinguishes requests for the same version, so that a newer request is not removed by mistake
     */
    record Recheck(ObjectKey key, long millis, long version, long requestedAt) {}

    /** The positions in {@link ExpireVersions#expiries} of the expiries that took effect. */
    record Expired(List<Integer> indexes) {
        public Expired {
            indexes = List.copyOf(indexes);
        }
    }

    record SetDocument(BucketId bucket, DocumentKind kind, Optional<Document> document) implements Command<Done> {}

    /**
     * Atomically stores a new version of {@code key}. Like every conditional command, it fails with PRECONDITION_FAILED
     * if the condition does not hold, or with NO_SUCH_KEY if If-Match finds no object. It also fails with
     * NO_SUCH_BUCKET, and with UNAVAILABLE if the blob's session has ended or the counter in the blob's id is below the
     * {@link Session}'s write mark (invariant I7).
     *
     * @param replica present for a replica write, which can also fail like {@link PutReplicaMarker}
     */
    record PutObject(
            BucketId bucket,
            ObjectKey key,
            long size,
            String etag,
            ObjectAttributes attributes,
            ObjectExtras extras,
            NewContent content,
            WriteCondition condition,
            Optional<Replica> replica)
            implements Command<ObjectInfo> {}

    /**
     * Stores a new version that shares the extents of an existing one, so no data is moved (invariant I2). Fails with
     * NO_SUCH_BUCKET, NO_SUCH_KEY or NO_SUCH_VERSION, and with CONFLICT if the source is not the expected version. If
     * {@code attributes}, {@code tags}, {@code checksum} or {@code keys} is empty, the source's value is used.
     */
    record CopyObject(
            CopySource source,
            BucketId bucket,
            ObjectKey key,
            Optional<ObjectAttributes> attributes,
            Optional<Map<String, String>> tags,
            Optional<Checksum> checksum,
            Optional<String> owner,
            Optional<String> acl,
            VersionLock lock,
            Optional<NewKeys> keys,
            WriteCondition condition)
            implements Command<ObjectInfo> {

        public CopyObject {
            tags = tags.map(TreeMap::new);
        }
    }

    /**
     * The data keys of the source object, rewrapped for the destination of a server-side copy.
     *
     * @param own the data key of the destination version itself, or empty if the source version has none
     * @param content one replacement for each key of the source's content, in order
     */
    record NewKeys(Optional<WrappedKey> own, List<WrappedKey> content) {
        public NewKeys {
            content = List.copyOf(content);
        }
    }

    /**
     * The source of a server-side copy.
     *
     * @param version the version id, or empty for the newest version
     * @param expectedVersion the internal version number for which permissions and conditions were checked
     */
    record CopySource(BucketId bucket, ObjectKey key, Optional<VersionId> version, long expectedVersion) {}

    /**
     * Moves an object to another key in its bucket, with its content, metadata and modification time. Fails as
     * {@link CopyObject} does, and with NOT_IMPLEMENTED if the bucket has ever had versioning.
     *
     * @param token identifies the client's request, or 0. If the destination came from that request, nothing changes.
     */
    record RenameObject(CopySource source, ObjectKey key, WriteCondition condition, long token)
            implements Command<Done> {}

    /**
     * Replaces a version's tags, ACL or both. Uses the newest version if none is given. Fails with NO_SUCH_BUCKET,
     * NO_SUCH_KEY or NO_SUCH_VERSION, and with METHOD_NOT_ALLOWED for a delete marker.
     */
    record AmendVersion(
            BucketId bucket,
            ObjectKey key,
            Optional<VersionId> version,
            Optional<Map<String, String>> tags,
            Optional<String> acl)
            implements Command<ObjectInfo> {

        public AmendVersion {
            tags = tags.map(TreeMap::new);
        }
    }

    /**
     * Replaces or removes the retention of a version, by default the newest. In addition to the errors of
     * {@link AmendVersion}, fails with ACCESS_DENIED if the change would weaken an active retention, and with
     * INVALID_REQUEST if the bucket has no object lock.
     *
     * @param bypass true if the caller is permitted to bypass governance retention and asked to do so
     */
    record SetRetention(
            BucketId bucket, ObjectKey key, Optional<VersionId> version, Optional<Retention> retention, boolean bypass)
            implements Command<ObjectInfo> {}

    /**
     * Turns a version's legal hold on or off. Fails with INVALID_REQUEST if the bucket has no object lock, and with the
     * same errors as {@link AmendVersion}.
     */
    record SetLegalHold(BucketId bucket, ObjectKey key, Optional<VersionId> version, boolean on)
            implements Command<ObjectInfo> {}

    /**
     * Deletes the given version or delete marker. Without a version, deletes the object, or adds a delete marker if the
     * bucket is versioned. Fails with PRECONDITION_FAILED if the condition does not hold, and with ACCESS_DENIED if the
     * version is locked.
     *
     * @param bypass true if the caller is permitted to bypass governance retention and asked to do so
     * @param sourceStamp the origin of a replicated deletion, which a new delete marker stores.
     */
    record DeleteObject(
            BucketId bucket,
            ObjectKey key,
            Optional<VersionId> version,
            WriteCondition condition,
            boolean bypass,
            Optional<String> sourceStamp)
            implements Command<Deletion> {

        public DeleteObject(
                BucketId bucket, ObjectKey key, Optional<VersionId> version, WriteCondition condition, boolean bypass) {
            this(bucket, key, version, condition, bypass, Optional.empty());
        }
    }

    /**
     * Removes a version whose data is lost from its bucket and from the bucket's history. No change is recorded, so the
     * removal is neither replicated nor restorable. Returns false if the version no longer exists. Fails with
     * ACCESS_DENIED if it is locked, and with CONFLICT during a job of the bucket's history.
     *
     * @param version the internal version number, which an overwrite never reuses
     */
    record DiscardVersion(BucketId bucket, ObjectKey key, long version) implements Command<Boolean> {}

    // ---- replica writes (RP2, RP3) ----------------------------------------------------------------------------------

    /**
     * Adds a delete marker with the replica's id and time. Like every replica write, it fails with INVALID_BUCKET_STATE
     * unless the bucket has the import mark. It fails with REPLICA_EXISTS if the version is already there, with
     * REPLICA_CONFLICT if it would not be the newest version or would replace a version that was written in this
     * cluster, and with ACCESS_DENIED if it would replace a locked null version.
     */
    record PutReplicaMarker(BucketId bucket, ObjectKey key, Replica replica) implements Command<Deletion> {}

    /**
     * Replaces the tags of an imported version, and applies those parts of the replica's lock that do not weaken the
     * stored lock. In addition to the errors of {@link AmendVersion}, fails with REPLICA_CONFLICT if the version with
     * this id was not imported or has another time.
     */
    record AmendReplica(BucketId bucket, ObjectKey key, Replica replica, Map<String, String> tags)
            implements Command<ObjectInfo> {
        public AmendReplica {
            tags = Collections.unmodifiableMap(new TreeMap<>(tags));
        }
    }

    /**
     * Removes an imported version or delete marker, if it exists. Fails with ACCESS_DENIED if it is locked, and with
     * REPLICA_CONFLICT like {@link AmendReplica}.
     */
    record RemoveReplica(BucketId bucket, ObjectKey key, Replica replica) implements Command<Deletion> {}

    // ---- multipart uploads ------------------------------------------------------------------------------------------

    /**
     * Starts a multipart upload. Fails with SLOW_DOWN if the bucket has too many open uploads.
     *
     * @param algorithm the algorithm of the object's checksum, if it will have one
     */
    record CreateUpload(
            BucketId bucket,
            ObjectKey key,
            ObjectAttributes attributes,
            ObjectExtras extras,
            Optional<ChecksumAlgorithm> algorithm,
            Checksum.Type checksumType)
            implements Command<UploadId> {}

    /**
     * Stores or replaces a part. Fails with NO_SUCH_UPLOAD, and with UNAVAILABLE under the same conditions as
     * {@link PutObject}.
     */
    record PutPart(
            UploadRef upload, int number, long size, String etag, Optional<Checksum> checksum, NewContent content)
            implements Command<PartInfo> {}

    /**
     * Stores a part that shares bytes with an existing object (invariant I2). In addition to the errors of
     * {@link CopyObject}, fails with NO_SUCH_UPLOAD, and with RANGE_NOT_SATISFIABLE if the range extends past the end
     * of the source.
     *
     * @param etag the part's ETag. If empty, an ETag is generated, unless the source's ETag is the MD5 of exactly the
     *     copied bytes and can be reused.
     * @param keys one replacement for each of the source's data keys, or empty to keep those keys
     */
    record CopyPart(
            UploadRef upload,
            int number,
            CopySource source,
            ByteRange range,
            Optional<String> etag,
            Optional<Checksum> checksum,
            List<WrappedKey> keys)
            implements Command<PartInfo> {

        public CopyPart {
            keys = List.copyOf(keys);
        }
    }

    /**
     * Assembles the listed parts into the object and discards the other parts. The caller must validate the parts
     * first. Fails with INVALID_PART if a part has changed since then, and can also fail with NO_SUCH_UPLOAD or
     * PRECONDITION_FAILED. For a limited time, repeating the command returns the original result.
     *
     * @param replica present for a replica write, which can also fail like {@link PutReplicaMarker}
     */
    record CompleteUpload(
            UploadRef upload,
            List<PartRef> parts,
            String etag,
            Optional<Checksum> checksum,
            WriteCondition condition,
            Optional<Replica> replica)
            implements Command<ObjectInfo> {
        public CompleteUpload {
            parts = List.copyOf(parts);
        }
    }

    /** A part number and the internal version of the part that the caller validated. */
    record PartRef(int number, long version) {}

    /** Removes a part whose data is lost. Returns false if the part was replaced, or if its upload has ended. */
    record DiscardPart(UploadRef upload, int number, long version) implements Command<Boolean> {}

    /** Aborts an open upload and discards its parts. Fails with NO_SUCH_UPLOAD. */
    record AbortUpload(UploadRef upload) implements Command<Done> {}

    /**
     * Aborts the listed uploads that started before the given time, and deletes expired results of completed uploads.
     *
     * @param rules the number of the lifecycle rule set that selected the uploads, or 0 if their bucket had no rules.
     *     An upload is skipped if its bucket's rules have changed.
     */
    record ExpireUploads(List<UploadId> uploads, long createdBeforeMillis, long term, long rules)
            implements Command<Done> {
        public ExpireUploads {
            uploads = List.copyOf(uploads);
        }
    }

    /** The content of a new version or part. It never refers to an existing blob (invariant I2 in invariants.md). */
    sealed interface NewContent {

        /** Content that is stored directly in the Raft log and the metadata. */
        record Inline(byte[] bytes) implements NewContent {}

        /**
         * A newly written blob with its chunks in order. Each chunk is already durable on its nodes.
         *
         * <p>An erasure coded blob wants one copy, and its chunks are whole stripes, including parity. A missing shard
         * has no nodes. Each stripe must have its {@link flare.model.layout.Coding#requiredSpares} (invariant E2), and
         * no two of its shards may share a node (invariant E3).
         */
        record Blob(BlobId id, int wantedCopies, List<ChunkRecord> chunks) implements NewContent {
            public Blob {
                chunks = List.copyOf(chunks);
            }

            /** Returns the number of content bytes, which excludes parity. */
            public long size() {
                return chunks.stream()
                        .filter(chunk -> !chunk.isParity())
                        .mapToLong(ChunkRecord::length)
                        .sum();
            }

            public boolean isCoded() {
                return chunks.stream().anyMatch(chunk -> chunk.shard().isPresent());
            }
        }

        /**
         * Inline or blob content that is encrypted with the key of the version or upload. The size in the command
         * counts plaintext bytes.
         *
         * @param salt a value that is unique to this content
         */
        record Encrypted(NewContent stored, Salt salt) implements NewContent {
            public Encrypted {
                if (stored instanceof Encrypted) {
                    throw new IllegalArgumentException("Content cannot be encrypted twice");
                }
            }
        }
    }

    // ---- master keys ------------------------------------------------------------------------------------------------

    /**
     * Replaces the list of master keys. The last key wraps new data keys. Fails with CONFLICT if the list has changed,
     * and with INVALID_REQUEST if an existing key is left out, because objects may still need it.
     *
     * @param expectedRevision the {@link Query.MasterKeys#revision} that the caller read
     */
    record SetMasterKeys(List<MasterKey> keys, long expectedRevision) implements Command<Done> {
        public SetMasterKeys {
            keys = List.copyOf(keys);
        }
    }

    /**
     * Enables or disables a named key. While it is disabled, commands that write or copy data with it fail with
     * KMS_KEY_DISABLED. Fails with NO_SUCH_KMS_KEY if no master key has the name.
     */
    record EnableNamedKey(String name, boolean enabled) implements Command<Done> {}

    // ---- users ------------------------------------------------------------------------------------------------------

    /**
     * Creates a user. Fails with USER_ALREADY_EXISTS if the id or name is taken, with ACCESS_KEY_ALREADY_EXISTS if the
     * access key is taken, and with LIMIT_EXCEEDED if there are too many users.
     */
    record CreateUser(UserProfile profile, Optional<AccessCredentials> key) implements Command<Done> {}

    /** Removes a user with all keys and policies, but not the user's buckets and objects. Fails with NO_SUCH_USER. */
    record RemoveUser(CanonicalId user) implements Command<Done> {}

    record EnableUser(CanonicalId user, boolean enabled) implements Command<Done> {}

    /** Adds an access key. Fails with NO_SUCH_USER, ACCESS_KEY_ALREADY_EXISTS or LIMIT_EXCEEDED. */
    record AddUserKey(CanonicalId user, AccessCredentials key) implements Command<Done> {}

    /**
     * Adds an access key, or replaces its secret if the user already has the key, and marks the key as declared. A
     * disabled key stays disabled. Fails with NO_SUCH_USER, LIMIT_EXCEEDED, or ACCESS_KEY_ALREADY_EXISTS if another user
     * has the key.
     */
    record DeclareUserKey(CanonicalId user, AccessCredentials key) implements Command<Done> {}

    /** Removes an access key. Fails with NO_SUCH_USER or NO_SUCH_ACCESS_KEY. */
    record RemoveUserKey(CanonicalId user, String accessKey) implements Command<Done> {}

    /** Enables or disables an access key. Fails with NO_SUCH_USER or NO_SUCH_ACCESS_KEY. */
    record EnableUserKey(CanonicalId user, String accessKey, boolean enabled) implements Command<Done> {}

    /** Sets or removes a user's policy. Fails with NO_SUCH_USER, NO_SUCH_USER_POLICY or LIMIT_EXCEEDED. */
    record SetUserPolicy(CanonicalId user, PolicyName name, Optional<Document> document) implements Command<Done> {}

    /** Admits the commands of {@link IdentityCommand}, so that this interface needs no list of permitted types. */
    sealed interface Identity extends Command<Done> permits IdentityCommand {}

    // ---- copies: reclaim and repair (I12)
    // -----------------------------------------------------------------------------

    /**
     * Creates FREED rows for up to {@code limit} chunks of an unreferenced blob, and releases the blob's successor. Returns
     * true if chunks remain.
     */
    record FreeBlob(BlobId blob, int limit, long term) implements Command<Boolean> {}

    /** Marks the node's copies of these chunks FREED if they are orphans. Returns the new FREED rows. */
    record FreeOrphans(NodeId node, List<ChunkId> chunks, long term) implements Command<List<FreedCopy>> {}

    /**
     * Records copies that are on the node's disk but are missing from the metadata. Such a copy was moved after a
     * backup, was written after the quorum was reached, or survived on a LOST node. Skips unreferenced chunks, copies
     * that already have a record, and nodes that are neither ACTIVE nor DRAINING. Returns the number of copies
     * recorded.
     */
    record AdoptCopies(NodeId node, List<ChunkId> chunks, long term) implements Command<Long> {
        public AdoptCopies {
            chunks = List.copyOf(chunks);
        }
    }

    /** Removes the FREED rows of durably deleted copies. A row is kept if its log index differs from the given one. */
    record ClearFreed(List<FreedCopy> copies) implements Command<Done> {}

    /**
     * Creates a PENDING row for a copy that the target node is about to fetch. Returns the row's log index, which
     * becomes the copy's generation. Fails with CONFLICT if the chunk no longer exists or the copy is already recorded.
     * For a shard, also fails with CONFLICT if the target holds or is fetching another shard of the stripe (invariant E3).
     */
    record PlanCopy(ChunkId chunk, NodeId target, long term) implements Command<Long> {}

    /**
     * Adds a new copy to the chunk's record and removes its PENDING row, once the copy is durable and verified. A
     * shard that then shares its node or exceeds the zone limit is accepted, and a rebalance is requested (invariant E4).
     */
    record CommitCopy(ChunkId chunk, NodeId node, long pendingIndex) implements Command<Done> {}

    /** Turns a PENDING row into a FREED row after the transfer of the copy failed or was canceled. */
    record AbandonCopy(ChunkId chunk, NodeId node, long pendingIndex) implements Command<Done> {}

    /**
     * Removes a missing, corrupt or moved copy from the chunk's record and marks the copy FREED. Queues the chunk for
     * repair if it now has too few copies. Fails with CONFLICT if this is the chunk's last copy.
     *
     * @param checkedAt a log index that was applied before the copy was checked (feature level 2). The command fails
     *     with CONFLICT if the chunk has gained a copy since then, because the bad copy may have been rebuilt.
     */
    record DropCopy(ChunkId chunk, NodeId node, OptionalLong checkedAt) implements Command<Done> {}

    /**
     * Drops a healthy copy that is no longer needed (invariant I15). The command is valid only in the term in which it
     * was issued, because the next coordinator may rely on this copy and drop another one.
     *
     * @param others the nodes that hold the remaining copies. The command fails with CONFLICT if any of those copies
     *     has been dropped, for example by an earlier command that timed out but still took effect.
     */
    record RetireCopy(ChunkId chunk, NodeId node, List<NodeId> others, long term) implements Command<Done> {
        public RetireCopy {
            others = List.copyOf(others);
        }
    }

    /**
     * Removes a corrupt or vanished shard from a node, even if that is the shard's last location. The shard is then
     * missing and is queued for repair. It can be rebuilt on the same node after its FREED row has been cleared.
     *
     * @param verified other shards of the stripe that were just verified. The command fails with CONFLICT unless as
     *     many of them as the stripe has data shards are still at these locations (invariant E6).
     * @param checkedAt as in {@link DropCopy}
     */
    record DropShard(ChunkId chunk, NodeId node, List<ShardLocation> verified, long checkedAt)
            implements Command<Done> {
        public DropShard {
            verified = List.copyOf(verified);
        }
    }

    /** A shard on a node. {@code ordinal} is that of the shard's chunk id, not its position in the stripe. */
    record ShardLocation(int ordinal, NodeId node) {}

    // ---- recoding (E7) ----------------------------------------------------------------------------------------------

    /**
     * Records a new blob that has the same bytes as an existing blob. The existing blob holds one reference to its
     * successor, so that all versions that share it can switch without another rewrite. Fails with CONFLICT if the blob
     * is unreferenced or already has a successor, or if recoding was canceled. Fails with INVALID_ARGUMENT if the sizes
     * differ or the successor lacks a copy or a shard, and with UNAVAILABLE like {@link PutObject}.
     *
     * @param fromBackup true if the bytes come from a backup, in which case a canceled recode does not matter. The
     *     successor may then have no copies at all, which records that the bytes are lost.
     */
    record AddSuccessor(BlobId blob, NewContent.Blob successor, long term, boolean fromBackup)
            implements Command<Done> {}

    /**
     * Points a version's slices of the listed blobs at the latest successors of these blobs. Nothing else about the
     * version changes, so locked versions are included. Skips blobs without a successor, and a version that no longer
     * exists. Returns the number of slices changed.
     *
     * @param version the internal version number
     */
    record ReplaceBlobs(long version, List<BlobId> blobs, long term) implements Command<Long> {

        public ReplaceBlobs {
            blobs = List.copyOf(blobs);
        }
    }

    // ---- background workers -----------------------------------------------------------------------------------------

    /** Saves a worker's progress, replacing its previous cursor. */
    record SaveCursor(String worker, WorkerCursor cursor, long term) implements Command<Done> {}

    /** Starts, pauses or resumes a worker, regardless of the process in which it runs. */
    record ControlWorker(String worker, WorkerAction action) implements Command<Done> {}

    enum WorkerAction {
        /** Restarts the worker from the beginning and ends a pause. */
        START,
        /** Stops the worker at its current position until it is started or resumed. */
        PAUSE,
        RESUME
    }

    /**
     * Applies the cluster's configured number of copies to the blobs of these chunks, and queues chunks with too few or
     * too many copies for repair. Skips unreferenced and erasure coded blobs. Returns the number of chunks
     * affected.
     */
    record AlignChunks(List<ChunkId> chunks, long term) implements Command<Long> {
        public AlignChunks {
            chunks = List.copyOf(chunks);
        }
    }

    /**
     * Adds the sizes of the next batch of rows to the byte totals. This covers rows that were written before space
     * accounting was introduced, and then those of newly declared prefixes. Concurrent writes are counted as they
     * happen. Returns true if rows remain.
     */
    record CountSpace(int limit, long term) implements Command<Boolean> {}

    // ---- sessions ---------------------------------------------------------------------------------------------------

    /**
     * Registers an API process and returns the new session id.
     *
     * @param process the result of {@link #processOf}; older releases used a random value for each start
     * @param url the URL of the process's admin API
     * @param featureLevel the highest feature level that the process supports
     */
    record OpenSession(UUID process, Optional<URI> url, int featureLevel) implements Command<Long> {

        public OpenSession(UUID process, Optional<URI> url) {
            this(process, url, FeatureLevel.SUPPORTED);
        }

        /** Returns the id of the process that runs the peer. All local peers of a process yield the same id. */
        public static UUID processOf(String peer) {
            return UUID.nameUUIDFromBytes(PeerIds.processOf(peer).getBytes(StandardCharsets.UTF_8));
        }
    }

    /**
     * Renews a {@link Session} and updates its write mark and read mark. Fails with UNAVAILABLE if the session has
     * ended.
     *
     * @param abandoned blobs that will never be committed, and unused copies of committed blobs. These copies become
     *     FREED unless they are PENDING or listed in their chunk's record.
     */
    record RenewSession(long session, long writeMark, long readMark, List<NewContent.Blob> abandoned)
            implements Command<Done> {
        public RenewSession {
            abandoned = List.copyOf(abandoned);
        }
    }

    /** Ends a session at the request of its own process. */
    record CloseSession(long session) implements Command<Done> {}

    /** Ends a session that has not been renewed in time. */
    record ExpireSession(long session, long term) implements Command<Done> {}

    // ---- records ----------------------------------------------------------------------------------------------------

    /** A copy to delete. The copy is deleted only if its generation is less than {@code index} (invariant I12). */
    record FreedCopy(NodeId node, ChunkId chunk, long index) {}
}
