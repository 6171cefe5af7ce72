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
import flare.model.ChunkRecord;
import flare.model.Deletion;
import flare.model.MasterKey;
import flare.model.NodeId;
import flare.model.NodeState;
import flare.model.ObjectAttributes;
import flare.model.ObjectExtras;
import flare.model.ObjectInfo;
import flare.model.ObjectKey;
import flare.model.PartInfo;
import flare.model.Quota;
import flare.model.Salt;
import flare.model.UploadId;
import flare.model.UploadRef;
import flare.model.VersionId;
import flare.model.VersionLock;
import flare.model.VersionLock.Retention;
import flare.model.WrappedKey;
import flare.model.WriteCondition;
import flare.model.lifecycle.LifecycleRules;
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
 * An order to the state machine, with the type of its result. Time, operation id and session are added on the way; apply
 * is deterministic and answers a refusal instead of throwing (I4).
 *
 * <p>A command of the coordinator carries the Raft term it acts in and is refused (CONFLICT) when applied in another.
 */
public sealed interface Command<R> {

    /** Nothing to say but that it took effect. */
    record Done() {}

    // ---- cluster ----------------------------------------------------------------------------------------------------

    /**
     * Creates the cluster's identity, settings and the bucket {@code object}, once; later ones change nothing. Answers the
     * cluster's state either way.
     */
    record InitCluster(UUID clusterId, ClusterSettings settings) implements Command<ClusterState> {}

    /** Adds the node, or answers the entry that has this UUID. A REMOVED UUID is refused with CONFLICT. */
    record AddNode(UUID uuid, URI url, String zone, double weight) implements Command<NodeId> {}

    /** Records what a node said of itself. An incarnation not above the recorded one marks a restored disk: CONFLICT. */
    record UpdateNode(NodeId node, URI url, long incarnation) implements Command<Done> {}

    /** Moves a node between states; REMOVED is refused with CONFLICT while a copy, PENDING or FREED row names it. */
    record SetNodeState(NodeId node, NodeState state) implements Command<Done> {}

    /** By the coordinator: an ACTIVE node becomes DRAINING. In any other state it is an operator's to move: CONFLICT. */
    record DrainNode(NodeId node, long term) implements Command<Done> {}

    /** Gives a node another zone, weight, or both; CONFLICT once it was REMOVED. */
    record PlaceNode(NodeId node, Optional<String> zone, Optional<Double> weight) implements Command<Done> {}

    /**
     * Counts a node's copies as gone. CONFLICT if it was removed, or more than a third of the members would be LOST: that is
     * rather a mistake, or the network. {@link SetNodeState} has no such limit.
     *
     * @param term the coordinator's, who marks only what is ACTIVE and else is refused with CONFLICT; empty: an operator's, whose word no
     *     {@link ReturnNode} takes back
     */
    record MarkLost(NodeId node, OptionalLong term) implements Command<Done> {}

    /**
     * Makes a LOST node that answers again ACTIVE: copies whose locations still name it count again. CONFLICT if it is not
     * LOST or an operator marked it so, or the incarnation is below the recorded one, which marks a restored disk.
     */
    record ReturnNode(NodeId node, long incarnation, long term) implements Command<Done> {}

    /** Raises the feature level by one step; CONFLICT unless every live session's process supports it. */
    record RaiseFeatureLevel(int level) implements Command<Done> {}

    /**
     * Sets the log's time back after a wrong clock moved it ahead, and restarts every bucket's lifecycle rules. The new time is
     * the later of the proposer's clock and the members' clocks. Does nothing unless the log's time is ahead of both. Stored
     * objects, uploads and locks keep their dates.
     *
     * @param clock the proposer's clock
     */
    record ResetTime(Instant clock) implements Command<Done> {

        /** A log that is ahead by no more than this needs no reset: the clocks catch up with it. */
        public static final Duration TOLERANCE = Duration.ofMinutes(1);
    }

    /**
     * Changes what is chosen for the whole cluster; empty stays as it is. CONFLICT for more copies than nodes are ACTIVE.
     * What is stored already follows: a worker aligns it to the copies, another moves it to where the strategy says.
     */
    record SetClusterSettings(Optional<Integer> copies, Optional<String> strategy) implements Command<ClusterState> {}

