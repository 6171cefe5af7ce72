package flare.chunk;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import flare.model.layout.Coding;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.SplittableRandom;
import java.util.stream.IntStream;
import org.apache.pekko.util.ByteString;
import org.junit.jupiter.api.Test;

/** Checks invariant E1: any shards up to the number of parity shards may be lost. */
class ParityTest {

    private static final int[] POWERS = powersOfTwo();

    private final SplittableRandom random = new SplittableRandom(1);

    @Test
    void matchesTableBasedEncoderForAnySplitOfTheInput() {
        for (int round = 0; round < 500; round++) {
            List<byte[]> data = randomShards(random.nextInt(1, Coding.MAX_DATA + 1), random.nextInt(1, 300));

            List<byte[]> parity = encode(data, Coding.MAX_PARITY);

            for (int j = 0; j < parity.size(); j++) {
                assertThat(parity.get(j)).isEqualTo(referenceParity(data, j));
            }
        }
    }

    /** The expected values pin the stored format. They were computed with a separate bitwise implementation. */
    @Test
    void producesTheStoredFormat() {
        HexFormat hex = HexFormat.of();
        List<byte[]> data =
                List.of(hex.parseHex("000102037f80feff10"), hex.parseHex("deadbeef0123456789"), hex.parseHex("a55ac3"));

        assertThat(encode(data, 4).stream().map(hex::formatHex))
                .containsExactly(
                        "7bf67fec7ea3bb9899", "0419aacfe37c55154f", "fac421aba76452ca03", "1b1bdaebbe82632e48");
    }

    @Test
    void reconstructsEveryLossPatternOfEveryScheme() {
        // The patterns of schemes with less parity are included, because they equal the loss of the last parity shards.
        for (int k = 1; k <= Coding.MAX_DATA; k++) {
            List<byte[]> shards = randomShards(k, 19);
            shards.addAll(encode(shards, Coding.MAX_PARITY));
            for (int lost = 0; lost < 1 << shards.size(); lost++) {
                if (Integer.bitCount(lost) == Coding.MAX_PARITY) {
                    assertReconstructs(shards, lost);
                }
            }
        }
    }

    @Test
    void rejectsRepeatedSource() {
        assertThatThrownBy(() -> ParityMatrix.factors(0, List.of(1, 3, 3)))
                .hasMessage("Shard 0 cannot be computed from shards [1, 3, 3]");
    }

    @Test
    void rejectsShardLongerThanTheFirst() {
        Parity parity = new Parity(2, 100);
        parity.update(ByteString.fromArray(new byte[10]));
        parity.endShard();

        assertThatThrownBy(() -> parity.update(ByteString.fromArray(new byte[11])))
                .hasMessage("A data shard is longer than 10 bytes");
    }

    private void assertReconstructs(List<byte[]> shards, int lost) {
        List<Integer> sources = IntStream.range(0, shards.size())
                .filter(position -> (lost >> position & 1) == 0)
                .boxed()
                .toList();
        for (int target = 0; target < shards.size(); target++) {
            if (!sources.contains(target)) {
                int[] factors = ParityMatrix.factors(target, sources);
                byte[] sum = new byte[shards.get(0).length];
                for (int i = 0; i < factors.length; i++) {
                    GaloisField.multiplyAdd(factors[i], inPieces(shards.get(sources.get(i))), sum, 0);
                }
                assertThat(sum).isEqualTo(Arrays.copyOf(shards.get(target), sum.length));
            }
        }
    }

    /** Returns shards of the given length, except that the last one may be shorter. */
    private List<byte[]> randomShards(int count, int length) {
        List<byte[]> shards = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            byte[] shard = new byte[i == count - 1 ? random.nextInt(1, length + 1) : length];
            random.nextBytes(shard);
            shards.add(shard);
        }
        return shards;
    }

    private List<byte[]> encode(List<byte[]> data, int count) {
        Parity parity = new Parity(count, data.get(0).length + random.nextInt(20));
        for (byte[] shard : data) {
            ByteString bytes = inPieces(shard);
            int cut = random.nextInt(shard.length + 1);
            parity.update(bytes.take(cut));
            parity.update(bytes.drop(cut));
            parity.endShard();
        }
        return parity.finish().stream().map(ByteString::toArray).toList();
    }

    private ByteString inPieces(byte[] bytes) {
        int cut = random.nextInt(bytes.length + 1);
        return ByteString.fromArrayUnsafe(bytes, 0, cut)
                .concat(ByteString.fromArrayUnsafe(bytes, cut, bytes.length - cut));
    }

    private static byte[] referenceParity(List<byte[]> data, int j) {
        List<Integer> powers = Arrays.stream(POWERS).boxed().toList();
        byte[] sum = new byte[data.get(0).length];
        for (int i = 0; i < data.size(); i++) {
            for (int at = 0; at < data.get(i).length; at++) {
                int logarithm = powers.indexOf(Byte.toUnsignedInt(data.get(i)[at]));
                sum[at] ^= (byte) (logarithm < 0 ? 0 : POWERS[(logarithm + j * (data.size() - 1 - i)) % 255]);
            }
        }
        return sum;
    }

    private static int[] powersOfTwo() {
        return IntStream.iterate(1, value -> value < 0x80 ? value << 1 : (value << 1) ^ 0x11d)
                .limit(255)
                .toArray();
    }
}
