package flare.admin.http;

import flare.admin.json.BackupStatus;
import flare.admin.json.NodeStatus;
import flare.admin.json.RebuildStatus;
import flare.admin.json.RecodeStatus;
import flare.admin.json.SpaceTotals;
import flare.admin.json.Status;
import flare.admin.json.StripeStatus;
import flare.admin.json.Survives;
import flare.admin.json.history.HistoryTotals;
import flare.metadata.Query;
import flare.telemetry.Metrics;
import io.micrometer.core.instrument.MultiGauge;
import io.micrometer.core.instrument.Tags;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.ToDoubleFunction;
import org.jspecify.annotations.Nullable;

/**
 * Cluster-wide gauges, updated before each scrape. A value that could not be read is NaN, so that graphs show a gap
 * instead of a stale value.
 */
final class ClusterMetrics {

    final PrefixMetrics prefixes;

    private final Metrics metrics;
    private final MultiGauge nodeCopies;
    private final MultiGauge nodeBytes;
    private final MultiGauge nodeFree;
    private final MultiGauge nodeUsable;
    private final MultiGauge nodeTrash;
    private final MultiGauge classFree;
    private final MultiGauge classTotal;
    private final MultiGauge bucketBytes;
    private final MultiGauge bucketObjects;
    private volatile @Nullable Status latest;
    private volatile double bucketsTruncated;

    ClusterMetrics(Metrics metrics) {
        this.metrics = metrics;
        prefixes = new PrefixMetrics(this::rows);
        nodeCopies = rows("flare.node.copies", "Copies recorded on the data node");
        nodeBytes = rows("flare.node.stored.bytes", "Bytes of the copies recorded on the data node");
        nodeFree = rows("flare.node.free.bytes", "Free bytes of the data node's disk");
        nodeUsable = rows("flare.node.usable", "1 if the data node can accept new copies");
        nodeTrash = rows("flare.node.trash.bytes", "Bytes of deleted copies in the data node's trash");
        classFree = rows("flare.class.usable.free.bytes", "Bytes that users can still store in the disk class");
        classTotal = rows("flare.class.usable.total.bytes", "Total usable capacity of the disk class in bytes");
        raft("flare.raft.term", "Current Raft term", raft -> (double) raft.term());
        raft("flare.raft.applied.index", "Last log index applied", raft -> (double) raft.appliedIndex());
        raft("flare.raft.committed.index", "Last log index known to be committed", raft ->
                (double) raft.committedIndex());
        raft("flare.raft.leading", "1 if this process is the Raft leader", raft -> raft.leading() ? 1 : 0);
        raft("flare.raft.voters", "Voters in the Raft group", raft -> (double) raft.voters());
        raft("flare.raft.leader.known", "1 if a leader is known", raft -> raft.leader() == null ? 0 : 1);
        raft(
                "flare.session.live",
                "1 if this process has a live session and can write",
                raft -> raft.sessionLive() ? 1 : 0);
        counts("flare.objects", "Objects", Status.Counts::objects);
        counts("flare.blobs", "Blobs", Status.Counts::blobs);
        counts("flare.chunks", "Chunks", Status.Counts::chunks);
        counts("flare.reclaim.dead.blobs", "Unreferenced blobs that still have copies", Status.Counts::deadBlobs);
        counts("flare.reclaim.freed.copies", "Copies waiting for deletion", Status.Counts::freed);
        counts("flare.repair.pending.copies", "Copies being created", Status.Counts::pending);
        counts(
                "flare.repair.queue",
                "Number of chunks with too few or too many copies, plus the number of copies on lost nodes",
                Status.Counts::repairs);
        space();
        history();
        protection();
        recode();
        rebuild();
        backup();
        bucketBytes = rows("flare.bucket.bytes", "Bytes in the bucket, including noncurrent versions and open uploads");
        bucketObjects = rows("flare.bucket.objects", "Objects in the bucket");
        metrics.gauge(
                "flare.bucket.metrics.truncated",
                "1 if there are more buckets than flare.admin.bucket-metrics",
                () -> bucketsTruncated);
        gauge(
                "flare.sessions",
                "Live sessions of API processes",
                Status::sessions,
                sessions -> sessions.live().size());
        gauge(
                "flare.reclaim.read.mark",
                "Oldest Raft log index that a read in progress may depend on. Deletion of copies freed "
                        + "since that index is deferred",
                Status::sessions,
                sessions -> sessions.lowestReadMark() == null ? Double.NaN : (double) sessions.lowestReadMark());
    }

