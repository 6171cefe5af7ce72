package flare.data.store;

import flare.data.DataNodeException;
import flare.util.memory.BufferPool;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.function.Supplier;
import org.apache.pekko.stream.Attributes;
import org.apache.pekko.stream.Outlet;
import org.apache.pekko.stream.SourceShape;
import org.apache.pekko.stream.stage.AbstractOutHandler;
import org.apache.pekko.stream.stage.AsyncCallback;
import org.apache.pekko.stream.stage.GraphStage;
import org.apache.pekko.stream.stage.GraphStageLogic;
import org.apache.pekko.util.ByteString;
import org.jspecify.annotations.Nullable;

/**
 * Streams the verified blocks of a chunk file. It reads ahead in batches on the disk threads, because a handoff
 * between threads costs as much as a read from the page cache. It replaces Pekko's FileIO, which makes an extra
 * copy of each byte and cannot verify block checksums (see decision 0004).
 *
 * <pre>
 *   stream thread:        pull ◄─ push          pull ◄─ push
 *                          │        ▲             │        ▲
 *   disk threads:       read and verify        read and verify …
 * </pre>
 *
 * <p>After the first batch, the stream's thread reads the blocks itself for as long as they are in the page cache. That
 * saves the handoffs, and keeps the data in one processor's cache.
 *
 * <p>The first read opens the file, and any termination closes it. A source that is never run holds no resources.
 */
final class ChunkSource extends GraphStage<SourceShape<ByteString>> {

    private static final int PIECES_AT_ONCE = 2;

    /** For fewer blocks, checking the page cache costs about as much as it saves. */
    private static final int MIN_CACHED_BLOCKS = 4 * ChunkReader.PIECE_BLOCKS;

    private final Outlet<ByteString> out = Outlet.create("ChunkSource.out");
    private final SourceShape<ByteString> shape = SourceShape.of(out);
    private final Supplier<OpenCopy> opening;
    private final int fromBlock;
    private final int toBlock;
    private final Executor disk;

    /** @param toBlock the end of the block range (exclusive) */
    ChunkSource(Supplier<OpenCopy> opening, int fromBlock, int toBlock, Executor disk) {
        this.opening = opening;
        this.fromBlock = fromBlock;
        this.toBlock = toBlock;
        this.disk = disk;
    }

    /** An open copy. Its methods report failures as {@link DataNodeException}, and keep no array that they return. */
    interface OpenCopy {
        byte[] read(int firstBlock, int blocks);

        /** Enables {@link #readIfCached}, provided that the copy is in the page cache from the given block on. */
        void checkCache(int firstBlock);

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

        private final Reader reader = new Reader(opening, toBlock);
        private int nextBlock = fromBlock;
        private boolean reading;
        private final Deque<ByteString> ready = new ArrayDeque<>();
        private @Nullable AsyncCallback<List<ByteString>> arrived;
        private @Nullable AsyncCallback<Throwable> failed;

        Logic() {
            super(shape);
            setHandler(out, new AbstractOutHandler() {
                @Override
                public void onPull() {
                    pushIfReady();
                }
            });
        }

        @Override
        public void preStart() {
            arrived = createAsyncCallback(pieces -> {
                reading = false;
                ready.addAll(pieces);
                pushIfReady();
            });
            failed = createAsyncCallback(this::failStage);
            readAhead();
        }

        private void pushIfReady() {
            if (!ready.isEmpty() && isAvailable(out)) {
                push(out, ready.remove());
                if (ready.isEmpty()) {
                    readAhead();
                }
            }
        }

        private void readAhead() {
            AsyncCallback<List<ByteString>> onPieces = arrived;
            AsyncCallback<Throwable> onFailure = failed;
            if (reading || onPieces == null || onFailure == null) {
                return;
            }
            if (nextBlock == toBlock) {
                completeStage();
                return;
            }
            reading = true;
            int first = nextBlock;
            int pieceBlocks = Math.min(ChunkReader.PIECE_BLOCKS, toBlock - first);
            Optional<byte[]> cached = reader.readIfCached(first, pieceBlocks);
            if (cached.isPresent()) {
                nextBlock = first + pieceBlocks;
                // Deliver the piece asynchronously, so that a long download does not monopolize the thread.
                onPieces.invoke(List.of(BufferPool.track(cached.get())));
                return;
            }
            int blocks = Math.min(PIECES_AT_ONCE * ChunkReader.PIECE_BLOCKS, toBlock - first);
            nextBlock = first + blocks;
            disk.execute(() -> {
                try {
                    onPieces.invoke(reader.read(first, blocks));
                } catch (RuntimeException | Error e) {
                    onFailure.invoke(e);
                }
            });
        }

        @Override
        public void postStop() {
            // Release the data now, because a pending timer can keep a finished stage in memory for a long time.
            ready.clear();
            if (!reading) {
                reader.close();
                return;
            }
            try {
                disk.execute(reader::close);
            } catch (RuntimeException closing) {
                reader.close();
            }
        }
    }

    /** A reader that opens the copy on the first read. After {@code close}, it never opens the copy again. */
    private static final class Reader {

        private final Supplier<OpenCopy> opening;
        private final int toBlock;
        private @Nullable OpenCopy copy;
        private boolean closed;

        Reader(Supplier<OpenCopy> opening, int toBlock) {
            this.toBlock = toBlock;
            this.opening = opening;
        }

        synchronized List<ByteString> read(int firstBlock, int blocks) {
            List<ByteString> pieces = new ArrayList<>(PIECES_AT_ONCE);
            if (closed) {
                return pieces;
            }
            if (copy == null) {
                copy = opening.get();
                if (toBlock - (firstBlock + blocks) >= MIN_CACHED_BLOCKS) {
                    copy.checkCache(firstBlock + blocks);
                }
            }
            for (int done = 0; done < blocks; done += ChunkReader.PIECE_BLOCKS) {
                int some = Math.min(ChunkReader.PIECE_BLOCKS, blocks - done);
                pieces.add(BufferPool.track(copy.read(firstBlock + done, some)));
            }
            return pieces;
        }

        synchronized Optional<byte[]> readIfCached(int firstBlock, int blocks) {
            return copy == null ? Optional.empty() : copy.readIfCached(firstBlock, blocks);
        }

        synchronized void close() {
            closed = true;
            if (copy != null) {
                copy.close();
                copy = null;
            }
        }
    }
}
