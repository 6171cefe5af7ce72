package flare.metadata;

import flare.model.BlobId;
import flare.model.ChunkId;
import flare.model.NodeId;
import flare.model.layout.ChunkRecord;
import flare.model.layout.Coding;
import flare.model.layout.Shard;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.IntFunction;

/** Builds the records of erasure coded blobs that have no real bytes. */
public final class CodedBlobs {

    private CodedBlobs() {}

    /** Cuts {@code size} bytes into stripes. {@code nodes} returns the locations of the shard with a given ordinal. */
    public static Command.NewContent.Blob of(
            BlobId id, Coding coding, long size, long shardLength, IntFunction<List<NodeId>> nodes) {
        List<ChunkRecord> chunks = new ArrayList<>();
        for (long start = 0; start < size; start += coding.data() * shardLength) {
            long remaining = size - start;
            int data = (int) Math.min(coding.data(), (remaining + shardLength - 1) / shardLength);
            for (int position = 0; position < data + coding.parity(); position++) {
                int ordinal = chunks.size();
                long length = Math.min(shardLength, position < data ? remaining - position * shardLength : remaining);
                Shard role = new Shard(coding, Math.max(0, position - data + 1));
                chunks.add(new ChunkRecord(
                        new ChunkId(id, ordinal), length, 1000 + ordinal, nodes.apply(ordinal), Optional.of(role)));
            }
        }
        return new Command.NewContent.Blob(id, 1, chunks);
    }
}
