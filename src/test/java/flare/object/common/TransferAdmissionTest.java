package flare.object.common;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import flare.model.ByteSize;
import flare.model.Fault;
import flare.model.FlareException;
import flare.util.memory.MemoryBudget;
import flare.util.memory.MemoryBudget.Reservation;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class TransferAdmissionTest {

    /** Three quarters of the usable heap with -Xmx1g, minus the server's own use. */
    private static final ByteSize DEFAULT_HEAP_BUDGET = ByteSize.mebibytes(634);

    private static final long LARGE_UPLOAD_MEMORY = 1024 * 1024;
    private static final Optional<Long> LARGE = Optional.of(1L << 30);
    private static final long BUSY_CONNECTION = 48 * 1024;
    private static final Optional<Long> SMALL = Optional.of(16 * 1024L);

    private final MemoryBudget heap = new MemoryBudget(DEFAULT_HEAP_BUDGET);
    private final TransferAdmission admission = new TransferAdmission(heap, ByteSize.mebibytes(568));

    @Test
    void defaultHeapAdmitsMaxUploads() {
        heap.reserve(512 * BUSY_CONNECTION);
        assertThat(count(() -> admission.admitUpload(LARGE))).isGreaterThan(512);
    }

    @Test
    void defaultHeapAdmits500LargeDownloads() {
        heap.reserve(500 * BUSY_CONNECTION);
        assertThat(count(() -> admission.admitDownload(1L << 30))).isGreaterThan(500);
    }

    @Test
    void smallestBudgetsAdmitSeveralLargeTransfersAndThenSmallOnes() {
        TransferAdmission small =
                new TransferAdmission(new MemoryBudget(ByteSize.mebibytes(48)), ByteSize.mebibytes(32));

        assertThat(count(() -> small.admitDownload(1L << 30))).isEqualTo(15);
        assertThat(count(() -> small.admitUpload(LARGE))).isEqualTo(5);
        assertThat(count(() -> small.admitDownload(16 * 1024))).isGreaterThan(32);
    }

    @Test
    void largeUploadsLeaveMemoryForAThousandConnections() {
        count(() -> admission.admitUpload(LARGE));
        assertThat(heap.available()).isGreaterThan(1_000 * BUSY_CONNECTION);
    }

    @Test
    void grantsHashQueuesOnlyToLargeBodiesWhileMemoryIsPlentiful() {
        assertThat(admission.tryReserveHashQueue(SMALL)).isEmpty();
        admission.tryReserveHashQueue(Optional.empty()).orElseThrow().close();
        admission.tryReserveHashQueue(LARGE).orElseThrow().close();
        assertThat(heap.reserved()).isZero();

        heap.reserve(heap.limit() / 4);
        assertThat(admission.tryReserveHashQueue(LARGE)).isEmpty();
    }

    @Test
    void grantsFurtherReadAheadOnlyWhileMemoryIsPlentiful() {
        assertThat(admission.reserveReadAhead(3, false).chunks()).isEqualTo(3);
        TransferAdmission.ReadAhead rest = admission.reserveReadAhead(1_000, false);
        assertThat(rest.chunks()).isBetween(10, 100);
        assertThat(admission.reserveReadAhead(3, false).chunks()).isOne();

        rest.memory().close();
        heap.reserve(heap.limit() / 4);
        assertThat(admission.reserveReadAhead(3, false).chunks()).isOne();
        assertThat(admission.reserveReadAhead(3, true).chunks()).isEqualTo(3);
    }

    @Test
    void defaultHeapHasSevenHashQueues() {
        for (int upload = 0; upload < 7; upload++) {
            assertThat(admission.tryReserveHashQueue(LARGE)).isPresent();
        }
        assertThat(admission.tryReserveHashQueue(LARGE)).isEmpty();
    }

    @Test
    void anUploadOfUnknownLengthCountsAsALargeOne() {
        admission.admitUpload(Optional.empty());
        assertThat(heap.reserved()).isEqualTo(LARGE_UPLOAD_MEMORY);
        admission.admitUpload(LARGE);
        assertThat(heap.reserved()).isEqualTo(2 * LARGE_UPLOAD_MEMORY);
    }

    @Test
    void largeUploadsLeaveMemoryForSmallTransfers() {
        count(() -> admission.admitUpload(LARGE));

        assertThat(admission.isHeapUnderPressure()).isTrue();
        assertThat(count(() -> admission.admitDownload(256 * 1024))).isGreaterThan(100);
        assertThat(count(() -> admission.admitUpload(SMALL))).isGreaterThan(100);
    }

    @Test
    void maxUploadsLeaveMemoryForLargeDownloadsAndSmallUploads() {
        heap.reserve(512 * (BUSY_CONNECTION + LARGE_UPLOAD_MEMORY));

        assertThat(count(() -> admission.admitDownload(1L << 30))).isBetween(5, 30);
        assertThat(count(() -> admission.admitUpload(SMALL))).isGreaterThan(200);
    }

    @Test
    void downloadsShareTheHeapBudgetWithUploads() {
        List<Reservation> reads = new ArrayList<>();
        count(() -> reads.add(admission.admitDownload(1L << 30)));
        int beside = count(() -> admission.admitUpload(LARGE));
        reads.forEach(Reservation::close);

        assertThat(beside).isBetween(20, 50);
        assertThat(beside + count(() -> admission.admitUpload(LARGE))).isEqualTo(634 - 634 / 16 - 1 - 31);
    }

    @Test
    void downloadRejectedForHeapReservesNothing() {
        count(() -> admission.admitUpload(SMALL));

        assertThatThrownBy(() -> admission.admitDownload(1L << 30))
                .isInstanceOfSatisfying(
                        FlareException.class, error -> assertThat(error.fault()).isEqualTo(Fault.SLOW_DOWN))
                .hasMessageContaining("the server's heap");
        assertThat(admission.downloadBytes()).isZero();
    }

    /** Returns how many transfers are admitted before one is rejected. */
    private static int count(Runnable take) {
        for (int taken = 0; ; taken++) {
            try {
                take.run();
            } catch (FlareException full) {
                return taken;
            }
        }
    }
}
