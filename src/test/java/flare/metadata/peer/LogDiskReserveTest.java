package flare.metadata.peer;

import static org.assertj.core.api.Assertions.assertThat;

import flare.metadata.Command;
import flare.metadata.codec.CommandSpec.Trait;
import flare.metadata.codec.CommandSpecs;
import flare.model.Fault;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

class LogDiskReserveTest {

    private static final double RESERVE = 0.05;

    private final AtomicLong nanos = new AtomicLong();
    private double free = 1;
    private boolean broken;
    private int measured;

    private final LogDiskReserve room = new LogDiskReserve(RESERVE, this::measure, nanos::get);

    @Test
    void rejectsBelowTheReserveAndNamesTheSetting() {
        free = 0.049;
        assertThat(room.rejection()).hasValueSatisfying(refusal -> {
            assertThat(refusal.fault()).isEqualTo(Fault.INSUFFICIENT_STORAGE);
            assertThat(refusal)
                    .hasMessageContaining("4.9 %")
                    .hasMessageContaining("5.0 % required by flare.raft.reserve");
        });
    }

    @Test
    void acceptsAtTheReserveAndWhenSpaceIsFreeAgain() {
        free = RESERVE;
        assertThat(room.rejection()).isEmpty();
        free = 0;
        nanos.addAndGet(LogDiskReserve.MAX_AGE_NANOS);
        assertThat(room.rejection()).isPresent();
        free = 0.5;
        nanos.addAndGet(LogDiskReserve.MAX_AGE_NANOS);
        assertThat(room.rejection()).isEmpty();
    }

    @Test
    void measuresAtMostOncePerInterval() {
        for (int i = 0; i < 10; i++) {
            room.rejection();
            nanos.addAndGet(LogDiskReserve.MAX_AGE_NANOS / 5);
        }
        assertThat(measured).isEqualTo(2);
    }

    @Test
    void keepsTheLastResultIfTheMeasurementFails() {
        free = 0;
        assertThat(room.rejection()).isPresent();
        broken = true;
        nanos.addAndGet(LogDiskReserve.MAX_AGE_NANOS);
        assertThat(room.rejection()).isPresent();
    }

    @Test
    void rejectsCommandsThatGrowTheMetadataButNotDeletes() {
        assertThat(CommandSpecs.of(new Command.CreateBucket(LedgerState.name(1)))
                        .is(Trait.GROWS))
                .isTrue();
        assertThat(CommandSpecs.of(new Command.RenewSession(1, 1, 1, List.of())).is(Trait.GROWS))
                .isFalse();
    }

    private double measure() throws IOException {
        measured++;
        if (broken) {
            throw new IOException("injected failure");
        }
        return free;
    }
}
