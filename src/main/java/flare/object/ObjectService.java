package flare.object;

import flare.metadata.Query.ObjectPage;
import flare.metadata.Query.ObjectParts;
import flare.metadata.Query.VersionPage;
import flare.model.BucketId;
import flare.model.BucketInfo;
import flare.model.BucketRef;
import flare.model.ByteRange;
import flare.model.ChecksumAlgorithm;
import flare.model.Deletion;
import flare.model.ObjectAttributes;
import flare.model.ObjectExtras;
import flare.model.ObjectInfo;
import flare.model.ObjectKey;
import flare.model.ObjectPart;
import flare.model.VersionId;
import flare.model.VersionLock;
import flare.model.VersionLock.Retention;
import flare.model.WriteCondition;
import flare.model.encryption.WrappedKey;
import flare.model.replica.Replica;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import org.apache.pekko.NotUsed;
import org.apache.pekko.stream.javadsl.Source;
import org.apache.pekko.util.ByteString;

/** Operations on objects, shared by all APIs. The returned stages fail with {@link flare.model.FlareException}. */
public interface ObjectService {

    EncryptionDefaults encryptionDefaults();

    /** Returns how often the metadata was restored from a backup. Each restore can lose objects. */
    CompletionStage<Integer> epoch();

    /** Stores an object and completes once it is durable and committed. The body is always consumed or canceled. */
    CompletionStage<ObjectInfo> put(PutRequest request, Source<ByteString, ?> body);

    /** Stores an object whose body is already in memory. This avoids the cost of a stream for small bodies. */
    default CompletionStage<ObjectInfo> put(PutRequest request, ByteString body) {
        return put(request, body.isEmpty() ? Source.empty() : Source.single(body));
    }

    /** Returns true if uploads are close to their count or memory limit. Slow uploads may then block other uploads. */
    boolean isUnderPressure();

    /**
     * Opens an object for reading. The caller must run or cancel the returned stream, because the stream holds a pin
     * that keeps the data from being reclaimed.
     *
     * <p>Fails with NO_SUCH_BUCKET, NO_SUCH_KEY or NO_SUCH_VERSION, or with METHOD_NOT_ALLOWED if the version id refers
     * to a delete marker. {@link flare.model.FlareException#deleteMarker} identifies a marker that caused the failure.
     *
     * @param range called once the object is found; returns the range to read or empty for the whole object, or throws
     *     RANGE_NOT_SATISFIABLE, PRECONDITION_FAILED or NOT_MODIFIED
     */
    CompletionStage<ObjectRead> get(VersionRef object, Function<ObjectInfo, Optional<ByteRange>> range);

    /**
     * Opens one part of an object, like {@link #get}. An object that was not uploaded in parts is treated as a single
     * part with number 1. Fails with NO_SUCH_PART if the part does not exist.
     *
     * @param check called once the object is found; throws to reject the request
     */
    CompletionStage<ObjectRead> getPart(VersionRef object, int part, Consumer<ObjectInfo> check);

    /** Returns an object's metadata. Fails with the same errors as {@link #get}. */
    CompletionStage<ObjectInfo> head(VersionRef object);

    /** Lists an object's parts after the given part number, in order. Fails with the same errors as {@link #get}. */
    CompletionStage<ObjectParts> parts(VersionRef object, int after, int limit);

    /**
     * Deletes an object. Without a version id, removes the key, or adds a delete marker in a versioned bucket. With a
     * version id, removes exactly that version or marker. Deleting a missing object succeeds. Fails with ACCESS_DENIED for a
     * locked version.
     *
     * @param bypass true to bypass governance retention
     */
    CompletionStage<Deletion> delete(VersionRef object, WriteCondition condition, boolean bypass);

    /** Deletes a key for another site's replication. A new delete marker stores the stamp of the original deletion. */
    CompletionStage<Deletion> deleteWithStamp(
            BucketRef bucket, ObjectKey key, WriteCondition condition, String sourceStamp);

    /**
     * Copies a version. The copy shares the source's stored data, unless that data must be encrypted first. Fails with
     * the same errors as reading the source.
     */
    CompletionStage<Copied> copy(CopyRequest request);

    /** Replaces all tags of a version. An empty map removes them. Fails with the same errors as {@link #get}. */
    CompletionStage<ObjectInfo> setTags(VersionRef object, Map<String, String> tags);

    /** Sets the canned ACL of a version. Fails with the same errors as {@link #get}. */
    CompletionStage<ObjectInfo> setAcl(VersionRef object, String acl);

    /**
     * Sets or removes a version's retention. Fails with INVALID_REQUEST if the bucket has no object lock, and with
     * ACCESS_DENIED if the change would weaken an active retention. The errors of {@link #get} also apply.
     *
     * @param bypass true if the caller asked to bypass governance retention and has permission to do so
     */
    CompletionStage<ObjectInfo> setRetention(VersionRef object, Optional<Retention> retention, boolean bypass);

    /**
     * Sets or removes a legal hold. Fails with INVALID_REQUEST if the bucket has no object lock. The errors of
     * {@link #get} also apply.
     */
    CompletionStage<ObjectInfo> setLegalHold(VersionRef object, boolean on);

    /**
     * Performs a delete as a replica write. Without a version id in {@code object}, adds the replica as a delete
     * marker. Otherwise, removes the imported version that the replica names.
     */
    CompletionStage<Deletion> deleteAsReplica(VersionRef object, Replica replica);

    /** Replaces the tags of the imported version that the replica names, and strengthens its lock. */
    CompletionStage<ObjectInfo> amendReplica(VersionRef object, Replica replica, Map<String, String> tags);

    CompletionStage<VersionPage> listVersions(VersionsRequest request);

