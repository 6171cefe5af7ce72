package flare.admin.http;

import flare.metadata.ClusterSettings;
import flare.metadata.ClusterState;
import flare.metadata.Command;
import flare.metadata.FeatureLevel;
import flare.metadata.FsckReport;
import flare.metadata.HistoryQuery;
import flare.metadata.Metadata;
import flare.metadata.Query;
import flare.metadata.RaftChange;
import flare.metadata.RaftPeerView;
import flare.metadata.RaftPeers;
import flare.metadata.RaftStatus;
import flare.metadata.Session;
import flare.metadata.WorkerCursor;
import flare.model.BlobId;
import flare.model.BucketName;
import flare.model.ChunkId;
import flare.model.Fault;
import flare.model.FlareException;
import flare.model.NodeId;
import flare.model.NodeInfo;
import flare.model.NodeState;
import flare.model.Quota;
import flare.model.layout.CodingPolicy;
import flare.model.prefix.PrefixRule;
import flare.model.prefix.PrefixUsage;
import java.net.URI;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Fake metadata of a cluster with three copies on three nodes. A test can make it fail or hang. */
final class FixedMetadata implements Metadata {

    private static final ClusterState CLUSTER =
            new ClusterState(new UUID(0, 7), 1, 2, new ClusterSettings(3, 1 << 23, "round-robin"));

    /** The process id of the only live session, which belongs to this process. */
    static final String PROCESS = Command.OpenSession.processOf("api-1").toString();

    boolean leaderless;
    boolean hanging;
    boolean sessionLive = true;
    Optional<String> shortage = Optional.empty();
    boolean counted = true;
    /** True if deletion is suspended, as it is after a restore. */
    boolean restored;

    ClusterState cluster = CLUSTER;
    int nodes = 3;
    Query.StripeCounts stripes = Query.StripeCounts.NONE;
    Set<String> voters = Set.of("api-1", "api-2", "api-3");
    final List<Command<?>> submitted = new ArrayList<>();
    final List<RaftChange> raftChanges = new ArrayList<>();
    /** The states of the nodes that are not active. */
    final Map<NodeId, NodeState> states = new HashMap<>();

    final Map<String, WorkerCursor> cursors = new HashMap<>();

    @Override
    public Optional<String> shortage() {
        return shortage;
    }

    @Override
    @SuppressWarnings("unchecked") // the result type matches the command
    public <R> CompletionStage<R> submit(Command<R> command, Duration limit) {
        if (command instanceof Command.SetClusterSettings set && set.copies().isPresent()) {
            ClusterSettings current = cluster.settings();
            try {
                current.coding()
                        .requireEnoughCopies(
                                current.wantedCopies(), set.copies().get());
            } catch (FlareException e) {
                return CompletableFuture.failedStage(e);
            }
        }
        submitted.add(command);
        if (command instanceof Command.SetNodeState set && set.state() == NodeState.REMOVED) {
            return CompletableFuture.failedStage(
                    new FlareException(Fault.CONFLICT, "node " + set.node() + " still holds 12 copies"));
        }
        if (command instanceof Command.SetNodeState set) {
            states.put(set.node(), set.state());
        }
        if (command instanceof Command.SetCoding set) {
            setCoding(cluster.settings().wantedCopies(), set.policy());
            return (CompletionStage<R>) CompletableFuture.completedStage(cluster);
        }
        if (command instanceof Command.SetClusterSettings) {
            return (CompletionStage<R>) CompletableFuture.completedStage(CLUSTER);
        }
        return (CompletionStage<R>) CompletableFuture.completedStage(new Command.Done());
    }

    void setCoding(int copies, CodingPolicy policy) {
        cluster = new ClusterState(
                CLUSTER.clusterId(),
                FeatureLevel.ERASURE_CODING,
                2,
                new ClusterSettings(copies, 1 << 23, "round-robin", policy));
    }

    @Override
    public CompletionStage<FsckReport> fsck() {
        return CompletableFuture.completedStage(new FsckReport(2, 7, 70, 1, List.of("a problem")));
    }

