package flare.admin;

import flare.admin.json.AbortedUploads;
import flare.admin.json.BucketQuota;
import flare.admin.json.CertificateStatus;
import flare.admin.json.DiskComparison;
import flare.admin.json.FsckResult;
import flare.admin.json.LifecycleStatus;
import flare.admin.json.LocatedObject;
import flare.admin.json.NodeHealth;
import flare.admin.json.NodeStatus;
import flare.admin.json.RaftPeerStatus;
import flare.admin.json.RebalanceStatus;
import flare.admin.json.ReclaimResult;
import flare.admin.json.RepairStatus;
import flare.admin.json.ScrubStatus;
import flare.admin.json.SpaceStatus;
import flare.admin.json.Status;
import flare.admin.json.TimeReset;
import flare.admin.json.UploadFilter;
import flare.admin.json.UploadList;
import flare.backup.BackupSource;
import flare.metadata.ClusterSettings;
import flare.metadata.ClusterState;
import flare.metadata.Command;
import flare.metadata.CommitLimit;
import flare.metadata.FeatureLevel;
import flare.metadata.Metadata;
import flare.metadata.Query;
import flare.metadata.RaftChange;
import flare.metadata.RaftPeerView;
import flare.metadata.RaftStatus;
import flare.model.BucketName;
import flare.model.Fault;
import flare.model.FlareException;
import flare.model.NodeId;
import flare.model.NodeState;
import flare.model.Quota;
import flare.object.Quorum;
import flare.object.service.ObjectLocator;
import flare.telemetry.BuildInfo;
import java.net.URI;
import java.time.Clock;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/** An API process: reads the cluster through the metadata, and its data nodes' health from its own probes. */
public final class ApiProcess implements AdminOperations {

    private static final String NOT_INITIALISED = "the cluster is not initialised yet";

    private final Metadata metadata;
    private final int writeQuorum;
    private final Duration readLimit;
    private final Supplier<List<NodeHealth>> health;
    private final BackgroundWork work;
    private final Supplier<Optional<CertificateStatus>> certificate;
    private final ClusterNodes dataNodes;
    private final OpenUploads openUploads;
    private final UserAdministration users;
    private final BucketDocuments buckets;
    private final KeyAdministration keys;
    private final Function<ObjectLocator.Question, CompletionStage<ObjectLocator.Page>> locator;
    private volatile Supplier<List<String>> localObstacles = List::of;

    /**
     * @param writeQuorum the setting; 0 for a majority of the wanted copies
     * @param readLimit how long health and status wait for the metadata before they say that it does not answer
     * @param health all nodes that this process probes, as they are now
     * @param certificate of the object port, as it is now
     * @param locator where the bytes of objects are
     */
    public ApiProcess(
            Metadata metadata,
            int writeQuorum,
            Duration readLimit,
            Supplier<List<NodeHealth>> health,
            BackgroundWork work,
            Supplier<Optional<CertificateStatus>> certificate,
            UserAdministration users,
            BucketDocuments buckets,
            KeyAdministration keys,
            Function<ObjectLocator.Question, CompletionStage<ObjectLocator.Page>> locator) {
        this.metadata = metadata;
        this.writeQuorum = writeQuorum;
        this.readLimit = readLimit;
        this.health = health;
        this.work = work;
        this.certificate = certificate;
        this.users = users;
        this.buckets = buckets;
        this.keys = keys;
        this.locator = locator;
        this.dataNodes = new ClusterNodes(metadata, this::read, health, writeQuorum);
        this.openUploads = new OpenUploads(metadata, Clock.systemUTC());
    }

    /** Adds the reasons why this process's own data nodes are not ready to its readiness and status. */
    public void alsoReport(Supplier<List<String>> obstacles) {
        localObstacles = obstacles;
    }

    @Override
    public CompletionStage<List<String>> obstacles() {
        return read(new Query.GetCluster())
                .handle((cluster, failure) ->
                        obstacles(failure == null ? obstacle(cluster) : Optional.of(unreadable(failure))));
    }

