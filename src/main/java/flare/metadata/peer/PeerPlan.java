package flare.metadata.peer;

import flare.metadata.PeerIds;
import flare.metadata.files.FoundPeer;
import flare.metadata.files.PeerRecord.Origin;
import flare.metadata.group.VoterPlan;
import flare.metadata.raft.GroupMembers;
import flare.metadata.recovery.Ownership;
import flare.util.io.DiskSet.Disk;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Decides which local peers to start, keep and remove, given the committed members of the group. Does no I/O. */
final class PeerPlan {

    private final List<SlotState> slots;
    private final List<String> members;
    private final List<String> voters;
    private final String process;
    private final Origin origin;
    private final double reserve;

    /**
     * @param slots the slot states, read before the members were confirmed. A peer that has joined since then therefore
     *     counts as joining, and not as removed.
     * @param reserve the fraction of a metadata disk that should stay free
     */
    PeerPlan(List<SlotState> slots, GroupMembers members, String process, Origin origin, double reserve) {
        this.slots = List.copyOf(slots);
        this.members = members.ids();
        this.voters = members.voterIds();
        this.process = process;
        this.origin = origin;
        this.reserve = reserve;
    }

    /** Returns the slots whose running peers are no longer members. */
    List<SlotState> removed() {
        return filter(slot -> slot.phase() == SlotState.Phase.RUNNING && !slot.joining() && !isMember(slot.id()));
    }

    /** Returns the idle slots whose directories the group no longer needs. */
    List<SlotState> obsolete() {
        return filter(slot -> slot.idle()
                // An unreadable flare.data-dir may never have held a peer.
                .filter(found -> slot.disk().isPresent() || found.id().isPresent())
                .filter(this::isObsolete)
                .isPresent());
    }

    private boolean isObsolete(FoundPeer found) {
        if (found.isUnused()) {
            return false;
        }
        return switch (Ownership.of(found, Optional.of(origin))) {
            case FOREIGN -> false;
            case OUTDATED -> true;
            // A directory without a readable identity may belong to any member that is not running.
            case OWN -> found.id().isPresent() ? !isMember(found.id()) : !hasDeadMembers();
        };
    }

    /**
     * Returns true if the group has the metadata of an obsolete slot, so that its directory may be deleted later. Either
     * the peer has failed here while it was in sync, or a local peer that was a member with it still runs. Otherwise the
     * other machines may have been rolled back, and the directory may hold the only copy of the later writes.
     *
     * @param failedInSync true if the peer has confirmed a read in this process, and did not stop because of its removal
     */
    boolean isRedundant(SlotState obsolete, boolean failedInSync) {
        FoundPeer found = obsolete.idle().orElseThrow();
        Set<String> formerMembers = found.members().keySet();
        Set<String> running = ids(filter(slot -> slot.phase() == SlotState.Phase.RUNNING && isMember(slot.id())));
        return obsolete.disk().isPresent()
                && found.origin().equals(Optional.of(origin))
                && (failedInSync || found.neverJoined() || running.stream().anyMatch(formerMembers::contains));
    }

    boolean hasDeadMembers() {
        return !deadMembers().isEmpty();
    }

    /** Returns true if members are down, but all of them are voters that no present disk has held. */
    boolean lacksOnlyUnseenVoters(Set<String> seen) {
        return hasDeadMembers() && deadMembers().stream().allMatch(id -> voters.contains(id) && !seen.contains(id));
    }

    /** Returns true if retiring peers now would cost votes, which the joining machines may soon have peers for. */
    boolean retiresTooEarly() {
        return limit() < VoterPlan.peerLimit(1)
                && !hasDeadMembers()
                && members.size() - retiring().size() < voters.size();
    }

    /** Returns a voter on a preferred disk to transfer the leadership to, unless the leader is already on one. */
    Optional<String> betterLeader(String leader) {
        Set<String> fast = ids(filter(slot -> slot.isPreferred() && slot.phase() == SlotState.Phase.RUNNING));
        return fast.contains(leader)
                ? Optional.empty()
                : voters.stream().filter(fast::contains).findFirst();
    }

