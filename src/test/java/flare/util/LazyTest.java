package flare.util;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

class LazyTest {

    @Test
    void retriesAFailedCreationAndKeepsTheFirstValue() {
        AtomicInteger calls = new AtomicInteger();
        Lazy<Integer> lazy = new Lazy<>(() -> {
            if (calls.incrementAndGet() == 1) {
                throw new IllegalStateException("thrown by test");
            }
            return calls.get();
        });
        assertThat(calls).hasValue(0);

        assertThat(lazy.getAsync(Runnable::run)).isCompletedExceptionally();
        assertThat(lazy.get()).isEqualTo(2);
        assertThat(lazy.getAsync(task -> {})).isCompletedWithValue(2);
    }
}
