package flare.object;

import flare.model.BucketId;
import flare.model.ByteRange;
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
import flare.model.WrappedKey;
import flare.model.WriteCondition;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import org.apache.pekko.stream.javadsl.Source;
import org.apache.pekko.util.ByteString;

/**
 * Multipart uploads. Buckets are identified by the id that was authorized (I5). Stages fail with
 * {@link flare.model.FlareException}, with NO_SUCH_UPLOAD if the upload is not in progress.
 */
public interface MultipartService {

    CompletionStage<UploadId> create(CreateRequest request);

    /** Returns an upload that is in progress. */
    CompletionStage<UploadInfo> find(UploadRef upload);

    /** Stores a part, replacing any part with the same number. The body is always consumed or canceled. */
    CompletionStage<PartInfo> putPart(PartRequest request, Source<ByteString, ?> body);

    /** Creates a part that shares an object's data, unless it must be encrypted. Fails like a read of the source. */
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

    /** Aborts the upload and deletes its parts. */
    CompletionStage<Void> abort(UploadRef upload);

    /** Lists the parts after the given part number, in order. */
    CompletionStage<PartsPage> parts(UploadRef upload, int after, int limit);

    CompletionStage<UploadsPage> uploads(UploadsRequest request);

    /**
     * A request to create a multipart upload.
     *
     * @param algorithm the algorithm of the object's checksum, if any
     * @param encryption the encryption of all parts, or empty for none
     * @param condition checked now so that the upload fails early; {@link CompleteRequest} has the final condition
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

    /** A request to upload a part, like {@link ObjectService.PutRequest}. An SSE-C upload needs its original key. */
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
     * @param range called after the source's check; returns the range to copy, or empty for the whole object
     * @param customerKey the SSE-C key that the upload was created with, if any
     */
    record CopyPartRequest(
            UploadRef upload,
            int number,
            ObjectService.CopySource source,
            Function<ObjectInfo, Optional<ByteRange>> range,
            Optional<CustomerKey> customerKey) {}

    /** A copied part, the source as it was when it was copied, and the upload's encryption mode. */
    record CopiedPart(PartInfo part, ObjectInfo source, Optional<WrappedKey.Mode> encryption) {}

    /** A part that the client lists in its completion request, with an optional base64 checksum. */
    record CompletedPart(int number, String etag, Optional<String> checksum) {}

    /**
     * A request to complete a multipart upload.
     *
     * @param checksum the object's expected checksum in base64; the {@code -N} suffix of a composite one is optional
     * @param type the expected checksum type
     * @param size the object's expected size
     * @param customerKey the upload's SSE-C key; required if it has a checksum, which reveals information about the
     *     data
     */
    record CompleteRequest(
            UploadRef upload,
            List<CompletedPart> parts,
            Optional<String> checksum,
            Optional<Checksum.Type> type,
            Optional<Long> size,
            Optional<CustomerKey> customerKey,
            WriteCondition condition) {}

    /** One page of parts. {@code truncated} is true if further parts follow. */
    record PartsPage(UploadInfo upload, List<PartInfo> parts, boolean truncated) {}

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

    /** One page of uploads. {@code next} is empty on the last page. */
    record UploadsPage(List<UploadInfo> uploads, List<byte[]> commonPrefixes, Optional<NextUpload> next) {}

    /** The markers for the next page. {@code uploadMarker} is empty after a common prefix. */
    record NextUpload(byte[] keyMarker, Optional<UploadId> uploadMarker) {}
}
