package flare.admin.doctor;

import flare.model.layout.Machine;
import java.net.URI;
import java.util.List;
import java.util.Optional;

/**
 * Detects a cluster in which a disk failure would destroy the metadata, although the chunks would survive. The chunks
 * are useless without the metadata.
 */
public final class SingleVoterRisk {

    private static final String ADD_PROCESSES =
            "Start two more API processes with flare.raft.join = true, then run 'flare raft add NAME NAME' "
                    + "(docs/manual-configuration.md, Metadata peers), or run the server on three or more disks (docs/growing.md)";

    private static final String ADD_DISKS =
            "With three or more healthy disks, Flare adds voters by itself (docs/disks.md)";

    /**
     * The warning for a server with {@code flare.disks}. Its remedy differs, because such a server adds voters by
     * itself.
     */
    public static final String LOCAL_PEER_WARNING =
            "the metadata has a single voter: if its disk fails, the server stops until you recover the metadata. "
                    + ADD_DISKS;

    private SingleVoterRisk() {}

    /**
     * Describes how to get more voters.
     *
     * @param listedDisks true if this process has {@code flare.disks}
     */
    public static String remedy(boolean listedDisks) {
        return listedDisks ? ADD_DISKS : ADD_PROCESSES;
    }

    /**
     * Describes the risk of having only one Raft voter. Returns empty if there are several voters, or if the cluster
     * runs on one machine and stores only one copy of each chunk.
     *
     * @param voters the number of voters, or 0 if unknown
     * @param coded true if the cluster uses erasure coding
     * @param nodes the addresses of the data nodes
     */
    public static Optional<String> risk(int voters, int wantedCopies, boolean coded, List<URI> nodes) {
        if (voters != 1) {
            return Optional.empty();
        }
        List<URI> remote =
                nodes.stream().filter(node -> !Machine.of(node).isLoopback()).toList();
        String prefix = "the metadata has a single voter, although ";
        if (coded) {
            return Optional.of(
                    "the metadata has a single voter, and erasure coding does not protect it: if the voter's disk fails, all objects are lost");
        }
        if (wantedCopies > 1) {
            return Optional.of(prefix + wantedCopies
                    + " copies of each chunk are kept: if the voter's disk fails, all objects are lost");
        }
        return remote.isEmpty()
                ? Optional.empty()
                : Optional.of(prefix + "data nodes are on other machines ("
                        + remote.get(0).getHost() + "): if the voter's disk fails, all objects are lost");
    }
}
