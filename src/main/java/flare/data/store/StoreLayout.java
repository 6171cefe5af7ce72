package flare.data.store;

import flare.model.BlobId;
import flare.model.ChunkId;
import java.nio.file.Path;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;

/**
 * The paths in a data directory. Chunk files are named by id, so that names sort like ids. They are spread over
 * directories that are created at format time, so that a new chunk needs only one directory sync.
 *
 * <pre>
 * identity  lock  chunks/00 … chunks/ff  temporary/  trash/
 * packs/  index/                     once small chunks are packed
 * </pre>
 */
record StoreLayout(Path root) {

    static final int FAN_OUT = 256;

    private static final HexFormat HEX = HexFormat.of();
    private static final int BLOB_DIGITS = 32;
    private static final int ORDINAL_DIGITS = 8;
    private static final String QUARANTINE_SUFFIX = ".corrupt";
    private static final long GOLDEN_RATIO = 0x9E3779B97F4A7C15L;

    Path identity() {
        return root.resolve("identity");
    }

    Path lock() {
        return root.resolve("lock");
    }

    Path chunks() {
        return root.resolve("chunks");
    }

    Path temporary() {
        return root.resolve("temporary");
    }

    Path trash() {
        return root.resolve("trash");
    }

    Path packs() {
        return root.resolve("packs");
    }

    /** The pack index. It is only a cache, and may be deleted while the store is closed. */
    Path index() {
        return root.resolve("index");
    }

    List<Path> fanOut() {
        return IntStream.range(0, FAN_OUT).mapToObj(this::directory).toList();
    }

    Path directory(int slot) {
        return chunks().resolve(HEX.toHexDigits((byte) slot));
    }

    Path file(ChunkId chunk) {
        return directory(slot(chunk)).resolve(name(chunk));
    }

    static String name(ChunkId chunk) {
        return chunk.blob() + "-" + HEX.toHexDigits(chunk.ordinal());
    }

    Path quarantineFile(ChunkId chunk, String unique) {
        return directory(slot(chunk)).resolve(name(chunk) + "." + unique + QUARANTINE_SUFFIX);
    }

    static boolean isQuarantined(String name) {
        return name.endsWith(QUARANTINE_SUFFIX);
    }

    /** Returns the chunk's directory number. This hash is part of the on-disk format and must not change. */
    static int slot(ChunkId chunk) {
        long mixed = chunk.blob().session() * GOLDEN_RATIO + chunk.blob().counter();
        mixed = (mixed ^ (mixed >>> 32)) * GOLDEN_RATIO + chunk.ordinal();
        return (int) (((mixed ^ (mixed >>> 29)) * GOLDEN_RATIO) >>> 56);
    }

    /** Parses the chunk id at the start of a file name. */
    static Optional<ChunkId> parsePrefix(String name) {
        return parse(name.substring(0, Math.min(name.length(), BLOB_DIGITS + 1 + ORDINAL_DIGITS)));
    }

    /** Parses the chunk id from a file name, or returns empty for quarantined and unrelated files. */
    static Optional<ChunkId> parse(String name) {
        if (name.length() != BLOB_DIGITS + 1 + ORDINAL_DIGITS || name.charAt(BLOB_DIGITS) != '-') {
            return Optional.empty();
        }
        try {
            BlobId blob = BlobId.parse(name.substring(0, BLOB_DIGITS));
            int ordinal = Integer.parseUnsignedInt(name.substring(BLOB_DIGITS + 1), 16);
            return Optional.of(new ChunkId(blob, ordinal))
                    .filter(chunk -> name(chunk).equals(name));
        } catch (IllegalArgumentException e) {
            return Optional.empty();
        }
    }
}
