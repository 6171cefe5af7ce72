package flare.data.store;

import flare.chunk.BlockCrcs;
import flare.data.CorruptChunkException;
import flare.data.DataNode;
import flare.data.disk.CachedPages;
import flare.data.disk.Disk;
import flare.data.disk.SystemErrors;
import flare.data.store.ChunkFile.Footer;
import flare.data.store.ChunkFile.Header;
import flare.model.ChunkId;
import flare.util.memory.BufferPool;
import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.ClosedChannelException;
import java.nio.file.AccessDeniedException;
import java.nio.file.FileSystemException;
import java.nio.file.Path;
import java.util.Optional;
import java.util.UUID;
import java.util.zip.CRC32C;

/**
 * Reads a chunk file. The header, footer and checksum table are verified on open, and each block is verified before it
 * is returned. All methods except {@link #readIfCached} may wait for the disk, and an instance is used by one thread at a time.
 */
final class ChunkReader implements Closeable {

    /** The number of blocks per read, large enough to amortize the handoff between threads. */
    static final int PIECE_BLOCKS = 4;

    private static final int MAX_PREFETCH_BYTES = 8 * 1024 * 1024;

    private final Disk.DiskFile file;
    private final Header header;
    private final Footer footer;
    private final BlockCrcs crcs;
    private Optional<CachedPages> cached = Optional.empty();

    private ChunkReader(Disk.DiskFile file, Header header, Footer footer, BlockCrcs crcs) {
        this.file = file;
        this.header = header;
        this.footer = footer;
        this.crcs = crcs;
    }

    /**
     * Opens the chunk's file. A missing file causes
     * {@link java.nio.file.NoSuchFileException}. Other {@link IOException}s do not mean that the copy is bad.
     */
    static ChunkReader open(Disk disk, Path path, UUID cluster, ChunkId chunk)
            throws IOException, CorruptChunkException {
        Disk.DiskFile file = openFile(disk, path);
        try {
            Header header = readHeader(file, cluster, chunk);
            long size = file.size();
            int tailBytes = (int)
                    Math.min(size - ChunkFile.HEADER_BYTES, ChunkFile.FOOTER_BYTES + (long) ChunkFile.MAX_TABLE_BYTES);
            if (tailBytes < ChunkFile.FOOTER_BYTES) {
                throw new CorruptChunkException("the file is too short for a footer: " + size + " bytes");
            }
            ByteBuffer tail = read(file, size - tailBytes, tailBytes);
            Footer footer = Footer.decode(tail.slice(tailBytes - ChunkFile.FOOTER_BYTES, ChunkFile.FOOTER_BYTES));
            if (size != ChunkFile.fileBytes(footer.length()) || footer.headerCrc() != header.crc()) {
                throw new CorruptChunkException(
                        "the footer does not match the header or the file size of " + size + " bytes");
            }
            int tableBytes = ChunkFile.tableBytes(footer.length());
            ByteBuffer table = tail.slice(tailBytes - ChunkFile.FOOTER_BYTES - tableBytes, tableBytes);
            return new ChunkReader(file, header, footer, ChunkFile.decodeTable(table, footer));
        } catch (IOException | CorruptChunkException | RuntimeException e) {
            file.close();
            throw e;
        }
    }

    static Header header(Disk disk, Path path, UUID cluster, ChunkId chunk) throws IOException, CorruptChunkException {
        try (Disk.DiskFile file = openFile(disk, path)) {
            return readHeader(file, cluster, chunk);
        }
    }

    private static Disk.DiskFile openFile(Disk disk, Path path) throws IOException, CorruptChunkException {
        try {
            return disk.open(path);
        } catch (Disk.IrregularFileException e) {
            throw new CorruptChunkException("cannot open the file: " + e.getMessage());
        } catch (AccessDeniedException e) {
            throw new CorruptChunkException("cannot open the file: permission denied", e);
        } catch (FileSystemException e) {
            if (SystemErrors.ofThisProcess().isDamage(e)) {
                throw new CorruptChunkException("cannot open the file: " + e.getMessage(), e);
            }
            throw e;
        }
    }

