package flare.metadata.raft;

/** Signals that a local peer is no longer a member of the Raft group. Nothing is wrong with its disk. */
public final class RemovedPeerException extends Exception {

    private final String peer;
    private final boolean committed;

    /** @param committed false if the group may still need the peer to complete the removal, or may undo it */
    public RemovedPeerException(String peer, boolean committed) {
        super("Peer " + peer + " was removed from the Raft group");
        this.peer = peer;
        this.committed = committed;
    }

    public String peer() {
        return peer;
    }

    public boolean isCommitted() {
        return committed;
    }
}
