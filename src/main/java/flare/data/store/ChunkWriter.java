package flare.data.store;

import static flare.telemetry.CrashPoint.CHUNK_FILE_SYNCED;
import static flare.telemetry.CrashPoint.CHUNK_TEMPORARY_CREATED;
import static flare.telemetry.CrashPoint.CHUNK_WRITTEN;

import flare.chunk.BlockCrcs;
import flare.data.DataNode.CopyReceipt;
import flare.data.DataNodeException;
import flare.data.DataNodeException.Kind;
import flare.data.disk.DirectBuffers;
import flare.data.disk.Disk;
import flare.data.disk.FailStopDisk;
import flare.data.disk.FileBuffers;
import flare.data.pack.PackedChunk;
import flare.data.store.ChunkFile.Footer;
import flare.data.store.ChunkFile.Header;
import flare.util.Hashes;
import flare.util.memory.BufferPool;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import java.util.zip.CRC32C;
import org.apache.pekko.util.ByteString;
import org.jspecify.annotations.Nullable;

/**
 * Writes one copy to a temporary file, syncs it, and passes it to the store to install. A small copy goes into a pack
 * instead. Methods block on file I/O, but do not wait for a pack's fsync. The first call to {@link #commit} or
 * {@link #abort}, from any thread, ends the write.
 *
 * <p>There are three ways to write the file (decision 0039). A medium one is collected in memory and stored with one
 * direct write, a large one gets a direct write for each batch, and any other goes through the page cache.
 */
final class ChunkWriter {

    /** The minimum size of a write system call. Incoming pieces are buffered until they exceed this size. */
    static final int WRITE_BYTES = 256 * 1024;

    /** Shorter copies use the page cache, because they would leave most of a buffer unused. */
    private static final int MIN_COLLECTED_BYTES = 1024 * 1024 + 1;

    private final FailStopDisk disk;
    private final Supplier<Path> temporaries;
    private final Header header;
    private final WriteSpec spec;
    private final Installer installer;

    private final CRC32C crc = new CRC32C();
    private int[] crcs = new int[8];
    private int blocks;
    private int bytesInBlock;
    private long length;
    /** The header, and later the bytes after the last whole disk block. They are written with the next batch. */
    private byte[] carried;

    /** Holds the file until it is written, if it is collected in memory. */
    private FileBuffers.@Nullable Buffer collected;

    private Disk.@Nullable DiskFile file;
    /** The path of the temporary file, set just before the file is created. */
    private @Nullable Path temporary;

    /** True while the store is installing the copy. The write cannot be aborted during that time. */
    private boolean installing;

    private boolean ended;

    /** @param temporaries supplies a unique path for the temporary file */
    ChunkWriter(FailStopDisk disk, Supplier<Path> temporaries, Header header, WriteSpec spec, Installer installer) {
        this.disk = disk;
        this.temporaries = temporaries;
        this.header = header;
        this.spec = spec;
        this.installer = installer;
        this.carried = header.encode().array();
    }

    /** Callbacks through which the store installs a finished copy. */
    interface Installer {

        /** Returns the destination for small chunks, or empty if packs are unavailable. */
        Optional<PackInstaller> packs();

        boolean allowsDirectIo();

        /** Durably renames the synced file to its final name, unless the same copy already exists. */
        CompletionStage<Void> install(Path temporary, IncomingCopy incoming);

        /** Called when the write has ended, whether it succeeded or not. */
        void ended(long bytesWritten);
    }

    interface PackInstaller {

        /** Durably appends the chunk to a pack, unless the same copy already exists. */
        CompletionStage<Void> install(PackedChunk chunk, IncomingCopy incoming);
    }

    /** Tries to take a buffer for the whole file, so that {@link #append} does not block. Call before appending. */
    synchronized boolean tryCollect(FileBuffers buffers) {
        if (installer.allowsDirectIo() && spec.length() >= MIN_COLLECTED_BYTES && !isLarge()) {
            collected = buffers.tryTake().orElse(null);
        }
        return collected != null;
    }

    private boolean isLarge() {
        return spec.length() > 0 && ChunkFile.fileBytes(spec.length()) > FileBuffers.BUFFER_BYTES;
    }

    synchronized void append(List<ByteString> pieces) {
        if (ended) {
            throw new DataNodeException(Kind.REFUSED, "The write of chunk " + header.chunk() + " was aborted");
        }
        try {
            if (collected != null) {
                appendTo(collected.bytes(), pieces);
            } else {
                writeBatch(pieces);
            }
        } catch (IOException | RuntimeException e) {
            abort();
            throw asUnchecked(e);
        }
    }

    private void writeBatch(List<ByteString> pieces) throws IOException {
        ByteBuffer buffer = DirectBuffers.take();
        try {
            appendTo(buffer, pieces);
            carried = new byte[buffer.position() % Disk.BLOCK_BYTES];
            int whole = buffer.position() - carried.length;
            buffer.get(whole, carried);
            drain(buffer.position(whole));
        } finally {
            DirectBuffers.release(buffer);
        }
    }

    /** Writes the last pieces, and completes once the copy is durably installed. */
    synchronized CompletionStage<CopyReceipt> commit(List<ByteString> pieces) {
        if (ended) {
            throw new DataNodeException(Kind.REFUSED, "The write of chunk " + header.chunk() + " was aborted");
        }
        try {
            Optional<PackInstaller> packs = isSmall(pieces) ? installer.packs() : Optional.empty();
            CompletionStage<CopyReceipt> receipt = packs.isPresent() ? pack(pieces, packs.get()) : write(pieces);
            installing = true;
            return receipt.whenComplete((done, failure) -> ended(failure != null));
        } catch (IOException | RuntimeException e) {
            abort();
            throw asUnchecked(e);
        }
    }

