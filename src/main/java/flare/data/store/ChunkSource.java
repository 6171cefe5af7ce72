package flare.data.store;

import flare.data.DataNodeException;
import flare.util.memory.BufferPool;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import org.apache.pekko.NotUsed;
import org.apache.pekko.stream.Attributes;
import org.apache.pekko.stream.Outlet;
import org.apache.pekko.stream.SourceShape;
import org.apache.pekko.stream.stage.AbstractOutHandler;
import org.apache.pekko.stream.stage.AsyncCallback;
import org.apache.pekko.stream.stage.GraphStage;
import org.apache.pekko.stream.stage.GraphStageLogic;
import org.apache.pekko.util.ByteString;

/**
 * Streams the verified blocks of an open chunk file. It replaces Pekko's FileIO, which makes an extra copy of each byte
 * and cannot verify block checksums (see decision 0004).
 *
 * <p>The stream's thread reads blocks that are in the page cache, one piece for each pull. That saves the handoffs
 * between threads, and the piece is still in the processor's cache when it is sent. The disk threads read all other
 * blocks ahead, in batches.
 *
 * <p>The source can be run once, and any termination closes the file.
 */
final class ChunkSource extends GraphStage<SourceShape<ByteString>> {

    private static final int PIECES_AT_ONCE = 2;

    private final Outlet<ByteString> out = Outlet.create("ChunkSource.out");
    private final SourceShape<ByteString> shape = SourceShape.of(out);
    private final AtomicBoolean started = new AtomicBoolean();
    private final OpenCopy copy;
    private final int fromBlock;
    private final int toBlock;
    private final Executor disk;

    /** @param toBlock the end of the block range (exclusive) */
    ChunkSource(OpenCopy copy, int fromBlock, int toBlock, Executor disk) {
        this.copy = copy;
        this.fromBlock = fromBlock;
        this.toBlock = toBlock;
        this.disk = disk;
    }

    /** An open copy. Its methods report failures as {@link DataNodeException}, and keep no array that they return. */
    interface OpenCopy {

        byte[] read(int firstBlock, int blocks);

        /** Returns true until {@link #readIfCached} has found a block that is not in the page cache. */
        boolean isCached();

        /** Returns the blocks if they can be read without waiting for the disk. Never blocks or fails. */
        Optional<byte[]> readIfCached(int firstBlock, int blocks);

        void close();
    }

    @Override
    public SourceShape<ByteString> shape() {
        return shape;
    }

    @Override
    public GraphStageLogic createLogic(Attributes inheritedAttributes) {
        return new Logic();
    }

    private final class Logic extends GraphStageLogic {
        private final boolean ownsCopy = !started.getAndSet(true);
        private final Deque<ByteString> ready = new ArrayDeque<>();
        private final AsyncCallback<NotUsed> resumed = createAsyncCallback(_ -> readCached());
        private final AsyncCallback<List<ByteString>> arrived = createAsyncCallback(this::onArrival);
        private final AsyncCallback<Throwable> failed = createAsyncCallback(this::failStage);
        private int nextBlock = fromBlock;

        /** Completes when the disk threads no longer use the copy. */
        private CompletableFuture<Void> diskRead = CompletableFuture.completedFuture(null);

        private boolean reading;

        Logic() {
            super(shape);
            setHandler(out, new AbstractOutHandler() {
                @Override
                public void onPull() {
                    if (!ready.isEmpty()) {
                        pushNext();
                    } else if (!reading) {
                        // Continue asynchronously, so that a long download does not monopolize the thread.
                        resumed.invoke(NotUsed.getInstance());
                    }
                }
            });
        }

        @Override
        public void preStart() {
            if (!ownsCopy) {
                failStage(new IllegalStateException("The source of a chunk file can be run only once"));
            } else if (!copy.isCached()) {
                readFromDisk();
            }
        }

        private void readCached() {
            int blocks = Math.min(ChunkReader.PIECE_BLOCKS, toBlock - nextBlock);
            Optional<byte[]> piece = copy.readIfCached(nextBlock, blocks);
            if (piece.isPresent()) {
                nextBlock += blocks;
                ready.add(BufferPool.track(piece.get()));
                pushNext();
            } else {
                readFromDisk();
            }
        }

        private void readFromDisk() {
            int first = nextBlock;
            int end = Math.min(first + PIECES_AT_ONCE * ChunkReader.PIECE_BLOCKS, toBlock);
            nextBlock = end;
            reading = true;
            diskRead = CompletableFuture.runAsync(() -> read(first, end), disk);
        }

        /** Runs on a disk thread. */
        private void read(int first, int end) {
            try {
                List<ByteString> pieces = new ArrayList<>(PIECES_AT_ONCE);
                for (int block = first; block < end; block += ChunkReader.PIECE_BLOCKS) {
                    pieces.add(BufferPool.track(copy.read(block, Math.min(ChunkReader.PIECE_BLOCKS, end - block))));
                }
                arrived.invoke(pieces);
            } catch (RuntimeException | Error e) {
                failed.invoke(e);
            }
        }

        private void onArrival(List<ByteString> pieces) {
            reading = false;
            ready.addAll(pieces);
            if (isAvailable(out)) {
                pushNext();
            }
        }

        private void pushNext() {
            push(out, ready.remove());
            if (ready.isEmpty() && nextBlock == toBlock) {
                completeStage();
            } else if (ready.isEmpty() && !copy.isCached()) {
                readFromDisk();
            }
        }

        @Override
        public void postStop() {
            // Release the data now, because a pending timer can keep a finished stage in memory for a long time.
            ready.clear();
            if (ownsCopy) {
                var _ = diskRead.thenRun(copy::close);
            }
        }
    }
}