    private static Header readHeader(Disk.DiskFile file, UUID cluster, ChunkId chunk)
            throws IOException, CorruptChunkException {
        Header header = Header.decode(read(file, 0, ChunkFile.HEADER_BYTES));
        if (!header.cluster().equals(cluster)) {
            throw new CorruptChunkException("the file belongs to cluster " + header.cluster());
        }
        if (!header.chunk().equals(chunk)) {
            throw new CorruptChunkException("the file holds chunk " + header.chunk());
        }
        return header;
    }

    private static ByteBuffer read(Disk.DiskFile file, long position, int length)
            throws IOException, CorruptChunkException {
        ByteBuffer bytes = ByteBuffer.wrap(BufferPool.take(length));
        try {
            while (bytes.hasRemaining()) {
                if (file.read(bytes, position + bytes.position()) < 0) {
                    throw new CorruptChunkException("the file is truncated by " + bytes.remaining() + " bytes");
                }
            }
        } catch (ClosedChannelException e) {
            throw e;
        } catch (IOException e) {
            throw new CorruptChunkException("cannot read the file: " + e.getMessage(), e);
        }
        return bytes.flip();
    }

    long generation() {
        return header.generation();
    }

    BlockCrcs crcs() {
        return crcs;
    }

    DataNode.CopyReceipt receipt() {
        return new DataNode.CopyReceipt(footer.length(), footer.crc32c());
    }

    /** Reads and verifies the given blocks, stopping at the end of the chunk. */
    byte[] read(int firstBlock, int blocks) throws IOException, CorruptChunkException {
        int length = length(firstBlock, blocks);
        byte[] bytes = read(file, position(firstBlock), length).array();
        CRC32C crc = new CRC32C();
        for (int offset = 0, block = firstBlock; offset < length; offset += BlockCrcs.BLOCK_BYTES, block++) {
            crc.reset();
            crc.update(bytes, offset, Math.min(BlockCrcs.BLOCK_BYTES, length - offset));
            if ((int) crc.getValue() != crcs.crc(block)) {
                throw new CorruptChunkException("checksum mismatch in block " + block);
            }
        }
        return bytes;
    }

    /** Enables {@link #readIfCached} if the rest of the file is in the page cache, and otherwise prefetches the blocks. */
    void prepareStream(int firstBlock, int blocks) {
        cached = file.cachedPages(position(firstBlock));
        if (cached.isEmpty()) {
            file.prefetch(position(firstBlock), Math.min(length(firstBlock, blocks), MAX_PREFETCH_BYTES));
        }
    }

    boolean isCached() {
        return cached.isPresent();
    }

    /**
     * Reads and verifies the given blocks if that does not require the disk. Also returns empty after an error, which a
     * call of {@link #read(int, int)} then reports.
     */
    Optional<byte[]> readIfCached(int firstBlock, int blocks) {
        if (cached.isEmpty() || !cached.get().contains(position(firstBlock), length(firstBlock, blocks))) {
            // The file is now only partly cached, so later reads could wait for the kernel's read-ahead.
            cached.ifPresent(CachedPages::close);
            cached = Optional.empty();
            return Optional.empty();
        }
        try {
            return Optional.of(read(firstBlock, blocks));
        } catch (IOException | CorruptChunkException e) {
            return Optional.empty();
        }
    }

    private static long position(int block) {
        return ChunkFile.HEADER_BYTES + (long) block * BlockCrcs.BLOCK_BYTES;
    }

    private int length(int firstBlock, int blocks) {
        return (int) Math.min(
                (long) blocks * BlockCrcs.BLOCK_BYTES, footer.length() - (long) firstBlock * BlockCrcs.BLOCK_BYTES);
    }

    void verify() throws IOException, CorruptChunkException {
        verify(0, crcs.size());
    }

    /** Verifies the blocks from {@code from} (inclusive) to {@code to} (exclusive). */
    void verify(int from, int to) throws IOException, CorruptChunkException {
        for (int block = from; block < to; block += PIECE_BLOCKS) {
            BufferPool.release(BufferPool.track(read(block, Math.min(PIECE_BLOCKS, to - block))));
        }
    }

    /** Syncs the file, in case the process that wrote it crashed before its own fsync. */
    void sync() throws IOException {
        file.sync();
    }

    @Override
    public void close() throws IOException {
        try (file) {
            cached.ifPresent(CachedPages::close);
        }
    }
}