    private void space() {
        stored("object", SpaceTotals.Stored::objectBytes);
        stored("older", SpaceTotals.Stored::olderBytes);
        stored("upload", SpaceTotals.Stored::uploadBytes);
        counted("flare.space.blob.bytes", "Bytes of blobs in use", SpaceTotals.Stored::blobBytes);
        counted("flare.space.dead.bytes", "Bytes of unreferenced blobs", SpaceTotals.Stored::deadBytes);
        counted(
                "flare.space.held.bytes",
                "Lower bound on the bytes that belong to no object but cannot be reclaimed, because other "
                        + "parts of the same blob are still in use",
                SpaceTotals.Stored::heldBytes);
        raw("flare.space.copy.bytes", "Bytes of all copies", SpaceTotals.Raw::copyBytes);
        raw("flare.space.freed.bytes", "Bytes of copies waiting for deletion", SpaceTotals.Raw::freedBytes);
        raw("flare.space.trash.bytes", "Bytes of deleted copies in the trash", SpaceTotals.Raw::trashBytes);
        raw("flare.space.raw.total.bytes", "Total size of the data nodes' disks", SpaceTotals.Raw::totalBytes);
        raw("flare.space.raw.free.bytes", "Free bytes of the data nodes' disks", SpaceTotals.Raw::freeBytes);
        gauge(
                "flare.space.usable.free.bytes",
                "Bytes that users can still store, after accounting for copies or parity",
                Status::space,
                space -> space.room().freeBytes());
        gauge(
                "flare.space.usable.total.bytes",
                "Total usable capacity in bytes, after accounting for copies or parity",
                Status::space,
                space -> space.room().totalBytes());
    }

    private void history() {
        gauge(
                "flare.history.bytes",
                "Logical size of the deleted and overwritten objects that history keeps",
                Status::history,
                HistoryTotals::bytes);
        gauge("flare.history.records", "Changes that history keeps", Status::history, HistoryTotals::records);
        gauge(
                "flare.history.limit.ratio",
                "Highest ratio of a history's size to its limit. Uploads to that bucket fail above 1",
                Status::history,
                HistoryTotals::highestLimitRatio);
    }

    private void protection() {
        gauge(
                "flare.survives.disks",
                "Further disk failures that the store survives",
                Status::survives,
                Survives::disks);
        gauge(
                "flare.survives.machines",
                "Further machine failures that the store survives",
                Status::survives,
                Survives::machines);
        gauge(
                "flare.survives.normal.disks",
                "Disk failures that the store survives when nothing has failed",
                Status::survives,
                Survives::normalDisks);
        gauge(
                "flare.survives.normal.machines",
                "Machine failures that the store survives when nothing has failed",
                Status::survives,
                Survives::normalMachines);
        gauge(
                "flare.survives.data.disks",
                "Further disk failures that the data on the data nodes survives, ignoring the metadata",
                Status::survives,
                survives -> survives.dataDisks() == null ? Double.NaN : survives.dataDisks());
        gauge(
                "flare.survives.metadata.disks",
                "Further disk failures that the metadata survives",
                Status::survives,
                Survives::metadataDisks);
        gauge(
                "flare.coding.data.bytes",
                "Logical size of the data stored with erasure coding",
                Status::stripes,
                StripeStatus::bytes);
        gauge("flare.coding.parity.bytes", "Bytes of parity shards", Status::stripes, StripeStatus::parityBytes);
        gauge(
                "flare.coding.missing.shards",
                "Shards that are on no node and must be rebuilt",
                Status::stripes,
                StripeStatus::missingShards);
    }

    private void recode() {
        gauge(
                "flare.recode.remaining.bytes",
                "Estimated bytes that the recode in progress has yet to rewrite",
                Status::recode,
                recode -> recode.inProgress() ? (double) (recode.totalBytes() - recode.doneBytes()) : 0);
        gauge(
                "flare.recode.skipped.blobs",
                "Blobs that the latest recode could not rewrite",
                Status::recode,
                RecodeStatus::skippedBlobs);
        gauge(
                "flare.recode.export.needed",
                "1 if data was recoded since the last export of the metadata",
                Status::recode,
                recode -> recode.exportNeeded() ? 1 : 0);
    }

    private void backup() {
        gauge(
                "flare.backup.age.seconds",
                "Age of the last good whole-store backup, or NaN if there is none",
                status -> status.backup() == null ? null : status.backup().lastGood(),
                BackupStatus.Run::ageSeconds);
        gauge(
                "flare.backup.interval.seconds",
                "Time between scheduled whole-store backups, or 0 without a schedule",
                Status::backup,
                backup -> backup.schedule() == null ? 0 : backup.schedule().intervalSeconds());
        gauge(
                "flare.backup.failed",
                "1 if the last backup to the schedule's destination has failed",
                Status::backup,
                backup -> backup.failure() == null ? 0 : 1);
        gauge(
                "flare.backup.rehearsal",
                "1 if the store was restored, and 'flare backup resume' has not been run",
                Status::backup,
                backup -> backup.rehearsal() ? 1 : 0);
    }

    private void rebuild() {
        rebuild(
                "flare.rebuild.done.bytes",
                "Bytes rebuilt by the current or a recent rebuild",
                RebuildStatus::doneBytes);
        rebuild(
                "flare.rebuild.left.bytes",
                "Bytes that remain to be rebuilt",
                rebuild -> rebuild.totalBytes() - rebuild.doneBytes());
        rebuild(
                "flare.rebuild.rate.bytes",
                "Bytes rebuilt per second, or 0 if no rebuild is running",
                rebuild -> rebuild.secondsLeft() == null ? 0 : rebuild.bytesPerSecond());
        rebuild(
                "flare.rebuild.seconds.left",
                "Estimated seconds until the rebuild ends, or -1 if it is waiting",
                rebuild -> Objects.requireNonNullElse(rebuild.secondsLeft(), rebuild.finishedAt() == null ? -1L : 0L));
    }

