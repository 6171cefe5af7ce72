package flare.metadata.raft;

/** Signals that a local peer is no longer a member of the Raft group. Nothing is wrong with its disk. */
public final class RemovedPeerException extends Exception {

    private final String peer;
    private final boolean committed;

    public RemovedPeerException(String peer, boolean committed) {
        super("Peer " + peer + " was removed from the Raft group");
        this.peer = peer;
        this.committed = committed;
    }

    public String peer() {
        return peer;
    }

    /** Returns true if the removal is known to be committed. Until then, an election may need the peer. */
    public boolean isCommitted() {
        return committed;
    }
}
