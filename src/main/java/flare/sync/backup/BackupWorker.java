package flare.sync.backup;

import flare.background.worker.BlockingMetadata;
import flare.background.worker.Worker;
import flare.metadata.ChangeSignal;
import flare.metadata.WorkerCursor;
import flare.model.text.Durations;
import flare.sync.backup.files.Manifest;
import flare.sync.copy.Step;
import flare.util.DaemonThreads;
import flare.util.io.IoReason;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Starts the requested and the scheduled backups on the leader, and records their progress. A run has its own thread,
 * because a destination may hang. A request stays open until its run has ended, so the next leader continues it.
 */
public final class BackupWorker implements Worker {

    public static final String CANCELED = "The backup was canceled";

    private static final Logger LOG = LoggerFactory.getLogger(BackupWorker.class);
    private static final Duration POLL_INTERVAL = Duration.ofSeconds(1);

    /** Listing and pruning a large destination count as no progress, so the limit is long. */
    private static final Duration STALL_LIMIT = Duration.ofHours(1);

    private static final int MAX_ERROR_LENGTH = 400;

    private static final class Job {
        final BackupPlan plan;
        final long request;
        final ReclaimHold hold;
        final long id = ThreadLocalRandom.current().nextLong(1, Long.MAX_VALUE);
        final Meter meter = new Meter();
        final CompletableFuture<Manifest> result = new CompletableFuture<>();
        long progress = -1;
        long progressNanos;

        Job(BackupPlan plan, long request, ReclaimHold hold) {
            this.plan = plan;
            this.request = request;
            this.hold = hold;
        }
    }

    private final StoreAccess store;
    private final BlockingMetadata metadata;
    private final InstantSource clock;
    private final LongSupplier nanoTime;
    private final long term;
    private Runnable wake = () -> {};
    private @Nullable Job job;
    private @Nullable Thread thread;

    public BackupWorker(StoreAccess store, InstantSource clock, LongSupplier nanoTime, long term) {
        this.store = store;
        this.metadata = store.metadata();
        this.clock = clock;
        this.nanoTime = nanoTime;
        this.term = term;
    }

    @Override
    public String name() {
        return WorkerCursor.BACKUP;
    }

    @Override
    public void start(Runnable wake) {
        this.wake = wake;
    }

    @Override
    public Step step() {
        if (job != null) {
            job.hold.endIfTooLong();
        }
        BackupState state = BackupState.read(metadata::read);
        if (state.isRequestCanceled() || (job != null && state.isRunCanceled(job.id))) {
            String destination = job != null
                    ? job.plan.location().address()
                    : state.request().map(plan -> plan.location().address()).orElse("");
            finish(state, failure(destination, CANCELED), state.isRequestCanceled() ? state.requestNumber() : 0);
            return new Step.Busy(0);
        }
        if (job != null) {
            return watch(job, state);
        }
        Instant now = clock.instant();
        Optional<Instant> next = state.nextBackup(now);
        if (state.hasOpenRequest() && state.request().isPresent()) {
            begin(state.request().get(), state.requestNumber());
        } else if (next.filter(time -> !time.isAfter(now)).isPresent()) {
            begin(state.schedule().orElseThrow(), 0);
        } else {
            if (state.log().running() != null) {
                save(state.log().withRunning(null));
            }
            return Step.Idle.untilChangeOr(
                    next.map(time -> Duration.between(now, time)).orElse(ChangeSignal.MAX_SLEEP), POLL_INTERVAL);
        }
        return new Step.Busy(0);
    }

    private void begin(BackupPlan plan, long request) {
        Job started = new Job(plan, request, new ReclaimHold(store.pins(), store.isNearlyFull(), nanoTime));
        LOG.info("Backing up the store to {}", plan.location());
        job = started;
        thread = DaemonThreads.start("backup", () -> {
            try {
                started.result.complete(
                        new BackupRun(store, plan.location().open(), plan, started.hold, started.meter).run());
            } catch (IOException | RuntimeException | Error e) {
                started.result.completeExceptionally(e);
            }
            wake.run();
        });
    }

    private Step watch(Job running, BackupState state) {
        String destination = running.plan.location().address();
        Meter meter = running.meter;
        long progress = meter.doneBytes() + meter.sent.get();
        if (running.result.isDone()) {
            finish(state, resultOf(running, destination), running.request);
            return new Step.Busy(0);
        } else if (progress != running.progress) {
            running.progress = progress;
            running.progressNanos = nanoTime.getAsLong();
            save(state.log()
                    .withRunning(new BackupLog.Running(
                            running.id, destination, meter.doneBytes(), meter.totalBytes(), meter.sent.get())));
        } else if (nanoTime.getAsLong() - running.progressNanos > STALL_LIMIT.toNanos()) {
            finish(
                    state,
                    failure(destination, "The backup made no progress for " + Durations.format(STALL_LIMIT)),
                    running.request);
        }
        return new Step.Paced(POLL_INTERVAL);
    }

    private BackupLog.Result resultOf(Job ended, String destination) {
        if (!ended.result.isCompletedExceptionally()) {
            Manifest made = ended.result.resultNow();
            LOG.info(
                    "Finished backup {} at {}, and sent {} bytes",
                    made.name().number(),
                    destination,
                    made.info().sentBytes());
            return new BackupLog.Result(
                    destination,
                    made.name().number(),
                    made.taken().toEpochMilli(),
                    made.info().sentBytes(),
                    made.info().needsStaticKey(),
                    null);
        }
        Throwable cause = ended.result.exceptionNow();
        if (cause instanceof IOException io) {
            return failure(destination, IoReason.of(io));
        }
        LOG.warn("The backup has failed unexpectedly", cause);
        return failure(destination, cause.toString());
    }

    private BackupLog.Result failure(String destination, String error) {
        LOG.warn("No backup was made at {}: {}", destination, error);
        return new BackupLog.Result(
                destination,
                0,
                clock.millis(),
                0,
                false,
                error.substring(0, Math.min(error.length(), MAX_ERROR_LENGTH)));
    }

    private void finish(BackupState state, BackupLog.Result result, long request) {
        save(state.log().withResult(result, request, state.isScheduled(result.destination())));
        stop();
    }

    private void save(BackupLog log) {
        metadata.submit(BackupState.save(name(), Optional.of(log), term));
    }

    /** Does not wait for the thread, which may hang. {@link BackupRun} is safe beside a later run. */
    @Override
    public void stop() {
        if (job != null && thread != null) {
            thread.interrupt();
            job.hold.close();
        }
        job = null;
    }

    @Override
    public Stats stats() {
        return job == null
                ? new Stats(0, 0, "", Optional.empty())
                : new Stats(
                        job.meter.doneBytes(),
                        job.meter.totalBytes() - job.meter.doneBytes(),
                        "to " + job.plan.location(),
                        Optional.empty());
    }
}
