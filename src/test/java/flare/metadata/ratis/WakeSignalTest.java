package flare.metadata.ratis;

import static java.util.concurrent.TimeUnit.MILLISECONDS;
import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class WakeSignalTest {

    @Test
    void signalsBeforeAWaitEndExactlyOneWait() throws InterruptedException {
        WakeSignal signal = new WakeSignal("test");
        signal.signal();
        signal.signal();

        assertThat(signal.await(1, MILLISECONDS)).isTrue();
        assertThat(signal.await(1, MILLISECONDS)).isFalse();
    }
}
