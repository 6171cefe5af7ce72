package flare.metadata.peer;

import flare.metadata.PeerIds;
import flare.metadata.files.PeerRecord.Origin;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * Explains why the group has no leader, if this process's disks are a cause. Does no I/O.
 *
 * @param voters the voters according to the serving peer
 * @param hasSlowDisks true if a disk is present, but its metadata has not been read yet
 */
record Leaderless(
        String process, List<String> voters, List<SlotState> slots, Optional<Origin> origin, boolean hasSlowDisks) {

    /**
     * Advises a recovery only if the voters on the present disks and in other processes cannot form a majority, because
     * a recovery may lose writes.
     *
     * @param problems the descriptions of the missing disks and failed peers
     * @param overdue true if an election should have ended by now
     */
    Optional<String> describe(List<String> problems, boolean overdue) {
        long down = countLocalVotersNotIn(PeerPlan.ids(slots));
        if (down == 0 || (!overdue && !blocksMajority(down))) {
            return Optional.empty();
        }
        String details = problems.isEmpty() ? "" : " (" + String.join("; ", problems) + ")";
        Set<String> present = new HashSet<>(PeerPlan.ids(slots));
        slots.stream()
                .flatMap(slot -> slot.found().stream())
                .filter(found -> PeerRestarts.isIntact(found, origin))
                .forEach(found -> found.id().ifPresent(present::add));
        long lost = countLocalVotersNotIn(present);
        // A peer that is still starting may have a newer configuration than the serving peer.
        boolean starting = hasSlowDisks || slots.stream().anyMatch(slot -> slot.phase() == SlotState.Phase.STARTING);
        if (overdue && !starting && blocksMajority(lost)) {
            return Optional.of("the metadata has no Raft majority, and " + lost + " of its " + voters.size()
                    + " voters are on unavailable disks of this server" + details
                    + ". Bring the disks back. If they are gone, stop the server and run 'flare metadata recover'");
        }
        return Optional.of("the metadata has no Raft leader yet, and " + down + " of its " + voters.size()
                + " voters belong to this server and are not running" + details
                + ". Flare starts each voter as soon as its disk is usable"
                + (voters.stream().allMatch(this::isLocal) ? "" : ". Check that the other servers are running"));
    }

    private long countLocalVotersNotIn(Set<String> ids) {
        return voters.stream().filter(id -> isLocal(id) && !ids.contains(id)).count();
    }

    private boolean isLocal(String id) {
        return PeerIds.processOf(id).equals(process);
    }

    private boolean blocksMajority(long missing) {
        return 2 * missing >= voters.size();
    }
}