    // ---- buckets and objects ----------------------------------------------------------------------------------------

    /**
     * BUCKET_ALREADY_OWNED if the owner has one of that name, BUCKET_ALREADY_EXISTS if another has.
     *
     * @param owner empty: nobody in particular
     * @param documents of its configuration, which it has from the first moment on
     * @param objectLock whether it keeps versions that can be locked, for good
     */
    record CreateBucket(BucketName name, String owner, Map<DocumentKind, Document> documents, boolean objectLock)
            implements Command<BucketId> {

        public CreateBucket {
            Map<DocumentKind, Document> copy = new EnumMap<>(DocumentKind.class);
            copy.putAll(documents);
            documents = Collections.unmodifiableMap(copy);
        }

        public CreateBucket(BucketName name, String owner, Map<DocumentKind, Document> documents) {
            this(name, owner, documents, false);
        }

        public CreateBucket(BucketName name, String owner) {
            this(name, owner, Map.of());
        }

        public CreateBucket(BucketName name) {
            this(name, "");
        }
    }

    /** BUCKET_NOT_EMPTY while it has a version or a delete marker. */
    record DeleteBucket(BucketId bucket) implements Command<Done> {}

    /**
     * Enables versioning, or suspends it; it never goes back to what it was before either. INVALID_BUCKET_STATE for suspending
     * it where versions can be locked.
     */
    record SetVersioning(BucketId bucket, boolean enabled) implements Command<Done> {}

    /**
     * Lets versions be locked, for good, and says how long they are by default. INVALID_BUCKET_STATE where the bucket does not
     * keep versions.
     */
    record SetObjectLock(BucketId bucket, BucketLock lock) implements Command<Done> {}

    /**
     * The most that the bucket may hold from now on; what it holds already stays. UNAVAILABLE while what is stored is still being
     * counted.
     */
    record SetQuota(BucketId bucket, Quota quota) implements Command<Done> {}

    /**
     * Puts lifecycle rules in the place of those that the bucket has, or removes them. From then on the ages of its versions are
     * kept; those of older ones are entered by {@link IndexAges}.
     */
    record SetLifecycle(BucketId bucket, Optional<LifecycleRules> rules) implements Command<Done> {}

    /**
     * Enters the ages of some versions that were there before the bucket had lifecycle rules; or, where it has none any more, removes
     * some ages. Answers whether more are left.
     */
    record IndexAges(BucketId bucket, int limit, long term) implements Command<Boolean> {}

    /**
     * Has versions go that are due by the bucket's lifecycle rules. Each is judged again here and stays where anything that speaks for
     * its going is no longer so, or where it is locked. CONFLICT once the bucket has other rules; UNAVAILABLE before the midnight has
     * come for certain.
     *
     * @param rules the number of the rules that the versions were judged by
     * @param midnight at which they are due
     * @param rechecks that have been taken
     * @param last whether nothing else is due at that midnight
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

    /** Notes of buckets that nothing was due there at a midnight. Those that have other rules by now are passed over. */
    record PassMidnight(List<BucketRules> buckets, Instant midnight, long term) implements Command<Done> {
        public PassMidnight {
            buckets = List.copyOf(buckets);
        }
    }

    /** @param rules the number of its lifecycle rules */
    record BucketRules(BucketId bucket, long rules) {}

    /**
     * A version or delete marker that is due, with all that makes it so.
     *
     * @param successor the next newer version of the key, since when this one is noncurrent; 0: it is the newest, and as a delete
     *     marker the only one
     * @param newerKept of a noncurrent one: so many versions that are no delete markers must be between it and the newest
     * @param tags that it must have
     */
    record Expiry(ObjectKey key, long version, long successor, int newerKept, Map<String, String> tags) {
        public Expiry {
            tags = Collections.unmodifiableMap(new TreeMap<>(tags));
        }
    }

