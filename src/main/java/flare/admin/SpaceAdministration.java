package flare.admin;

import flare.admin.json.BucketQuota;
import flare.admin.json.NodeStatus;
import flare.admin.json.PrefixSpace;
import flare.admin.json.SpaceStatus;
import flare.metadata.ClusterState;
import flare.metadata.Command;
import flare.metadata.Command.FreedCopy;
import flare.metadata.CommitLimit;
import flare.metadata.FeatureLevel;
import flare.metadata.Query;
import flare.metadata.WorkerCursor;
import flare.model.BucketId;
import flare.model.BucketName;
import flare.model.ByteSize;
import flare.model.Fault;
import flare.model.FlareException;
import flare.model.NodeId;
import flare.model.Quota;
import flare.model.layout.Coding;
import flare.model.prefix.PrefixRule;
import flare.model.prefix.PrefixUsage;
import flare.model.setting.SettingCondition;
import flare.model.text.Plurals;
import flare.util.Stages;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Sets bucket quotas and prefixes, and reports space usage together with the reasons why space has not been reclaimed yet. */
public final class SpaceAdministration {

    /** The number of freed copies to sample on each node when diagnosing why their deletion is delayed. */
    private static final int FREED_SAMPLE_SIZE = 1_000;

    private static final int BUCKET_PAGE_SIZE = 1_000;

    /** The number of folders of declared prefixes in the report on all buckets. */
    private static final int REPORTED_FOLDERS = 100;

    private final MetadataReader metadata;
    private final ClusterNodes dataNodes;

    SpaceAdministration(MetadataReader metadata, ClusterNodes dataNodes) {
        this.metadata = metadata;
        this.dataNodes = dataNodes;
    }

    /** Sets a bucket's quota, or fails with NO_SUCH_BUCKET. */
    public CompletionStage<BucketQuota> setQuota(BucketName bucket, Quota quota) {
        return setQuota(bucket, quota, Optional.empty());
    }

    public CompletionStage<BucketQuota> setQuota(BucketName bucket, Quota quota, Optional<SettingCondition> condition) {
        return find(bucket)
                .thenCompose(id -> CommitLimit.submitAdmin(
                        metadata.metadata(), Command.Conditional.of(condition, new Command.SetQuota(id, quota))))
                .thenApply(done -> BucketQuota.of(bucket.value(), quota));
    }

    /** Returns a bucket's quota, or fails with NO_SUCH_BUCKET. */
    public CompletionStage<Quota> quota(BucketName bucket) {
        return usage(bucket)
                .thenApply(found ->
                        new Quota(Optional.ofNullable(found.maxBytes()), Optional.ofNullable(found.maxObjects())));
    }

    /** Returns a bucket's usage and quota, or fails with NO_SUCH_BUCKET. */
    public CompletionStage<SpaceStatus.BucketSpace> usage(BucketName bucket) {
        return allBuckets()
                .thenApply(all -> all.stream()
                        .filter(found -> found.name().equals(bucket.value()))
                        .findAny()
                        .orElseThrow(() -> noSuchBucket(bucket)));
    }

    /** Replaces a bucket's declared prefixes, or fails with NO_SUCH_BUCKET. */
    public CompletionStage<PrefixSpace.All> setPrefixes(
            BucketName bucket, List<PrefixRule> rules, Optional<SettingCondition> condition) {
        return find(bucket)
                .thenCompose(id -> CommitLimit.submitAdmin(
                        metadata.metadata(), Command.Conditional.of(condition, new Command.SetPrefixes(id, rules))))
                .thenCompose(done -> prefixes(bucket, REPORTED_FOLDERS));
    }

    /** Returns the usage of a bucket's declared prefixes, or fails with NO_SUCH_BUCKET. */
    public CompletionStage<PrefixSpace.All> prefixes(BucketName bucket, int folders) {
        return find(bucket)
                .thenCompose(id -> prefixes(List.of(bucket), folders))
                .thenApply(PrefixSpace.All::new);
    }

    private CompletableFuture<List<PrefixSpace>> prefixes(List<BucketName> buckets, int folders) {
        // Below the level there are none, and the query may reach a peer that does not know it.
        return metadata.read(new Query.GetCluster())
                .thenCompose(cluster -> cluster.map(ClusterState::featureLevel).orElse(0) < FeatureLevel.PREFIXES
                        ? CompletableFuture.completedFuture(List.<PrefixUsage>of())
                        : metadata.read(new Query.ListPrefixUsage(buckets, folders)))
                .thenApply(all -> all.stream().map(PrefixSpace::of).toList());
    }

