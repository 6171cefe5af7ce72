package flare.admin;

import flare.admin.json.NodeStatus;
import flare.metadata.ClusterState;
import flare.metadata.PeerIds;
import flare.metadata.Query;
import flare.metadata.RaftPeerView;
import flare.metadata.WorkerCursor;
import flare.model.layout.Coding;
import flare.model.layout.Machine;
import flare.model.layout.VolumeIds;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;

/** Collects the inputs of {@link Survival} from the metadata and the Raft group, without scanning the chunks. */
final class SurvivalReader {

    /** The number of entries at the front of the repair queue that are searched for the weakest replicated chunk. */
    static final int QUEUE_SAMPLE_SIZE = 32;

    /** The time that a status request waits for the peers if it can use an earlier list instead. */
    private static final Duration SHORT_WAIT = Duration.ofSeconds(1);

    /**
     * The time that a status request waits if there is no earlier list. It is longer than the timeout for a peer that
     * hangs, and shorter than the time
     * that the command line waits for the leader's status.
     */
    private static final Duration LONG_WAIT = Duration.ofMillis(2_500);

    /** The maximum age of an earlier list of peers that may be used instead. */
    private static final Duration PEERS_MAX_AGE = Duration.ofSeconds(10);

    private record PeerList(List<Survival.Peer> peers, long nanoTime) {}

    private final MetadataReader reader;
    private CompletableFuture<List<Survival.Peer>> peerRequest = CompletableFuture.completedFuture(List.of());
    private volatile PeerList lastPeers = new PeerList(List.of(), System.nanoTime());

    SurvivalReader(MetadataReader reader) {
        this.reader = reader;
    }

    CompletableFuture<Survival> read(
            CompletableFuture<Optional<ClusterState>> cluster,
            CompletableFuture<List<NodeStatus>> nodes,
            CompletableFuture<Query.StripeCounts> stripes) {
        CompletableFuture<List<Survival.Peer>> peers = peers();
        CompletableFuture<Survival.Records> records = records(cluster, stripes);
        return CompletableFuture.allOf(nodes, peers, records)
                .thenApply(done ->
                        new Survival(records.join(), nodes(nodes.join()), peers.join()).withDevices(VolumeIds::diskOf));
    }

    private CompletableFuture<Survival.Records> records(
            CompletableFuture<Optional<ClusterState>> cluster, CompletableFuture<Query.StripeCounts> stripes) {
        CompletableFuture<Query.WorkerState> zones = reader.read(new Query.GetWorker(WorkerCursor.ZONE_CHECK));
        CompletableFuture<Integer> wanted = cluster.thenApply(
                state -> state.map(known -> known.settings().wantedCopies()).orElse(1));
        // The order matters. A scan that has finished for the settings that were read before has also filled the queue.
        CompletableFuture<Integer> copies =
                wanted.thenCompose(number -> reader.read(new Query.GetWorker(WorkerCursor.POLICY))
                        .thenCompose(scan -> reader.read(new Query.ListRepairs(Optional.empty(), QUEUE_SAMPLE_SIZE))
                                .thenApply(queue -> fewestCopies(number, scan, queue))));
        return CompletableFuture.allOf(stripes, zones, copies)
                .thenApply(done -> new Survival.Records(
                        recordedTolerance(copies.join(), stripes.join()),
                        stripes.join().bytesByScheme().keySet().stream()
                                .mapToInt(Coding::parity)
                                .reduce(wanted.join() - 1, Math::min),
                        stripes.join().missingShards() > 0,
                        zones.join().cursor().confirmsZones(zones.join().started())));
    }

    static int recordedTolerance(int fewestCopies, Query.StripeCounts stripes) {
        return stripes.stripesByTolerance().entrySet().stream()
                .filter(entry -> entry.getValue() > 0)
                .mapToInt(entry -> entry.getKey())
                .reduce(fewestCopies - 1, Math::min);
    }

    /**
     * Returns a lower bound on the recorded copies of every replicated chunk. A chunk that is not in the repair queue
     * has the wanted number, but only after the scan that follows a change of that number has finished.
     */
    static int fewestCopies(int wantedCopies, Query.WorkerState scan, List<Query.RepairItem> queue) {
        if (scan.cursor().number(WorkerCursor.POLICY_COMPLETED) != scan.started()) {
            return 1;
        }
        IntStream queued = queue.stream()
                .filter(item -> item.wanted() > 0 && item.chunk().shard().isEmpty())
                .mapToInt(item -> item.chunk().nodes().size());
        int fewest = queued.reduce(wantedCopies, Math::min);
        // The queue is sorted by rank, so the entries behind a full sample have at least the rank of its last entry.
        return queue.size() < QUEUE_SAMPLE_SIZE
                ? fewest
                : Math.min(fewest, Math.max(1, queue.getLast().rank()));
    }

    static List<Survival.Node> nodes(List<NodeStatus> nodes) {
        return nodes.stream()
                .map(node -> new Survival.Node(
                        node.id(),
                        FailedDisks.machine(node),
                        node.zone(),
                        Objects.requireNonNullElse(node.volume(), ""),
                        node.copies() > 0,
                        node.readable()))
                .toList();
    }

    /** Returns the Raft peers, or an empty list if their state is unknown. Concurrent calls share one request. */
    private synchronized CompletableFuture<List<Survival.Peer>> peers() {
        Set<String> voters = reader.metadata().status().voters();
        if (voters.size() == 1 && voters.stream().noneMatch(PeerIds::isLocal)) {
            return CompletableFuture.completedFuture(List.of(new Survival.Peer(new Machine(""), "", "", true, true)));
        }
        if (peerRequest.isDone()) {
            peerRequest =
                    reader.metadata().peers().list().thenApply(this::remember).toCompletableFuture();
        }
        PeerList last = lastPeers;
        List<Survival.Peer> recent =
                System.nanoTime() - last.nanoTime() < PEERS_MAX_AGE.toNanos() ? last.peers() : List.of();
        Duration wait = recent.isEmpty() ? LONG_WAIT : SHORT_WAIT;
        return peerRequest
                .exceptionally(unknown -> List.of())
                .completeOnTimeout(recent, wait.toMillis(), TimeUnit.MILLISECONDS);
    }

    private List<Survival.Peer> remember(List<RaftPeerView> views) {
        List<Survival.Peer> peers = views.stream()
                .map(peer -> new Survival.Peer(
                        Machine.ofAddress(peer.address()),
                        peer.directory(),
                        peer.volume(),
                        peer.voter(),
                        peer.isReachable()))
                .toList();
        lastPeers = new PeerList(peers, System.nanoTime());
        return peers;
    }

    /** Returns the ids of the data nodes whose directory also holds a voter. */
    static List<Integer> nodesWithVoters(Survival survival, List<NodeStatus> nodes) {
        return nodes.stream()
                .filter(node -> node.readable()
                        && survival.voters().stream()
                                .anyMatch(voter -> voter.volume().equals(node.volume())
                                        && voter.directory().equals(node.directory() + "/meta")))
                .map(NodeStatus::id)
                .toList();
    }
}