    @Override
    public RaftPeers peers() {
        return new RaftPeers() {
            @Override
            public CompletionStage<List<RaftPeerView>> list() {
                return CompletableFuture.completedStage(
                        List.of(new RaftPeerView("api-1", "127.0.0.1:8010", "leader", true, 3, 9, 9, 0)));
            }

            @Override
            public CompletionStage<Void> change(RaftChange change) {
                raftChanges.add(change);
                return change instanceof RaftChange.Remove
                        ? CompletableFuture.failedStage(
                                new FlareException(Fault.CONFLICT, "nobody would be left to vote"))
                        : CompletableFuture.completedStage(null);
            }
        };
    }

    @Override
    @SuppressWarnings("unchecked") // the result type matches the query
    public <R> CompletionStage<R> read(Query<R> query) {
        if (hanging) {
            return new CompletableFuture<>();
        }
        if (leaderless) {
            return CompletableFuture.failedStage(new FlareException(Fault.UNAVAILABLE, "no leader is known"));
        }
        return (CompletionStage<R>) CompletableFuture.completedStage(execute(query));
    }

    private Object execute(Query<?> query) {
        if (query instanceof Query.GetCluster) {
            return Optional.of(cluster);
        }
        if (query instanceof Query.GetSettingEtag) {
            return Optional.empty();
        }
        if (query instanceof Query.ListNodes) {
            return IntStream.rangeClosed(1, nodes).mapToObj(this::usage).toList();
        }
        if (query instanceof Query.ListSessions) {
            return new Query.Sessions(
                    List.of(new Query.SessionInfo(17, PROCESS, Optional.empty(), 2, 4, 90, Instant.EPOCH)), 90);
        }
        if (query instanceof Query.GetCounts) {
            return new Query.Counts(1_000, 900, 1_800, 3, 5, 7, 11);
        }
        if (query instanceof Query.GetStripeCounts) {
            return stripes;
        }
        if (query instanceof HistoryQuery.ListHistories) {
            return new HistoryQuery.HistoryPage(List.of(), Optional.empty());
        }
        if (query instanceof Query.ListRepairs) {
            return List.of();
        }
        if (query instanceof Query.GetWorker get) {
            return new Query.WorkerState(cursors.getOrDefault(get.worker(), WorkerCursor.NONE), 0, restored);
        }
        if (query instanceof Query.GetSpace) {
            return new Query.Space(
                    counted, 5_000, 600, 70, 4_000, 30, 20, List.of(new Query.FreedSpace(new NodeId(1), 3, 90)));
        }
        if (query instanceof Query.ListFreed list) {
            ChunkId chunk = new ChunkId(new BlobId(1, 2), 0);
            return List.of(
                    new Command.FreedCopy(list.node(), chunk, 89), new Command.FreedCopy(list.node(), chunk, 90));
        }
        if (query instanceof Query.ListPrefixUsage) {
            List<PrefixUsage.Counter> counters = List.of(new PrefixUsage.Counter("logs/", 1, 20, 1, 3, 400));
            return List.of(new PrefixUsage(
                    new BucketName("a-bucket"), new PrefixRule("logs/", Quota.NONE), counted, counters, 0));
        }
        if (query instanceof Query.ListBucketSpace list) {
            List<Query.BucketSpace> page = Stream.of("a-bucket", "b-bucket", "c-bucket")
                    .filter(name -> name.compareTo(list.after()) > 0)
                    .map(name -> new Query.BucketSpace(new BucketName(name), "", 7, 4_000, 2, 600, 1, 70, Quota.NONE))
                    .limit(list.limit())
                    .toList();
            String last = page.getLast().name().value();
            return new Query.BucketSpacePage(
                    counted, page, last.equals("c-bucket") ? Optional.empty() : Optional.of(last));
        }
        throw new IllegalArgumentException("not asked for by the admin port: " + query);
    }

    private Query.NodeUsage usage(int id) {
        NodeInfo node = new NodeInfo(
                new NodeId(id),
                new UUID(1, id),
                URI.create("http://127.0.0.1:" + (9000 + id)),
                "",
                1.0,
                1,
                states.getOrDefault(new NodeId(id), NodeState.ACTIVE));
        return new Query.NodeUsage(node, 100L * id, 4_096L * id, 0, false);
    }

    @Override
    public Session session() {
        throw new UnsupportedOperationException("the admin port takes no part in sessions");
    }

    @Override
    public RaftStatus status() {
        return new RaftStatus("api-1", Optional.of("api-1"), 3, OptionalLong.of(3), 95, 96, sessionLive, voters, -1);
    }
}
