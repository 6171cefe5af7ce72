package flare.object.service;

import flare.chunk.CrcCombiner;
import flare.config.ObjectSettings;
import flare.metadata.ClusterSettings;
import flare.metadata.Command;
import flare.metadata.Extent;
import flare.metadata.Metadata;
import flare.metadata.Session;
import flare.model.BlobId;
import flare.model.ChunkId;
import flare.model.Fault;
import flare.model.FlareException;
import flare.model.layout.BlobRewrite;
import flare.model.layout.ChunkRecord;
import flare.model.layout.Coding;
import flare.model.layout.Shard;
import flare.object.common.Failures;
import flare.object.read.ChunkPages;
import flare.object.read.ChunkRange;
import flare.object.read.ReadPath;
import flare.object.write.WritePath;
import flare.util.Futures;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import org.apache.pekko.stream.KillSwitches;
import org.apache.pekko.stream.SharedKillSwitch;
import org.apache.pekko.stream.javadsl.Source;
import org.apache.pekko.util.ByteString;

/**
 * Rewrites a blob in another layout through the normal read and write paths, and records the result as the blob's
 * successor (invariant E7). It needs no encryption key, because it copies the stored bytes, and neither the position nor
 * the nonce of an encrypted frame depends on the blob's id or on its chunks. A backup reads the stored bytes here, and a
 * restore is a rewrite whose source is that backup.
 */
public final class BlobRewriter {

    /** Pekko's throttle rejects rates above one unit per nanosecond. */
    private static final int MAX_BYTES_PER_SECOND = 1_000_000_000;

    private final Metadata metadata;
    private final ReadPath reads;
    private final WritePath writes;
    private final SharedKillSwitch shutdown = KillSwitches.shared("rewrites");

    BlobRewriter(Metadata metadata, ReadPath reads, WritePath writes) {
        this.metadata = metadata;
        this.reads = reads;
        this.writes = writes;
    }

    /**
     * Rewrites the blob in the layout that the settings prescribe. Fails with DATA_DAMAGED if the blob cannot be read,
     * with UNAVAILABLE if the complete layout cannot be written, and with the errors of {@link Command.AddSuccessor}.
     * Canceling the future aborts the transfer.
     *
     * @param bytesPerSecond the maximum rate at which the blob is read
     */
    public CompletableFuture<Command.Done> rewrite(
            BlobRewrite request, ClusterSettings cluster, int bytesPerSecond, long term) {
        BlobId blob = request.blob();
        long size = request.size();
        Optional<Coding> scheme = cluster.coding().schemeFor(size);
        int rate = Math.min(bytesPerSecond, MAX_BYTES_PER_SECOND);
        SharedKillSwitch cancellation = KillSwitches.shared("rewrite");
        CompletionStage<Command.Done> result = Failures.converting(recordedCrc(request.source(), size)
                .thenCompose(crc -> reads.withStoredBytes(
                        request.source(),
                        size,
                        bytes -> writes.rewrite(
                                size,
                                cluster,
                                bytes.throttle(rate, Duration.ofSeconds(1), ByteString::size)
                                        .via(shutdown.flow())
                                        .via(cancellation.flow()),
                                successor -> {
                                    requireScheme(successor, scheme);
                                    requireCrc(request.source(), crc, successor);
                                    return new Command.AddSuccessor(blob, successor, term, false);
                                }))));
        CompletionStage<Command.Done> cancelable = result.toCompletableFuture();
        cancelable.whenComplete((done, failure) -> {
            if (failure instanceof CancellationException) {
                cancellation.abort(new FlareException(Fault.SLOW_DOWN, "The rewrite of blob " + blob + " was aborted"));
            }
        });
        return cancelable.toCompletableFuture();
    }

    /** Reads a range of a blob's stored bytes into memory. */
    public CompletionStage<ByteString> read(Extent.Slice range) {
        return Failures.converting(Futures.attempt(() -> reads.readStored(range)));
    }

    /** Stores bytes from a backup as the blob's successor. Fails like {@link #rewrite}. */
    public CompletionStage<Command.Done> restore(BlobId blob, ByteString bytes, ClusterSettings cluster) {
        return Failures.converting(Futures.attempt(() -> writes.rewrite(cluster, bytes, restored(blob, cluster))));
    }

