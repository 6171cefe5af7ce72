package flare.object.common;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import flare.memory.MemoryBudget;
import flare.model.ByteSize;
import flare.model.Fault;
import flare.model.FlareException;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class TransferAdmissionTest {

    /** Three quarters of what the JVM gives of -Xmx1g, less the server's own. */
    private static final ByteSize OF_THE_DEFAULT_HEAP = ByteSize.mebibytes(634);

    private static final long LARGE = TransferAdmission.shareOfUpload(Optional.of(1L << 30));
    private static final long BUSY_CONNECTION = 48 * 1024;
    private static final long SMALL = TransferAdmission.shareOfUpload(Optional.of(16 * 1024L));

    private final MemoryBudget heap = new MemoryBudget(OF_THE_DEFAULT_HEAP);
    private final TransferAdmission room = new TransferAdmission(heap);
    private final DownloadBudget downloads = new DownloadBudget(ByteSize.mebibytes(568), room);

    @Test
    void theDefaultHeapHasRoomForAsManyUploadsAsMaxUploadsAllows() {
        heap.take(512 * BUSY_CONNECTION);
        assertThat(count(() -> room.take(LARGE))).isGreaterThan(512);
    }

    @Test
    void theDefaultHeapHasRoomFor500LargeReadsAtOnce() {
        heap.take(500 * BUSY_CONNECTION);
        assertThat(count(() -> downloads.take(1L << 30))).isGreaterThan(500);
    }

    @Test
    void largeUploadsLeaveRoomForAThousandConnections() {
        count(() -> room.take(LARGE));
        assertThat(heap.available()).isGreaterThan(1_000 * BUSY_CONNECTION);
    }

    @Test
    void anUploadOfUnknownLengthCountsAsALargeOne() {
        assertThat(TransferAdmission.shareOfUpload(Optional.empty())).isEqualTo(LARGE);
    }

    @Test
    void aCrowdOfLargeUploadsLeavesRoomForSmallTransfers() {
        count(() -> room.take(LARGE));

        assertThat(room.isCrowded()).isTrue();
        assertThat(count(() -> downloads.take(256 * 1024))).isGreaterThan(100);
        assertThat(count(() -> room.take(SMALL))).isGreaterThan(100);
    }

    @Test
    void asManyUploadsAsMaxUploadsAllowsLeaveRoomForLargeDownloadsAndSmallUploads() {
        heap.take(512 * (BUSY_CONNECTION + LARGE));

        assertThat(count(() -> downloads.take(1L << 30))).isBetween(5, 30);
        assertThat(count(() -> room.take(SMALL))).isGreaterThan(200);
    }

    @Test
    void downloadsTakeFromTheRoomOfUploadsUntilTheyEnd() {
        int reads = count(() -> downloads.take(1L << 30));
        int beside = count(() -> room.take(LARGE));
        for (int i = 0; i < reads; i++) {
            downloads.giveBack(DownloadBudget.MOST_BYTES);
        }

        assertThat(beside).isBetween(20, 50);
        assertThat(beside + count(() -> room.take(LARGE))).isEqualTo(634 - 634 / 16 - 1 - 31);
    }

    @Test
    void aDownloadThatIsRefusedKeepsNothingAndIsToldOfTheHeap() {
        count(() -> room.take(SMALL));

        assertThatThrownBy(() -> downloads.take(1L << 30))
                .isInstanceOfSatisfying(
                        FlareException.class,
                        refusal -> assertThat(refusal.fault()).isEqualTo(Fault.SLOW_DOWN))
                .hasMessageContaining("the server's heap");
        assertThat(downloads.takenBytes()).isZero();
    }

    /** How often it goes before there is no room. */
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
