package flare.background.repair;

import static org.assertj.core.api.Assertions.assertThat;

import flare.background.repair.copies.CopyVerifier;
import flare.background.repair.copies.CopyVerifier.Verdict;
import flare.background.worker.BlockingMetadata;
import flare.metadata.HistoryQuery.BlobRange;
import flare.metadata.HistoryQuery.EarlierData;
import flare.model.BlobId;
import flare.model.ChunkId;
import flare.model.NodeId;
import flare.model.layout.Coding;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;

class ReadabilityCheckTest {
    private record Outcome(Set<Long> unreadableVersions, Set<NodeId> awaited) {}

    private static final Outcome READABLE = new Outcome(Set.of(), Set.of());
    private static final Outcome LOST = new Outcome(Set.of(7L), Set.of());

    private final World world = new World(3, 2);
    private final Set<NodeId> down = new HashSet<>();
    private int probedCopies;

    @Test
    void needsOneCopyOfEachChunkInTheRange() {
        BlobId blob = world.put("a", 1002, 2, 1, 2);
        assertThat(check(blob, 0, 1002)).isEqualTo(READABLE);
        assertThat(probedCopies).isEqualTo(1002);

        world.node(1).copies.clear();
        assertThat(check(blob, 0, 1002)).isEqualTo(READABLE);

        world.node(2).copies.remove(new ChunkId(blob, 1000));
        assertThat(check(blob, 0, 1002)).isEqualTo(LOST);
        assertThat(check(blob, 0, 1000)).isEqualTo(READABLE);
        assertThat(check(blob, 1001, 1002)).isEqualTo(READABLE);
    }

    @Test
    void needsTheDataShardsInTheRangeOrEnoughOtherShards() {
        BlobId blob = new MemoryStripes(world).put("a", new Coding(2, 1), 2, 1, 2, 3);

        world.node(1).copies.clear();
        assertThat(check(blob, 0, 1)).isEqualTo(READABLE);

        world.node(3).copies.clear();
        assertThat(check(blob, 0, 1)).isEqualTo(LOST);
        assertThat(check(List.of(new BlobRange(blob, World.CHUNK_BYTES, World.CHUNK_BYTES + 1))))
                .isEqualTo(READABLE);
    }

    @Test
    void isUncertainOnlyWhileASilentNodeCouldHelp() {
        BlobId blob = world.put("a", 1, 2, 1, 2);
        down.add(new NodeId(1));
        assertThat(check(blob, 0, 1)).isEqualTo(READABLE);

        world.node(2).copies.clear();
        assertThat(check(blob, 0, 1)).isEqualTo(new Outcome(Set.of(7L), down));
    }

    @Test
    void aBlobWithoutChunksIsLost() {
        assertThat(check(new BlobId(0, 7), 0, 1)).isEqualTo(LOST);
    }

    private Outcome check(BlobId blob, long fromChunk, long toChunk) {
        return check(List.of(new BlobRange(blob, fromChunk * World.CHUNK_BYTES, toChunk * World.CHUNK_BYTES)));
    }

    private Outcome check(List<BlobRange> ranges) {
        Duration timeout = Duration.ofMinutes(1);
        CopyVerifier verifier = new CopyVerifier(world.dataNodes(), node -> !down.contains(node), 1, timeout);
        ReadabilityCheck.Result result = new ReadabilityCheck(new BlockingMetadata(world.metadata, timeout), chunks -> {
                    Map<ChunkId, Map<NodeId, Verdict>> verdicts = verifier.verify(chunks);
                    probedCopies +=
                            verdicts.values().stream().mapToInt(Map::size).sum();
                    return verdicts;
                })
                .check(List.of(new EarlierData("a", 7, ranges)));
        assertThat(result.responded()).noneMatch(down::contains);
        return new Outcome(result.unreadableVersions(), result.awaited());
    }
}
