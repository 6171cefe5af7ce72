package flare.metadata;

/**
 * A member of the Raft group. The term and both indexes are -1 if the member is unreachable.
 *
 * @param role {@code leader}, {@code follower}, {@code candidate}, {@code listener} or {@code unreachable}
 * @param voter true if the member counts toward the majority
 * @param term the term of the member's last log entry
 * @param lag the number of committed entries that the member has not applied, or -1 if unknown
 */
public record RaftPeerView(
        String id,
        String address,
        String role,
        boolean voter,
        long term,
        long committedIndex,
        long appliedIndex,
        long lag) {

    public static final String UNREACHABLE = "unreachable";
    public static final String LEADER = "leader";

    /** Returns the host part of the address, which identifies the member's machine. */
    public String host() {
        return address.substring(0, Math.max(0, address.lastIndexOf(':')));
    }

    public RaftPeerView withUnknownLag() {
        return new RaftPeerView(id, address, role, voter, term, committedIndex, appliedIndex, -1);
    }

    public boolean isReachable() {
        return !role.equals(UNREACHABLE);
    }

    public boolean isLeader() {
        return role.equals(LEADER);
    }
}
