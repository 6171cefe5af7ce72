package flare.s3;

import flare.metadata.Query.PartPage;
import flare.metadata.Query.UploadPage;
import flare.model.Fault;
import flare.model.FlareException;
import flare.model.ObjectInfo;
import flare.model.PartInfo;
import flare.model.UploadId;
import flare.model.UploadInfo;
import flare.model.UploadRef;
import flare.object.MultipartService;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.apache.pekko.stream.javadsl.Source;
import org.apache.pekko.util.ByteString;

/** Rejects every call. Multipart uploads are tested against the real store. */
final class NoUploads implements MultipartService {

    @Override
    public CompletionStage<UploadId> create(CreateRequest request) {
        return unsupported();
    }

    @Override
    public CompletionStage<UploadInfo> find(UploadRef upload) {
        return unsupported();
    }

    @Override
    public CompletionStage<PartInfo> putPart(PartRequest request, Source<ByteString, ?> body) {
        return unsupported();
    }

    @Override
    public CompletionStage<CopiedPart> copyPart(CopyPartRequest request) {
        return unsupported();
    }

    @Override
    public CompletionStage<ObjectInfo> complete(CompleteRequest request) {
        return unsupported();
    }

    @Override
    public CompletionStage<Void> abort(UploadRef upload) {
        return unsupported();
    }

    @Override
    public CompletionStage<PartPage> parts(UploadRef upload, int after, int limit) {
        return unsupported();
    }

    @Override
    public CompletionStage<UploadPage> uploads(UploadsRequest request) {
        return unsupported();
    }

    private static <T> CompletionStage<T> unsupported() {
        return CompletableFuture.failedFuture(new FlareException(Fault.NOT_IMPLEMENTED, "no uploads in parts here"));
    }
}
