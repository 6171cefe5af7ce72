package flare.data.store;

import static flare.telemetry.CrashPoint.CHUNK_FILE_SYNCED;
import static flare.telemetry.CrashPoint.CHUNK_TEMPORARY_CREATED;
import static flare.telemetry.CrashPoint.CHUNK_WRITTEN;

import flare.chunk.BlockCrcs;
import flare.data.DataNode.CopyReceipt;
import flare.data.DataNodeException;
import flare.data.DataNodeException.Kind;
import flare.data.disk.Disk;
import flare.data.disk.FailStopDisk;
import flare.data.pack.PackedChunk;
import flare.data.store.ChunkFile.Footer;
import flare.data.store.ChunkFile.Header;
import flare.data.store.ChunkStore.WriteOrder;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Deque;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentLinkedDeque;
import java.util.function.Supplier;
import java.util.zip.CRC32C;
import org.apache.pekko.util.ByteString;
import org.jspecify.annotations.Nullable;

/**
 * One copy on its way to the disk: temporary file, data, table, footer, sync; then the store puts it in its place. One that is
 * small enough goes into a pack instead, and has no file. Blocks the calling thread, but not until a pack is synced. Ends once,
 * by {@link #commit} or {@link #abort}, whichever thread comes first.
 */
final class ChunkWriter {

    /** Bytes worth a system call; the buffer takes this and the piece that exceeded it. */
    static final int WRITE_BYTES = 256 * 1024;

    /** Whole blocks of the disk's, and it begins at one in memory: so it may be written past the page cache. */
    private static final int BUFFER_BYTES = 2 * WRITE_BYTES + 64 * 1024;

    /**
     * At most one a thread of the disk's; the one used last is used next, whichever thread comes: what is copied into it
     * is then in the processor's cache for checksum and write. One fixed to each thread never is, as threads take turns.
     */
    private static final Deque<ByteBuffer> IDLE_BUFFERS = new ConcurrentLinkedDeque<>();

    private final FailStopDisk disk;
    private final Supplier<Path> temporaries;
    private final Header header;
    private final WriteOrder order;
    private final Placing placing;

    private final CRC32C crc = new CRC32C();
    private int[] crcs = new int[8];
    private int blocks;
    private int bytesInBlock;
    private long length;
    /** What lay behind the last whole block of the disk's: checksummed, and written before what comes next. */
    private byte[] carried = new byte[0];

    private Disk.@Nullable DiskFile file;
    /** Named once a file is needed: there may be one from then on. */
    private @Nullable Path temporary;

    /** The store places it, and nobody gives it up any more. */
    private boolean placed;

    private boolean ended;

    /** @param temporaries gives a name for an unfinished file */
    ChunkWriter(FailStopDisk disk, Supplier<Path> temporaries, Header header, WriteOrder order, Placing placing) {
        this.disk = disk;
        this.temporaries = temporaries;
        this.header = header;
        this.order = order;
        this.placing = placing;
    }

    /** What the store does with a finished temporary file. */
    interface Placing {

        /** Takes chunks that are small enough into packs; empty if there are none. */
        Optional<PackPlacing> packs();

        /** Whether the file is to be written past the page cache. */
        boolean isPastCache();

        /** Gives the synced file its name, durably, unless the same copy stands there already. */
        CompletionStage<Void> place(Path temporary, IncomingCopy arrival);

        /** The writer is through, whatever came of it. */
        void ended(long bytesWritten);
    }

    /** What the store does with a small chunk. */
    interface PackPlacing {

        /** Makes the chunk durable in a pack, unless the same copy stands there already. */
        CompletionStage<Void> place(PackedChunk chunk, IncomingCopy arrival);
    }

    synchronized void append(List<ByteString> pieces) {
        if (ended) {
            throw new DataNodeException(Kind.REFUSED, header.chunk() + ": the write was given up");
        }
        ByteBuffer buffer = takeBuffer();
        try {
            Disk.DiskFile out = opened(buffer);
            appendTo(out, buffer, pieces);
            drainWholeBlocks(out, buffer);
        } catch (IOException | RuntimeException e) {
            abort();
            throw asRefusal(e);
        } finally {
            IDLE_BUFFERS.addFirst(buffer);
        }
    }

