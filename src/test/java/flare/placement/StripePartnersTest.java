package flare.placement;

import static org.assertj.core.api.Assertions.assertThat;

import flare.config.PlacementSettings.Strategy;
import flare.model.BlobId;
import flare.model.ChunkId;
import flare.model.NodeId;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class StripePartnersTest {

    @Test
    void aNodeSharesStripesWithAllOthersAndAllGetTheSameNumber() {
        StripePlacer placer = new StripePlacer();
        placer.setMap(new PlacementMap(IntStream.rangeClosed(1, 9)
                .mapToObj(id -> Candidates.of(new NodeId(id), "", 1, true))
                .toList()));
        PlacementRequest request = new PlacementRequest(3, ExcludedNodes.NONE, node -> false);

        List<List<NodeId>> stripes = IntStream.range(0, 300)
                .mapToObj(
                        number -> placer.place(Strategy.ROUND_ROBIN, new ChunkId(new BlobId(1, number), 0), 3, request))
                .toList();

        assertThat(stripes.stream()
                        .filter(nodes -> nodes.contains(new NodeId(9)))
                        .flatMap(List::stream)
                        .distinct())
                .hasSize(9);
        assertThat(stripes.stream()
                        .flatMap(List::stream)
                        .collect(Collectors.groupingBy(node -> node, Collectors.counting()))
                        .values())
                .containsOnly(100L);
    }
}
