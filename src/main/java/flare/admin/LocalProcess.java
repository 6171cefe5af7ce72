package flare.admin;

import flare.admin.json.AbortedUploads;
import flare.admin.json.BucketQuota;
import flare.admin.json.DiskComparison;
import flare.admin.json.FsckResult;
import flare.admin.json.LifecycleStatus;
import flare.admin.json.LocatedObject;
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
import flare.metadata.Command;
import flare.metadata.Command.WorkerAction;
import flare.metadata.Query;
import flare.metadata.RaftChange;
import flare.model.BucketName;
import flare.model.Fault;
import flare.model.FlareException;
import flare.model.NodeId;
import flare.model.NodeState;
import flare.model.Quota;
import flare.object.service.ObjectLocator;
import flare.telemetry.BuildInfo;
import java.net.URI;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * A process that can tell of itself, and of nothing of the cluster: one that keeps chunks only, or an API process that has
 * still to find the others.
 */
public final class LocalProcess implements AdminOperations {

    /** It knows no leader and can't write, and alarms on that must find it so. */
    private static final Status.Raft NO_PEER_YET = new Status.Raft("", null, 0, false, 0, 0, false, 0, null);

    private final Supplier<CompletionStage<List<String>>> obstacles;
    private final Supplier<FlareException> refusal;
    private final Status.@Nullable Raft raft;

    private LocalProcess(
            Supplier<CompletionStage<List<String>>> obstacles,
            Supplier<FlareException> refusal,
            Status.@Nullable Raft raft) {
        this.raft = raft;
        this.obstacles = obstacles;
        this.refusal = refusal;
    }

    /** @param obstacles why a data node of this process can't serve, a sentence each */
    public static LocalProcess ofChunks(Supplier<CompletionStage<List<String>>> obstacles) {
        return new LocalProcess(
                obstacles,
                () -> new FlareException(Fault.INVALID_REQUEST, "this process keeps chunks only: ask an API process"),
                null);
    }

    /** @param step what the start waits for, as it is now: the end of "this process is starting: it …" */
    public static LocalProcess starting(Supplier<String> step) {
        Supplier<String> sentence = () -> "this process is starting: it " + step.get();
        return new LocalProcess(
                () -> CompletableFuture.completedStage(List.of(sentence.get())),
                () -> new FlareException(Fault.UNAVAILABLE, sentence.get()),
                NO_PEER_YET);
    }

    @Override
    public CompletionStage<List<String>> obstacles() {
        return obstacles.get();
    }

    @Override
    public CompletionStage<Status> status() {
        return obstacles().thenApply(found -> {
            String problem = found.isEmpty() ? null : String.join("; ", found);
            return new Status(
                    BuildInfo.version(),
                    null,
                    raft,
                    List.of(),
                    null,
                    null,
                    null,
                    List.of(),
                    null,
                    problem,
                    found,
                    List.of());
        });
    }

    @Override
    public CompletionStage<ReclaimResult> reclaim() {
        return refused();
    }

    @Override
    public CompletionStage<RebalanceStatus> rebalance() {
        return refused();
    }

    @Override
    public CompletionStage<RebalanceStatus> setRebalance(boolean wanted) {
        return refused();
    }

    @Override
    public CompletionStage<NodeStatus> addNode(URI url, String zone, double weight) {
        return refused();
    }

    @Override
    public CompletionStage<NodeStatus> placeNode(NodeId node, Optional<String> zone, Optional<Double> weight) {
        return refused();
    }

    @Override
    public CompletionStage<NodeStatus> moveNode(NodeId node, NodeState state, boolean forced) {
        return refused();
    }

    @Override
    public CompletionStage<UploadList> uploads(UploadFilter filter) {
        return refused();
    }

    @Override
    public CompletionStage<AbortedUploads> abortUploads(UploadFilter filter) {
        return refused();
    }

    @Override
    public CompletionStage<List<RaftPeerStatus>> raftPeers() {
        return refused();
    }

    @Override
    public CompletionStage<List<RaftPeerStatus>> changeRaft(RaftChange change) {
        return refused();
    }

    @Override
    public CompletionStage<LocatedObject> locate(ObjectLocator.Question question) {
        return refused();
    }

    @Override
    public CompletionStage<Status.Cluster> settings() {
        return refused();
    }

    @Override
    public CompletionStage<Status.Cluster> changeSettings(Command.SetClusterSettings change) {
        return refused();
    }

    @Override
    public CompletionStage<BucketQuota> setQuota(BucketName bucket, Quota quota) {
        return refused();
    }

    @Override
    public CompletionStage<Status.Cluster> raiseFeatureLevel(int level) {
        return refused();
    }

    @Override
    public CompletionStage<TimeReset> resetTime() {
        return refused();
    }

    @Override
    public CompletionStage<RepairStatus> repairing() {
        return refused();
    }

    @Override
    public CompletionStage<RepairStatus> pauseRepair() {
        return refused();
    }

    @Override
    public CompletionStage<RepairStatus> resumeRepair(boolean orphans) {
        return refused();
    }

    @Override
    public CompletionStage<ScrubStatus> scrubbing() {
        return refused();
    }

    @Override
    public CompletionStage<ScrubStatus> orderScrubbing(WorkerAction order) {
        return refused();
    }

    @Override
    public CompletionStage<LifecycleStatus> lifecycle() {
        return refused();
    }

    @Override
    public CompletionStage<LifecycleStatus> pauseLifecycle(boolean paused) {
        return refused();
    }

    @Override
    public CompletionStage<Query.BucketSpacePage> bucketSpace(Query.ListBucketSpace buckets) {
        return refused();
    }

    @Override
    public CompletionStage<SpaceStatus> space(Query.ListBucketSpace buckets) {
        return refused();
    }

    @Override
    public CompletionStage<BackupSource> exportMetadata() {
        return refused();
    }

    @Override
    public CompletionStage<FsckResult> fsck() {
        return refused();
    }

    @Override
    public CompletionStage<Iterator<DiskComparison>> compareDisks(boolean repair) {
        return refused();
    }

    @Override
    public UserAdministration users() {
        throw refusal.get();
    }

    @Override
    public BucketDocuments buckets() {
        throw refusal.get();
    }

    @Override
    public KeyAdministration keys() {
        throw refusal.get();
    }

    private <T> CompletionStage<T> refused() {
        return CompletableFuture.failedStage(refusal.get());
    }
}
