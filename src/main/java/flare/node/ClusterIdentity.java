package flare.node;

import flare.StartFailedException;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicReference;

/** The id of this process's cluster, learned from its data directories or from the metadata. */
final class ClusterIdentity {

    private final AtomicReference<UUID> id = new AtomicReference<>();

    /** Records the cluster id. Throws {@link StartFailedException} if a different one is already known. */
    void learn(UUID cluster) {
        if (!id.compareAndSet(null, cluster) && !cluster.equals(id.get())) {
            throw new StartFailedException("The data directories of this process belong to different clusters: "
                    + id.get() + " and " + cluster + ". Check flare.data-dir and flare.data.dirs.");
        }
    }

    Optional<UUID> known() {
        return Optional.ofNullable(id.get());
    }

    /**
     * Returns the cluster id. Throws {@link IllegalStateException} if the id is not known yet. This cannot happen in a
     * request to another node, because a process learns the cluster id before it learns about any node.
     */
    UUID get() {
        UUID known = id.get();
        if (known == null) {
            throw new IllegalStateException("This process does not belong to a cluster yet");
        }
        return known;
    }
}
