package flare.background.repair.recode;

import flare.background.worker.BlockingMetadata;
import flare.background.worker.Worker;
import flare.config.RepairSettings;
import flare.metadata.ClusterSettings;
import flare.metadata.Command;
import flare.metadata.Query;
import flare.metadata.RecodeProgress;
import flare.metadata.RecodeProgress.Obstacle;
import flare.metadata.RecodeProgress.Phase;
import flare.metadata.Referent;
import flare.metadata.WorkerCursor;
import flare.model.BlobId;
import flare.model.ChunkId;
import flare.model.Fault;
import flare.model.FlareException;
import flare.model.layout.BlobRewrite;
import flare.model.text.Durations;
import flare.telemetry.CrashPoint;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.function.BiFunction;
import java.util.function.LongSupplier;
import java.util.stream.Collectors;

/**
 * Rewrites the blobs that its {@link RecodeJob} selects (invariant E7). It runs only after it
 * has been started. Each step rewrites a few blobs, switches their slices, and saves its position. Repeating a step
 * is harmless, because the metadata shows which blobs already have a successor.
 */
public final class RecodeWorker implements Worker {

    /** The number of pages that one step scans while it finds nothing to do. */
    private static final int PAGES_PER_STEP = 16;

    /** Limits a batch of small blobs to the bytes that the rate allows per second, divided by this number. */
    private static final int STEPS_PER_SECOND = 4;

    /**
     * The minimum rate of a rewrite, because a slower stream could time out on the data nodes. A lower rate limit only
     * lengthens the pauses between steps.
     */
    private static final int MIN_BYTES_PER_SECOND = 1024 * 1024;

    /** The interval between checks for running rewrites that must be aborted. */
    private static final long ABORT_CHECK_MILLIS = 200;

    /** Writes a successor for a blob. The package {@code object} implements this with the read and write paths. */
    public interface Rewriter {
        /** Canceling the future aborts the rewrite. */
        CompletableFuture<Command.Done> rewrite(
                BlobRewrite request, ClusterSettings cluster, int bytesPerSecond, long term);
    }

    /**
     * The services that the worker uses.
     *
     * @param referents finds up to a given number of the objects that use the chunks
     */
    public record Services(
            Rewriter rewriter,
            RecodeConditions conditions,
            BiFunction<Set<ChunkId>, Integer, CompletionStage<List<Referent>>> referents) {}

    private final BlockingMetadata metadata;
    private final RecodeJob job;
    private final Services services;
    private final RepairSettings settings;
    private final LongSupplier nanoTime;
    private final long term;

    private RecodeProgress progress = new RecodeProgress(WorkerCursor.NONE);
    private SkippedBlobs skipped = new SkippedBlobs();

    /** The end of the previous step if that step rewrote blobs. The pause after it counts as working time. */
    private OptionalLong busySinceNanos = OptionalLong.empty();

    private long doneBytes;
    private long leftBytes;
    private String note = "";

    public RecodeWorker(
            BlockingMetadata metadata,
            RecodeJob job,
            Services services,
            RepairSettings settings,
            LongSupplier nanoTime,
            long term) {
        this.metadata = metadata;
        this.job = job;
        this.services = services;
        this.settings = settings;
        this.nanoTime = nanoTime;
        this.term = term;
    }

    @Override
    public String name() {
        return job.worker;
    }

    @Override
    public Step step() {
        long startNanos = busySinceNanos.orElseGet(nanoTime);
        busySinceNanos = OptionalLong.empty();
        Query.WorkerState state = metadata.read(new Query.GetWorker(name()));
        note = "";
        if (state.started() == 0 || state.paused()) {
            leftBytes = 0;
            return Step.Idle.untilChange(settings.interval());
        }
        ClusterSettings cluster =
                metadata.read(new Query.GetCluster()).orElseThrow().settings();
        long lastRun = progress.run();
        progress = job.progress(state, cluster);
        if (progress.run() != lastRun) {
            skipped = new SkippedBlobs();
        }
        Step step = advance(cluster, startNanos);
        if (!progress.cursor().equals(state.cursor())) {
            metadata.submit(new Command.SaveCursor(name(), progress.cursor(), term));
        }
        leftBytes = progress.totalBytes() - progress.doneBytes();
        return step;
    }

