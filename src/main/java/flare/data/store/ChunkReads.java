package flare.data.store;

import flare.data.CorruptChunkException;
import flare.data.DataNode.CopyContent;
import flare.data.DataNode.CopyReceipt;
import flare.data.disk.DiskThreads;
import flare.data.pack.PackedCopy;
import flare.model.ChunkId;
import java.io.IOException;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.apache.pekko.stream.javadsl.Source;
import org.apache.pekko.util.ByteString;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Reads and verifies copies on the disk threads. */
final class ChunkReads {

    private static final Logger LOG = LoggerFactory.getLogger(ChunkReads.class);

    private final ChunkFiles files;
    private final LiveCopies copies;
    private final DiskThreads threads;
    private final SuspectCopies suspects;

    ChunkReads(ChunkFiles files, LiveCopies copies, DiskThreads threads) {
        this.files = files;
        this.copies = copies;
        this.threads = threads;
        this.suspects = copies.suspects();
    }

    CompletionStage<CopyContent> read(ChunkId chunk, int firstBlock, int blocks) {
        if (firstBlock < 0 || blocks < 0) {
            return CompletableFuture.failedStage(
                    new IllegalArgumentException("Invalid block range: first " + firstBlock + ", count " + blocks));
        }
        return threads.call(() -> copies.read(chunk, copy -> content(copy, firstBlock, blocks), () -> {
                    ChunkReader reader = files.open(chunk);
                    try {
                        return content(chunk, reader, firstBlock, blocks);
                    } catch (Throwable e) {
                        try (reader) {
                            throw e;
                        }
                    }
                })
                .asVerified());
    }

    private static CopyContent content(PackedCopy copy, int firstBlock, int blocks) {
        int from = Math.min(firstBlock, copy.crcs().size());
        int to = (int) Math.min((long) from + blocks, copy.crcs().size());
        return CopyContent.buffered(copy.length(), copy.crcs(), copy.bytes(from, to));
    }

    /** Reads a short range immediately. For a longer range, returns a source that owns the reader. */
    private CopyContent content(ChunkId chunk, ChunkReader reader, int firstBlock, int blocks)
            throws IOException, CorruptChunkException {
        long length = reader.receipt().length();
        int from = Math.min(firstBlock, reader.crcs().size());
        int to = (int) Math.min((long) from + blocks, reader.crcs().size());
        if (suspects.contains(chunk)) {
            // Fail before the response begins. A remote reader cannot distinguish a later failure from a network error.
            reader.verify(from, to);
            if (to - from == reader.crcs().size()) {
                suspects.remove(chunk);
            }
        }
        // An unaligned range with the length of one piece spans one more block.
        if (to - from <= ChunkReader.PIECE_BLOCKS + 1) {
            byte[] bytes = from == to ? new byte[0] : reader.read(from, to - from);
            reader.close();
            return CopyContent.buffered(length, reader.crcs(), ByteString.fromArrayUnsafe(bytes));
        }
        reader.prepareStream(from, to - from);
        return new CopyContent(
                length,
                reader.crcs(),
                Source.fromGraph(new ChunkSource(new OpenFile(chunk, reader), from, to, threads)));
    }

    CompletionStage<CopyReceipt> verify(ChunkId chunk) {
        return threads.call(() -> copies.read(chunk, copy -> new CopyReceipt(copy.length(), copy.crc32c()), () -> {
            try (ChunkReader reader = files.open(chunk)) {
                reader.verify();
                suspects.remove(chunk);
                return reader.receipt();
            }
        }));
    }

    private final class OpenFile implements ChunkSource.OpenCopy {

        private final ChunkId chunk;
        private final ChunkReader reader;

        OpenFile(ChunkId chunk, ChunkReader reader) {
            this.chunk = chunk;
            this.reader = reader;
        }

        @Override
        public byte[] read(int firstBlock, int blocks) {
            return copies.readFile(chunk, () -> reader.read(firstBlock, blocks));
        }

        @Override
        public boolean isCached() {
            return reader.isCached();
        }

        @Override
        public Optional<byte[]> readIfCached(int firstBlock, int blocks) {
            return reader.readIfCached(firstBlock, blocks);
        }

        @Override
        public void close() {
            try {
                reader.close();
            } catch (IOException e) {
                LOG.warn("Cannot close the file of chunk {}: {}", chunk, e.getMessage());
            }
        }
    }
}
