package flare.metadata.recovery;

import flare.metadata.PeerIds;
import flare.metadata.files.FoundPeer;
import flare.metadata.files.PeerRecord.Origin;
import flare.metadata.files.RestoredGroup;
import java.io.IOException;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.UUID;

/** The relation of a used metadata directory to the Raft log that this process serves. */
public enum Ownership {
    OWN,
    /** The directory belongs to this cluster, but the metadata has since been restored or recovered. */
    OUTDATED,
    /** The directory belongs to another cluster. It is never used or changed. */
    FOREIGN;

    private static final Comparator<Origin> RESTORE_ORDER = Comparator.comparingLong(
                    (Origin origin) -> RestoredGroup.restoredMillis(origin.group()))
            .thenComparingInt(Origin::epoch);

    /** @param origin empty if no directory has recorded its origin yet */
    public static Ownership of(FoundPeer found, Optional<Origin> origin) {
        if (origin.isEmpty()) {
            return found.origin().isEmpty() ? OWN : FOREIGN;
        }
        if (found.origin().isEmpty()) {
            // This cluster's first peer records its origin before any local peer is added. A directory without an
            // origin therefore belongs to this cluster only if it holds one of those later peers.
            return found.id().filter(id -> !PeerIds.isLocal(id)).isPresent() ? FOREIGN : OWN;
        }
        Origin recorded = found.origin().get();
        if (recorded.equals(origin.get())) {
            return OWN;
        }
        return recorded.cluster().equals(origin.get().cluster()) && RESTORE_ORDER.compare(recorded, origin.get()) < 0
                ? OUTDATED
                : FOREIGN;
    }

    /**
     * Chooses the Raft log to serve: the latest restore of the known cluster.
     *
     * @throws IOException if the directories belong to several clusters, and nothing shows which one is meant
     */
    public static Optional<Origin> choose(List<FoundPeer> found, Optional<UUID> known) throws IOException {
        List<FoundPeer> marked = found.stream()
                .filter(peer -> peer.origin()
                        .filter(origin -> known.isEmpty() || known.get().equals(origin.cluster()))
                        .isPresent())
                .toList();
        List<Origin> origins =
                marked.stream().flatMap(peer -> peer.origin().stream()).toList();
        List<FoundPeer> unmarked = found.stream()
                .filter(peer -> peer.origin().isEmpty()
                        && peer.id().filter(id -> !PeerIds.isLocal(id)).isPresent())
                .toList();
        Optional<Origin> latest = origins.stream().max(RESTORE_ORDER);
        if (marked.stream().anyMatch(peer -> of(peer, latest) == FOREIGN)) {
            throw ambiguous(marked);
        }
        if (origins.isEmpty() && unmarked.size() > 1) {
            throw ambiguous(unmarked);
        }
        return latest;
    }

    private static IOException ambiguous(List<FoundPeer> found) {
        return new IOException(
                "The directories " + found.stream().map(FoundPeer::directory).toList()
                        + " hold the metadata of different servers or restores. Move away those that do not belong to this server.");
    }
}
