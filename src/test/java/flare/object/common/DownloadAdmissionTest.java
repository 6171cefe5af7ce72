package flare.object.common;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import flare.config.ObjectSettings;
import flare.model.ByteSize;
import flare.model.Fault;
import flare.model.FlareException;
import flare.util.memory.MemoryBudget;
import flare.util.memory.MemoryBudget.Reservation;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class DownloadAdmissionTest {

    private static final ByteSize SMALL_HEAP_LIMIT = ByteSize.mebibytes(256);
    private static final long LARGE = 1L << 30;
    private static final long SMALL = 16 * 1024;

    private final TransferAdmission admission = new TransferAdmission(MemoryBudget.unbounded(), SMALL_HEAP_LIMIT);

    @Test
    void largeDownloadsLeaveMemoryForManySmallOnes() {
        assertThat(fill(LARGE)).hasSize(256 * 1024 / 1056 - 31);
        assertThat(fill(SMALL)).hasSizeGreaterThan(140);
    }

    @Test
    void isUnderPressureWhenLargeDownloadsUseMostOfTheBudget() {
        admission.admitDownload(LARGE);
        assertThat(admission.areDownloadsUnderPressure()).isFalse();
        fill(LARGE);
        assertThat(admission.areDownloadsUnderPressure()).isTrue();
    }

    @Test
    void largeDownloadsMayUseHalfOfTheSmallestBudget() {
        TransferAdmission smallest =
                new TransferAdmission(MemoryBudget.unbounded(), ObjectSettings.MIN_DOWNLOAD_MEMORY);
        for (int i = 0; i < 16 * 1024 / 1056; i++) {
            smallest.admitDownload(LARGE);
        }
        assertThatThrownBy(() -> smallest.admitDownload(LARGE)).isInstanceOf(FlareException.class);
    }

    @Test
    void neverExceedsTheLimit() {
        fill(0);
        fill(LARGE);
        assertThat(admission.downloadBytes()).isPositive().isLessThanOrEqualTo(SMALL_HEAP_LIMIT.bytes());
    }

    @Test
    void releasedMemoryCanBeReservedAgain() {
        List<Reservation> shares = fill(LARGE);
        shares.forEach(Reservation::close);
        assertThat(admission.downloadBytes()).isZero();
        assertThat(fill(LARGE)).hasSameSizeAs(shares);
    }

    @Test
    void errorNamesTheSetting() {
        fill(LARGE);
        assertThatThrownBy(() -> admission.admitDownload(LARGE))
                .isInstanceOfSatisfying(
                        FlareException.class, error -> assertThat(error.fault()).isEqualTo(Fault.SLOW_DOWN))
                .hasMessageContaining("download-memory");
    }

    /** Admits downloads until one is rejected. */
    private List<Reservation> fill(long wantedBytes) {
        List<Reservation> shares = new ArrayList<>();
        while (true) {
            try {
                shares.add(admission.admitDownload(wantedBytes));
            } catch (FlareException full) {
                return shares;
            }
        }
    }
}
