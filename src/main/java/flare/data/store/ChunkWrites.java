package flare.data.store;

import flare.config.DataSettings;
import flare.data.DataNode.CopyReceipt;
import flare.data.DataNodeException;
import flare.data.DataNodeException.Kind;
import flare.data.disk.DiskThreads;
import flare.data.disk.FailStopDisk;
import flare.data.disk.FileBuffers;
import flare.data.pack.PackedChunk;
import flare.data.pack.Packs;
import flare.data.store.ChunkFile.Header;
import flare.model.ChunkId;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Semaphore;
import java.util.function.Function;
import java.util.function.LongConsumer;
import org.apache.pekko.stream.javadsl.Sink;
import org.apache.pekko.util.ByteString;

/** Admission control for writes: limits concurrency, allows one write per chunk, and checks free space. */
final class ChunkWrites {

    private final FailStopDisk disk;
    private final StoreDirectory directory;
    private final SpaceGauge space;
    private final LiveCopies copies;
    private final DiskThreads threads;
    private final DataSettings settings;
    private final Function<ChunkId, Path> temporaries;
    private final Semaphore slots;
    private final Set<ChunkId> beingWritten = ConcurrentHashMap.newKeySet();

    /** @param temporaries returns a unique path for each temporary file */
    ChunkWrites(
            FailStopDisk disk,
            StoreDirectory directory,
            SpaceGauge space,
            LiveCopies copies,
            DiskThreads threads,
            DataSettings settings,
            Function<ChunkId, Path> temporaries) {
        this.disk = disk;
        this.directory = directory;
        this.space = space;
        this.copies = copies;
        this.threads = threads;
        this.settings = settings;
        this.temporaries = temporaries;
        this.slots = new Semaphore(settings.maxWrites());
    }

    Sink<ByteString, CompletionStage<CopyReceipt>> sink(ChunkId chunk, WriteSpec spec) {
        return Sink.fromGraph(new ChunkSink(() -> begin(chunk, spec), FileBuffers.OF_PROCESS, threads));
    }

    CompletionStage<CopyReceipt> write(ChunkId chunk, WriteSpec spec, ByteString whole) {
        if (whole.size() > PackedChunk.MAX_LENGTH || packs().isEmpty()) {
            return threads.call(() -> begin(chunk, spec).commit(List.of(whole))).thenCompose(Function.identity());
        }
        ChunkWriter writer;
        try {
            // Admit the write before queueing it, so that the concurrency limit also covers queued writes.
            writer = begin(chunk, spec);
        } catch (RuntimeException e) {
            return CompletableFuture.failedStage(e);
        }
        return threads.callSerially(() -> writer.commit(List.of(whole)))
                .whenComplete((committed, failure) -> {
                    if (failure != null) {
                        writer.abort();
                    }
                })
                .thenCompose(Function.identity());
    }

    /** Writes a discarded copy again, even if the disk is too full for new copies. */
    CompletionStage<CopyReceipt> restore(ChunkId chunk, WriteSpec spec, ByteString whole) {
        return threads.call(() -> begin(chunk, spec, space::beginRestore).commit(List.of(whole)))
                .thenCompose(Function.identity());
    }

    /** Returns the packs for small chunks, or empty if small chunks must be written as files. */
    private Optional<Packs> packs() {
        return copies.readyPacks().filter(ready -> settings.packs());
    }

    private ChunkWriter begin(ChunkId chunk, WriteSpec spec) {
        return begin(chunk, spec, space::begin);
    }

    private ChunkWriter begin(ChunkId chunk, WriteSpec spec, LongConsumer reserveSpace) {
        Header header = new Header(directory.cluster(), chunk, spec.generation());
        disk.checkNotFailed();
        if (spec.length() > ChunkFile.MAX_LENGTH) {
            throw new DataNodeException(
                    Kind.REFUSED,
                    "Chunk " + chunk + " has " + spec.length() + " bytes; the maximum is " + ChunkFile.MAX_LENGTH);
        }
        if (space.isStale()) {
            threads.execute(space::measure);
        }
        if (!slots.tryAcquire()) {
            throw new DataNodeException(
                    Kind.BUSY,
                    "Cannot write chunk " + chunk + ": " + settings.maxWrites() + " writes are already in flight");
        }
        long promised = Math.max(0, spec.length());
        try {
            reserveSpace.accept(promised);
        } catch (DataNodeException e) {
            slots.release();
            throw e;
        }
        if (!beingWritten.add(chunk)) {
            space.ended(promised, 0);
            slots.release();
            throw new DataNodeException(Kind.CONFLICT, "Chunk " + chunk + " is already being written");
        }
        return new ChunkWriter(disk, () -> temporaries.apply(chunk), header, spec, new AdmittedWrite(chunk, promised));
    }

    /** Installs the result of one write, and releases its slot and its space reservation when it ends. */
    private final class AdmittedWrite implements ChunkWriter.Installer {

        private final ChunkId chunk;
        private final long promisedBytes;

        AdmittedWrite(ChunkId chunk, long promisedBytes) {
            this.chunk = chunk;
            this.promisedBytes = promisedBytes;
        }

        @Override
        public Optional<ChunkWriter.PackInstaller> packs() {
            return ChunkWrites.this.packs().map(packs -> (small, incoming) -> copies.install(packs, small, incoming));
        }

        @Override
        public boolean allowsDirectIo() {
            return settings.directWrites();
        }

        @Override
        public CompletionStage<Void> install(Path temporary, IncomingCopy incoming) {
            return copies.install(temporary, incoming);
        }

        @Override
        public void ended(long bytesWritten) {
            space.ended(promisedBytes, bytesWritten);
            beingWritten.remove(chunk);
            slots.release();
        }
    }
}
