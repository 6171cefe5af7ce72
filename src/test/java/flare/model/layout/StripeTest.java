package flare.model.layout;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import flare.model.BlobId;
import flare.model.ChunkId;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class StripeTest {

    private static final BlobId BLOB = new BlobId(7, 1);
    private static final Coding CODING = new Coding(2, 1);
    private static final ChunkRecord REPLICATED = new ChunkRecord(new ChunkId(new BlobId(7, 2), 0), 5, 0, List.of());

    @Test
    void convertsBetweenOrdinalsAndDataIndexes() {
        Coding coding = new Coding(4, 2);

        assertThat(IntStream.range(0, 9).map(coding::ordinalOfData)).containsExactly(0, 1, 2, 3, 6, 7, 8, 9, 12);
        assertThat(IntStream.of(0, 3, 6, 9, 12).map(coding::dataIndex)).containsExactly(0, 3, 4, 7, 8);
        assertThat(IntStream.of(0, 5, 6, 11).map(coding::firstOrdinal)).containsExactly(0, 0, 6, 6);
    }

    @Test
    void groupsShardsIntoStripesAndSkipsReplicatedChunks() {
        List<Stripe> stripes = Stripe.allOf(List.of(
                REPLICATED,
                shard(0, 0, 9),
                shard(1, 0, 9),
                shard(2, 1, 9),
                shard(3, 0, 4),
                shard(4, 1, 4),
                REPLICATED));

        assertThat(stripes).extracting(Stripe::dataShards).containsExactly(2, 1);
        assertThat(stripes.get(1).positionOf(new ChunkId(BLOB, 4))).isEqualTo(1);
    }

    @Test
    void rejectsIncompleteOrInconsistentStripes() {
        Stream.of(
                        List.of(shard(0, 0, 9), shard(1, 0, 9)),
                        List.of(shard(0, 0, 9), REPLICATED),
                        List.of(shard(1, 0, 9), shard(2, 1, 9)),
                        List.of(shard(0, 0, 9), shard(2, 1, 9)),
                        List.of(shard(0, 0, 4), shard(1, 0, 9), shard(2, 1, 4)),
                        List.of(shard(0, 0, 9), shard(1, 0, 4), shard(2, 1, 4)))
                .forEach(chunks ->
                        assertThatThrownBy(() -> Stripe.allOf(chunks)).isInstanceOf(IllegalArgumentException.class));
    }

    private static ChunkRecord shard(int ordinal, int parity, long length) {
        return new ChunkRecord(
                new ChunkId(BLOB, ordinal), length, 0, List.of(), Optional.of(new Shard(CODING, parity)));
    }
}
