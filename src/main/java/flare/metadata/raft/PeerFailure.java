package flare.metadata.raft;

import flare.metadata.files.MetaDirectory;
import java.nio.file.Path;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;

/** Why this process's peer takes no more part: told once, and the process must stop. */
final class PeerFailure {

    private final String peer;
    private final Path directory;
    private final Consumer<Throwable> onFailure;
    private final AtomicBoolean told = new AtomicBoolean();
    private volatile boolean happened;

    PeerFailure(String peer, Path directory, Consumer<Throwable> onFailure) {
        this.peer = peer;
        this.directory = directory;
        this.onFailure = onFailure;
    }

    boolean happened() {
        return happened;
    }

    void removed() {
        tell(new IllegalStateException("peer " + peer
                + " is no member of the metadata log any more: it was removed, and this process ends with all"
                + " its roles. If it has data nodes, they go on once it is started with flare.roles = [data]."
                + " To have it join under a new id, empty " + directory + " and start it " + MetaDirectory.JOINING));
    }

    void broken() {
        tell(new IllegalStateException("the metadata log of peer " + peer
                + " stopped by itself; what is logged before says why. Restart this process; leave " + directory
                + " as it is: it is a member still"));
    }

    void lostFiles(String cause, boolean stateOnly) {
        tell(new IllegalStateException("Peer " + peer + " stops because its metadata directory is incomplete: " + cause
                + (stateOnly
                        ? ". Start it again: it rebuilds the state from its snapshot and log."
                        : ". Move the original files back and start it again. If they are gone, empty " + directory
                                + ". " + MetaDirectory.comeBack(peer))));
    }

    void tell(Throwable cause) {
        if (told.compareAndSet(false, true)) {
            happened = true;
            onFailure.accept(cause);
        }
    }
}
