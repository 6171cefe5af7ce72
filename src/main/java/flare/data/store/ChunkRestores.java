package flare.data.store;

import flare.data.CorruptChunkException;
import flare.data.DataNode.CopyReceipt;
import flare.data.DataNodeException;
import flare.data.DataNodeException.Kind;
import flare.data.disk.DiskThreads;
import flare.data.pack.ChunkLocks;
import flare.data.pack.DeadRecords.DeadRecord;
import flare.data.pack.PackedCopy;
import flare.data.store.DiscardedCopies.Scan;
import flare.data.store.DiscardedWindow.Place;
import flare.model.ChunkId;
import flare.model.FlareException;
import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Returns {@link DiscardedCopies} to service. A copy is used only if all of its bytes are verified and it matches the
 * chunk's record. It keeps its generation. A file is renamed, and a packed copy is written again.
 */
final class ChunkRestores {

    private static final Logger LOG = LoggerFactory.getLogger(ChunkRestores.class);

    /** The time that a request waits for a scan. It is well below the caller's timeout. */
    private static final long SCAN_WAIT_SECONDS = 2;

    private final DiscardedCopies discarded;
    private final ChunkFiles files;
    private final Trash trash;
    private final LiveCopies copies;
    private final ChunkReads reads;
    private final ChunkWrites writes;
    private final DiskThreads threads;
    /** Serializes the requests for one chunk, which several checks may send at once. */
    private final ChunkLocks locks = new ChunkLocks();

    ChunkRestores(
            DiscardedCopies discarded,
            ChunkFiles files,
            Trash trash,
            LiveCopies copies,
            ChunkReads reads,
            ChunkWrites writes,
            DiskThreads threads) {
        this.discarded = discarded;
        this.files = files;
        this.trash = trash;
        this.copies = copies;
        this.reads = reads;
        this.writes = writes;
        this.threads = threads;
    }

    CompletionStage<CopyReceipt> restore(ChunkId chunk, CopyReceipt expected) {
        return locks.withLock(chunk, threads, () -> restoreUnlessLive(chunk, expected));
    }

    private CompletionStage<CopyReceipt> restoreUnlessLive(ChunkId chunk, CopyReceipt expected) {
        return reads.verify(chunk).exceptionallyCompose(failure -> {
            if (FlareException.unwrap(failure) instanceof DataNodeException error
                    && (error.kind() == Kind.NOT_FOUND || error.kind() == Kind.CORRUPT)) {
                return threads.call(() -> search(chunk, expected)).thenCompose(Function.identity());
            }
            throw new DataNodeException(
                    Kind.REFUSED,
                    "Cannot restore chunk " + chunk + ": "
                            + FlareException.unwrap(failure).getMessage());
        });
    }

    private CompletionStage<CopyReceipt> search(ChunkId chunk, CopyReceipt expected) {
        Optional<Scan> cached = discarded.cached(chunk);
        if (cached.isPresent()) {
            Attempt attempt = tryAll(chunk, expected, cached.get());
            if (attempt.restored.isPresent() || (cached.get().isRecent() && !attempt.isOutdated)) {
                return attempt.restored.orElseThrow(() -> notFound(chunk));
            }
        }
        return discarded
                .scan(chunk)
                .thenApply(Optional::of)
                .completeOnTimeout(Optional.empty(), SCAN_WAIT_SECONDS, TimeUnit.SECONDS)
                .thenComposeAsync(
                        scan -> {
                            Optional<Attempt> attempt = scan.filter(
                                            done -> done.window().covers(chunk))
                                    .map(done -> tryAll(chunk, expected, done));
                            if (attempt.isEmpty() || attempt.get().isOutdated) {
                                throw new DataNodeException(Kind.BUSY, "Still searching for a copy of chunk " + chunk);
                            }
                            return attempt.get().restored.orElseThrow(() -> notFound(chunk));
                        },
                        threads);
    }

    /** @param isOutdated true if nothing was restored and a file has moved since the scan */
    private record Attempt(Optional<CompletionStage<CopyReceipt>> restored, boolean isOutdated) {}

    private Attempt tryAll(ChunkId chunk, CopyReceipt expected, Scan scan) {
        boolean isOutdated = false;
        for (Place place : scan.window().placesOf(chunk)) {
            try {
                CompletionStage<?> installed = place.record().isPresent()
                        ? restorePacked(place.file(), place.record().get(), expected)
                        : restoreFile(chunk, place.file(), expected);
                trash.postponeExpiry();
                CompletionStage<CopyReceipt> restored = installed.thenApply(done -> {
                    LOG.info("Restored the copy of chunk {} from {}", chunk, place.file());
                    return expected;
                });
                return new Attempt(Optional.of(restored), false);
            } catch (NoSuchFileException e) {
                isOutdated = true;
            } catch (IOException | CorruptChunkException e) {
                LOG.info("Cannot restore the copy of chunk {} from {}: {}", chunk, place.file(), e.getMessage());
            }
        }
        return new Attempt(Optional.empty(), isOutdated);
    }

    private CompletionStage<?> restoreFile(ChunkId chunk, Path file, CopyReceipt expected)
            throws IOException, CorruptChunkException {
        IncomingCopy copy = files.verifyDiscarded(chunk, file);
        requireMatch(copy.receipt(), expected);
        return copies.install(file, copy).thenRun(() -> {
            files.onRestored(file);
            trash.onRestored(file, ChunkFile.fileBytes(expected.length()));
        });
    }

    private CompletionStage<?> restorePacked(Path file, DeadRecord record, CopyReceipt expected)
            throws IOException, CorruptChunkException {
        PackedCopy copy = copies.packs().orElseThrow().deadRecords().read(file, record);
        requireMatch(new CopyReceipt(copy.length(), copy.crc32c()), expected);
        WriteSpec spec = new WriteSpec(copy.length(), OptionalInt.of(copy.crc32c()), copy.generation());
        return writes.restore(record.chunk(), spec, copy.bytes(0, copy.crcs().size()));
    }

    private static void requireMatch(CopyReceipt found, CopyReceipt expected) throws CorruptChunkException {
        if (!found.equals(expected)) {
            throw new CorruptChunkException("its length or checksum does not match the chunk's record");
        }
    }

    private static DataNodeException notFound(ChunkId chunk) {
        return new DataNodeException(
                Kind.NOT_FOUND, "No intact copy of chunk " + chunk + " in the trash or in quarantine");
    }
}
