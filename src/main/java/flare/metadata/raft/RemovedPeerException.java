package flare.metadata.raft;

/** Signals that a local peer is no longer a member of the Raft group. Nothing is wrong with its disk. */
public final class RemovedPeerException extends Exception {

    public RemovedPeerException(String peer) {
        super("Peer " + peer + " was removed from the Raft group");
    }
}
