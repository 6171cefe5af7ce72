package flare.object.base;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import flare.model.ByteSize;
import flare.model.Fault;
import flare.model.FlareException;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class TransferRoomTest {

    /** Three quarters of what the JVM gives of -Xmx1g. */
    private static final ByteSize OF_THE_DEFAULT_HEAP = ByteSize.mebibytes(682);

    private static final long LARGE = TransferRoom.shareOfUpload(Optional.of(1L << 30));
    private static final long SMALL = TransferRoom.shareOfUpload(Optional.of(16 * 1024L));

    private final TransferRoom room = new TransferRoom(OF_THE_DEFAULT_HEAP);
    private final DownloadRoom downloads = new DownloadRoom(ByteSize.mebibytes(455), room);

    @Test
    void theDefaultHeapHasRoomForAsManyUploadsAsMaxUploadsAllows() {
        assertThat(count(() -> room.take(LARGE))).isGreaterThan(512);
    }

    @Test
    void anUploadOfUnknownLengthCountsAsALargeOne() {
        assertThat(TransferRoom.shareOfUpload(Optional.empty())).isEqualTo(LARGE);
    }

    @Test
    void aCrowdOfLargeUploadsLeavesRoomForDownloadsAndSmallUploads() {
        count(() -> room.take(LARGE));

        assertThat(room.isCrowded()).isTrue();
        assertThat(count(() -> downloads.take(1L << 30))).isBetween(5, 30);
        assertThat(count(() -> room.take(SMALL))).isGreaterThan(200);
    }

    @Test
    void downloadsTakeFromTheRoomOfUploadsUntilTheyEnd() {
        int reads = count(() -> downloads.take(1L << 30));
        int beside = count(() -> room.take(LARGE));
        for (int i = 0; i < reads; i++) {
            downloads.giveBack(DownloadRoom.MOST_BYTES);
        }

        assertThat(beside).isBetween(200, 250);
        assertThat(beside + count(() -> room.take(LARGE))).isEqualTo(682 - 31);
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