    /**
     * A version was to be looked at, whatever its age.
     *
     * @param millis from when on
     * @param requestedAt when that was asked for: one asked for since then stays
     */
    record Recheck(ObjectKey key, long millis, long version, long requestedAt) {}

    /** @param indexes of those expiries that took effect */
    record Expired(List<Integer> indexes) {
        public Expired {
            indexes = List.copyOf(indexes);
        }
    }

    /** Puts a document of the bucket's configuration, or removes it. */
    record SetDocument(BucketId bucket, DocumentKind kind, Optional<Document> document) implements Command<Done> {}

    /**
     * Makes {@code key} name new content, in one step. PRECONDITION_FAILED by the condition, NO_SUCH_KEY by an If-Match
     * where there is no object, as all commands that have a condition; NO_SUCH_BUCKET by the id,
     * UNAVAILABLE if a blob's session is not live or its counter is below that session's write mark (I7).
     */
    record PutObject(
            BucketId bucket,
            ObjectKey key,
            long size,
            String etag,
            ObjectAttributes attributes,
            ObjectExtras extras,
            NewContent content,
            WriteCondition condition)
            implements Command<ObjectInfo> {

        public PutObject(
                BucketId bucket,
                ObjectKey key,
                long size,
                String etag,
                ObjectAttributes attributes,
                NewContent content,
                WriteCondition condition) {
            this(bucket, key, size, etag, attributes, ObjectExtras.NONE, content, condition);
        }
    }