    /** Renames an object atomically. Fails with CONFLICT if the source is not the expected version. */
    CompletionStage<?> rename(RenameRequest request);

    /**
     * @param expectedVersion the number of the source's version, or 0 if the source was missing, as in a retry
     * @param token identifies the client's request, or 0
     */
    record RenameRequest(
            VersionRef source, long expectedVersion, ObjectKey key, WriteCondition condition, long token) {}

    CompletionStage<ObjectPage> list(ListRequest request);

    /**
     * Identifies an object version.
     *
     * @param version the version id, or empty for the latest version
     * @param customerKey the key that decrypts the data of an SSE-C object
     */
    record VersionRef(BucketRef bucket, ObjectKey key, Optional<VersionId> version, Optional<CustomerKey> customerKey) {

        public VersionRef(BucketRef bucket, ObjectKey key, Optional<VersionId> version) {
            this(bucket, key, version, Optional.empty());
        }

        public VersionRef with(Optional<CustomerKey> key) {
            return key.isEmpty() ? this : new VersionRef(bucket, this.key, version, key);
        }

        /** Returns a copy of this reference that is bound to the bucket for which the request was authorized. */
        public VersionRef in(BucketInfo authorized) {
            return new VersionRef(bucket.in(authorized), key, version, customerKey);
        }
    }

    /**
     * A request to store an object.
     *
     * @param length the declared length, or empty if it is unknown; a different length fails with INCOMPLETE_BODY
     * @param contentMd5 the client's 16-byte MD5; a mismatch fails with BAD_DIGEST
     * @param extras tags, owner and ACL
     * @param checks the checksums to compute, verify and store
     * @param encryption the requested encryption, or empty for the bucket's default
     * @param replica present for a replica write
     */
    record PutRequest(
            BucketRef bucket,
            ObjectKey key,
            Optional<Long> length,
            Optional<byte[]> contentMd5,
            ObjectAttributes attributes,
            ObjectExtras extras,
            BodyChecks checks,
            Optional<Encryption> encryption,
            WriteCondition condition,
            Optional<Replica> replica) {

        public PutRequest(
                BucketRef bucket,
                ObjectKey key,
                Optional<Long> length,
                Optional<byte[]> contentMd5,
                ObjectAttributes attributes,
                ObjectExtras extras,
                BodyChecks checks,
                Optional<Encryption> encryption,
                WriteCondition condition) {
            this(bucket, key, length, contentMd5, attributes, extras, checks, encryption, condition, Optional.empty());
        }

        public PutRequest with(WrappedKey wrapped) {
            return new PutRequest(
                    bucket,
                    key,
                    length,
                    contentMd5,
                    attributes,
                    extras.withEncryption(Optional.of(wrapped)),
                    checks,
                    encryption,
                    condition,
                    replica);
        }
    }

    /**
     * The source of a copy, with the same fields as {@link VersionRef}.
     *
     * @param check called once the source is found; throws {@link flare.model.FlareException} to reject the copy
     */
    record CopySource(
            BucketId bucket,
            ObjectKey key,
            Optional<VersionId> version,
            Consumer<ObjectInfo> check,
            Optional<CustomerKey> customerKey) {}

    /**
     * A request to copy an object.
     *
     * @param attributes derives the new object's attributes from the source's
     * @param tags the new tags, or empty to keep the source's
     * @param checksum the checksum algorithm, or empty to keep the source's checksum. A new checksum may require
     *     reading the data.
     * @param encryption the requested encryption. If empty, the copy uses SSE-S3 if the source is encrypted, and is
     *     unencrypted otherwise.
     * @param condition the precondition on the destination
     */
    record CopyRequest(
            CopySource source,
            BucketRef bucket,
            ObjectKey key,
            UnaryOperator<ObjectAttributes> attributes,
            Optional<Map<String, String>> tags,
            Optional<ChecksumAlgorithm> checksum,
            Optional<String> owner,
            Optional<String> acl,
            VersionLock lock,
            Optional<Encryption> encryption,
            WriteCondition condition) {}

    /** The metadata of the new object, and of the source object at the time of the copy. */
    record Copied(ObjectInfo copy, ObjectInfo source) {}

    /**
     * An object that has been opened for reading.
     *
     * @param range the range that is returned, or empty for the whole object
     * @param buffered the content, if it is already in memory. The {@code bytes} stream then need not be run
     * @param part the part, if it was requested by number
     */
    record ObjectRead(
            ObjectInfo info,
            Optional<ByteRange> range,
            Source<ByteString, NotUsed> bytes,
            Optional<ByteString> buffered,
            Optional<ObjectPart> part) {

        public ObjectRead(
                ObjectInfo info,
                Optional<ByteRange> range,
                Source<ByteString, NotUsed> bytes,
                Optional<ByteString> buffered) {
            this(info, range, bytes, buffered, Optional.empty());
        }

        public ObjectRead withPart(Optional<ObjectPart> requestedPart) {
            return new ObjectRead(info, range, bytes, buffered, requestedPart);
        }
    }

    /**
     * A request to list objects. The byte arrays are UTF-8 and may be empty.
     *
     * @param after the key or common prefix to continue after, or empty to start at the beginning
     * @param limit at least 0
     */
    record ListRequest(BucketRef bucket, byte[] prefix, byte[] delimiter, byte[] after, int limit) {}

    /**
     * A request to list versions. The byte arrays are UTF-8 and may be empty.
     *
     * @param keyMarker the key or common prefix to continue after, or empty to start at the beginning
     * @param versionMarker the version of that key to continue after, or empty to skip all its versions
     * @param limit at least 0
     */
    record VersionsRequest(
            BucketRef bucket,
            byte[] prefix,
            byte[] delimiter,
            byte[] keyMarker,
            Optional<VersionId> versionMarker,
            int limit) {}
}
