package flare.data.pack;

import flare.data.pack.PackRecord.Located;
import flare.fuzz.Target;
import flare.model.BlobId;
import flare.model.ChunkId;
import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;

/** Fuzz target for the records of a pack file. It adds valid checksums, which mutation alone would never get past. */
public final class PackTargets {

    private static final PackFile FORMAT = new PackFile(new UUID(1, 2), new UUID(3, 4), 7);

    private PackTargets() {}

    public static List<Target> all() {
        ChunkId chunk = new ChunkId(new BlobId(1, 2), 0);
        ByteArrayOutputStream entries = new ByteArrayOutputStream();
        PackFile.addContentsEntry(64, encoded(new PackRecord(chunk, true, 100, 1, Optional.empty(), 64, 0)), entries);
        PackFile.addContentsEntry(256, encoded(PackRecord.tombstone(chunk, 9, new PackLocation(3, 64))), entries);
        return List.of(new Target("data-pack-records", Set.of(), List.of(entries.toByteArray()), PackTargets::read));
    }

    private static void read(byte[] input) {
        ByteArrayOutputStream entries = new ByteArrayOutputStream();
        entries.write(input, 0, input.length - input.length % PackFile.ENTRY_BYTES);
        for (Located listed : FORMAT.contents(FORMAT.encodeContents(entries, PackFile.HEADER_BYTES))
                .orElseThrow()) {
            PackRecord record = listed.record();
            Target.require(record.bytes() >= PackFile.RECORD_HEADER_BYTES, "a scan always advances");
            Target.require(
                    FORMAT.decode(encoded(record).flip(), PackFile.HEADER_BYTES).equals(Optional.of(record)),
                    "a record is read back as it was written");
        }
    }

    private static ByteBuffer encoded(PackRecord record) {
        ByteBuffer bytes = ByteBuffer.allocate(PackFile.RECORD_HEADER_BYTES);
        FORMAT.encode(record, PackFile.HEADER_BYTES, bytes);
        return bytes;
    }
}