    /** Streams a large blob from a backup. */
    public CompletionStage<Command.Done> restore(
            BlobId blob, long size, Source<ByteString, ?> bytes, ClusterSettings cluster) {
        return Failures.converting(Futures.attempt(
                () -> writes.rewrite(size, cluster, bytes.via(shutdown.flow()), restored(blob, cluster))));
    }

    /** Gives the blob a successor whose chunks have no copies, so that it is treated like any other lost data. */
    public CompletionStage<Command.Done> recordLoss(BlobId blob, long size, ClusterSettings cluster) {
        Session session = metadata.session();
        BlobId lost = session.newBlob();
        long chunkBytes = ObjectSettings.MAX_CHUNK.bytes();
        List<ChunkRecord> chunks = new ArrayList<>();
        for (long offset = 0; offset < size; offset += chunkBytes) {
            chunks.add(new ChunkRecord(
                    new ChunkId(lost, chunks.size()), Math.min(chunkBytes, size - offset), 0, List.of()));
        }
        Command.NewContent.Blob successor = new Command.NewContent.Blob(lost, cluster.wantedCopies(), chunks);
        return metadata.submit(new Command.AddSuccessor(
                        blob, successor, metadata.status().term(), true))
                .whenComplete((_, _) -> session.settle(lost));
    }

    private Function<Command.NewContent.Blob, Command<Command.Done>> restored(BlobId blob, ClusterSettings cluster) {
        return successor -> {
            requireScheme(successor, cluster.coding().schemeFor(successor.size()));
            return new Command.AddSuccessor(blob, successor, metadata.status().term(), true);
        };
    }

    /** Aborts running and future rewrites, so that they do not use data nodes that are shutting down. */
    public void stop() {
        shutdown.abort(new FlareException(Fault.SLOW_DOWN, "The server is shutting down"));
    }

    /** Combines the checksums in the blob's chunk records, so that the result does not depend on the read path's bytes. */
    private CompletionStage<Long> recordedCrc(BlobId blob, long size) {
        ChunkPages pages = ChunkPages.of(metadata, List.of(new Extent.Slice(blob, 0, size)), List.of());
        return recordedCrc(pages, ChunkPages.start(), 0);
    }

    private static CompletionStage<Long> recordedCrc(ChunkPages pages, ChunkPages.Position from, long crcSoFar) {
        if (pages.isEnd(from)) {
            return CompletableFuture.completedFuture(crcSoFar);
        }
        return pages.page(from)
                .thenCompose(page -> recordedCrc(
                        pages,
                        page.next(),
                        combine(
                                crcSoFar,
                                page.ranges().stream().map(ChunkRange::chunk).toList())));
    }

    private static long combine(long crcSoFar, List<ChunkRecord> chunks) {
        long crc = crcSoFar;
        for (ChunkRecord chunk : chunks) {
            if (!chunk.isParity()) {
                crc = CrcCombiner.CRC32C.combine(crc, Integer.toUnsignedLong(chunk.crc32c()), chunk.length());
            }
        }
        return crc;
    }

    /** Rejects the narrower stripes or the copies that the write path falls back to during an outage. */
    private static void requireScheme(Command.NewContent.Blob successor, Optional<Coding> scheme) {
        if (!successor.chunks().get(0).shard().map(Shard::coding).equals(scheme)) {
            throw new FlareException(
                    Fault.UNAVAILABLE,
                    "Too few data nodes are usable for the coding scheme "
                            + scheme.map(Coding::toString).orElse("off"));
        }
    }

    private static void requireCrc(BlobId blob, long expected, Command.NewContent.Blob successor) {
        long actual = combine(0, successor.chunks());
        if (actual != expected) {
            throw new FlareException(
                    Fault.INTERNAL,
                    "Blob " + blob + " has the CRC32C " + Long.toHexString(expected) + ", but its rewritten bytes have "
                            + Long.toHexString(actual) + ". The blob was left unchanged. Check this server's memory.");
        }
    }
}
