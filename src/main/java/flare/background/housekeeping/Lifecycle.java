package flare.background.housekeeping;

import flare.background.worker.BlockingMetadata;
import flare.background.worker.Worker;
import flare.config.LifecycleSettings;
import flare.metadata.Command.ControlWorker;
import flare.metadata.Command.WorkerAction;
import flare.metadata.CommitLimit;
import flare.metadata.Metadata;
import flare.metadata.Query;
import flare.metadata.WorkerCursor;
import flare.model.BucketId;
import flare.model.lifecycle.LifecycleDays;
import flare.telemetry.audit.AuditLog;
import io.micrometer.core.instrument.MeterRegistry;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** Entry point for bucket lifecycle rules: creates the worker, reports its status, and pauses or resumes it. */
public final class Lifecycle {

    /**
     * Maximum number of age index entries per step. All versions that a step expires must fit into one command, and one
     * entry can expire many versions of a key.
     */
    private static final int MAX_BATCH = 1000;

    private static final int PAGE = 1000;
    private static final int MAX_REPORTED_BUCKETS = 10;

    private final Metadata metadata;
    private final LifecycleSettings settings;
    private final LifecycleDays days;
    private final LifecycleMetrics lifecycleMetrics;
    private final AuditLog audit;

    public Lifecycle(Metadata metadata, LifecycleSettings settings, MeterRegistry registry, AuditLog audit) {
        this.audit = audit;
        this.metadata = metadata;
        this.settings = settings;
        this.days = new LifecycleDays(settings.day());
        this.lifecycleMetrics = new LifecycleMetrics(registry);
    }

    public Worker worker(BlockingMetadata blockingMetadata, int batch, long term) {
        return new LifecycleWorker(
                blockingMetadata, settings, Math.min(batch, MAX_BATCH), lifecycleMetrics, audit, term);
    }

    /** Returns the current status. Reads every bucket that has lifecycle rules. */
    public CompletionStage<LifecycleReport> report() {
        return metadata.read(new Query.GetWorker(LifecycleWorker.NAME))
                .thenCombine(
                        metadata.read(new Query.GetWorker(WorkerCursor.RECLAIM)),
                        (own, deleting) -> new WorkerFlags(own, deleting.paused()))
                .thenCompose(flags -> count(flags, Optional.empty(), 0, new ArrayList<>()));
    }

    private record WorkerFlags(Query.WorkerState own, boolean restored) {}

    private CompletionStage<LifecycleReport> count(
            WorkerFlags flags, Optional<BucketId> after, long before, List<String> waiting) {
        return metadata.read(new Query.ListLifecycleBuckets(after, PAGE)).thenCompose(page -> {
            Instant midnight = days.midnight(page.now());
            long withRules = page.buckets().stream()
                    .filter(bucket -> bucket.rules() != 0)
                    .count();
            page.buckets().stream()
                    .filter(bucket -> bucket.rules() != 0
                            && bucket.processedUntil().map(midnight::isAfter).orElse(true))
                    .forEach(bucket -> waiting.add(bucket.name().value()));
            return page.next().isPresent()
                    ? count(flags, page.next(), before + withRules, waiting)
                    : CompletableFuture.completedFuture(new LifecycleReport(
                            state(flags, waiting),
                            before + withRules,
                            waiting.subList(0, Math.min(MAX_REPORTED_BUCKETS, waiting.size())),
                            waiting.size(),
                            days.after(page.now(), 0).toString(),
                            LifecycleReport.Pass.of(flags.own.cursor())));
        });
    }

    private static LifecycleReport.State state(WorkerFlags flags, List<String> waiting) {
        if (flags.restored) {
            return LifecycleReport.State.RESTORED;
        } else if (flags.own.paused()) {
            return LifecycleReport.State.PAUSED;
        }
        return waiting.isEmpty() ? LifecycleReport.State.WAITING : LifecycleReport.State.EXPIRING;
    }

    /** Pauses or resumes the worker. The setting is stored in the metadata, so it survives leader changes. */
    public CompletionStage<LifecycleReport> pause(boolean paused) {
        WorkerAction action = paused ? WorkerAction.PAUSE : WorkerAction.RESUME;
        return CommitLimit.submitAdmin(metadata, new ControlWorker(LifecycleWorker.NAME, action))
                .thenCompose(done -> report());
    }
}
