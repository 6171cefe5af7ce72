package flare.background.repair.nodes;

import flare.metadata.ClusterSettings;
import flare.metadata.ClusterState;
import flare.metadata.Command;
import flare.model.layout.ActiveDisks;
import flare.model.layout.Coding;
import flare.model.layout.CodingChoice;
import flare.model.layout.CodingPolicy;
import flare.model.layout.CopyIncrease;
import flare.model.layout.FailureDomain;
import flare.model.layout.StripeCapacity;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.function.Predicate;

/**
 * Chooses the next change that brings a store closer to its {@link ProtectionGoal}. No change lowers the copies or the
 * parity. Does no I/O.
 *
 * @param nodes the healthy ACTIVE nodes
 * @param storedBytes the logical size of the data on the data nodes
 * @param codedBytes the part of that size that is stored in each scheme
 * @param maxCopies the number of copies that the declared disk class can hold
 */
record ProtectionPlan(
        ProtectionGoal goal,
        ClusterSettings current,
        List<ActiveDisks.Node> nodes,
        long storedBytes,
        Map<Coding, Long> codedBytes,
        long maxCopies) {

    private static final int MIN_ZONES = 3;

    /** Data must fit with this margin, so that an automatic change does not fill the disks and stop the writes. */
    private static final double SPACE_MARGIN = 1.1;

    /** Returns the next change of the settings, or empty if the redundancy cannot be raised further. */
    Optional<Command<ClusterState>> nextChange() {
        Optional<CodingPolicy> policy = goal.lacksCoding(current) ? firstPolicy() : zonePolicy();
        if (policy.isPresent()) {
            return Optional.of(new Command.SetCoding(policy.get(), OptionalLong.empty()));
        }
        for (int copies = Math.min(goal.copies(), nodes.size()); copies > current.wantedCopies(); copies--) {
            if (canHold(copies)) {
                return Optional.of(new Command.SetClusterSettings(Optional.of(copies), Optional.empty()));
            }
        }
        return Optional.empty();
    }

    /** Describes the protection that is out of reach, if there is no {@link #nextChange}. */
    Optional<String> describeShortfall() {
        int copies = Math.min(goal.copies(), nodes.size());
        if (current.wantedCopies() < copies) {
            return Optional.of(
                    "the disks cannot hold " + copies + " copies of the stored data. Add disks or delete data");
        }
        if (goal.lacksCoding(current) && (goal.coding().scheme().isPresent() || nodes.size() > Coding.MIN_DATA)) {
            return Optional.of("the healthy disks cannot hold the stripes and copies of coding " + goal.coding()
                    + ". Add disks or delete data");
        }
        return lacksZones()
                ? Optional.of("the machines cannot hold the stripes so that one of them may fail. Add disks to the"
                        + " smaller machines, or choose another scheme with 'flare settings set coding=SCHEME'")
                : Optional.empty();
    }

    boolean lacksZones() {
        return goal.spreads()
                && current.coding().scheme().isPresent()
                && current.coding().domain() == FailureDomain.DISK
                && hasEnoughZones();
    }

    /** Returns true if the automatic scheme is going to get more parity. */
    boolean lacksParity() {
        CodingPolicy policy = current.coding();
        return policy.auto()
                && policy.scheme().isPresent()
                && new ActiveDisks(nodes)
                        .bestScheme(policy.domain())
                        .filter(best -> best.parity() > policy.scheme().get().parity())
                        .isPresent();
    }

    /**
     * Returns true if recoding would make stored stripes survive more failures, and no data fewer.
     *
     * @param zones the zone of every member, so that an outage or a drain starts no recode
     */
    boolean needsRecode(List<String> zones) {
        CodingPolicy policy = current.coding();
        ActiveDisks disks = new ActiveDisks(nodes);
        Predicate<Coding> isDefeated = scheme -> nodes.size() == zones.size() && disks.isDefeatedBySharedDevice(scheme);
        return policy.scheme()
                .filter(scheme -> policy.slots(scheme, zones) >= scheme.width())
                .filter(scheme -> current.wantedCopies() <= scheme.parity() + 1
                        && codedBytes.keySet().stream().allMatch(stored -> stored.parity() <= scheme.parity()))
                .filter(scheme -> codedBytes.keySet().stream()
                        .anyMatch(stored -> (policy.auto() && stored.parity() < scheme.parity())
                                || (policy.auto() && isDefeated.test(stored) && !isDefeated.test(scheme))
                                || (goal.spreads()
                                        && policy.domain() == FailureDomain.ZONE
                                        && policy.slots(stored, zones) < stored.width())))
                .isPresent();
    }

    private Optional<CodingPolicy> firstPolicy() {
        Optional<CodingPolicy> spread =
                !goal.keepsDomain() && hasEnoughZones() ? policy(goal.coding(), FailureDomain.ZONE) : Optional.empty();
        return spread.or(() -> policy(goal.coding(), FailureDomain.DISK));
    }

    private Optional<CodingPolicy> zonePolicy() {
        int parity = current.coding().scheme().map(Coding::parity).orElse(0);
        return lacksZones()
                ? policy(CodingChoice.of(current.coding()), FailureDomain.ZONE)
                        .filter(policy -> policy.scheme().orElseThrow().parity() >= parity)
                : Optional.empty();
    }

    private Optional<CodingPolicy> policy(CodingChoice choice, FailureDomain domain) {
        ActiveDisks disks = new ActiveDisks(nodes);
        Optional<Coding> chosen = choice.auto() ? disks.bestScheme(domain) : choice.scheme();
        CodingPolicy policy = new CodingPolicy(chosen, choice.auto(), domain);
        return chosen.filter(scheme -> policy.slots(scheme, zones()) >= scheme.width())
                .filter(scheme -> canHold(scheme.parity() + 1))
                .filter(scheme -> StripeCapacity.usableBytes(disks.sizes(), scheme, policy.zoneLimit(scheme))
                        >= SPACE_MARGIN * storedBytes)
                .map(scheme -> policy);
    }

    private boolean canHold(int copies) {
        long coded = codedBytes.values().stream().mapToLong(Long::longValue).sum();
        long replicatedBytes = (long) (SPACE_MARGIN * Math.max(0, storedBytes - coded));
        return copies <= current.wantedCopies()
                || (copies <= maxCopies
                        && new ActiveDisks(nodes)
                                .canHold(new CopyIncrease(current.wantedCopies(), copies, replicatedBytes)));
    }

    private boolean hasEnoughZones() {
        return Set.copyOf(zones()).size() >= MIN_ZONES;
    }

    private List<String> zones() {
        return nodes.stream().map(ActiveDisks.Node::zone).toList();
    }
}
