package flare.admin.doctor;

import flare.metadata.ClusterState;
import flare.metadata.Metadata;
import flare.metadata.PeerIds;
import flare.metadata.Query;
import flare.metadata.RaftPeerView;
import flare.metadata.RaftStatus;
import flare.model.NodeInfo;
import flare.model.NodeState;
import flare.model.layout.Machine;
import flare.model.text.Plurals;
import java.net.URI;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** Checks that there are enough voters, that all peers respond and keep up, and that this peer's votes are durable. */
public final class RaftCheck implements Check {

    private static final String NAME = "metadata";

    /** A peer is reported if it lags by more than this many log entries, which is one or two seconds of heavy load. */
    private static final long MAX_LAG = 50_000;

    private final Metadata metadata;
    private final boolean foundsAlone;
    private final boolean listedDisks;
    private final boolean namedPeers;

    /**
     * @param foundsAlone whether this process would bootstrap a new Raft group if its directory were empty
     * @param listedDisks true if this process has {@code flare.disks}
     * @param namedPeers true if this process has {@code flare.peers}
     */
    public RaftCheck(Metadata metadata, boolean foundsAlone, boolean listedDisks, boolean namedPeers) {
        this.metadata = metadata;
        this.foundsAlone = foundsAlone;
        this.listedDisks = listedDisks;
        this.namedPeers = namedPeers;
    }

    @Override
    public String name() {
        return NAME;
    }

    @Override
    public CompletionStage<List<Finding>> run() {
        return metadata.peers().list().thenCompose(peers -> {
            if (metadata.status().leader().isEmpty() && lacksMajority(peers)) {
                return CompletableFuture.completedStage(List.of(noMajority(peers)));
            }
            List<Finding> findings = new ArrayList<>();
            findings.add(leader(metadata.status()));
            peers.forEach(peer -> findings.add(peer(peer, metadata.status().peer(), peers)));
            if (foundsAlone && votingProcesses(peers) > 1) {
                findings.add(noOtherPeerConfigured(metadata.status()));
            }
            return metadata.read(new Query.GetCluster())
                    .thenCombine(metadata.read(new Query.ListNodes()), (cluster, nodes) -> {
                        findings.add(voters(peers, cluster, nodes));
                        return List.copyOf(findings);
                    })
                    .exceptionally(failure -> {
                        findings.add(voters(peers, Optional.empty(), List.of()));
                        return List.copyOf(findings);
                    });
        });
    }

    private static boolean lacksMajority(List<RaftPeerView> peers) {
        List<RaftPeerView> voters = peers.stream().filter(RaftPeerView::voter).toList();
        return !voters.isEmpty()
                && 2 * voters.stream().filter(RaftPeerView::isReachable).count() <= voters.size();
    }

    /** Replaces all other findings, because their remedies change the group's members, which needs a majority. */
    private Finding noMajority(List<RaftPeerView> peers) {
        List<String> missing = peers.stream()
                .filter(peer -> peer.voter() && !peer.isReachable())
                .map(peer -> peer.id() + " at " + peer.address())
                .toList();
        return Finding.fail(
                NAME,
                "leader",
                "there is no leader, because the voters have no majority. No response from "
                        + String.join(", ", missing),
                "Bring back the disks of these voters, start their processes, or repair the network. If they are permanently gone, "
                        + (listedDisks
                                ? "stop the server and run 'flare metadata recover' (docs/recovery.md)"
                                : "recover the metadata (docs/recovery.md)"));
    }

    private static boolean hasLocalPeers(String process, List<RaftPeerView> peers) {
        return peers.stream()
                .anyMatch(peer -> PeerIds.isLocal(peer.id()) && peer.process().equals(process));
    }

    private static long votingProcesses(List<RaftPeerView> peers) {
        return peers.stream()
                .filter(RaftPeerView::voter)
                .map(RaftPeerView::process)
                .distinct()
                .count();
    }

    private static Finding leader(RaftStatus status) {
        return status.leader()
                .map(leader -> Finding.ok(NAME, "leader", leader + ", term " + status.term()))
                .orElseGet(() -> Finding.fail(
                        NAME,
                        "leader",
                        status.peer() + " has no known leader",
                        "A majority of the voters must be running and able to reach each other. Check with "
                                + "'flare raft status'"));
    }

