package flare.http.socket;

import static flare.http.socket.ReadSizes.LARGE_BYTES;
import static flare.http.socket.ReadSizes.SMALL_BYTES;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class ReadSizesTest {

    private static final int ROOM = 10 * LARGE_BYTES;

    private final ReadSizes sizes = new ReadSizes(ROOM);
    private final List<ReadSizes.OfSocket> crowd =
            Stream.generate(sizes::newSocket).limit(1000).toList();

    @Test
    void manySocketsHoldAtMostTheBudgetPlusOneSmallReadEach() {
        assertThat(allRead()).isEqualTo(ROOM + 990L * SMALL_BYTES);
        assertThat(allRead()).isEqualTo(1000L * SMALL_BYTES);
    }

    @Test
    void idleSocketsUseNoBudget() {
        allRead();
        crowd.forEach(socket -> socket.holds(0));

        assertThat(sizes.newSocket().next()).isEqualTo(LARGE_BYTES);
    }

    /** Reads from all sockets and returns the total that they hold. */
    private long allRead() {
        long held = 0;
        for (ReadSizes.OfSocket socket : crowd) {
            socket.holds(0);
            int piece = socket.next();
            socket.holds(piece);
            held += piece;
        }
        return held;
    }
}
