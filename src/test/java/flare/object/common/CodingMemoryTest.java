package flare.object.common;

import static org.assertj.core.api.Assertions.assertThat;

import flare.model.ByteSize;
import flare.util.memory.MemoryBudget;
import flare.util.memory.MemoryBudget.Reservation;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class CodingMemoryTest {

    private static final long MIB = 1024 * 1024;

    private final MemoryBudget heap = new MemoryBudget(ByteSize.mebibytes(400));
    private final CodingMemory memory = new CodingMemory(heap, MIB);

    @ParameterizedTest
    @CsvSource({"400, 88", "96, 12", "48, 6"})
    void uploadsLeaveMemoryForTheLargestReconstruction(int heapMebibytes, int expectedUploads) {
        CodingMemory coding = new CodingMemory(new MemoryBudget(ByteSize.mebibytes(heapMebibytes)), MIB);
        int uploads = 0;
        while (coding.tryReserveParity(MIB).isPresent()) {
            uploads++;
        }

        assertThat(uploads).isEqualTo(expectedUploads);
        assertThat(coding.isFullerThan(0.75)).isTrue();
        assertThat(coding.tryReserveReconstruction(12 * MIB)).isPresent();
        assertThat(coding.tryReserveReconstruction(1)).isEmpty();
    }

    @Test
    void codingUsesAtMostAQuarterOfTheHeapBudget() {
        Reservation all = memory.tryReserveReconstruction(100 * MIB).orElseThrow();

        assertThat(heap.reserved()).isEqualTo(100 * MIB);
        assertThat(memory.tryReserveParity(1)).isEmpty();
        assertThat(memory.tryReserveReconstruction(1)).isEmpty();
        assertThat(memory.isFullerThan(0.75)).isTrue();
        all.close();
        assertThat(memory.isFullerThan(0.75)).isFalse();
        assertThat(memory.tryReserveParity(1)).isPresent();
    }

    @Test
    void optionalWorkLeavesMemoryForAReconstructionWhileUploadsWait() {
        CodingMemory large = new CodingMemory(new MemoryBudget(ByteSize.mebibytes(1600)), 0);
        int granted = 0;
        while (large.reconstructions().tryReserveSpare(32 << 20).isPresent()) {
            granted++;
        }
        large.parity().setWaiting(true);

        assertThat(granted).isPositive();
        assertThat(large.tryReserveReconstruction(12 << 20)).isPresent();
    }

    @Test
    void reconstructionsUseAtMostThreeQuartersOfTheShare() {
        assertThat(memory.tryReserveReconstruction(70 * MIB)).isPresent();
        assertThat(memory.tryReserveReconstruction(5 * MIB)).isPresent();
        assertThat(memory.tryReserveReconstruction(1)).isEmpty();
    }

    @Test
    void aFullHeapBudgetAllowsOneUploadAndOneReconstruction() {
        heap.reserve(heap.limit());
        Reservation upload = memory.tryReserveParity(MIB).orElseThrow();
        Reservation reconstruction = memory.tryReserveReconstruction(MIB).orElseThrow();

        assertThat(memory.tryReserveParity(MIB)).isEmpty();
        assertThat(memory.tryReserveReconstruction(MIB)).isEmpty();
        upload.close();
        reconstruction.close();
        assertThat(memory.tryReserveReconstruction(MIB)).isPresent();
        assertThat(memory.tryReserveParity(MIB)).isPresent();
    }
}
