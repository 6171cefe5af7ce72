package flare.data.store;

import flare.chunk.BlockCrcs;
import flare.chunk.GaloisField;
import flare.data.DataNode.CopyContent;
import flare.data.DataNode.ReconstructRequest;
import flare.data.DataNode.ShardSource;
import flare.util.memory.BufferPool;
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
 * Computes a shard from the streams of other shards, one piece at a time. Memory use depends on the number of sources,
 * not on the length of the shards. The result is not verified here, so it must be checked against its recorded checksum.
 */
final class ShardSum {

    private static final int PIECE_BYTES = ChunkReader.PIECE_BLOCKS * BlockCrcs.BLOCK_BYTES;

    private ShardSum() {}

    /** @param contents the bytes of the request's sources, in the same order and starting at their first block */
    static Source<ByteString, NotUsed> of(ReconstructRequest request, List<CopyContent> contents) {
        int pieces = countPieces(request.length());
        List<Source<ByteString, ?>> sources = new ArrayList<>();
        for (CopyContent content : contents) {
            int padding = Math.max(0, pieces - countPieces(content.chunkLength()));
            sources.add(content.bytes()
                    .via(inPieces())
                    .concat(Source.from(Collections.nCopies(padding, ByteString.emptyByteString()))));
        }
        return Source.zipN(sources)
                .statefulMap(
                        request::length,
                        (left, row) -> {
                            int length = (int) Math.min(PIECE_BYTES, left);
                            return Pair.create(left - length, sum(request.sources(), row, length));
                        },
                        left -> Optional.empty());
    }

    private static int countPieces(long length) {
        return Math.toIntExact(Math.ceilDiv(length, PIECE_BYTES));
    }

    /** Regroups buffers of any size into whole pieces. Only the last piece may be shorter. */
    private static Flow<ByteString, ByteString, NotUsed> inPieces() {
        return Flow.of(ByteString.class)
                .<ByteString, List<ByteString>>statefulMap(
                        ByteString::emptyByteString,
                        (partial, bytes) -> {
                            List<ByteString> pieces = new ArrayList<>();
                            ByteString rest = partial.concat(bytes);
                            while (rest.size() >= PIECE_BYTES) {
                                pieces.add(rest.take(PIECE_BYTES));
                                rest = rest.drop(PIECE_BYTES);
                            }
                            return Pair.create(rest, pieces);
                        },
                        partial -> partial.isEmpty() ? Optional.empty() : Optional.of(List.of(partial)))
                .mapConcat(pieces -> pieces);
    }

    private static ByteString sum(List<ShardSource> sources, List<ByteString> pieces, int length) {
        byte[] sum = BufferPool.takeZeroed(length);
        for (int i = 0; i < sources.size(); i++) {
            GaloisField.multiplyAdd(sources.get(i).factor(), pieces.get(i).take(length), sum, 0);
            BufferPool.release(pieces.get(i));
        }
        return BufferPool.markLastUse(BufferPool.track(sum));
    }
}
