package flare.metadata.peer;

import flare.metadata.files.FoundPeer;
import flare.metadata.files.PeerRecord.Origin;
import flare.metadata.raft.RemovedPeerException;
import flare.metadata.recovery.Ownership;
import flare.metadata.recovery.RetiredDirectories;
import java.time.Clock;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * Starts existing peers without waiting for the group's confirmation, because the group may need them for its majority.
 */
final class PeerRestarts {

    private PeerRestarts() {}

    /**
     * Resumes the intact peers. If there are none, joins the group through the other processes.
     *
     * @param members the ids of the members, if the group has a leader. If present, only these peers are started.
     * @param needsFailed true to retry peers that have failed. A group with a majority replaces them instead.
     * @return false if no peer is running, and none is likely to start
     */
    static boolean run(
            PeerSlots slots,
            PeerLauncher launcher,
            Optional<Origin> origin,
            Optional<List<String>> members,
            boolean needsFailed,
            double reserve) {
        List<SlotState> states = slots.states();
        Set<String> active = new HashSet<>(PeerPlan.ids(states));
        for (SlotState state : states) {
            state.idle()
                    .filter(found ->
                            (state.failures() == 0 || (needsFailed && state.mayRetry())) && isIntact(found, origin))
                    .filter(found -> members.isEmpty()
                            || members.get().contains(found.id().orElseThrow()))
                    // A cloned disk holds the same peer a second time.
                    .filter(found -> active.add(found.id().orElseThrow()))
                    .ifPresent(found -> slots.of(state).ifPresent(slot -> launcher.resume(slot, found)));
        }
        if (!active.isEmpty() || states.stream().anyMatch(SlotState::isBusy)) {
            return true;
        }
        if (!launcher.canRejoin()) {
            return false;
        }
        PeerPlan.best(states, reserve).flatMap(slots::of).ifPresent(launcher::rejoin);
        return states.stream().anyMatch(SlotState::acceptsNewPeer)
                || retireRemovedPeer(slots, states, origin, launcher.clock());
    }

    /**
     * Moves aside the directory of a removed peer, so that a new peer can use its disk. {@link PeerManager} normally does
     * this, but needs a running local peer. If the removal is not known to be committed, the directory stays in place and
     * the peer is restarted later, because an election may need its vote.
     *
     * @return false if no disk has a removed peer
     */
    private static boolean retireRemovedPeer(
            PeerSlots slots, List<SlotState> states, Optional<Origin> origin, Clock clock) {
        boolean hasRemovedPeer = false;
        for (SlotState state : states) {
            Optional<PeerSlot> slot = slots.of(state);
            Optional<FoundPeer> found = state.idle().filter(peer -> isIntact(peer, origin));
            if (slot.isEmpty() || found.isEmpty() || state.disk().isEmpty()) {
                continue;
            }
            Optional<RemovedPeerException> removal = slot.get().removalOf(found.get());
            if (removal.filter(RemovedPeerException::isCommitted).isPresent()) {
                // No local peer is running, so the directory must be kept. See PeerPlan.isRedundant.
                slot.get().changeIfIdle(found.get(), () -> RetiredDirectories.keep(state.directory(), clock.instant()));
                return true;
            }
            hasRemovedPeer |= removal.isPresent();
        }
        return hasRemovedPeer;
    }

    static boolean isIntact(FoundPeer found, Optional<Origin> origin) {
        return found.id().isPresent() && found.damage().isEmpty() && Ownership.of(found, origin) == Ownership.OWN;
    }
}