    /** Takes the last pieces, and completes once the copy is durable in its place. */
    synchronized CompletionStage<CopyReceipt> commit(List<ByteString> pieces) {
        if (ended) {
            throw new DataNodeException(Kind.REFUSED, header.chunk() + ": the write was given up");
        }
        try {
            Optional<PackPlacing> packs = isSmall(pieces) ? placing.packs() : Optional.empty();
            CompletionStage<CopyReceipt> receipt = packs.isPresent() ? pack(pieces, packs.get()) : write(pieces);
            placed = true;
            return receipt.whenComplete((done, failure) -> ended(failure != null));
        } catch (IOException | RuntimeException e) {
            abort();
            throw asRefusal(e);
        }
    }

    private boolean isSmall(List<ByteString> pieces) {
        return file == null && pieces.stream().mapToLong(ByteString::size).sum() <= PackedChunk.MAX_LENGTH;
    }

    private CompletionStage<CopyReceipt> pack(List<ByteString> pieces, PackPlacing packs) {
        PackedChunk chunk = PackedChunk.of(header.chunk(), header.generation(), pieces);
        length = chunk.length();
        refuseIfLonger(order.length() < 0 ? PackedChunk.MAX_LENGTH : order.length());
        CopyReceipt receipt = new CopyReceipt(length, chunk.crc32c());
        refuseUnlessAsOrdered(receipt);
        return packs.place(chunk, new IncomingCopy(header, receipt, chunk.crcs()))
                .thenApply(durable -> receipt);
    }

    private CompletionStage<CopyReceipt> write(List<ByteString> pieces) throws IOException {
        ByteBuffer buffer = takeBuffer();
        try {
            Disk.DiskFile out = opened(buffer);
            appendTo(out, buffer, pieces);
            CopyReceipt receipt = finish(out, buffer);
            file = null;
            out.close();
            return placing.place(Objects.requireNonNull(temporary), new IncomingCopy(header, receipt, table()))
                    .thenApply(durable -> receipt);
        } finally {
            IDLE_BUFFERS.addFirst(buffer);
        }
    }

    private synchronized void ended(boolean failed) {
        placed = false;
        if (failed) {
            abort();
        } else {
            end();
        }
    }

    private static ByteBuffer takeBuffer() {
        ByteBuffer idle = IDLE_BUFFERS.pollFirst();
        return idle == null
                ? ByteBuffer.allocateDirect(BUFFER_BYTES + Disk.BLOCK_BYTES).alignedSlice(Disk.BLOCK_BYTES)
                : idle.clear();
    }

    /** Removes what was written; nothing if the copy is complete. */
    synchronized void abort() {
        if (ended || placed) {
            return;
        }
        try {
            if (file != null) {
                file.close();
            }
            if (temporary != null && disk.exists(temporary)) {
                disk.delete(temporary);
            }
        } catch (IOException | DataNodeException e) {
            // A failed disk: the next start removes what is left here.
            disk.fail("removing " + temporary + ": " + e.getMessage());
        } finally {
            end();
        }
    }

    private void end() {
        ended = true;
        placing.ended(length);
    }

    private Disk.DiskFile opened(ByteBuffer buffer) {
        if (file == null) {
            temporary = temporaries.get();
            file = placing.isPastCache() ? disk.createLarge(temporary) : disk.create(temporary);
            CHUNK_TEMPORARY_CREATED.reached();
            buffer.put(header.encode());
        }
        buffer.put(carried);
        return file;
    }

