package flare.metadata.peer;

import flare.metadata.PeerIds;
import flare.metadata.files.FoundPeer;
import flare.metadata.files.MetaDirectory;
import flare.metadata.files.StoppedPeer;
import flare.metadata.group.RaftMembers;
import flare.metadata.group.RaftMembers.Member;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/**
 * Determines the name under which this process runs its peers. A process with metadata keeps the stored name, and takes
 * only its address from the settings. This lets a standalone server grow into a cluster (decision 0085).
 */
final class ProcessName {
    private ProcessName() {}

    /** Throws if the directories belong to another machine. */
    static String of(List<FoundPeer> found, RaftMembers configured) throws IOException {
        String name = configured.own().id();
        for (FoundPeer peer : found) {
            Optional<String> stored = peer.id().map(PeerIds::processOf);
            if (stored.isPresent()) {
                if (!MetaDirectory.hasName(stored.get(), name) && !mayKeep(stored.get(), found, configured)) {
                    throw new IOException("The metadata directory " + peer.directory() + " belongs to peer "
                            + peer.id().orElseThrow() + ", but this process is peer " + name
                            + ". Start the server with its original list of peers and name. If you have just imported"
                            + " a backup, repeat the import with --replace and the server's --peers or settings.");
                }
                rejectMissingPeers(found, configured);
                return stored.get();
            }
        }
        return name;
    }

    private static boolean mayKeep(String stored, List<FoundPeer> found, RaftMembers configured) {
        if (!configured.byName()
                || !stored.equals(RaftMembers.ALONE)
                || configured.all().stream().anyMatch(seed -> seed.id().equals(stored))) {
            return false;
        }
        List<Member> members = recordedMembers(found);
        List<Member> own = members.stream()
                .filter(member -> member.process().equals(stored))
                .toList();
        boolean hasGrown = own.stream()
                .anyMatch(member -> member.host().equals(configured.own().host()));
        boolean isStandalone = !own.isEmpty()
                && members.stream().allMatch(Member::isStandalone)
                && found.stream().noneMatch(ProcessName::isNewImport);
        // An unlisted machine would never be found by the listed ones, which would create a second cluster.
        return hasGrown || (isStandalone && !configured.joins());
    }

    /** A server without disks leaves no mark in an imported peer, but has its data nodes next to it. */
    private static boolean isNewImport(FoundPeer peer) {
        Path node = peer.directory().resolveSibling("data-1");
        return peer.isImported() && (!Files.exists(node) || Files.exists(node.resolveSibling("data-1.removed")));
    }

    /** The first machine of a grown store has the default name, so its old command line passes the check of the name. */
    private static void rejectMissingPeers(List<FoundPeer> found, RaftMembers configured) throws IOException {
        List<String> machines = recordedMembers(found).stream()
                .filter(member -> member.process().equals(member.host()))
                .map(Member::host)
                .distinct()
                .sorted()
                .toList();
        if (configured.own().isStandalone() && configured.all().size() == 1 && !machines.isEmpty()) {
            throw new IOException("This store has grown into a cluster with " + String.join(", ", machines)
                    + ". Start it with --peers.");
        }
    }

    /** Returns true if a standalone store starts with a list of peers, and has not recorded its new address yet. */
    static boolean isGrowing(List<FoundPeer> found, RaftMembers configured) throws IOException {
        List<Member> members = recordedMembers(found);
        if (!configured.byName() || members.isEmpty() || !members.stream().allMatch(Member::isStandalone)) {
            return false;
        }
        // Read the logs too, because Ratis rewrites the recorded members while it replays old entries.
        for (FoundPeer peer : found) {
            if (peer.damage().isEmpty()
                    && StoppedPeer.read(peer.directory())
                            .flatMap(StoppedPeer::address)
                            .filter(address ->
                                    address.startsWith(configured.own().host() + ":"))
                            .isPresent()) {
                return false;
            }
        }
        return true;
    }

    static List<Member> recordedMembers(List<FoundPeer> found) {
        return found.stream()
                .flatMap(peer -> peer.members().entrySet().stream())
                .map(member -> Member.at(member.getKey(), member.getValue()))
                .toList();
    }
}
