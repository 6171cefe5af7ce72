package flare.data.disk;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import java.nio.ByteBuffer;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;

@EnabledOnOs(OS.LINUX)
class FileBuffersTest {

    @Test
    void reusesEmptyAlignedBuffersUpToTheLimit() {
        FileBuffers buffers = new FileBuffers(2, Duration.ofMinutes(1));
        FileBuffers.Buffer first = buffers.tryTake().orElseThrow();
        FileBuffers.Buffer second = buffers.tryTake().orElseThrow();
        assertThat(buffers.tryTake()).isEmpty();

        first.bytes().put((byte) 1).flip();
        second.release();
        first.release();

        assertThat(buffers.tryTake()).containsSame(first);
        assertThat(first.bytes().remaining()).isEqualTo(FileBuffers.BUFFER_BYTES);
        assertThat(first.bytes().alignmentOffset(0, Disk.BLOCK_BYTES)).isZero();
        assertThat(buffers.allocated()).isEqualTo(2);
    }

    @Test
    void leavesTheMemoryOfASmallContainerToTheJvm() {
        assertThat(FileBuffers.limitFor(128 << 20)).isZero();
        assertThat(FileBuffers.limitFor(256 << 20)).isEqualTo(3);
        assertThat(FileBuffers.limitFor(768 << 20)).isEqualTo(32);
        assertThat(FileBuffers.limitFor(Long.MAX_VALUE)).isEqualTo(32);
    }

    @Test
    void freesOnlyTheUnusedBuffers() {
        FileBuffers buffers = new FileBuffers(2, Duration.ofMillis(10));
        FileBuffers.Buffer used = buffers.tryTake().orElseThrow();
        FileBuffers.Buffer unused = buffers.tryTake().orElseThrow();
        ByteBuffer freed = unused.bytes();

        unused.release();

        await().atMost(Duration.ofSeconds(30))
                .untilAsserted(() -> assertThatThrownBy(() -> freed.get(0)).isInstanceOf(IllegalStateException.class));
        assertThat(buffers.allocated()).isEqualTo(1);
        assertThat(used.bytes().put(0, (byte) 7).get(0)).isEqualTo((byte) 7);
        assertThat(buffers.tryTake()).isPresent();
    }
}