    private List<String> deadMembers() {
        Set<String> active = ids(filter(SlotState::isActive));
        return members.stream()
                .filter(id -> PeerIds.processOf(id).equals(process) && !active.contains(id))
                .toList();
    }

    /** Returns true while a new peer joins. Ratis handles only one membership change at a time. */
    boolean isJoining() {
        return slots.stream().anyMatch(slot -> slot.joining() && !slot.overdue());
    }

    /** Returns the slot in which to start a new peer now. */
    Optional<SlotState> next() {
        if (onDisks().size() > limit() || isJoining()) {
            return Optional.empty();
        }
        if (onDisks().size() < limit()) {
            return best(slots, reserve);
        }
        // Exceed the limit by one to move a peer to a preferred disk. The peer that it replaces retires afterward.
        return onDisks().stream().allMatch(SlotState::isPreferred)
                ? Optional.empty()
                : best(
                        filter(slot -> slot.isPreferred() && slot.freeShare() >= reserve && slot.failures() <= 1),
                        reserve);
    }

    /** Returns the unused slot that is best suited for a new peer. */
    static Optional<SlotState> best(List<SlotState> slots, double reserve) {
        List<String> devices = slots.stream()
                .filter(SlotState::isActive)
                .flatMap(slot -> slot.disk().stream())
                .map(Disk::device)
                .toList();
        return slots.stream()
                .filter(slot -> slot.acceptsNewPeer() && slot.mayRetry())
                .min(Comparator.comparing((SlotState slot) -> slot.freeShare() < reserve)
                        .thenComparingInt(SlotState::failures)
                        .thenComparing(slot -> !slot.isPreferred())
                        .thenComparingInt(slot -> Collections.frequency(
                                devices, slot.disk().orElseThrow().device()))
                        .thenComparingInt(PeerPlan::index));
    }

    /** Returns true if a peer is missing and a disk will soon accept it. No working voter should be removed then. */
    boolean expectsPeer() {
        return onDisks().size() < limit()
                && slots.stream()
                        .filter(slot -> slot.disk().isPresent() && slot.failures() <= 1)
                        .anyMatch(slot -> slot.isBusy()
                                || slot.acceptsNewPeer()
                                || slot.idle().filter(this::isObsolete).isPresent());
    }

    /** Returns the peers that should leave: those beyond the limit, and the former peer in {@code flare.data-dir}. */
    Set<String> retiring() {
        List<SlotState> onDisks = onDisks();
        Stream<SlotState> surplus = onDisks.stream()
                .sorted(Comparator.comparing((SlotState slot) -> !slot.isPreferred())
                        .thenComparing(slot -> !voters.contains(slot.id().orElseThrow()))
                        .thenComparingInt(PeerPlan::index))
                .skip(limit());
        Stream<SlotState> former =
                slots.stream().filter(slot -> slot.isActive() && slot.disk().isEmpty() && !onDisks.isEmpty());
        return ids(Stream.concat(surplus, former).toList());
    }

    private List<SlotState> onDisks() {
        return filter(slot -> slot.isActive() && slot.disk().isPresent() && (slot.joining() || isMember(slot.id())));
    }

    private int limit() {
        return VoterPlan.peerLimit(
                (int) members.stream().map(PeerIds::processOf).distinct().count());
    }

    private boolean isMember(Optional<String> id) {
        return id.filter(members::contains).isPresent();
    }

    private List<SlotState> filter(Predicate<SlotState> test) {
        return slots.stream().filter(test).toList();
    }

    static Set<String> ids(List<SlotState> slots) {
        return slots.stream().flatMap(slot -> slot.id().stream()).collect(Collectors.toSet());
    }

    private static int index(SlotState slot) {
        return slot.disk().orElseThrow().index();
    }
}
