package flare.util.memory;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.lang.ref.WeakReference;
import java.nio.ByteBuffer;
import java.util.List;
import org.apache.pekko.util.ByteString;
import org.junit.jupiter.api.Test;

class BufferPoolTest {

    /** A length that transfers rarely use, so that servers of other tests do not take these arrays. */
    private static final int LENGTH = 304 * 1024;

    private final byte[] array = new byte[LENGTH];
    private final ByteString element = BufferPool.track(array);

    @Test
    void reusesAnArrayOnlyAfterItsLastUse() {
        BufferPool.consumed(element);
        assertThat(isOverwritten(array)).isFalse();

        BufferPool.consumed(BufferPool.markLastUse(element));

        assertThat(isOverwritten(array)).isTrue();
        assertThat(BufferPool.takeZeroed(LENGTH)).isSameAs(array).isEqualTo(new byte[LENGTH]);
    }

    @Test
    void releasesAnArrayOnlyOnce() {
        BufferPool.release(element);
        BufferPool.release(element);

        assertThat(BufferPool.take(LENGTH)).isSameAs(array);
        assertThat(BufferPool.take(LENGTH)).isNotSameAs(array);
    }

    @Test
    void ignoresSlicesAndUntrackedArrays() {
        byte[] untracked = new byte[LENGTH];

        BufferPool.release(element.drop(1));
        BufferPool.release(ByteString.fromArrayUnsafe(untracked));

        assertThat(List.of(array, untracked)).noneMatch(BufferPoolTest::isOverwritten);
    }

    @Test
    void releasesArraysWithTheElementThatReplacedThem() {
        byte[] second = new byte[LENGTH];
        ByteString both = BufferPool.concat(BufferPool.replace(element, element.drop(10)), BufferPool.track(second));

        BufferPool.release(element);
        assertThat(isOverwritten(array)).isFalse();

        BufferPool.release(both);
        assertThat(List.of(array, second)).allMatch(BufferPoolTest::isOverwritten);
    }

    @Test
    void paddedCopyHidesTheRestOfItsArray() {
        BufferPool.release(element);

        assertThat(BufferPool.paddedCopyOf(ByteBuffer.allocate(LENGTH - 1)).toArrayUnsafe())
                .isEqualTo(new byte[LENGTH - 1]);
    }

    @Test
    void leaksNeitherAbandonedNorIdleArrays() {
        List<WeakReference<byte[]>> arrays = List.of(trackNewArray(false), trackNewArray(true));

        await().until(() -> {
            System.gc();
            return arrays.stream().allMatch(reference -> reference.refersTo(null));
        });
    }

    private static WeakReference<byte[]> trackNewArray(boolean release) {
        byte[] created = new byte[LENGTH];
        ByteString tracked = BufferPool.track(created);
        if (release) {
            BufferPool.release(tracked);
        }
        return new WeakReference<>(created);
    }

    private static boolean isOverwritten(byte[] bytes) {
        return bytes[0] != 0;
    }
}
