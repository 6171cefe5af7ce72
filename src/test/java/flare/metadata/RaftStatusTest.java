package flare.metadata;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import org.junit.jupiter.api.Test;

class RaftStatusTest {

    @Test
    void distinguishesTheReasonsWhyAReadWaits() {
        assertThat(describe(Optional.empty(), -1))
                .isEqualTo("Raft peer a knows no leader in term 3 and has applied index 10 of 20");
        assertThat(describe(Optional.of("a"), 15))
                .isEqualTo("Raft peer a is the leader in term 3 and has applied index 10 of 20");
        assertThat(describe(Optional.of("b"), 30))
                .isEqualTo("Raft peer a follows the leader b in term 3 and has applied index 10 of 30; "
                        + "its own log is committed up to index 20");
    }

    private static String describe(Optional<String> leader, long awaited) {
        return new RaftStatus("a", leader, 3, OptionalLong.empty(), 10, 20, false, Set.of(), awaited).describe();
    }
}
