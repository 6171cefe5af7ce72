package flare.data.pack;

import static flare.data.pack.PackFixture.bytes;
import static flare.data.pack.PackFixture.chunk;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import flare.data.DataNodeException;
import flare.data.DataNodeException.Kind;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** A disk that other programs have filled, with a file system on which overwriting needs free space. */
class CopyOnWriteDiskTest {

    private final PackFixture packs = new PackFixture(1, new PackLimits(1_000_000, 100, 1L << 40));

    @BeforeEach
    void fill() {
        packs.disk.useCopyOnWrite();
        packs.put(chunk(1), bytes(1, 5_000));
        packs.put(chunk(2), bytes(2, 5_000));
    }

    @AfterEach
    void close() {
        packs.close();
    }

    @Test
    void rejectsWritesAndStillDeletes() {
        for (int free = 0; free < 600; free += 100) {
            packs.disk.leaveFree(free);
            assertThatThrownBy(() -> packs.put(chunk(3), bytes(3, 600)))
                    .isInstanceOfSatisfying(
                            DataNodeException.class, e -> assertThat(e.kind()).isEqualTo(Kind.FULL));
            assertThat(packs.latched.failure()).isEmpty();
        }
        packs.packs.releaseReserve();
        packs.delete(chunk(1));
        packs.stop();
        packs.rows.discard();
        packs.open();
        assertThat(packs.packs.page(Optional.empty(), 10)).containsExactly(chunk(2));
    }

    /** Recovery rewrites the tail of the last pack in place. */
    @Test
    void startsAfterACrash() {
        packs.disk.cutPowerAfter(0);
        packs.stop();
        packs.disk.crash();
        packs.rows.discard();
        packs.disk.leaveFree(0);
        packs.open();
        assertThat(packs.latched.failure()).isEmpty();
        assertThat(packs.get(chunk(2))).isPresent();
        packs.delete(chunk(1));
        assertThat(packs.packs.count()).isEqualTo(1);
    }
}
