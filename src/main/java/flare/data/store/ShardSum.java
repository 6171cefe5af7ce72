package flare.data.store;

import flare.chunk.BlockCrcs;
import flare.chunk.GaloisField;
import flare.data.DataNode.CopyContent;
import flare.data.DataNode.ReconstructRequest;
import flare.data.DataNode.ShardSource;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import org.apache.pekko.NotUsed;
import org.apache.pekko.japi.Pair;
import org.apache.pekko.stream.javadsl.Flow;
import org.apache.pekko.stream.javadsl.Source;
import org.apache.pekko.util.ByteString;

/**
 * Computes a shard from the streams of other shards, one block at a time. Memory use depends on the number of sources,
 * not on the length of the shards. The result is not verified here, so it must be checked against its recorded checksum.
 */
final class ShardSum {

    private static final int BLOCK_BYTES = BlockCrcs.BLOCK_BYTES;

    private ShardSum() {}

    /** @param contents the bytes of the request's sources, in the same order and starting at their first block */
    static Source<ByteString, NotUsed> of(ReconstructRequest request, List<CopyContent> contents) {
        int blocks = BlockCrcs.blocks(request.length());
        List<Source<ByteString, ?>> sources = new ArrayList<>();
        for (CopyContent content : contents) {
            int padding = Math.max(0, blocks - BlockCrcs.blocks(content.chunkLength()));
            sources.add(content.bytes()
                    .via(inBlocks())
                    .concat(Source.from(Collections.nCopies(padding, ByteString.emptyByteString()))));
        }
        return Source.zipN(sources)
                .statefulMap(
                        request::length,
                        (left, row) -> {
                            int length = (int) Math.min(BLOCK_BYTES, left);
                            return Pair.create(left - length, sum(request.sources(), row, length));
                        },
                        left -> Optional.empty());
    }

    /** Regroups buffers of any size into whole blocks. Only the last block may be shorter. */
    private static Flow<ByteString, ByteString, NotUsed> inBlocks() {
        return Flow.of(ByteString.class)
                .<ByteString, List<ByteString>>statefulMap(
                        ByteString::emptyByteString,
                        (partial, bytes) -> {
                            List<ByteString> blocks = new ArrayList<>();
                            ByteString rest = partial.concat(bytes);
                            while (rest.size() >= BLOCK_BYTES) {
                                blocks.add(rest.take(BLOCK_BYTES));
                                rest = rest.drop(BLOCK_BYTES);
                            }
                            return Pair.create(rest, blocks);
                        },
                        partial -> partial.isEmpty() ? Optional.empty() : Optional.of(List.of(partial)))
                .mapConcat(blocks -> blocks);
    }

    private static ByteString sum(List<ShardSource> sources, List<ByteString> blocks, int length) {
        byte[] sum = new byte[length];
        for (int i = 0; i < sources.size(); i++) {
            GaloisField.multiplyAdd(sources.get(i).factor(), blocks.get(i).take(length), sum, 0);
        }
        return ByteString.fromArrayUnsafe(sum);
    }
}