    private boolean isSmall(List<ByteString> pieces) {
        return length == 0 && pieces.stream().mapToLong(ByteString::size).sum() <= PackedChunk.MAX_LENGTH;
    }

    private CompletionStage<CopyReceipt> pack(List<ByteString> pieces, PackInstaller packs) {
        PackedChunk chunk = PackedChunk.of(header.chunk(), header.generation(), pieces);
        length = chunk.length();
        checkLength(spec.length() < 0 ? PackedChunk.MAX_LENGTH : spec.length());
        CopyReceipt receipt = new CopyReceipt(length, chunk.crc32c());
        checkMatchesSpec(receipt);
        return packs.install(chunk, new IncomingCopy(header, receipt, chunk.crcs()))
                .thenApply(durable -> receipt);
    }

    private CompletionStage<CopyReceipt> write(List<ByteString> pieces) throws IOException {
        CopyReceipt receipt;
        ByteBuffer spare = DirectBuffers.take();
        try {
            receipt = writeRest(collected == null ? spare : collected.bytes(), pieces);
        } finally {
            DirectBuffers.release(spare);
            releaseCollected();
        }
        CHUNK_WRITTEN.reached();
        Disk.DiskFile out = Objects.requireNonNull(file);
        out.sync();
        CHUNK_FILE_SYNCED.reached();
        file = null;
        out.close();
        return installer
                .install(Objects.requireNonNull(temporary), new IncomingCopy(header, receipt, table()))
                .thenApply(durable -> receipt);
    }

    private void releaseCollected() {
        if (collected != null) {
            collected.release();
            collected = null;
        }
    }

    private synchronized void ended(boolean failed) {
        installing = false;
        if (failed) {
            abort();
        } else {
            end();
        }
    }

    /** Deletes the temporary file. Does nothing if the copy has been committed. */
    synchronized void abort() {
        if (ended || installing) {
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
            // The next start removes the leftover file.
            disk.fail("cannot delete " + temporary + ": " + e.getMessage());
        } finally {
            end();
        }
    }

    private void end() {
        ended = true;
        releaseCollected();
        installer.ended(length);
    }

    private void appendTo(ByteBuffer buffer, List<ByteString> pieces) throws IOException {
        buffer.put(carried);
        carried = new byte[0];
        for (ByteString piece : pieces) {
            length += piece.size();
            checkLength(spec.length() < 0 ? ChunkFile.MAX_LENGTH : spec.length());
            for (ByteBuffer bytes : piece.getByteBuffers()) {
                while (bytes.hasRemaining()) {
                    if (!buffer.hasRemaining()) {
                        drain(buffer);
                    }
                    int taken = Math.min(bytes.remaining(), buffer.remaining());
                    buffer.put(bytes.slice(bytes.position(), taken));
                    bytes.position(bytes.position() + taken);
                    checksum(buffer, buffer.position() - taken);
                }
            }
            BufferPool.consumed(piece);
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

    private CopyReceipt writeRest(ByteBuffer buffer, List<ByteString> pieces) throws IOException {
        appendTo(buffer, pieces);
        if (bytesInBlock > 0) {
            endBlock();
        }
        BlockCrcs table = table();
        CopyReceipt receipt = new CopyReceipt(length, table.fold(length));
        checkMatchesSpec(receipt);
        ByteBuffer encoded = ChunkFile.encodeTable(table);
        Footer footer = new Footer(length, receipt.crc32c(), Hashes.crc32c(encoded), header.crc());
        if (buffer.remaining() < encoded.remaining() + ChunkFile.FOOTER_BYTES) {
            drain(buffer);
        }
        drain(buffer.put(encoded).put(footer.encode()));
        return receipt;
    }

    private BlockCrcs table() {
        return new BlockCrcs(Arrays.copyOf(crcs, blocks));
    }

    /** Writes and empties the buffer. The first call creates the file. */
    private void drain(ByteBuffer buffer) throws IOException {
        if (file == null) {
            temporary = temporaries.get();
            boolean isDirect = collected != null || (installer.allowsDirectIo() && isLarge());
            file = isDirect ? disk.createLarge(temporary) : disk.create(temporary);
            CHUNK_TEMPORARY_CREATED.reached();
        }
        file.writeFully(buffer.flip());
        buffer.clear();
    }

    private void checkLength(long limit) {
        if (length > limit) {
            throw new DataNodeException(
                    Kind.CHECKSUM_MISMATCH, header.chunk() + ": received more than the limit of " + limit + " bytes");
        }
    }

    private void checkMatchesSpec(CopyReceipt receipt) {
        if (spec.length() >= 0 && receipt.length() != spec.length()) {
            throw new DataNodeException(
                    Kind.CHECKSUM_MISMATCH,
                    header.chunk() + ": expected " + spec.length() + " bytes, found " + receipt.length());
        }
        if (spec.crc32c().isPresent() && spec.crc32c().getAsInt() != receipt.crc32c()) {
            throw new DataNodeException(
                    Kind.CHECKSUM_MISMATCH,
                    String.format(
                            "%s: expected CRC32C %08x, found %08x",
                            header.chunk(), spec.crc32c().getAsInt(), receipt.crc32c()));
        }
    }

    private RuntimeException asUnchecked(Exception e) {
        return e instanceof RuntimeException runtime
                ? runtime
                : new DataNodeException(Kind.REFUSED, header.chunk() + ": " + e.getMessage(), e);
    }
}