    private void appendTo(Disk.DiskFile out, ByteBuffer buffer, List<ByteString> pieces) throws IOException {
        for (ByteString piece : pieces) {
            length += piece.size();
            refuseIfLonger(order.length() < 0 ? ChunkFile.MAX_LENGTH : order.length());
            for (ByteBuffer bytes : piece.getByteBuffers()) {
                while (bytes.hasRemaining()) {
                    if (!buffer.hasRemaining()) {
                        drain(out, buffer);
                    }
                    int taken = Math.min(bytes.remaining(), buffer.remaining());
                    buffer.put(bytes.slice(bytes.position(), taken));
                    bytes.position(bytes.position() + taken);
                    checksum(buffer, buffer.position() - taken);
                }
            }
        }
    }

    private void checksum(ByteBuffer buffer, int from) {
        ByteBuffer added = buffer.duplicate().flip().position(from);
        int end = added.limit();
        while (added.position() < end) {
            int taken = Math.min(end - added.position(), BlockCrcs.BLOCK_BYTES - bytesInBlock);
            crc.update(added.limit(added.position() + taken));
            bytesInBlock += taken;
            if (bytesInBlock == BlockCrcs.BLOCK_BYTES) {
                endBlock();
            }
        }
    }

    private void endBlock() {
        if (blocks == crcs.length) {
            crcs = Arrays.copyOf(crcs, 2 * blocks);
        }
        crcs[blocks++] = (int) crc.getValue();
        crc.reset();
        bytesInBlock = 0;
    }

    private CopyReceipt finish(Disk.DiskFile out, ByteBuffer buffer) throws IOException {
        if (bytesInBlock > 0) {
            endBlock();
        }
        BlockCrcs table = table();
        CopyReceipt receipt = new CopyReceipt(length, table.fold(length));
        refuseUnlessAsOrdered(receipt);
        ByteBuffer encoded = ChunkFile.encodeTable(table);
        Footer footer = new Footer(length, receipt.crc32c(), ChunkFile.crc32c(encoded), header.crc());
        if (buffer.remaining() < encoded.remaining() + ChunkFile.FOOTER_BYTES) {
            drain(out, buffer);
        }
        buffer.put(encoded).put(footer.encode());
        drain(out, buffer);
        CHUNK_WRITTEN.reached();
        out.sync();
        CHUNK_FILE_SYNCED.reached();
        return receipt;
    }

    private BlockCrcs table() {
        return new BlockCrcs(Arrays.copyOf(crcs, blocks));
    }

    private void drainWholeBlocks(Disk.DiskFile out, ByteBuffer buffer) throws IOException {
        carried = new byte[buffer.position() % Disk.BLOCK_BYTES];
        int whole = buffer.position() - carried.length;
        buffer.get(whole, carried);
        drain(out, buffer.position(whole));
    }

    private static void drain(Disk.DiskFile out, ByteBuffer buffer) throws IOException {
        buffer.flip();
        while (buffer.hasRemaining()) {
            out.write(buffer);
        }
        buffer.clear();
    }

    private void refuseIfLonger(long bound) {
        if (length > bound) {
            throw new DataNodeException(
                    Kind.CHECKSUM_MISMATCH, header.chunk() + ": more than the " + bound + " bytes it may have");
        }
    }

    private void refuseUnlessAsOrdered(CopyReceipt receipt) {
        if (order.length() >= 0 && receipt.length() != order.length()) {
            throw new DataNodeException(
                    Kind.CHECKSUM_MISMATCH,
                    header.chunk() + ": expected " + order.length() + " bytes, found " + receipt.length());
        }
        if (order.crc32c().isPresent() && order.crc32c().getAsInt() != receipt.crc32c()) {
            throw new DataNodeException(
                    Kind.CHECKSUM_MISMATCH,
                    String.format(
                            "%s: expected CRC32C %08x, found %08x",
                            header.chunk(), order.crc32c().getAsInt(), receipt.crc32c()));
        }
    }

    private RuntimeException asRefusal(Exception e) {
        return e instanceof RuntimeException runtime
                ? runtime
                : new DataNodeException(Kind.REFUSED, header.chunk() + ": " + e.getMessage(), e);
    }
}