    /**
     * Makes {@code key} name the bytes of a version that is there, without moving them (I2): apply finds its extents.
     * NO_SUCH_BUCKET, NO_SUCH_KEY, NO_SUCH_VERSION; CONFLICT if the source is another version than was seen.
     *
     * @param attributes empty: the source's
     * @param tags empty: the source's
     * @param checksum empty: the source's
     * @param keys empty: the source's, which whoever has the source's key can open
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

        /** With a lock only where the bucket gives one. */
        public CopyObject(
                CopySource source,
                BucketId bucket,
                ObjectKey key,
                Optional<ObjectAttributes> attributes,
                Optional<Map<String, String>> tags,
                Optional<Checksum> checksum,
                Optional<String> owner,
                Optional<String> acl,
                WriteCondition condition) {
            this(
                    source,
                    bucket,
                    key,
                    attributes,
                    tags,
                    checksum,
                    owner,
                    acl,
                    VersionLock.NONE,
                    Optional.empty(),
                    condition);
        }
    }

    /**
     * The same keys as a content has, wrapped anew.
     *
     * @param own what the copy says of itself; empty: it is not said to be encrypted
     * @param content in place of each of the content's
     */
    record NewKeys(Optional<WrappedKey> own, List<WrappedKey> content) {
        public NewKeys {
            content = List.copyOf(content);
        }
    }

    /**
     * Bytes to be shared.
     *
     * @param version empty: the key's newest
     * @param expectedVersion the internal version that was authorised and whose conditions were judged
     */
    record CopySource(BucketId bucket, ObjectKey key, Optional<VersionId> version, long expectedVersion) {}

    /**
     * Changes what may be changed of a version that is there: all its tags, its canned ACL. NO_SUCH_BUCKET, NO_SUCH_KEY,
     * NO_SUCH_VERSION; METHOD_NOT_ALLOWED for a delete marker.
     *
     * @param version empty: the key's newest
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
     * Puts a retention in the place of the one that the version has; empty: removes it. ACCESS_DENIED if that gives up what still
     * holds. INVALID_REQUEST where the bucket has no object lock; refused as AmendVersion else.
     *
     * @param version empty: the key's newest
     * @param bypass whether who asks has, and uses, the right to lift governance
     */
    record SetRetention(
            BucketId bucket, ObjectKey key, Optional<VersionId> version, Optional<Retention> retention, boolean bypass)
            implements Command<ObjectInfo> {}

    /** Puts a legal hold on the version, or takes it off. Refused as SetRetention. */
    record SetLegalHold(BucketId bucket, ObjectKey key, Optional<VersionId> version, boolean on)
            implements Command<ObjectInfo> {}

    /**
     * Without a version: removes the key, or hides it by a delete marker where the bucket has versions. With one: removes
     * exactly that version or marker. PRECONDITION_FAILED by the condition on what is named, if that is there; ACCESS_DENIED
     * while it is locked.
     *
     * @param bypass whether who asks has, and uses, the right to lift governance
     */
    record DeleteObject(
            BucketId bucket, ObjectKey key, Optional<VersionId> version, WriteCondition condition, boolean bypass)
            implements Command<Deletion> {

        public DeleteObject(BucketId bucket, ObjectKey key, Optional<VersionId> version, WriteCondition condition) {
            this(bucket, key, version, condition, false);
        }

        public DeleteObject(BucketId bucket, ObjectKey key, WriteCondition condition) {
            this(bucket, key, Optional.empty(), condition);
        }
    }

    // ---- multipart uploads ------------------------------------------------------------------------------------------

    /**
     * Begins an upload in parts. SLOW_DOWN past the number of open uploads that a bucket may have.
     *
     * @param algorithm of the object's checksum, if there is to be one
     */
    record CreateUpload(
            BucketId bucket,
            ObjectKey key,
            ObjectAttributes attributes,
            ObjectExtras extras,
            Optional<ChecksumAlgorithm> algorithm,
            Checksum.Type checksumType)
            implements Command<UploadId> {}

    /** A part, in place of one of the same number. NO_SUCH_UPLOAD; UNAVAILABLE as {@link PutObject}. */
    record PutPart(
            UploadRef upload, int number, long size, String etag, Optional<Checksum> checksum, NewContent content)
            implements Command<PartInfo> {}

    /**
     * A part that shares bytes of an object (I2). Refuses as {@link CopyObject}; NO_SUCH_UPLOAD; RANGE_NOT_SATISFIABLE for a
     * range that goes over the source's end.
     *
     * @param etag empty: the source's, if that is the MD5 of just these bytes, or one of its own
     * @param keys in place of each of the source's; none: as they are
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

        public CopyPart(
                UploadRef upload,
                int number,
                CopySource source,
                ByteRange range,
                Optional<String> etag,
                Optional<Checksum> checksum) {
            this(upload, number, source, range, etag, checksum, List.of());
        }
    }

    /**
     * Makes the parts the object and forgets the others. The parts were judged before: here it is only seen that they are
     * still the same, INVALID_PART otherwise. Said again of a finished upload it answers as the first time, for a while.
     * NO_SUCH_UPLOAD, PRECONDITION_FAILED.
     */
    record CompleteUpload(
            UploadRef upload, List<PartRef> parts, String etag, Optional<Checksum> checksum, WriteCondition condition)
            implements Command<ObjectInfo> {
        public CompleteUpload {
            parts = List.copyOf(parts);
        }
    }

    /** A part by its number, and the internal version of it that was judged. */
    record PartRef(int number, long version) {}

    /** Gives up an open upload and its parts. NO_SUCH_UPLOAD. */
    record AbortUpload(UploadRef upload) implements Command<Done> {}

    /**
     * Aborts those that were begun before a time, and forgets how those ended that ended long ago.
     *
     * @param rules the number of the lifecycle rules that they were judged by; 0: their bucket had none. Where it has others by now
     *     they stay
     */
    record ExpireUploads(List<UploadId> uploads, long createdBeforeMillis, long term, long rules)
            implements Command<Done> {
        public ExpireUploads {
            uploads = List.copyOf(uploads);
        }

        /** In buckets without lifecycle rules. */
        public ExpireUploads(List<UploadId> uploads, long createdBeforeMillis, long term) {
            this(uploads, createdBeforeMillis, term, 0);
        }
    }

    /** Bytes of a new version. Commands never carry an extent of an existing blob (I2). */
    sealed interface NewContent {

        /** The object itself, in the log and the store. */
        record Inline(byte[] bytes) implements NewContent {}

        /** A blob just written, its chunks in order, each durable on its nodes. */
        record Blob(BlobId id, int wantedCopies, List<ChunkRecord> chunks) implements NewContent {
            public Blob {
                chunks = List.copyOf(chunks);
            }
        }

        /**
         * One of the others, encrypted with the key that the version, or the part's upload, has. Sizes beside it count plain bytes.
         *
         * @param salt of these bytes alone
         */
        record Encrypted(NewContent stored, Salt salt) implements NewContent {
            public Encrypted {
                if (stored instanceof Encrypted) {
                    throw new IllegalArgumentException("bytes are encrypted once");
                }
            }
        }
    }

    // ---- master keys ------------------------------------------------------------------------------------------------

    /**
     * Puts all master keys in place of those that are there; the last one wraps new keys. CONFLICT if others are there than were
     * seen; INVALID_REQUEST for leaving one out, since objects may need it.
     *
     * @param expectedRevision {@link Query.MasterKeys#revision}
     */
    record SetMasterKeys(List<MasterKey> keys, long expectedRevision) implements Command<Done> {
        public SetMasterKeys {
            keys = List.copyOf(keys);
        }
    }

    // ---- users ------------------------------------------------------------------------------------------------------

    /**
     * USER_ALREADY_EXISTS if another has the id or the name, ACCESS_KEY_ALREADY_EXISTS if another has the key,
     * LIMIT_EXCEEDED past the number of users there may be.
     */
    record CreateUser(UserProfile profile, Optional<AccessCredentials> key) implements Command<Done> {}

    /** With keys and policies. What is the user's stays and goes on carrying the id. NO_SUCH_USER. */
    record RemoveUser(CanonicalId user) implements Command<Done> {}

    /** NO_SUCH_USER. */
    record EnableUser(CanonicalId user, boolean enabled) implements Command<Done> {}

    /** NO_SUCH_USER, ACCESS_KEY_ALREADY_EXISTS; LIMIT_EXCEEDED past {@link flare.model.user.UserInfo#MAX_KEYS}. */
    record AddUserKey(CanonicalId user, AccessCredentials key) implements Command<Done> {}

    /** NO_SUCH_USER, NO_SUCH_ACCESS_KEY. */
    record RemoveUserKey(CanonicalId user, String accessKey) implements Command<Done> {}

    /** NO_SUCH_USER, NO_SUCH_ACCESS_KEY. */
    record EnableUserKey(CanonicalId user, String accessKey, boolean enabled) implements Command<Done> {}

    /** Puts a policy in place of one of that name, or removes it. NO_SUCH_USER, NO_SUCH_USER_POLICY; LIMIT_EXCEEDED. */
    record SetUserPolicy(CanonicalId user, PolicyName name, Optional<Document> document) implements Command<Done> {}

    // ---- copies: reclaim and repair (I12)
    // -----------------------------------------------------------------------------

    /** Turns up to {@code limit} chunks of a blob at count 0 into FREED copies; answers whether any are left to do. */
    record FreeBlob(BlobId blob, int limit, long term) implements Command<Boolean> {}

    /** Turns copies into FREED rows; those with a location or a PENDING row are left alone. Answers the rows made. */
    record FreeOrphans(NodeId node, List<ChunkId> chunks, long term) implements Command<List<FreedCopy>> {}

    /**
     * Records copies that a node has and the records of their chunks do not name: what was moved after a backup, written
     * past the quorum, or kept by a node that was LOST. Passed over: chunks that nobody counts on, copies of which anything is
     * recorded, nodes that are neither ACTIVE nor DRAINING. Answers how many locations that made.
     */
    record AdoptCopies(NodeId node, List<ChunkId> chunks, long term) implements Command<Long> {
        public AdoptCopies {
            chunks = List.copyOf(chunks);
        }
    }

    /** The node durably has no such copy of a smaller generation: clears the rows that still have that index. */
    record ClearFreed(List<FreedCopy> copies) implements Command<Done> {}

    /**
     * Announces a copy about to be pulled. Answers its PENDING index, the copy's generation. CONFLICT where the chunk is
     * gone, the node has it already, or a PENDING or FREED row stands.
     */
    record PlanCopy(ChunkId chunk, NodeId target, long term) implements Command<Long> {}

    /** The pulled copy is durable and verified: its PENDING row becomes a location. */
    record CommitCopy(ChunkId chunk, NodeId target, long pendingIndex) implements Command<Done> {}

    /** The pull failed or was given up: its PENDING row becomes FREED. */
    record AbandonCopy(ChunkId chunk, NodeId target, long pendingIndex) implements Command<Done> {}

    /**
     * A copy turned out missing or corrupt, or is to be moved away: its location becomes FREED and the chunk is queued
     * for repair if it now lacks copies. A chunk's last location is kept and CONFLICT answered.
     *
     * @param checkedAt a log index that was applied before the copy was looked at: CONFLICT if the chunk was given a copy
     *     since, which may be this one, made anew. Since feature level 2
     */
    record DropCopy(ChunkId chunk, NodeId node, OptionalLong checkedAt) implements Command<Done> {}

    /**
     * The same by the coordinator for a good copy, since others stand for it (I15). Only in its term, for the next one may
     * count on this copy and drop one of those.
     *
     * @param others where these are: CONFLICT once one is gone, as after an earlier command whose outcome was waited for in
     *     vain
     */
    record RetireCopy(ChunkId chunk, NodeId node, List<NodeId> others, long term) implements Command<Done> {
        public RetireCopy {
            others = List.copyOf(others);
        }
    }

    // ---- background workers -----------------------------------------------------------------------------------------

    /** Keeps how far a worker came, in place of what it kept before. */
    record SaveCursor(String worker, WorkerCursor cursor, long term) implements Command<Done> {}

    /** What an operator wants of a worker, of whatever process leads. */
    record ControlWorker(String worker, WorkerAction action) implements Command<Done> {}

    /** What can be wanted of a worker; what it makes of a start is its business. */
    enum WorkerAction {
        /** Begins anew, and ends a pause. */
        START,
        /** Rests until a start or a resumption, at the place it is at. */
        PAUSE,
        RESUME
    }

    /**
     * Has the blobs of chunks want as many copies as the cluster's settings say: chunks with fewer or more are queued for
     * repair. Answers of how many chunks that changed. Dead blobs are passed over.
     */
    record AlignChunks(List<ChunkId> chunks, long term) implements Command<Long> {
        public AlignChunks {
            chunks = List.copyOf(chunks);
        }
    }

    /**
     * Counts bytes of rows that were written before bytes were kept count of, some of them. Answers whether more are left:
     * then the next one goes on behind them. What is written meanwhile is counted as it is written.
     */
    record CountSpace(int limit, long term) implements Command<Boolean> {}

    // ---- sessions ---------------------------------------------------------------------------------------------------

    /**
     * Registers an API process; the result is the session's id.
     *
     * @param process {@link #processOf} its peer; older versions took a random one at each start
     * @param url of its admin port
     * @param featureLevel the highest the process supports: the cluster's is raised only when all live sessions do
     */
    record OpenSession(UUID process, Optional<URI> url, int featureLevel) implements Command<Long> {

        public OpenSession(UUID process, Optional<URI> url) {
            this(process, url, FeatureLevel.SUPPORTED);
        }

        /** @param peer its id in the Raft group */
        public static UUID processOf(String peer) {
            return UUID.nameUUIDFromBytes(peer.getBytes(StandardCharsets.UTF_8));
        }
    }

    /**
     * Renews the live session with its marks and reports blobs that will never be committed, and copies that committed
     * ones went without: they become FREED where no location or PENDING row stands. UNAVAILABLE if the session is not
     * live.
     */
    record RenewSession(long session, long writeMark, long readMark, List<NewContent.Blob> abandoned)
            implements Command<Done> {
        public RenewSession {
            abandoned = List.copyOf(abandoned);
        }
    }

    /** Ends a session by its own will. */
    record CloseSession(long session) implements Command<Done> {}

    /** Ends a session the coordinator has not seen renewed for too long. */
    record ExpireSession(long session, long term) implements Command<Done> {}

    // ---- records ----------------------------------------------------------------------------------------------------

    /** A copy to be deleted: its node must remove only a generation smaller than {@code index} (I12). */
    record FreedCopy(NodeId node, ChunkId chunk, long index) {}
}
