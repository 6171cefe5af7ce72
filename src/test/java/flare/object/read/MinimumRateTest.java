package flare.object.read;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The default minimum of 1 KiB per second, checked every 30 s. */
class MinimumRateTest {

    private static final int INTERVAL_SECONDS = 30;
    private static final int SIX_HOURS = 6 * 3600;
    private static final int PIECE_BYTES = 256 * 1024;

    private final MinimumRate rate = new MinimumRate(1024L * INTERVAL_SECONDS);

    @ParameterizedTest
    @ValueSource(ints = {1024, 2048, 8192, 16_000})
    void keepsADownloadAtOrAboveTheMinimumThatArrivesInBursts(int bytesPerSecond) {
        assertThat(secondsUntilCut(bytesPerSecond, 2 * PIECE_BYTES, false)).isEqualTo(SIX_HOURS);
    }

    @Test
    void abortsADownloadBelowTheMinimum() {
        assertThat(secondsUntilCut(512, PIECE_BYTES, false)).isEqualTo(300);
    }

    @Test
    void limitsTheCreditOfAFastStart() {
        rate.sent(1L << 30);
        assertThat(secondsUntilCut(0, PIECE_BYTES, false)).isEqualTo(600);
    }

    @Test
    void ignoresCreditUnderMemoryPressure() {
        rate.sent(1L << 30);
        assertThat(secondsUntilCut(512, PIECE_BYTES, true)).isEqualTo(2 * INTERVAL_SECONDS);
    }

    @Test
    void keepsADownloadThatAcceptsAPiecePerIntervalUnderMemoryPressure() {
        assertThat(secondsUntilCut(10 * 1024, PIECE_BYTES, true)).isEqualTo(SIX_HOURS);
    }

    /** Simulates a client that accepts the next burst when it has consumed the previous one. */
    private int secondsUntilCut(long bytesPerSecond, int burstBytes, boolean underPressure) {
        long sent = 0;
        for (int second = 1; second < SIX_HOURS; second++) {
            if (sent < bytesPerSecond * second) {
                rate.sent(burstBytes);
                sent += burstBytes;
            }
            if (second % INTERVAL_SECONDS == 0 && !rate.endInterval(underPressure)) {
                return second;
            }
        }
        return SIX_HOURS;
    }
}
