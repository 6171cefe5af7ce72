package flare.data.store;

import flare.chunk.BlockCrcs;
import flare.data.CorruptChunkException;
import flare.fuzz.Target;
import flare.model.BlobId;
import flare.model.ChunkId;
import flare.util.Hashes;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;

/** Fuzz targets for the files that a chunk store reads. */
public final class StoreTargets {

    private static final ChunkId CHUNK = new ChunkId(new BlobId(1, 2), 3);
    private static final UUID NODE = new UUID(5, 6);

    private StoreTargets() {}

    public static List<Target> all() {
        return List.of(chunkFile(), identity());
    }

    /** Parses the input as a header, a footer and a checksum table, in that order. */
    private static Target chunkFile() {
        ByteBuffer header = new ChunkFile.Header(NODE, CHUNK, 7).encode();
        BlockCrcs table = new BlockCrcs(new int[] {0x1234});
        int tableCrc = Hashes.crc32c(ChunkFile.encodeTable(table));
        ByteBuffer footer = new ChunkFile.Footer(100, table.fold(100), tableCrc, 9).encode();
        byte[] seed = ByteBuffer.allocate(ChunkFile.HEADER_BYTES + ChunkFile.FOOTER_BYTES + 4)
                .put(header)
                .put(footer)
                .put(ChunkFile.encodeTable(table))
                .array();
        return new Target("data-chunk-file", Set.of(CorruptChunkException.class), List.of(seed), input -> {
            int tail = ChunkFile.HEADER_BYTES + ChunkFile.FOOTER_BYTES;
            if (input.length < tail) {
                ChunkFile.Header.decode(ByteBuffer.wrap(input));
                return;
            }
            ByteBuffer first = ByteBuffer.wrap(input, 0, ChunkFile.HEADER_BYTES);
            ChunkFile.Header read = ChunkFile.Header.decode(first.duplicate());
            Target.require(read.encode().equals(first), "a header is written as it was read");
            ByteBuffer last = ByteBuffer.wrap(input, ChunkFile.HEADER_BYTES, ChunkFile.FOOTER_BYTES);
            ChunkFile.Footer end = ChunkFile.Footer.decode(last.duplicate());
            Target.require(end.encode().equals(last), "a footer is written as it was read");
            ChunkFile.decodeTable(
                    ByteBuffer.wrap(input, tail, input.length - tail).slice(), end);
        });
    }

    private static Target identity() {
        StoreIdentity known = new StoreIdentity(NODE, Optional.of(new UUID(1, 2)), 4, Optional.of(NODE));
        return Target.ofText(
                "data-identity",
                Set.of(),
                List.of(known.encode(), new StoreIdentity(NODE, Optional.empty(), 1, Optional.empty()).encode()),
                text -> {
                    Optional<StoreIdentity> read = StoreIdentity.parse(text);
                    Target.require(
                            read.isEmpty() || read.get().encode().equals(text),
                            "an identity is written as it was read");
                });
    }
}
