package flare.object.common;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import flare.memory.MemoryBudget;
import flare.model.ByteSize;
import flare.model.Fault;
import flare.model.FlareException;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class DownloadBudgetTest {

    private static final ByteSize OF_A_SMALL_HEAP = ByteSize.mebibytes(256);
    private static final long LARGE = 1L << 30;
    private static final long SMALL = 16 * 1024;

    private final DownloadBudget room =
            new DownloadBudget(OF_A_SMALL_HEAP, new TransferAdmission(MemoryBudget.unbounded()));

    @Test
    void largeReadsThatFillTheirRoomLeaveSomeForManySmallOnes() {
        assertThat(fill(LARGE)).hasSize(256 * 1024 / 1056 - 31);
        assertThat(fill(SMALL)).hasSizeGreaterThan(140);
    }

    @Test
    void isCrowdedWhenLargeReadsHaveMostOfTheirRoom() {
        room.take(LARGE);
        assertThat(room.isCrowded()).isFalse();
        fill(LARGE);
        assertThat(room.isCrowded()).isTrue();
    }

    @Test
    void neverTakesMoreThanItHas() {
        fill(0);
        fill(LARGE);
        assertThat(room.takenBytes()).isPositive().isLessThanOrEqualTo(OF_A_SMALL_HEAP.bytes());
    }

    @Test
    void whatIsGivenBackCanBeTakenAgain() {
        List<Long> shares = fill(LARGE);
        shares.forEach(room::giveBack);
        assertThat(room.takenBytes()).isZero();
        assertThat(fill(LARGE)).hasSameSizeAs(shares);
    }

    @Test
    void aRefusalNamesTheSetting() {
        fill(LARGE);
        assertThatThrownBy(() -> room.take(LARGE))
                .isInstanceOfSatisfying(
                        FlareException.class,
                        refusal -> assertThat(refusal.fault()).isEqualTo(Fault.SLOW_DOWN))
                .hasMessageContaining("download-memory");
    }

    /** Takes until there is no room. */
    private List<Long> fill(long wantedBytes) {
        List<Long> shares = new ArrayList<>();
        while (true) {
            try {
                shares.add(room.take(wantedBytes));
            } catch (FlareException full) {
                return shares;
            }
        }
    }
}