    private Step advance(ClusterSettings cluster, long startNanos) {
        if (progress.phase() == Phase.DONE) {
            return Step.Idle.untilChange(settings.interval());
        }
        // The operator agreed to one scheme. Adopting another one, such as coding=off, could fill the disks.
        if (job == RecodeJob.RECODE
                && !progress.scheme().equals(cluster.coding().scheme())) {
            return waitFor(Obstacle.SCHEME_CHANGED);
        }
        progress = progress.withObstacle(Obstacle.NONE);
        if (progress.phase() == Phase.COUNTING) {
            count(cluster);
            return new Step.Busy(0);
        }
        RecodeBatch batch = nextBatch(cluster);
        Obstacle obstacle =
                batch.slices().isEmpty() ? Obstacle.NONE : services.conditions().obstacle(batch);
        return obstacle == Obstacle.NONE ? recode(batch, batch.target(), startNanos) : waitFor(obstacle);
    }

    private Step waitFor(Obstacle obstacle) {
        progress = progress.withObstacle(obstacle);
        note = obstacle.description();
        return new Step.Idle(settings.interval());
    }

    /** Adds to the estimate of the work. Each slice of a shared blob counts with its share of the references. */
    private void count(ClusterSettings cluster) {
        Query.SlicePage page =
                metadata.read(new Query.ScanSlices(progress.position(), PAGES_PER_STEP * settings.batch()));
        long bytes = page.slices().stream()
                .filter(slice -> job.needsRewrite(slice, cluster))
                .mapToLong(slice -> slice.size() / Math.max(1, slice.references()))
                .sum();
        progress = progress.plusTotal(bytes).movedTo(page.next());
        note = "counting the data to recode";
    }

    private RecodeBatch nextBatch(ClusterSettings cluster) {
        Query.SlicePosition from = progress.position();
        for (int pages = 1; ; pages++) {
            Query.SlicePage page = metadata.read(new Query.ScanSlices(from, settings.batch()));
            RecodeBatch batch = RecodeBatch.of(
                    page,
                    job,
                    cluster,
                    skipped.ids(),
                    services.conditions().findLostSuccessors(page.slices()),
                    settings.parallel(),
                    settings.rate().bytes() / STEPS_PER_SECOND);
            if (!batch.slices().isEmpty() || batch.next().isEmpty() || pages == PAGES_PER_STEP) {
                return batch;
            }
            from = batch.next().get();
        }
    }

    private Step recode(RecodeBatch batch, ClusterSettings cluster, long startNanos) {
        double spaceFactor = RecodeBatch.spaceFactor(cluster.coding().scheme(), cluster);
        Map<BlobId, FlareException> failures = rewrite(batch, cluster, spaceFactor);
        long bytes = batch.rewrites().stream()
                .filter(slice -> !failures.containsKey(slice.latest()))
                .mapToLong(Query.ScannedSlice::size)
                .sum();
        if (bytes > 0) {
            CrashPoint.SUCCESSOR_RECORDED.reached();
        }
        failures.putAll(damagedSuccessors(batch, cluster));
        replace(batch.slices().stream()
                .filter(slice -> !failures.containsKey(slice.latest()))
                .toList());
        doneBytes += bytes;
        services.conditions().onRewritten((long) (bytes * spaceFactor));
        long now = nanoTime.getAsLong();
        Optional<Query.SlicePosition> retry = recordFailures(batch, failures);
        progress = progress.plusDone(bytes, Duration.ofNanos(now - startNanos)).movedTo(retry.or(batch::next));
        if (retry.isPresent()) {
            progress = progress.withObstacle(Obstacle.RETRY);
            return new Step.Idle(settings.interval());
        }
        if (progress.phase() == Phase.DONE) {
            progress = SkippedBlobs.withObjectNames(
                    progress,
                    chunks -> metadata.await(
                            services.referents().apply(chunks, RecodeProgress.MAX_NAMES), settings.pullTimeout()));
        } else {
            busySinceNanos = OptionalLong.of(now);
        }
        return new Step.Busy((long) (bytes * spaceFactor));
    }

    /** Rewrites the batch's blobs at the same time, and returns the failures. */
    private Map<BlobId, FlareException> rewrite(RecodeBatch batch, ClusterSettings cluster, double spaceFactor) {
        int bytesPerSecond =
                (int) Math.max(MIN_BYTES_PER_SECOND, settings.rate().bytes() / spaceFactor);
        // A rewrite at the minimum rate must not time out, so the limit allows for half of that rate.
        Duration limit = settings.pullTimeout().plusSeconds(2 * batch.bytes() / MIN_BYTES_PER_SECOND);
        Map<BlobId, CompletableFuture<Command.Done>> running = new LinkedHashMap<>();
        Map<BlobId, FlareException> failures = new HashMap<>();
        try {
            for (Query.ScannedSlice slice : batch.rewrites()) {
                running.put(
                        slice.latest(),
                        services.rewriter().rewrite(batch.request(slice), cluster, bytesPerSecond, term));
            }
            Optional<FlareException> abort = awaitRewrites(running.values(), cluster, limit);
            running.forEach((blob, result) -> {
                if (!result.isDone()) {
                    failures.put(blob, abort.orElseThrow());
                    return;
                }
                try {
                    metadata.await(result);
                } catch (FlareException e) {
                    failures.put(blob, e);
                }
            });
        } finally {
            running.values().forEach(result -> result.cancel(false));
        }
        return failures;
    }

