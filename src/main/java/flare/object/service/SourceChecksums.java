package flare.object.service;

import flare.model.ByteRange;
import flare.model.Checksum;
import flare.model.ChecksumAlgorithm;
import flare.model.Fault;
import flare.model.FlareException;
import flare.model.ObjectInfo;
import flare.object.ObjectService.CopySource;
import flare.object.ObjectService.ObjectRead;
import flare.object.RunningChecksum;
import flare.object.read.ReadPath;
import java.nio.ByteBuffer;
import java.util.Base64;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.apache.pekko.stream.Materializer;

/** Provides the checksum of a copy source, from its metadata if possible and otherwise by reading its data. */
final class SourceChecksums {

    private final ReadPath reads;
    private final Materializer materializer;

    SourceChecksums(ReadPath reads, Materializer materializer) {
        this.reads = reads;
        this.materializer = materializer;
    }

    /** Returns the checksum of a range, or of the whole source. Fails with CONFLICT if the source has changed. */
    CompletionStage<Checksum> of(
            CopySource source, ObjectInfo sourceInfo, Optional<ByteRange> range, ChecksumAlgorithm algorithm) {
        boolean whole = range.isEmpty() || range.get().length() == sourceInfo.size();
        Optional<Checksum> known = sourceInfo
                .extras()
                .checksum()
                .filter(kept -> kept.algorithm() == algorithm && kept.type() == Checksum.Type.FULL_OBJECT);
        if (whole && known.isPresent()) {
            return CompletableFuture.completedFuture(known.get());
        }
        return read(source, sourceInfo, range).thenCompose(read -> computed(read, algorithm));
    }

    /** Opens exactly the version that was checked. Fails with CONFLICT if the source has changed. */
    CompletionStage<ObjectRead> read(CopySource source, ObjectInfo sourceInfo, Optional<ByteRange> range) {
        return reads.get(source, opened -> {
            requireUnchanged(source, sourceInfo, opened.info().version());
            return range;
        });
    }

    /** Throws CONFLICT unless the source still has the version that was checked. */
    static void requireUnchanged(CopySource source, ObjectInfo checked, long version) {
        if (version != checked.version()) {
            throw new FlareException(
                    Fault.CONFLICT,
                    "The copy source " + source.key() + " changed from version " + checked.version() + " to " + version
                            + " during the copy");
        }
    }

    private CompletionStage<Checksum> computed(ObjectRead read, ChecksumAlgorithm algorithm) {
        RunningChecksum running = RunningChecksum.of(algorithm);
        return read.bytes()
                .runForeach(
                        bytes -> bytes.getByteBuffers().forEach((ByteBuffer buffer) -> running.update(buffer)),
                        materializer)
                .thenApply(done -> new Checksum(
                        algorithm, Base64.getEncoder().encodeToString(running.finish()), Checksum.Type.FULL_OBJECT));
    }
}