    /** @param first what the metadata or the data nodes have against it */
    private List<String> obstacles(Optional<String> first) {
        List<String> obstacles = new ArrayList<>(first.stream().toList());
        metadata.lostFiles().ifPresent(obstacles::add);
        if (!metadata.status().sessionLive()) {
            obstacles.add("this process has no live session with the metadata, so it can't write");
        }
        obstacles.addAll(localObstacles.get());
        return List.copyOf(obstacles);
    }

    private Optional<String> obstacle(Optional<ClusterState> cluster) {
        return cluster.isEmpty()
                ? Optional.of(NOT_INITIALISED)
                : tooFewNodes(cluster.get().settings());
    }

    private Optional<String> tooFewNodes(ClusterSettings settings) {
        int needed = Quorum.of(settings.wantedCopies(), writeQuorum);
        List<NodeHealth> nodes = health.get();
        long usable = nodes.stream().filter(NodeHealth::usable).count();
        if (usable >= needed) {
            return Optional.empty();
        }
        String others = nodes.stream()
                .filter(node -> !node.usable())
                .map(node -> "; node " + node.node() + ": " + node.reason())
                .collect(Collectors.joining());
        return Optional.of("a write needs " + needed + " usable data nodes and there are " + usable + others);
    }

    @Override
    public CompletionStage<Status> status() {
        CompletableFuture<Optional<ClusterState>> cluster = read(new Query.GetCluster());
        CompletableFuture<List<NodeStatus>> nodes = dataNodes.list();
        CompletableFuture<Query.Sessions> sessions = read(new Query.ListSessions());
        CompletableFuture<Query.Counts> counts = read(new Query.GetCounts());
        CompletableFuture<Query.Space> space = read(new Query.GetSpace());
        return CompletableFuture.allOf(cluster, nodes, sessions, counts, space)
                .handle((done, failure) -> failure == null
                        ? status(cluster.join(), nodes.join(), sessions.join(), counts.join(), space.join())
                        : unread(unreadable(failure)));
    }

    private Status status(
            Optional<ClusterState> cluster,
            List<NodeStatus> nodes,
            Query.Sessions sessions,
            Query.Counts counts,
            Query.Space space) {
        int copies = cluster.map(state -> state.settings().wantedCopies()).orElse(1);
        return new Status(
                BuildInfo.version(),
                cluster.map(ApiProcess::cluster).orElse(null),
                raft(metadata.status(), sessions.live()),
                nodes,
                sessions(sessions),
                new Status.Counts(
                        counts.objects(),
                        counts.blobs(),
                        counts.chunks(),
                        counts.deadBlobs(),
                        counts.freed(),
                        counts.pending(),
                        counts.repairs() + copiesOnLost(nodes)),
                SpaceSums.of(space, nodes, copies),
                work.workers(),
                certificate.get().orElse(null),
                cluster.isPresent() ? null : NOT_INITIALISED,
                obstacles(obstacle(cluster)),
                Warnings.of(metadata, cluster, nodes, keys));
    }

    /** Their chunks come to the repair queue only as healing gets to them. */
    private static long copiesOnLost(List<NodeStatus> nodes) {
        return nodes.stream()
                .filter(node -> node.state().equals("lost"))
                .mapToLong(NodeStatus::copies)
                .sum();
    }

    private Status unread(String problem) {
        return new Status(
                BuildInfo.version(),
                null,
                raft(metadata.status(), List.of()),
                List.of(),
                null,
                null,
                null,
                work.workers(),
                certificate.get().orElse(null),
                problem,
                obstacles(Optional.of(problem)),
                List.of());
    }

    @Override
    public CompletionStage<ReclaimResult> reclaim() {
        return work.reclaimNow();
    }

    @Override
    public CompletionStage<RebalanceStatus> rebalance() {
        return work.rebalance();
    }

    @Override
    public CompletionStage<RebalanceStatus> setRebalance(boolean wanted) {
        return work.setRebalance(wanted);
    }

    @Override
    public CompletionStage<UploadList> uploads(UploadFilter filter) {
        return openUploads.list(filter);
    }

    @Override
    public CompletionStage<AbortedUploads> abortUploads(UploadFilter filter) {
        return openUploads.abort(filter);
    }

