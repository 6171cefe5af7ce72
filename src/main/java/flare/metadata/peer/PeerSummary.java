package flare.metadata.peer;

import flare.metadata.PeerIds;
import flare.metadata.files.FoundPeer;
import flare.metadata.files.PeerRecord;
import flare.metadata.group.RaftMembers;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;

/**
 * The facts that show which server a metadata directory belongs to.
 *
 * @param cluster empty unless the peer was imported, or has run with {@code flare.disks}
 * @param configured true if the directory holds a peer that is named in the settings; false for a local peer, and if
 *     the identity is missing
 * @param imported true if the peer was imported, and no server with {@code flare.disks} has started it
 */
public record PeerSummary(Optional<UUID> cluster, boolean configured, boolean imported) {

    /** Reads the directory without locking or changing it. Returns empty if it is unused. */
    public static Optional<PeerSummary> read(Path directory) {
        return Optional.of(FoundPeer.in(directory))
                .filter(peer -> !peer.isUnused())
                .map(peer -> new PeerSummary(
                        peer.origin().map(PeerRecord.Origin::cluster),
                        peer.id().filter(id -> !PeerIds.isLocal(id)).isPresent(),
                        peer.isImported()));
    }

    /** Returns true if the directory holds the only peer of a standalone server with the default name. */
    public static boolean isStandalone(Path directory) {
        FoundPeer peer = FoundPeer.in(directory);
        return peer.damage().isEmpty()
                && peer.members().keySet().equals(Set.of(RaftMembers.ALONE))
                && ProcessName.recordedMembers(List.of(peer)).get(0).isStandalone();
    }
}
