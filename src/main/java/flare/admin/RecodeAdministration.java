package flare.admin;

import flare.admin.json.RecodeStatus;
import flare.metadata.ClusterSettings;
import flare.metadata.ClusterState;
import flare.metadata.Command;
import flare.metadata.CommitLimit;
import flare.metadata.Query;
import flare.metadata.RecodeBackups;
import flare.metadata.RecodeProgress;
import flare.metadata.WorkerCursor;
import flare.model.FlareException;
import flare.model.layout.Coding;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Starts and cancels recoding, reports its progress, and tracks whether it has outdated the metadata backups. */
public final class RecodeAdministration {

    private static final Logger LOG = LoggerFactory.getLogger(RecodeAdministration.class);

    private final MetadataReader reader;

    RecodeAdministration(MetadataReader reader) {
        this.reader = reader;
    }

    /** Starts a recode from the beginning. */
    public CompletionStage<RecodeStatus> start() {
        return control(Command.WorkerAction.START);
    }

    /** Cancels the recode if one is in progress. Recoded objects stay recoded. */
    public CompletionStage<RecodeStatus> cancel() {
        return status().thenCompose(status ->
                status.inProgress() ? control(Command.WorkerAction.PAUSE) : CompletableFuture.completedFuture(status));
    }

    private CompletionStage<RecodeStatus> control(Command.WorkerAction action) {
        return CommitLimit.submitAdmin(reader.metadata(), new Command.ControlWorker(WorkerCursor.RECODE, action))
                .thenCompose(done -> status());
    }

    public CompletableFuture<RecodeStatus> status() {
        CompletableFuture<Optional<ClusterState>> cluster = reader.read(new Query.GetCluster());
        CompletableFuture<Query.WorkerState> worker = reader.read(new Query.GetWorker(WorkerCursor.RECODE));
        CompletableFuture<Query.WorkerState> backup = reader.read(new Query.GetWorker(WorkerCursor.RECODE_BACKUP));
        CompletableFuture<Query.StripeCounts> stripes = reader.read(new Query.GetStripeCounts());
        CompletableFuture<Query.Space> space = reader.read(new Query.GetSpace());
        CompletableFuture<Query.Counts> counts = reader.read(new Query.GetCounts());
        return CompletableFuture.allOf(cluster, worker, backup, stripes, space, counts)
                .thenApply(all -> {
                    Optional<ClusterSettings> settings = cluster.join().map(ClusterState::settings);
                    return toJson(
                            worker.join(),
                            RecodeProgress.of(
                                    worker.join(),
                                    settings.flatMap(current -> current.coding().scheme())),
                            RecodeBackups.of(backup.join()).isExportNeeded(),
                            settings.flatMap(
                                    current -> RecodeAdvice.of(current, stripes.join(), space.join(), counts.join())));
                });
    }

    private static RecodeStatus toJson(
            Query.WorkerState worker, RecodeProgress progress, boolean exportNeeded, Optional<String> advice) {
        String state = state(worker, progress);
        boolean ended = worker.started() == 0 || worker.paused() || progress.phase() == RecodeProgress.Phase.DONE;
        long rate = progress.bytesPerSecond();
        return new RecodeStatus(
                state,
                progress.scheme().map(Coding::toString).orElse("off"),
                progress.doneBytes(),
                progress.totalBytes(),
                rate,
                state.equals("running") && rate > 0 ? (progress.totalBytes() - progress.doneBytes()) / rate : null,
                state.equals("waiting") ? progress.obstacle().description() : null,
                progress.skippedBlobs(),
                progress.skippedNames(),
                exportNeeded,
                ended ? advice.orElse(null) : null);
    }

    private static String state(Query.WorkerState worker, RecodeProgress progress) {
        if (worker.started() == 0) {
            return "idle";
        }
        if (progress.phase() == RecodeProgress.Phase.DONE) {
            return "done";
        }
        if (worker.paused()) {
            return "canceled";
        }
        if (progress.obstacle() != RecodeProgress.Obstacle.NONE) {
            return "waiting";
        }
        return progress.phase() == RecodeProgress.Phase.COUNTING ? "counting" : "running";
    }

    /**
     * Returns a callback that records a completed metadata export. Wait for the callback before opening the export, and
     * call it when the export is complete. Neither this method nor the callback fails, because an export must also work
     * while the metadata is read-only.
     */
    public CompletionStage<Supplier<CompletionStage<?>>> beforeExport() {
        return reader.read(RecodeBackups.QUERY)
                .thenApply(RecodeBackups::of)
                .handle((backups, failure) -> () -> failure == null && backups.isExportNeeded()
                        ? recordExport(backups)
                        : CompletableFuture.completedFuture(null));
    }

    private CompletionStage<?> recordExport(RecodeBackups backups) {
        Command.SaveCursor save =
                backups.record(true, reader.metadata().status().term());
        return CommitLimit.submit(reader.metadata(), reader.timeout(), save).exceptionally(failure -> {
            LOG.warn(
                    "Cannot record the metadata export, so the status will keep asking for a new export: {}",
                    FlareException.unwrap(failure).getMessage());
            return new Command.Done();
        });
    }
}
