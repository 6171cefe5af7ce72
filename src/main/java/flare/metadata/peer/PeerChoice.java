package flare.metadata.peer;

import flare.metadata.raft.PeerCondition;
import java.util.Comparator;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;

/** Chooses the local peer that serves this process. Does no I/O. */
final class PeerChoice {

    /** A follower that lags behind another local peer by more entries than this is still catching up. */
    static final long MAX_LAG = 1_000;

    private PeerChoice() {}

    /**
     * Prefers the leader of the highest term, and then a follower that keeps up with a leader. Keeps the current peer
     * unless another is better in that sense or has a faster disk, because a change aborts the calls in flight.
     */
    static <P> Optional<P> of(Map<P, PeerCondition> peers, P current, Predicate<P> hasFastDisk) {
        long applied = peers.values().stream()
                .mapToLong(PeerCondition::appliedIndex)
                .max()
                .orElse(0);
        long term = peers.values().stream()
                .filter(PeerCondition::follows)
                .mapToLong(PeerCondition::term)
                .max()
                .orElse(0);
        return peers.entrySet().stream()
                .max(Comparator.comparingInt((Map.Entry<P, PeerCondition> peer) -> rank(peer.getValue(), term, applied))
                        .thenComparing(peer -> hasFastDisk.test(peer.getKey()))
                        .thenComparing(peer -> peer.getKey().equals(current))
                        .thenComparingLong(peer -> peer.getValue().appliedIndex()))
                .map(Map.Entry::getKey);
    }

    private static int rank(PeerCondition peer, long term, long applied) {
        if (peer.leads() && peer.term() >= term) {
            return 3;
        }
        if (peer.stalled() || peer.appliedIndex() + MAX_LAG < applied) {
            return 0;
        }
        return peer.follows() && peer.term() >= term ? 2 : 1;
    }
}
