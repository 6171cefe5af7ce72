package flare.object.service;

import flare.metadata.Query;
import flare.model.ChecksumAlgorithm;
import flare.model.Fault;
import flare.model.FlareException;
import flare.model.PartInfo;
import flare.object.BodyChecks;
import flare.object.MultipartService.CompleteRequest;
import flare.object.RunningChecksum;
import flare.object.read.ReadPath;
import java.nio.ByteBuffer;
import java.util.Base64;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.apache.pekko.stream.Materializer;
import org.apache.pekko.stream.javadsl.Sink;
import org.apache.pekko.stream.javadsl.Source;

/**
 * Verifies the checksum that completes an upload which was created without an algorithm. The parts have no checksums to
 * combine, so their data is read. The upload has no checksum type either, so both types are accepted.
 */
record UnannouncedChecksum(ReadPath reads, Materializer materializer) {

    /** The algorithms that S3 accepts without an announcement. */
    private static final Set<ChecksumAlgorithm> ACCEPTED = EnumSet.of(
            ChecksumAlgorithm.CRC32,
            ChecksumAlgorithm.CRC32C,
            ChecksumAlgorithm.CRC64NVME,
            ChecksumAlgorithm.SHA1,
            ChecksumAlgorithm.SHA256);

    /** Fails with BAD_DIGEST if the request's checksum differs, and with INVALID_PART if a part has been replaced. */
    CompletionStage<Void> verify(CompleteRequest request, List<PartInfo> parts) {
        BodyChecks.Expected expected = request.checksum().orElseThrow();
        ChecksumAlgorithm algorithm = expected.algorithm();
        if (!ACCEPTED.contains(algorithm)) {
            throw new FlareException(
                    Fault.INVALID_REQUEST,
                    "The request has a " + algorithm + " checksum, but the upload was created without an algorithm."
                            + " Specify the checksum algorithm in CreateMultipartUpload");
        }
        RunningChecksum ofObject = RunningChecksum.of(algorithm);
        RunningChecksum ofParts = RunningChecksum.of(algorithm);
        return Source.from(parts)
                .mapAsync(1, part -> {
                    RunningChecksum ofPart = RunningChecksum.of(algorithm);
                    return read(request, part, List.of(ofPart, ofObject)).thenApply(done -> ofPart.finish());
                })
                .runWith(Sink.foreach(value -> ofParts.update(ByteBuffer.wrap(value))), materializer)
                .thenAccept(done -> {
                    String full = Base64.getEncoder().encodeToString(ofObject.finish());
                    String composite = Base64.getEncoder().encodeToString(ofParts.finish());
                    if (!List.of(full, composite, composite + "-" + parts.size())
                            .contains(expected.value())) {
                        throw MultipartCompletion.wrongChecksum(expected, algorithm + " " + full);
                    }
                });
    }

    private CompletionStage<?> read(CompleteRequest request, PartInfo part, List<RunningChecksum> checksums) {
        if (part.size() == 0) {
            return CompletableFuture.completedFuture(null);
        }
        return reads.get(new Query.OpenPart(request.upload(), part), request.customerKey())
                .thenCompose(read -> read.bytes()
                        .runForeach(
                                bytes -> checksums.forEach(
                                        checksum -> bytes.getByteBuffers().forEach(checksum::update)),
                                materializer));
    }
}
