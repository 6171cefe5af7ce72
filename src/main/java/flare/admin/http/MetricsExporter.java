package flare.admin.http;

import flare.admin.ProcessStatus;
import flare.admin.doctor.AuditCheck;
import flare.admin.json.AuditStatus;
import flare.admin.json.DiskStatus;
import flare.admin.json.Status;
import flare.metadata.Query;
import flare.model.prefix.PrefixUsage;
import flare.telemetry.Metrics;
import flare.telemetry.MetricsHistory;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import org.apache.pekko.http.javadsl.model.ContentType;
import org.apache.pekko.http.javadsl.model.ContentTypes;
import org.apache.pekko.http.javadsl.model.HttpResponse;
import org.jspecify.annotations.Nullable;

/**
 * Collects the content of {@code /metrics}: this process's metrics, its disks and the cluster's gauges. A process that
 * is not a Raft peer omits the cluster's gauges instead of exporting them without values.
 */
public final class MetricsExporter {

    /** The average number of folders with their own metrics for each bucket that may have metrics. */
    private static final int FOLDERS_PER_BUCKET = 10;

    private final Metrics metrics;
    private final int buckets;
    private final Supplier<CompletionStage<List<DiskStatus>>> disks;
    private final DiskMetrics diskMetrics;
    private @Nullable ClusterMetrics clusterMetrics;

    /**
     * @param buckets the maximum number of buckets with their own metrics
     * @param disks supplies the current state of this process's disks; never fails
     */
    public MetricsExporter(Metrics metrics, int buckets, Supplier<CompletionStage<List<DiskStatus>>> disks) {
        this.metrics = metrics;
        this.buckets = buckets;
        this.disks = disks;
        this.diskMetrics = new DiskMetrics(metrics);
    }

    CompletionStage<List<DiskStatus>> disks() {
        return disks.get();
    }

    AuditStatus audit() {
        return new AuditCheck(metrics.registry()).readStatus();
    }

    MetricsHistory history() {
        return metrics.history();
    }

    public CompletionStage<HttpResponse> respond(ProcessStatus process) {
        ContentType type = ContentTypes.parse(Metrics.CONTENT_TYPE);
        return collect(process)
                .thenApply(text -> HttpResponse.create().withEntity(type, text.getBytes(StandardCharsets.UTF_8)));
    }

    private CompletionStage<String> collect(ProcessStatus process) {
        return process.status()
                .thenCompose(status -> buckets(process, status)
                        .thenCompose(page -> prefixes(process, page)
                                .thenCombine(disks.get(), (prefixes, own) -> render(status, page, prefixes, own))));
    }

    /** Returns empty if bucket metrics are disabled or the metadata is unavailable. */
    private CompletionStage<Optional<Query.BucketSpacePage>> buckets(ProcessStatus process, Status status) {
        return buckets == 0 || status.space() == null
                ? CompletableFuture.completedStage(Optional.empty())
                : process.bucketSpace(buckets).handle((page, failure) -> Optional.ofNullable(page));
    }

    private CompletionStage<List<PrefixUsage>> prefixes(ProcessStatus process, Optional<Query.BucketSpacePage> page) {
        return page.map(read -> process.prefixUsage(
                                new Query.ListPrefixUsage(read.names(), buckets * FOLDERS_PER_BUCKET))
                        .exceptionally(unavailable -> List.of()))
                .orElseGet(() -> CompletableFuture.completedStage(List.of()));
    }

    private synchronized String render(
            Status status, Optional<Query.BucketSpacePage> page, List<PrefixUsage> prefixes, List<DiskStatus> own) {
        diskMetrics.update(own);
        if (status.raft() != null) {
            if (clusterMetrics == null) {
                clusterMetrics = new ClusterMetrics(metrics);
            }
            clusterMetrics.update(status, page);
            clusterMetrics.prefixes.update(prefixes);
        }
        return metrics.scrape();
    }
}
