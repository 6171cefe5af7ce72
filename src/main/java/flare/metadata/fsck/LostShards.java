package flare.metadata.fsck;

import flare.metadata.codec.CodingCodec;
import flare.metadata.rows.EntryBatch;
import flare.metadata.rows.Family;
import flare.metadata.rows.Keys;
import flare.metadata.rows.RowReader;
import flare.metadata.rows.RowScan;
import flare.metadata.wire.BlobRow;
import flare.metadata.wire.ChunkRow;
import flare.model.BlobId;
import flare.model.ChunkId;
import flare.model.layout.Coding;
import flare.model.layout.Shard;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.TreeMap;

/**
 * Placeholders for the lost chunk rows of one erasure coded blob. See {@link LostContent}. A placeholder has the role
 * and the length that its position requires, so that its stripe is well formed, but no checksum and no nodes.
 */
final class LostShards {

    private final RowReader rows;
    private final BlobId id;
    private final BlobRow blob;
    private final Coding coding;
    /** The length of every data shard except the last, or 0 if it has not been needed yet. */
    private long fullLength;

    LostShards(RowReader rows, BlobId id, BlobRow blob) {
        this.rows = rows;
        this.id = id;
        this.blob = blob;
        this.coding = CodingCodec.decode(blob.getCoding());
    }

    static boolean isPlaceholder(ChunkRow row) {
        return row.getNodesCount() == 0 && row.getCrc32C() == 0;
    }

    /** Returns the placeholders for the lost rows from {@code from} (inclusive) to {@code to} (exclusive). */
    Map<ChunkId, ChunkRow> between(int from, int to) {
        Map<ChunkId, ChunkRow> placeholders = new LinkedHashMap<>();
        for (int first = coding.firstOrdinal(from); first < Math.min(to, blob.getChunks()); first += coding.width()) {
            placeholders.putAll(stripe(first));
        }
        placeholders.keySet().removeIf(chunk -> chunk.ordinal() < from || chunk.ordinal() >= to);
        return placeholders;
    }

    /** Returns the rows of the stripe that contains the ordinal, in order, with a placeholder for each lost row. */
    Map<ChunkId, ChunkRow> stripe(int ordinal) {
        int first = coding.firstOrdinal(ordinal);
        int end = Math.min(first + coding.width(), blob.getChunks());
        int lastData = end - coding.parity() - 1;
        Map<ChunkId, ChunkRow> stripe = new TreeMap<>();
        long longest = 0;
        boolean exact = false;
        for (int at = first; at < end; at++) {
            ChunkRow row = rows.read(Family.CHUNK, Keys.chunk(id, at), ChunkRow.parser());
            if (row != null) {
                stripe.put(new ChunkId(id, at), row);
                longest = Math.max(longest, row.getLength());
                exact |= at != lastData || at == first;
            }
        }
        for (int at = first; at < end && stripe.size() < end - first; at++) {
            long length = exact ? longest : Math.max(longest, first == lastData ? remaining(first) : fullLength());
            ChunkRow placeholder = ChunkRow.newBuilder()
                    .setLength(at == lastData && at > first ? Math.min(length, remaining(at)) : length)
                    .setShard(CodingCodec.encode(new Shard(coding, Math.max(0, at - lastData))))
                    .build();
            stripe.putIfAbsent(new ChunkId(id, at), placeholder);
        }
        return stripe;
    }

    /** Returns the number of bytes from the start of a data shard to the end of the blob, but at least 1. */
    private long remaining(int ordinal) {
        return Math.max(1, blob.getSize() - coding.dataIndex(ordinal) * fullLength());
    }

    private long fullLength() {
        if (fullLength == 0) {
            fullLength = Math.max(1, inferFullLength());
        }
        return fullLength;
    }

    /** Infers the length from the first surviving row, or divides the size evenly if no row survives. */
    private long inferFullLength() {
        int lastData = blob.getChunks() - coding.parity() - 1;
        int fullShards = coding.dataIndex(lastData);
        try (RowScan scan = rows.scan(Family.CHUNK, Keys.blob(id), Keys.prefixEnd(Keys.blob(id)))) {
            if (fullShards == 0 || !scan.next()) {
                return (blob.getSize() + fullShards) / (fullShards + 1);
            }
            int ordinal = Keys.chunkOf(scan.key()).ordinal();
            long length = EntryBatch.parse(Family.CHUNK, scan.value(), ChunkRow.parser())
                    .getLength();
            // Parity is as long as the first shard of its stripe, which may be the blob's last data shard.
            boolean likeLast = ordinal == lastData || coding.firstOrdinal(ordinal) == lastData;
            return likeLast ? (blob.getSize() - length) / fullShards : length;
        }
    }
}