    private CompletionStage<BucketId> find(BucketName bucket) {
        return metadata.read(new Query.FindBucket(bucket)).thenApply(id -> id.orElseThrow(() -> noSuchBucket(bucket)));
    }

    private static FlareException noSuchBucket(BucketName bucket) {
        return new FlareException(Fault.NO_SUCH_BUCKET, "Bucket '" + bucket + "' does not exist");
    }

    public CompletionStage<List<SpaceStatus.BucketSpace>> allBuckets() {
        return bucketsAfter("", new ArrayList<>());
    }

    private CompletionStage<List<SpaceStatus.BucketSpace>> bucketsAfter(
            String after, List<SpaceStatus.BucketSpace> found) {
        return metadata.read(new Query.ListBucketSpace(after, BUCKET_PAGE_SIZE)).thenCompose(page -> {
            page.buckets().forEach(bucket -> found.add(bucket(bucket)));
            return page.next().isEmpty()
                    ? CompletableFuture.completedFuture(found)
                    : bucketsAfter(page.next().get(), found);
        });
    }

    /** @param redundancy the number of parity shards or additional copies that new data gets */
    public record Disks(List<NodeStatus> nodes, int redundancy) {}

    /** Returns the data nodes that have not been removed. */
    public CompletionStage<Disks> disks() {
        return dataNodes
                .list()
                .thenCombine(
                        metadata.read(new Query.GetCluster()),
                        (nodes, cluster) -> new Disks(
                                nodes.stream()
                                        .filter(node -> !node.wasRemoved())
                                        .toList(),
                                cluster.map(ClusterState::settings)
                                        .map(settings -> settings.coding()
                                                .scheme()
                                                .map(Coding::parity)
                                                .orElse(settings.wantedCopies() - 1))
                                        .orElse(0)));
    }

    public CompletionStage<SpaceStatus> report(Query.ListBucketSpace list) {
        CompletableFuture<List<NodeStatus>> nodes = dataNodes.list();
        CompletableFuture<Query.BucketSpacePage> buckets = metadata.read(list);
        CompletableFuture<Optional<ClusterState>> cluster = metadata.read(new Query.GetCluster());
        CompletableFuture<Query.Space> space = metadata.read(new Query.GetSpace());
        CompletableFuture<Boolean> restored =
                metadata.read(new Query.GetWorker(WorkerCursor.RECLAIM)).thenApply(Query.WorkerState::paused);
        CompletableFuture<List<String>> waiting =
                restored.thenCompose(kept -> space.thenCompose(all -> pendingReasons(all, kept, nodes)));
        CompletableFuture<HistoryUsage> history = HistoryUsage.read(metadata);
        CompletableFuture<Long> log = metadata.metadata().peers().logBytes().toCompletableFuture();
        CompletableFuture<List<PrefixSpace>> prefixes =
                buckets.thenCompose(page -> prefixes(page.names(), REPORTED_FOLDERS));
        return CompletableFuture.allOf(prefixes, cluster, nodes, waiting, history, log)
                .thenApply(done -> new SpaceStatus(
                        SpaceSums.of(space.join(), nodes.join(), cluster.join(), dataNodes.writeQuorum()),
                        log.join(),
                        history.join().totals(),
                        nodes(nodes.join(), space.join()),
                        buckets.join().buckets().stream()
                                .map(SpaceAdministration::bucket)
                                .toList(),
                        prefixes.join(),
                        buckets.join().next().orElse(null),
                        Stream.concat(history.join().pendingReasons().stream(), waiting.join().stream())
                                .toList()));
    }

    private static List<SpaceStatus.NodeSpace> nodes(List<NodeStatus> nodes, Query.Space space) {
        Map<Integer, Query.FreedSpace> freed = space.freed().stream()
                .collect(Collectors.toMap(one -> one.node().value(), one -> one));
        return nodes.stream()
                .filter(node -> !node.wasRemoved())
                .map(node -> {
                    Query.FreedSpace of =
                            freed.getOrDefault(node.id(), new Query.FreedSpace(new NodeId(node.id()), 0, 0));
                    return new SpaceStatus.NodeSpace(
                            node.id(),
                            node.bytes(),
                            of.copies(),
                            of.bytes(),
                            node.trashBytes(),
                            node.freeBytes(),
                            node.totalBytes());
                })
                .toList();
    }