    /** Registers a gauge that is 0 if there is no rebuild, and NaN if the metadata cannot be read. */
    private void rebuild(String name, String description, ToDoubleFunction<RebuildStatus> value) {
        gauge(
                name,
                description,
                status -> status.survives() == null ? null : Optional.ofNullable(status.rebuild()),
                rebuild -> rebuild.map(value::applyAsDouble).orElse(0.0));
    }

    private void stored(String kind, ToDoubleFunction<SpaceTotals.Stored> value) {
        counted("flare.space.stored." + kind + ".bytes", "Logical size of the stored data in bytes", value);
    }

    private void counted(String name, String description, ToDoubleFunction<SpaceTotals.Stored> value) {
        gauge(
                name,
                description,
                Status::space,
                space -> space.counted() ? value.applyAsDouble(space.stored()) : Double.NaN);
    }

    private void raw(String name, String description, ToDoubleFunction<SpaceTotals.Raw> value) {
        gauge(name, description, Status::space, space -> value.applyAsDouble(space.raw()));
    }

    /** Updates the gauges. {@code page} holds the per-bucket usage, and is empty if that is disabled or unavailable. */
    void update(Status status, Optional<Query.BucketSpacePage> page) {
        latest = status;
        bucketsTruncated = page.map(read -> read.next().isPresent() ? 1.0 : 0.0).orElse(Double.NaN);
        boolean counted = page.map(Query.BucketSpacePage::counted).orElse(false);
        List<Query.BucketSpace> buckets =
                page.map(Query.BucketSpacePage::buckets).orElse(List.of());
        bucketBytes.register(
                bucketRows(
                        counted ? buckets : List.of(),
                        bucket -> (double) bucket.bytes() + bucket.olderBytes() + bucket.uploadBytes()),
                true);
        bucketObjects.register(bucketRows(buckets, bucket -> (double) bucket.objects()), true);
        // A removed node is permanently unusable and must not trigger an alert.
        List<NodeStatus> nodes =
                status.nodes().stream().filter(node -> !node.wasRemoved()).toList();
        nodeCopies.register(nodeRows(nodes, node -> (double) node.copies()), true);
        nodeBytes.register(nodeRows(nodes, node -> (double) node.bytes()), true);
        nodeFree.register(nodeRows(nodes, node -> node.freeBytes() < 0 ? Double.NaN : (double) node.freeBytes()), true);
        nodeTrash.register(
                nodeRows(nodes, node -> node.trashBytes() < 0 ? Double.NaN : (double) node.trashBytes()), true);
        nodeUsable.register(nodeRows(nodes, node -> node.usable() ? 1 : 0), true);
        classFree.register(classRows(status, SpaceTotals.Capacity::freeBytes), true);
        classTotal.register(classRows(status, SpaceTotals.Capacity::totalBytes), true);
    }

    private static List<MultiGauge.Row<?>> classRows(Status status, ToDoubleFunction<SpaceTotals.Capacity> value) {
        return status.classes().stream()
                .<MultiGauge.Row<?>>map(
                        own -> MultiGauge.Row.of(Tags.of("class", own.name()), value.applyAsDouble(own.room())))
                .toList();
    }

    private static List<MultiGauge.Row<?>> bucketRows(
            List<Query.BucketSpace> buckets, ToDoubleFunction<Query.BucketSpace> value) {
        return buckets.stream()
                .<MultiGauge.Row<?>>map(bucket ->
                        MultiGauge.Row.of(Tags.of("bucket", bucket.name().value()), value.applyAsDouble(bucket)))
                .toList();
    }

    private static List<MultiGauge.Row<?>> nodeRows(List<NodeStatus> nodes, ToDoubleFunction<NodeStatus> value) {
        return nodes.stream()
                .<MultiGauge.Row<?>>map(node ->
                        MultiGauge.Row.of(Tags.of("node", Integer.toString(node.id())), value.applyAsDouble(node)))
                .toList();
    }

    private MultiGauge rows(String name, String description) {
        return MultiGauge.builder(name).description(description).register(metrics.registry());
    }

    private void raft(String name, String description, ToDoubleFunction<Status.Raft> value) {
        gauge(name, description, Status::raft, value);
    }

    private void counts(String name, String description, ToDoubleFunction<Status.Counts> value) {
        gauge(name, description, Status::counts, value);
    }

    private <T> void gauge(
            String name, String description, Function<Status, @Nullable T> part, ToDoubleFunction<T> value) {
        metrics.gauge(name, description, () -> {
            Status status = latest;
            T read = status == null ? null : part.apply(status);
            return read == null ? Double.NaN : value.applyAsDouble(read);
        });
    }
}
