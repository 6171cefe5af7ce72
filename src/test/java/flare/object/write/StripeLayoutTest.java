package flare.object.write;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import flare.model.CiphertextSize;
import flare.model.Fault;
import flare.model.FlareException;
import flare.model.layout.Coding;
import java.util.Optional;
import java.util.Random;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class StripeLayoutTest {

    private static final int MIB = 1024 * 1024;
    private static final long GIB = 1024L * MIB;
    private static final Coding SCHEME = new Coding(4, 2);

    @Test
    void stripesCoverTheBodyWithWholeFramesAndNoEmptyShard() {
        Random random = new Random(1);
        for (int round = 0; round < 2_000; round++) {
            Coding coding = new Coding(2 + random.nextInt(15), 1 + random.nextInt(4));
            long size = Upload.SMALL_BYTES + 1 + random.nextLong(1L << (10 + random.nextInt(21)));
            StripeLayout layout =
                    StripeLayout.choose(coding, Optional.of(size), random.nextLong(512L * MIB), 512L * MIB);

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
        assertThat(forLargeBody(100 * MIB)).isEqualTo(new StripeLayout(SCHEME, 2 * MIB, 1));
        assertThat(forLargeBody(66 * MIB)).isEqualTo(new StripeLayout(SCHEME, MIB, 1));
        assertThat(forLargeBody(64 * MIB)).isEqualTo(new StripeLayout(SCHEME, MIB / 2, 1));
        assertThat(forLargeBody(0)).isEqualTo(new StripeLayout(SCHEME, MIB / 2, 1));
    }

    @Test
    void memoryCoversParityAndShardsThatAreRetainedWhole() {
        assertThat(new StripeLayout(SCHEME, 4 * MIB, 2).memoryBytes()).isEqualTo(16 * MIB);
        assertThat(new StripeLayout(SCHEME, MIB / 4, 1).memoryBytes()).isEqualTo(6 * MIB / 4);
    }

    /** The limits are those of heaps of 512 MiB, 1 GiB, 4 GiB and 8 GiB. */
    @ParameterizedTest
    @CsvSource({"72, 51", "168, 97", "744, 408", "1512, 828"})
    void concurrentUploadsGrowWithTheMemory(long limitMebibytes, int expectedUploads) {
        long limit = limitMebibytes * MIB;
        int uploads = 0;
        for (long available = limit; available > 0; uploads++) {
            available -= StripeLayout.choose(SCHEME, Optional.of(GIB), available, limit)
                    .memoryBytes();
        }
        assertThat(uploads).isEqualTo(expectedUploads);
    }

    @ParameterizedTest
    @CsvSource({"4, 2, 45", "4, 2, 260", "2, 4, 130", "16, 1, 100"})
    void hugeBodiesKeepLongShardsWhenMemoryIsShort(int data, int parity, long gibibytes) {
        Coding coding = new Coding(data, parity);
        StripeLayout layout = StripeLayout.choose(coding, Optional.of(gibibytes * GIB), 0, 72L * MIB);

        assertThat(layout.dataShards(StripeLayout.MAX_SHARDS / coding.width(), gibibytes * GIB))
                .isNotPositive();
    }

    @Test
    void rejectsBodiesThatNeedTooManyShardsOrTooMuchMemory() {
        assertTooLarge(() -> StripeLayout.choose(SCHEME, Optional.of(261 * GIB), GIB, GIB), "scheme 4+2");
        assertTooLarge(() -> StripeLayout.choose(SCHEME, Optional.of(Long.MAX_VALUE), GIB, GIB), "scheme 4+2");
        assertTooLarge(() -> StripeLayout.choose(SCHEME, Optional.of(200 * GIB), 0, 6L * MIB), "larger heap");

        StripeLayout unknownLength = StripeLayout.choose(SCHEME, Optional.empty(), GIB, GIB);
        unknownLength.requireStripeAllowed(16_665);
        assertTooLarge(() -> unknownLength.requireStripeAllowed(16_666), "scheme 4+2");
    }

    @Test
    void theSmallestHeapCanWriteEveryScheme() {
        for (long size = Upload.SMALL_BYTES + 1; size <= 5 * GIB; size += size / 8) {
            for (int data = Coding.MIN_DATA; data <= Coding.MAX_DATA; data++) {
                Coding coding = new Coding(data, Coding.MAX_PARITY);
                assertThat(StripeLayout.choose(coding, Optional.of(size), 6L * MIB, 6L * MIB)
                                .memoryBytes())
                        .isLessThanOrEqualTo(6L * MIB);
            }
        }
    }

    private static void assertTooLarge(ThrowingCallable call, String message) {
        assertThatThrownBy(call)
                .isInstanceOfSatisfying(
                        FlareException.class, error -> assertThat(error.fault()).isEqualTo(Fault.ENTITY_TOO_LARGE))
                .hasMessageContaining(message);
    }

    private static StripeLayout forLargeBody(long availableBytes) {
        return StripeLayout.choose(SCHEME, Optional.of(1024L * MIB), availableBytes, 128L * MIB);
    }
}
