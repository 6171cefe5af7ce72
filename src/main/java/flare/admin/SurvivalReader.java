package flare.admin;

import flare.admin.json.NodeStatus;
import flare.metadata.ClusterState;
import flare.metadata.Query;
import flare.metadata.RaftPeerView;
import flare.metadata.WorkerCursor;
import flare.model.Machine;
import java.net.URI;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;

/** Collects the inputs of {@link Survival} from the metadata and the Raft group, without scanning the chunks. */
final class SurvivalReader {

    /** The number of entries at the front of the repair queue that are searched for the weakest replicated chunk. */
    static final int QUEUE_SAMPLE_SIZE = 32;

    /** A status request waits only this long for the voters, because a peer that hangs delays their list for seconds. */
    private static final Duration VOTERS_WAIT = Duration.ofSeconds(1);

    /** The maximum age of an earlier list of voters that may be used instead. */
    private static final Duration VOTERS_MAX_AGE = Duration.ofSeconds(10);

    private record VoterList(List<Survival.Voter> voters, long nanoTime) {}

    private final MetadataReader reader;
    private CompletableFuture<List<Survival.Voter>> voterRequest = CompletableFuture.completedFuture(List.of());
    private volatile VoterList lastVoters = new VoterList(List.of(), System.nanoTime());

    SurvivalReader(MetadataReader reader) {
        this.reader = reader;
    }

    CompletableFuture<Survival> read(
            CompletableFuture<Optional<ClusterState>> cluster,
            CompletableFuture<List<NodeStatus>> nodes,
            CompletableFuture<Query.StripeCounts> stripes) {
        CompletableFuture<List<Survival.Voter>> voters = voters();
        // The order matters. A scan that has finished for the settings that were read before has also filled the queue.
        CompletableFuture<Integer> copies =
                cluster.thenCompose(state -> reader.read(new Query.GetWorker(WorkerCursor.POLICY))
                        .thenCompose(scan -> reader.read(new Query.ListRepairs(Optional.empty(), QUEUE_SAMPLE_SIZE))
                                .thenApply(queue -> fewestCopies(
                                        state.map(known -> known.settings().wantedCopies())
                                                .orElse(1),
                                        scan,
                                        queue))));
        return CompletableFuture.allOf(nodes, stripes, voters, copies)
                .thenApply(done ->
                        survival(recordedTolerance(copies.join(), stripes.join()), nodes.join(), voters.join()));
    }

    static Survival survival(int recordedTolerance, List<NodeStatus> nodes, List<Survival.Voter> voters) {
        List<NodeStatus> withData =
                nodes.stream().filter(node -> node.copies() > 0).toList();
        return new Survival(recordedTolerance, holders(withData), holders(nodes), voters);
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
                : Math.min(fewest, Math.max(1, queue.get(queue.size() - 1).rank()));
    }

    private static List<Survival.Holder> holders(List<NodeStatus> nodes) {
        return nodes.stream()
                .map(node -> new Survival.Holder(
                        node.id(),
                        Machine.of(URI.create(node.url())),
                        Objects.requireNonNullElse(node.volume(), ""),
                        node.readable()))
                .toList();
    }

    /** Returns the voters, or an empty list if their state is unknown. Concurrent calls share one request. */
    private synchronized CompletableFuture<List<Survival.Voter>> voters() {
        if (reader.metadata().status().voters().size() == 1) {
            return CompletableFuture.completedFuture(List.of(new Survival.Voter(new Machine(""), true)));
        }
        if (voterRequest.isDone()) {
            voterRequest =
                    reader.metadata().peers().list().thenApply(this::remember).toCompletableFuture();
        }
        VoterList last = lastVoters;
        boolean recent = System.nanoTime() - last.nanoTime() < VOTERS_MAX_AGE.toNanos();
        return voterRequest
                .exceptionally(unknown -> List.of())
                .completeOnTimeout(recent ? last.voters() : List.of(), VOTERS_WAIT.toMillis(), TimeUnit.MILLISECONDS);
    }

    private List<Survival.Voter> remember(List<RaftPeerView> peers) {
        List<Survival.Voter> voters = peers.stream()
                .filter(RaftPeerView::voter)
                .map(peer -> new Survival.Voter(Machine.ofAddress(peer.address()), peer.isReachable()))
                .toList();
        lastVoters = new VoterList(voters, System.nanoTime());
        return voters;
    }
}