    @Override
    public KeyAdministration keys() {
        return keys;
    }

    @Override
    public UserAdministration users() {
        return users;
    }

    @Override
    public BucketDocuments buckets() {
        return buckets;
    }

    @Override
    public CompletionStage<NodeStatus> moveNode(NodeId node, NodeState state, boolean forced) {
        return dataNodes.move(node, state, forced);
    }

    @Override
    public CompletionStage<NodeStatus> addNode(URI url, String zone, double weight) {
        return work.addNode(url, zone, weight).thenCompose(dataNodes::find);
    }

    @Override
    public CompletionStage<NodeStatus> placeNode(NodeId node, Optional<String> zone, Optional<Double> weight) {
        return CommitLimit.submitAdmin(metadata, new Command.PlaceNode(node, zone, weight))
                .thenCompose(done -> dataNodes.find(node));
    }

    @Override
    public CompletionStage<List<RaftPeerStatus>> raftPeers() {
        return metadata.peers()
                .list()
                .thenApply(peers -> peers.stream().map(ApiProcess::peer).toList());
    }

    @Override
    public CompletionStage<List<RaftPeerStatus>> changeRaft(RaftChange change) {
        return metadata.peers().change(change).thenCompose(done -> raftPeers());
    }

    @Override
    public CompletionStage<LocatedObject> locate(ObjectLocator.Question question) {
        Map<NodeId, String> unread = health.get().stream()
                .filter(node -> !node.readable())
                .collect(Collectors.toMap(NodeHealth::node, NodeHealth::reason));
        return locator.apply(question).thenApply(page -> Locations.of(question.bucket(), page, unread));
    }

    @Override
    public CompletionStage<Status.Cluster> settings() {
        return read(new Query.GetCluster())
                .thenApply(cluster -> cluster.map(ApiProcess::cluster)
                        .orElseThrow(() -> new FlareException(Fault.UNAVAILABLE, "there is no cluster yet")));
    }

    @Override
    public CompletionStage<Status.Cluster> changeSettings(Command.SetClusterSettings change) {
        return CommitLimit.submitAdmin(metadata, change).thenApply(ApiProcess::cluster);
    }

    @Override
    public CompletionStage<BucketQuota> setQuota(BucketName bucket, Quota quota) {
        return read(new Query.FindBucket(bucket))
                .thenCompose(id -> CommitLimit.submitAdmin(
                        metadata,
                        new Command.SetQuota(
                                id.orElseThrow(() -> new FlareException(
                                        Fault.NO_SUCH_BUCKET, "there is no bucket '" + bucket + "'")),
                                quota)))
                .thenApply(done -> BucketQuota.of(bucket.value(), quota));
    }

    @Override
    public CompletionStage<Status.Cluster> raiseFeatureLevel(int level) {
        return read(new Query.ListSessions()).thenCompose(sessions -> {
            List<String> missing =
                    FeatureLevel.votersWithout(level, metadata.status().voters(), sessions.live());
            if (!missing.isEmpty()) {
                throw new FlareException(
                        Fault.CONFLICT,
                        "these voters do not run, or do not support feature level " + level + ": "
                                + String.join(", ", missing) + ". Start them in a version that does, or remove them");
            }
            return settings().thenCompose(cluster -> raise(cluster.featureLevel(), level));
        });
    }

    /** One step after the other, as the log takes them; a level that is no step up is the log's to refuse. */
    private CompletionStage<Status.Cluster> raise(int from, int to) {
        int next = Math.min(from + 1, to);
        return CommitLimit.submitAdmin(metadata, new Command.RaiseFeatureLevel(next))
                .thenCompose(done -> next < to ? raise(next, to) : settings());
    }

    @Override
    public CompletionStage<TimeReset> resetTime() {
        return new MetadataTime(metadata, this::read, Clock.systemUTC()).reset();
    }

    @Override
    public CompletionStage<RepairStatus> repairing() {
        return work.repairing();
    }

    @Override
    public CompletionStage<RepairStatus> pauseRepair() {
        return work.pauseRepair();
    }

