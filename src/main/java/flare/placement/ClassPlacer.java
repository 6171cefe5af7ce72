package flare.placement;

import flare.config.PlacementSettings.Strategy;
import flare.model.NodeId;
import java.util.List;
import java.util.Optional;

/**
 * Chooses among the nodes of one disk class. It holds their round-robin position, and delegates the choice to {@link
 * RoundRobin}, {@link LeastChosen} or {@link Rendezvous}, and for a stripe to {@link StripePlacer}. Not thread-safe.
 */
final class ClassPlacer {

    private final SlowNodeTracker slowNodes;
    private final StripePlacer stripes = new StripePlacer();
    private Optional<StripePlacer> withStopping = Optional.empty();
    private PlacementMap map = new PlacementMap(List.of());
    private LeastChosen leastChosen = new LeastChosen(map);
    private long turn;

    ClassPlacer(SlowNodeTracker slowNodes) {
        this.slowNodes = slowNodes;
    }

    void setCandidates(List<Candidate> candidates) {
        map = new PlacementMap(candidates);
        leastChosen = leastChosen.withMap(map);
        stripes.setMap(map);
        withStopping =
                candidates.stream().anyMatch(Candidate::stopping) ? Optional.of(new StripePlacer()) : Optional.empty();
        withStopping.ifPresent(placer -> placer.setMap(new PlacementMap(
                candidates.stream().map(Candidate::usableIfStopping).toList())));
    }

    List<NodeId> place(Strategy strategy, PlacementActor.Place place) {
        PlacementRequest request = new PlacementRequest(place.copies(), place.excluded(), slowNodes::shouldSkip);
        return switch (strategy) {
            case ROUND_ROBIN ->
                place.excluded().isEmpty() && isRotationFair()
                        ? RoundRobin.choose(turn++, request, map)
                        : leastChosen.choose(request);
            case CONSISTENT_HASH -> Rendezvous.choose(place.chunk(), request, map);
        };
    }

    List<NodeId> placeStripe(Strategy strategy, PlacementActor.PlaceStripe place) {
        PlacementRequest request = new PlacementRequest(place.count(), place.excluded(), slowNodes::shouldSkip);
        List<NodeId> nodes = stripes.place(strategy, place.first(), place.zoneLimit(), request);
        if (nodes.size() < place.count() && withStopping.isPresent()) {
            // The upload has chosen its scheme before the stop was announced. The stopping nodes wait for it.
            return withStopping.get().place(strategy, place.first(), place.zoneLimit(), request);
        }
        return nodes;
    }

    int slots(int zoneLimit) {
        return stripes.slots(zoneLimit);
    }

    /**
     * Returns true if round-robin would distribute copies evenly. It would not if any node is slow, because the next
     * node in the rotation would receive the slow node's share as well as its own.
     */
    private boolean isRotationFair() {
        return map.isRotationFair()
                && map.usable().stream().map(Candidate::node).noneMatch(slowNodes::lags);
    }
}