    /** Explains why space has not been reclaimed. {@code restored} is true if a restore has suspended deletion. */
    private CompletableFuture<List<String>> pendingReasons(
            Query.Space space, boolean restored, CompletableFuture<List<NodeStatus>> nodes) {
        CompletableFuture<Query.Sessions> sessions = metadata.read(new Query.ListSessions());
        List<CompletableFuture<String>> ofNodes = space.freed().stream()
                .map(freed -> metadata.read(new Query.ListFreed(freed.node(), Optional.empty(), FREED_SAMPLE_SIZE))
                        .thenCombine(sessions, (copies, live) -> new Freed(freed, copies, live))
                        .thenCombine(nodes, (why, all) -> nodeReason(why, all, restored)))
                .toList();
        return Stages.all(ofNodes).thenCombine(nodes, (reasons, all) -> {
            List<String> waiting = new ArrayList<>(clusterWideReasons(space, restored));
            waiting.addAll(reasons);
            all.stream()
                    .filter(node -> node.trashBytes() > 0)
                    .forEach(node -> waiting.add(format(node.trashBytes()) + " are in the trash of node " + node.id()
                            + " until flare.data.trash-ttl expires or you run 'flare reclaim'"));
            return waiting;
        });
    }

    private static String format(long bytes) {
        return new ByteSize(bytes).format();
    }

    private static List<String> clusterWideReasons(Query.Space space, boolean restored) {
        List<String> waiting = new ArrayList<>();
        if (!space.counted()) {
            waiting.add("data stored by an earlier version is still being counted: see 'space' in 'flare status'");
        }
        if (space.olderBytes() > 0) {
            waiting.add(format(space.olderBytes())
                    + " are in noncurrent object versions: delete them by version id to free the space");
        }
        if (space.heldBytes() > 0) {
            waiting.add("At least " + format(space.heldBytes()) + " are unused, but share blobs with data that"
                    + " UploadPartCopy copied: delete the objects and parts that use those blobs to free the space");
        }
        if (space.uploadBytes() > 0) {
            waiting.add(format(space.uploadBytes()) + " are in incomplete multipart uploads: see 'flare uploads list'");
        }
        if (space.deadBytes() > 0) {
            waiting.add(format(space.deadBytes()) + " (before replication) are in unreferenced blobs:"
                    + (restored ? " " + WorkerCursor.RESTORED : " their copies are being deleted"));
        }
        return waiting;
    }

    private record Freed(Query.FreedSpace freed, List<FreedCopy> sample, Query.Sessions sessions) {}

    private static String nodeReason(Freed freed, List<NodeStatus> nodes, boolean restored) {
        String prefix = Plurals.count(freed.freed.copies(), "copy") + " (" + format(freed.freed.bytes())
                + (freed.freed.copies() == 1 ? ") awaits" : ") await") + " deletion on node " + freed.freed.node()
                + ": ";
        if (restored) {
            return prefix + WorkerCursor.RESTORED;
        }
        Optional<NodeStatus> node = nodes.stream()
                .filter(status -> status.id() == freed.freed.node().value())
                .findFirst();
        Optional<Query.SessionInfo> oldest =
                freed.sessions.live().stream().min(Comparator.comparingLong(Query.SessionInfo::readMark));
        long held = freed.sample.stream()
                .filter(copy -> copy.index() >= freed.sessions.lowestReadMark())
                .count();
        if (held > 0 && oldest.isPresent()) {
            return prefix + held + " of the " + Plurals.count(freed.sample.size(), "copy")
                    + " checked may still be read by session "
                    + oldest.get().id() + " (process " + oldest.get().process()
                    + "). Its reads may use metadata as old as log entry "
                    + oldest.get().readMark();
        }
        return prefix
                + node.filter(SpaceAdministration::isUnavailable)
                        .map(status -> "the node is unavailable: " + status.reason())
                        .orElse("they are being deleted now");
    }

    /** A full or draining node still deletes copies, so it does not count as unavailable. */
    public static boolean isUnavailable(NodeStatus node) {
        return !node.usable() && !"full".equals(node.reason()) && !"draining".equals(node.reason());
    }

    private static SpaceStatus.BucketSpace bucket(Query.BucketSpace bucket) {
        return new SpaceStatus.BucketSpace(
                bucket.name().value(),
                bucket.owner(),
                bucket.objects(),
                bucket.bytes(),
                bucket.olderVersions(),
                bucket.olderBytes(),
                bucket.uploads(),
                bucket.uploadBytes(),
                bucket.quota().maxBytes().orElse(null),
                bucket.quota().maxObjects().orElse(null));
    }
}
