package flare.metadata.raft;

import flare.metadata.files.MetaDirectory;
import java.io.IOException;
import java.nio.file.Path;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;

/** Reports, at most once, a fatal failure of the local peer, after which the peer must stop. */
final class PeerFailure {

    private final String peer;
    private final Path directory;
    private final boolean replaceable;
    private final Consumer<Throwable> onFailure;
    private final AtomicBoolean reported = new AtomicBoolean();
    private volatile boolean happened;

    /** @param replaceable true if the process replaces a failed peer by itself, so the operator needs no remedy */
    PeerFailure(String peer, Path directory, boolean replaceable, Consumer<Throwable> onFailure) {
        this.replaceable = replaceable;
        this.peer = peer;
        this.directory = directory;
        this.onFailure = onFailure;
    }

    boolean happened() {
        return happened;
    }

    boolean isReplaceable() {
        return replaceable;
    }

    void removed(boolean committed) {
        if (replaceable) {
            report(new RemovedPeerException(peer, committed));
            return;
        }
        report(new IllegalStateException("Peer " + peer
                + " was removed from the Raft group, so this process is stopping. If it has data nodes, "
                + "restart it with flare.roles = [data]. To rejoin under a new id, delete the contents of " + directory
                + " and start the process " + MetaDirectory.JOIN_SETTINGS));
    }

    void broken() {
        if (replaceable) {
            report(new IOException("Ratis stopped the peer; see the earlier log messages for the cause"));
            return;
        }
        report(new IllegalStateException("Raft peer " + peer
                + " stopped unexpectedly; see the earlier log messages for the cause. Restart this process. "
                + "Do not change " + directory + ", because the peer is still a member."));
    }

    void lostFiles(String cause, boolean stateOnly) {
        if (replaceable) {
            report(new IOException(cause));
            return;
        }
        report(new IllegalStateException(
                "Peer " + peer + " is stopping because its metadata directory is incomplete: " + cause
                        + (stateOnly
                                ? ". Restart the peer to rebuild its state from the snapshot and log."
                                : ". Move the original files back and restart the peer. If they are gone, empty "
                                        + directory + ". " + MetaDirectory.replaceInstructions(peer))));
    }

    void report(Throwable cause) {
        if (reported.compareAndSet(false, true)) {
            happened = true;
            onFailure.accept(cause);
        }
    }
}