    /** Waits until all rewrites have ended, or returns the reason to abort those that are still running. */
    private Optional<FlareException> awaitRewrites(
            Collection<CompletableFuture<Command.Done>> running, ClusterSettings cluster, Duration limit) {
        long startNanos = nanoTime.getAsLong();
        CompletableFuture<Boolean> ended = CompletableFuture.allOf(running.toArray(CompletableFuture<?>[]::new))
                .handle((done, failure) -> true);
        while (!metadata.await(ended.copy().completeOnTimeout(false, ABORT_CHECK_MILLIS, TimeUnit.MILLISECONDS))) {
            Optional<String> reason = reasonToAbort(cluster);
            if (reason.isPresent()) {
                // The blobs are not the cause, and SLOW_DOWN does not count toward skipping them.
                return reason.map(text -> new FlareException(Fault.SLOW_DOWN, text));
            }
            if (nanoTime.getAsLong() - startNanos > limit.toNanos()) {
                return Optional.of(new FlareException(
                        Fault.UNAVAILABLE, "The rewrite did not finish within " + Durations.format(limit)));
            }
        }
        return Optional.empty();
    }

    private Optional<String> reasonToAbort(ClusterSettings cluster) {
        Query.WorkerState state = metadata.read(new Query.GetWorker(name()));
        if (state.paused() || (job == RecodeJob.RECODE && state.started() != progress.run())) {
            return Optional.of("Recoding was canceled or started again");
        }
        if (metadata.term() > term) {
            return Optional.of("The leader has changed");
        }
        return services.conditions().hasEnoughNodes(cluster)
                ? Optional.empty()
                : Optional.of("Too few data nodes or zones are usable");
    }

    /** Checks the successors of earlier steps. A version must not switch to a blob that lacks copies or shards. */
    private Map<BlobId, FlareException> damagedSuccessors(RecodeBatch batch, ClusterSettings cluster) {
        Set<BlobId> earlier =
                batch.slices().stream().map(Query.ScannedSlice::latest).collect(Collectors.toCollection(HashSet::new));
        batch.rewrites().forEach(slice -> earlier.remove(slice.latest()));
        return earlier.stream()
                .filter(blob -> !services.conditions().isComplete(blob, cluster))
                .collect(Collectors.toMap(
                        blob -> blob,
                        blob -> new FlareException(
                                Fault.DATA_DAMAGED,
                                "Blob " + blob + " does not have all of its copies or shards on healthy data nodes")));
    }

    private void replace(List<Query.ScannedSlice> slices) {
        Map<Long, List<BlobId>> byVersion = slices.stream()
                .collect(Collectors.groupingBy(
                        slice -> slice.position().version(),
                        TreeMap::new,
                        Collectors.mapping(Query.ScannedSlice::blob, Collectors.toList())));
        List<CompletionStage<Long>> submitted = new ArrayList<>();
        byVersion.forEach(
                (version, blobs) -> submitted.add(metadata.start(new Command.ReplaceBlobs(version, blobs, term))));
        submitted.forEach(metadata::await);
    }

    /** Returns the position of the first slice that needs another attempt, if there is one. */
    private Optional<Query.SlicePosition> recordFailures(RecodeBatch batch, Map<BlobId, FlareException> failures) {
        Map<BlobId, FlareException> unrecorded = new HashMap<>(failures);
        List<Query.SlicePosition> retries = new ArrayList<>();
        for (Query.ScannedSlice slice : batch.slices()) {
            FlareException failure = unrecorded.remove(slice.latest());
            if (failure != null && skipped.recordFailure(slice.latest(), failure)) {
                progress = progress.plusSkipped(slice.blob());
            } else if (failure != null) {
                retries.add(slice.position());
                note = "retrying blob " + slice.latest() + ": " + failure.getMessage();
            }
        }
        return retries.stream().findFirst();
    }

    @Override
    public Stats stats() {
        return new Stats(doneBytes, leftBytes, note, Optional.empty());
    }
}
