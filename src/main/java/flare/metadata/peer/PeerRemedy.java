package flare.metadata.peer;

import flare.metadata.files.MetaDirectory;
import flare.metadata.raft.RemovedPeerException;
import flare.metadata.raft.StoppedPeerException;
import java.nio.file.Path;

/** Tells the operator what to do about a failed peer that the process has no disks to replace on. */
final class PeerRemedy {

    private PeerRemedy() {}

    static Throwable addTo(Throwable failure, String peer, Path directory) {
        if (failure instanceof RemovedPeerException) {
            return new IllegalStateException("Peer " + peer
                    + " was removed from the Raft group, so this process is stopping. If it has data nodes, "
                    + "restart it with flare.roles = [data]. To rejoin under a new id, delete the contents of "
                    + directory + " and start the process " + MetaDirectory.JOIN_SETTINGS);
        }
        if (!(failure instanceof StoppedPeerException stopped)) {
            return failure;
        }
        String incomplete =
                "Peer " + peer + " is stopping because its metadata directory is incomplete: " + failure.getMessage();
        return new IllegalStateException(
                switch (stopped.lost()) {
                    case NOTHING ->
                        "Raft peer " + peer
                                + " stopped unexpectedly; see the earlier log messages for the cause. Restart this process. "
                                + "Do not change " + directory + ", because the peer is still a member.";
                    case STATE -> incomplete + ". Restart the peer to rebuild its state from the snapshot and log.";
                    case LOG ->
                        incomplete + ". Move the original files back and restart the peer. If they are gone, empty "
                                + directory + ". " + MetaDirectory.replaceInstructions(peer);
                });
    }
}
