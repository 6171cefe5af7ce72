package flare.placement;

import flare.config.PlacementSettings.Strategy;
import flare.model.DiskClass;
import flare.model.NodeId;
import flare.placement.RebalancePlan.Fill;
import java.util.Collection;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Predicate;

/** One {@link RebalancePlan} for each disk class, so that no copy moves to another class. */
public final class ClassPlans {

    private final Map<DiskClass, RebalancePlan> plans = new EnumMap<>(DiskClass.class);
    private final Map<NodeId, DiskClass> classes;

    /**
     * @param fills the ACTIVE nodes
     * @param classes the class of every node
     */
    public ClassPlans(Strategy strategy, List<Fill> fills, Map<NodeId, DiskClass> classes) {
        this.classes = Map.copyOf(classes);
        for (DiskClass diskClass : DiskClass.values()) {
            plans.put(
                    diskClass,
                    new RebalancePlan(
                            strategy,
                            fills.stream()
                                    .filter(fill -> fill.candidate().diskClass() == diskClass)
                                    .toList()));
        }
    }

    /** Returns the plan for the data on these nodes. */
    public RebalancePlan of(Collection<NodeId> holders) {
        return Objects.requireNonNull(plans.get(holders.stream()
                .filter(classes::containsKey)
                .findFirst()
                .map(classes::get)
                .orElse(DiskClass.DEFAULT)));
    }

    public boolean hasSharedDisks() {
        return plans.values().stream().anyMatch(RebalancePlan::hasSharedDisks);
    }

    public Optional<String> blockedReason(Predicate<NodeId> awaited) {
        return plans.values().stream()
                .flatMap(plan -> plan.blockedReason(awaited).stream())
                .findFirst();
    }

    /** Estimates how many copies must move, given the number of copies on each node. */
    public long surplusCopies(Map<NodeId, Long> copies) {
        Map<RebalancePlan, Long> byPlan = new HashMap<>();
        copies.forEach((node, count) -> byPlan.merge(of(List.of(node)), count, Long::sum));
        return byPlan.entrySet().stream()
                .mapToLong(own -> own.getKey().surplusCopies(own.getValue()))
                .sum();
    }
}