    private Finding peer(RaftPeerView peer, String ownId, List<RaftPeerView> peers) {
        String subject = "peer " + peer.id() + " at " + peer.address();
        boolean automatic = hasLocalPeers(peer.process(), peers);
        if (!peer.isReachable() && !automatic && peer.id().equals(ownId)) {
            return Finding.warn(
                    NAME,
                    subject,
                    "this process is running, but did not respond in time at its own Raft address",
                    "Check the machine's load and run the doctor again. If this persists, check that the "
                            + "address belongs to this machine and that no firewall blocks it");
        }
        if (!peer.isReachable()) {
            // Removing a peer needs a majority. The leader may already have lost it without noticing yet.
            String advice = restartAdvice(peer, automatic)
                    + (lacksMajority(peers) ? "" : ". " + removalAdvice(peer, automatic));
            return peer.voter()
                    ? Finding.fail(NAME, subject, "does not respond", advice)
                    : Finding.warn(NAME, subject, "does not respond (not a voter)", advice);
        }
        String value = peer.role() + (peer.lag() < 0 ? "" : ", " + Plurals.count(peer.lag(), "entry") + " behind");
        return peer.lag() > MAX_LAG
                ? Finding.warn(
                        NAME,
                        subject,
                        value,
                        "The peer has just started, or its disk or network is slow. Run the doctor again later")
                : Finding.ok(NAME, subject, value);
    }

    private String restartAdvice(RaftPeerView peer, boolean automatic) {
        if (automatic) {
            return "If its disk has failed, the process " + peer.process()
                    + " replaces the peer by itself. If that process is stopped, start it";
        }
        return namedPeers
                ? "Start the machine or check the network. If it has lost its disks, reinstall it under the same name"
                : "Start the peer or check the network";
    }

    private String removalAdvice(RaftPeerView peer, boolean automatic) {
        if (namedPeers) {
            return "If the machine is permanently gone, replace it or run 'flare machine retire " + peer.process()
                    + "' (docs/cluster.md)";
        }
        return automatic
                ? "If its machine is permanently gone, run 'flare raft remove " + peer.process() + "'"
                : "If it is permanently gone, run 'flare raft " + (peer.voter() ? "add NEW --replace " : "remove ")
                        + peer.id() + "'";
    }

    private Finding voters(List<RaftPeerView> peers, Optional<ClusterState> cluster, List<Query.NodeUsage> nodes) {
        int voters = (int) peers.stream().filter(RaftPeerView::voter).count();
        int copies = cluster.map(state -> state.settings().wantedCopies()).orElse(1);
        List<URI> urls = nodes.stream()
                .map(Query.NodeUsage::node)
                .filter(node -> node.state() != NodeState.REMOVED)
                .map(NodeInfo::url)
                .toList();
        boolean coded =
                cluster.flatMap(state -> state.settings().coding().scheme()).isPresent();
        Optional<String> risk = SingleVoterRisk.risk(voters, copies, coded, urls);
        boolean automatic = peers.stream().anyMatch(peer -> PeerIds.isLocal(peer.id()));
        if (automatic && voters < 3) {
            return Finding.warn(
                    NAME,
                    "voters",
                    "the metadata has fewer than three voters: if a voter's disk fails, the server stops until you run 'flare metadata recover'",
                    "Replace failed disks, or add disks to flare.disks until there are three");
        }
        if (automatic
                && votingProcesses(peers) == 1
                && urls.stream().map(Machine::of).distinct().count() > 1) {
            return Finding.warn(
                    NAME,
                    "voters",
                    "all " + voters
                            + " voters are on one machine, although data nodes are on several: if that machine is lost, all objects are lost",
                    "Run API processes with flare.disks on three machines (docs/cluster.md)");
        }
        if (risk.isPresent()) {
            return Finding.warn(NAME, "voters", risk.get(), SingleVoterRisk.remedy(listedDisks));
        }
        return voters > 0 && voters % 2 == 0
                ? Finding.warn(
                        NAME,
                        "voters",
                        voters + " voters tolerate no more failures than " + (voters - 1) + " would",
                        automatic
                                ? "The servers correct this by themselves once all peers respond and have caught up"
                                : "Add another voter with 'flare raft add'")
                : Finding.ok(NAME, "voters", Integer.toString(voters));
    }

    private static Finding noOtherPeerConfigured(RaftStatus status) {
        return Finding.warn(
                NAME,
                "settings of " + status.peer(),
                "flare.raft.peers lists no other peer. If the meta/ directory were lost, this process would"
                        + " start without waiting for the other peers and would vote with an empty log",
                "Before the next start, list all voters in flare.raft.peers as id@host:port, and set "
                        + "flare.raft.peer and the cluster secret");
    }
}
