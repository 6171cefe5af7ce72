package flare.node;

import static org.assertj.core.api.Assertions.assertThat;

import flare.metadata.RaftStatus;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import org.junit.jupiter.api.Test;

class OpenedMetadataTest {

    @Test
    void aSlowStartReportsAMissingLeaderOnlyIfThereIsNone() {
        assertThat(describeWait(Optional.empty())).contains("waiting for a Raft leader", "[a, b]");
        assertThat(describeWait(Optional.of("b")))
                .contains("catching up", "index 100 of 4000")
                .doesNotContain("majority");
    }

    private static String describeWait(Optional<String> leader) {
        RaftStatus status =
                new RaftStatus("a", leader, 2, OptionalLong.empty(), 100, 4_000, false, Set.of("a", "b"), -1);
        return OpenedMetadata.describeWait(status, List.of("a", "b"));
    }
}
