package flare.chunk;

import static flare.chunk.ShardBuffer.SEGMENT_BYTES;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.SplittableRandom;
import org.apache.pekko.util.ByteString;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ShardBufferTest {

    @ParameterizedTest
    @ValueSource(ints = {0, 1, SEGMENT_BYTES, SEGMENT_BYTES + 1, 3 * SEGMENT_BYTES - 5})
    void computesTheSameBytesAsASingleArray(int capacity) {
        SplittableRandom random = new SplittableRandom(capacity);
        ShardBuffer buffer = new ShardBuffer(capacity);
        byte[] expected = new byte[capacity];
        for (int round = 0; round < 20; round++) {
            int offset = round == 0 ? 0 : random.nextInt(capacity + 1);
            byte[] bytes = new byte[round == 0 ? capacity : random.nextInt(capacity - offset + 1)];
            random.nextBytes(bytes);
            int factor = random.nextInt(1, 256);

            buffer.timesTwo(offset, bytes.length);
            buffer.multiplyAdd(factor, ByteString.fromArray(bytes), offset);
            GaloisField.timesTwo(expected, offset, bytes.length);
            GaloisField.multiplyAdd(factor, ByteString.fromArray(bytes), expected, offset);
        }
        assertThat(buffer.toByteString().toArray()).isEqualTo(expected);
    }
}
