package flare.metadata.peer;

import flare.metadata.files.StoppedPeer;
import flare.metadata.state.ReplicatedState.Position;
import java.time.Duration;
import java.util.OptionalLong;

/**
 * Favors the most advanced local voter in the first election after a start. Directories that were put back from older
 * copies could otherwise form a majority and discard acknowledged writes. The rollback check misses such directories,
 * because local peers start together. Withholding a vote is always safe, and the time limit keeps elections possible.
 */
final class FirstElection {

    private static final Duration LIMIT = Duration.ofSeconds(10);

    private final PeerSlots slots;
    private OptionalLong beginNanos = OptionalLong.empty();

    FirstElection(PeerSlots slots) {
        this.slots = slots;
    }

    /** Returns true if a local voter has a later log than the candidate, or may turn out to have one. */
    boolean hasBetterCandidate(Position candidate) {
        return !isOverdue()
                && (slots.states().stream()
                                .anyMatch(slot -> slot.phase() == SlotState.Phase.STARTING && !slot.joining())
                        || slots.running().stream()
                                .flatMap(peer -> peer.node().lastEntryIfElectable().stream())
                                .anyMatch(last -> StoppedPeer.LOG_ORDER.compare(last, candidate) > 0));
    }

    private synchronized boolean isOverdue() {
        if (beginNanos.isEmpty()) {
            beginNanos = OptionalLong.of(System.nanoTime());
        }
        return System.nanoTime() - beginNanos.getAsLong() > LIMIT.toNanos();
    }
}
