package flare.object.write;

import static org.assertj.core.api.Assertions.assertThat;

import flare.model.CiphertextSize;
import flare.model.layout.Coding;
import java.util.Optional;
import java.util.Random;
import org.junit.jupiter.api.Test;

class StripeLayoutTest {

    private static final int MIB = 1024 * 1024;
    private static final Coding SCHEME = new Coding(4, 2);

    @Test
    void stripesCoverTheBodyWithWholeFramesAndNoEmptyShard() {
        Random random = new Random(1);
        for (int round = 0; round < 2_000; round++) {
            Coding coding = new Coding(2 + random.nextInt(15), 1 + random.nextInt(4));
            long size = Upload.SMALL_BYTES + 1 + random.nextLong(1L << (10 + random.nextInt(21)));
            StripeLayout layout = StripeLayout.choose(coding, Optional.of(size), random.nextLong(512L * MIB));

            long shards = 0;
            for (int stripe = 0; layout.dataShards(stripe, size) > 0; stripe++) {
                shards += layout.dataShards(stripe, size);
            }
            String description = size + " bytes in " + layout;
            assertThat(layout.shardBytes() % CiphertextSize.FRAME_BYTES)
                    .as(description)
                    .isZero();
            assertThat(layout.shardBytes()).as(description).isLessThanOrEqualTo(4 * MIB);
            assertThat(shards * layout.shardBytes() - size).as(description).isBetween(0L, layout.shardBytes() - 1L);
        }
    }

    @Test
    void lessMemoryFirstEndsTheOverlapAndThenShortensTheShards() {
        assertThat(forLargeBody(128 * MIB)).isEqualTo(new StripeLayout(SCHEME, 4 * MIB, 2));
        assertThat(forLargeBody(64 * MIB)).isEqualTo(new StripeLayout(SCHEME, 2 * MIB, 1));
        assertThat(forLargeBody(32 * MIB)).isEqualTo(new StripeLayout(SCHEME, MIB, 1));
        assertThat(forLargeBody(0)).isEqualTo(new StripeLayout(SCHEME, MIB / 2, 1));
    }

    @Test
    void memoryCoversParityAndShardsThatAreRetainedWhole() {
        assertThat(new StripeLayout(SCHEME, 4 * MIB, 2).memoryBytes()).isEqualTo(16 * MIB);
        assertThat(new StripeLayout(SCHEME, MIB / 4, 1).memoryBytes()).isEqualTo(6 * MIB / 4);
    }

    private static StripeLayout forLargeBody(long availableBytes) {
        return StripeLayout.choose(SCHEME, Optional.of(1024L * MIB), availableBytes);
    }
}