    @Override
    public CompletionStage<RepairStatus> resumeRepair(boolean orphans) {
        return work.resumeRepair(orphans);
    }

    @Override
    public CompletionStage<ScrubStatus> scrubbing() {
        return work.scrubbing();
    }

    @Override
    public CompletionStage<ScrubStatus> orderScrubbing(Command.WorkerAction order) {
        return work.orderScrubbing(order);
    }

    @Override
    public CompletionStage<LifecycleStatus> lifecycle() {
        return work.lifecycle();
    }

    @Override
    public CompletionStage<LifecycleStatus> pauseLifecycle(boolean paused) {
        return work.pauseLifecycle(paused);
    }

    @Override
    public CompletionStage<Query.BucketSpacePage> bucketSpace(Query.ListBucketSpace buckets) {
        return read(buckets);
    }

    @Override
    public CompletionStage<SpaceStatus> space(Query.ListBucketSpace buckets) {
        return new SpaceReport(this::read, dataNodes.list()).of(buckets);
    }

    @Override
    public CompletionStage<BackupSource> exportMetadata() {
        return metadata.export();
    }

    @Override
    public CompletionStage<FsckResult> fsck() {
        return metadata.fsck()
                .thenApply(report -> new FsckResult(report.index(), report.rows(), report.problems(), report.first()));
    }

    @Override
    public CompletionStage<Iterator<DiskComparison>> compareDisks(boolean repair) {
        return CompletableFuture.completedStage(work.compareDisks(repair));
    }

    private static Status.Cluster cluster(ClusterState cluster) {
        return new Status.Cluster(
                cluster.clusterId().toString(),
                cluster.epoch(),
                cluster.featureLevel(),
                cluster.settings().wantedCopies(),
                cluster.settings().chunkBytes(),
                cluster.settings().placementStrategy());
    }

    private static Status.Raft raft(RaftStatus status, List<Query.SessionInfo> live) {
        Optional<String> leader =
                status.leader().map(peer -> Command.OpenSession.processOf(peer).toString());
        return new Status.Raft(
                status.peer(),
                status.leader().orElse(null),
                status.term(),
                status.leadingTerm().isPresent(),
                status.appliedIndex(),
                status.committedIndex(),
                status.sessionLive(),
                status.voters().size(),
                live.stream()
                        .filter(session ->
                                leader.filter(session.process()::equals).isPresent())
                        .flatMap(session -> session.url().stream())
                        .map(URI::toString)
                        .reduce((older, newer) -> newer)
                        .orElse(null));
    }

    private static Status.Sessions sessions(Query.Sessions sessions) {
        return new Status.Sessions(
                sessions.live().stream()
                        .map(session -> new Status.Session(
                                session.id(),
                                session.process(),
                                session.writeMark(),
                                session.readMark(),
                                session.lastRenewed().toString(),
                                session.url().map(URI::toString).orElse(null)))
                        .toList(),
                sessions.live().isEmpty() ? null : sessions.lowestReadMark());
    }

    /** A copy of the stage is limited: the question itself goes on and must not be completed from here. */
    private <R> CompletableFuture<R> read(Query<R> query) {
        return metadata.read(query)
                .toCompletableFuture()
                .copy()
                .orTimeout(readLimit.toMillis(), TimeUnit.MILLISECONDS)
                .exceptionallyCompose(failure -> CompletableFuture.failedStage(
                        failure instanceof TimeoutException
                                ? new FlareException(
                                        Fault.UNAVAILABLE, "it gave no answer within " + readLimit.toMillis() + " ms")
                                : failure));
    }

    private static String unreadable(Throwable failure) {
        Throwable cause = FlareException.unwrap(failure);
        return "the metadata can't be read: "
                + (cause instanceof FlareException ? String.valueOf(cause.getMessage()) : cause.toString());
    }

    private static RaftPeerStatus peer(RaftPeerView view) {
        return new RaftPeerStatus(
                view.id(),
                view.address(),
                view.role(),
                view.voter(),
                view.term(),
                view.committedIndex(),
                view.appliedIndex(),
                view.lag());
    }
}
