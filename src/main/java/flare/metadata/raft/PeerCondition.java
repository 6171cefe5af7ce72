package flare.metadata.raft;

/**
 * The properties by which a process chooses among its local peers.
 *
 * @param leads true if the peer considers itself the leader of {@code term}
 * @param follows true if the peer has recently heard from a leader
 * @param stalled true if the peer's disk makes no progress
 */
public record PeerCondition(boolean leads, boolean follows, boolean stalled, long term, long appliedIndex) {}
