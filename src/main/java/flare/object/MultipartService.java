package flare.object;

import flare.metadata.Query.PartPage;
import flare.metadata.Query.UploadPage;
import flare.model.BucketId;
import flare.model.ByteRange;
import flare.model.Cause;
import flare.model.Checksum;
import flare.model.ChecksumAlgorithm;
import flare.model.ObjectAttributes;
import flare.model.ObjectExtras;
import flare.model.ObjectInfo;
import flare.model.ObjectKey;
import flare.model.PartInfo;
import flare.model.UploadId;
import flare.model.UploadInfo;
import flare.model.UploadRef;
import flare.model.WriteCondition;
import flare.model.encryption.WrappedKey;
import flare.model.replica.Replica;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.function.Supplier;
import org.apache.pekko.stream.javadsl.Source;
import org.apache.pekko.util.ByteString;

/**
 * Operations on multipart uploads. Callers pass the id of the bucket that was checked during authorization (invariant
 * I5 in invariants.md). The returned stages fail with {@link flare.model.FlareException}, whose fault is
 * NO_SUCH_UPLOAD if the upload is not in progress.
 */
public interface MultipartService {

    CompletionStage<UploadId> create(CreateRequest request);

    CompletionStage<UploadInfo> find(UploadRef upload);

    /** Stores a part, replacing any part with the same number. The body is always consumed or canceled. */
    CompletionStage<PartInfo> putPart(PartRequest request, Source<ByteString, ?> body);

    /**
     * Copies a range of an object into a part. The part shares the source's stored data, unless that data must be
     * encrypted first. Fails with the same errors as reading the source.
     */
    CompletionStage<CopiedPart> copyPart(CopyPartRequest request);

    /**
     * Assembles the parts into the object. Fails with INVALID_PART_ORDER; INVALID_PART if a part is missing or has a
     * different ETag or checksum; ENTITY_TOO_SMALL if a part other than the last is too small; BAD_DIGEST or
     * INVALID_REQUEST if the object's checksum or size is not the expected one; or PRECONDITION_FAILED.
     *
     * <p>For one day, a retry with the same parts returns the same result. With other parts it fails with
     * NO_SUCH_UPLOAD.
     */
    CompletionStage<ObjectInfo> complete(CompleteRequest request);

    CompletionStage<Void> abort(UploadRef upload);

    /** Lists the parts after the given part number, in order. */
    CompletionStage<PartPage> parts(UploadRef upload, int after, int limit);

    CompletionStage<UploadPage> uploads(UploadsRequest request);

    /**
     * A request to create a multipart upload.
     *
     * @param algorithm the algorithm of the object's checksum, if any
     * @param encryption the encryption of all parts, or empty for none
     * @param condition a precondition that is checked only to fail early. The condition in {@link CompleteRequest}
     *     decides whether the object is written.
     */
    record CreateRequest(
            BucketId bucket,
            ObjectKey key,
            ObjectAttributes attributes,
            ObjectExtras extras,
            Optional<ChecksumAlgorithm> algorithm,
            Checksum.Type checksumType,
            Optional<Encryption> encryption,
            WriteCondition condition) {}

    /** A request to upload a part. For SSE-C, {@code customerKey} must be the key the upload was created with. */
    record PartRequest(
            UploadRef upload,
            int number,
            Optional<Long> length,
            Optional<byte[]> contentMd5,
            BodyChecks checks,
            Optional<CustomerKey> customerKey) {}

    /**
     * A request to copy a part.
     *
     * @param range returns the range to copy, or empty for the whole object; called after {@code source.check()} passes
     * @param customerKey the SSE-C key that the upload was created with, if any
     */
    record CopyPartRequest(
            UploadRef upload,
            int number,
            ObjectService.CopySource source,
            Function<ObjectInfo, Optional<ByteRange>> range,
            Optional<CustomerKey> customerKey) {}

    /** A copied part, the source object's metadata at the time of the copy, and the upload's data key. */
    record CopiedPart(PartInfo part, ObjectInfo source, Optional<WrappedKey> encryption) {}

    /** A part that the client lists in its completion request, with an optional base64 checksum. */
    record CompletedPart(int number, String etag, Optional<String> checksum) {}

    /**
     * A request to complete a multipart upload.
     *
     * @param checksum the object's expected checksum in base64; the {@code -N} suffix of a composite one is optional
     * @param type the expected checksum type
     * @param size the object's expected size
     * @param customerKey the upload's SSE-C key. It is required if the upload has a checksum algorithm, because the
     *     checksum reveals information about the data.
     * @param replica present for a replica write
     */
    record CompleteRequest(
            UploadRef upload,
            List<CompletedPart> parts,
            Optional<BodyChecks.Expected> checksum,
            Optional<Checksum.Type> type,
            Optional<Long> size,
            Optional<CustomerKey> customerKey,
            WriteCondition condition,
            Optional<Replica> replica,
            Supplier<Optional<Cause>> cause) {}

    /**
     * A request to list uploads. The byte arrays are UTF-8 and may be empty.
     *
     * @param keyMarker the key or common prefix to continue after, or empty to start at the beginning
     * @param uploadMarker the upload of that key to continue after, or empty to skip all its uploads
     * @param limit at least 1
     */
    record UploadsRequest(
            BucketId bucket,
            byte[] prefix,
            byte[] delimiter,
            byte[] keyMarker,
            Optional<UploadId> uploadMarker,
            int limit) {}
}
