package flare.auth.iam;

import flare.metadata.Command;
import flare.metadata.Query;
import flare.metadata.WorkerCursor;
import flare.model.Fault;
import flare.model.FlareException;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;

/** Stores small records as the cursors of workers that do not exist, which older versions store and ignore. */
record CursorStore(IdentityStore store) {

    private static final int SAVE_ATTEMPTS = 10;
    private static final Duration SAVE_BACKOFF = Duration.ofMillis(200);

    CompletionStage<WorkerCursor> read(String key) {
        return store.read(new Query.GetWorker(workerName(key))).thenApply(Query.WorkerState::cursor);
    }

    /** Reads this process's state, which may be out of date. */
    CompletionStage<WorkerCursor> readStale(String key) {
        return store.metadata().readStale(new Query.GetWorker(workerName(key))).thenApply(Query.WorkerState::cursor);
    }

    CompletionStage<Void> save(String key, WorkerCursor value) {
        return save(key, value, SAVE_ATTEMPTS);
    }

    /** Retries after a conflict, which means that this process did not know the current term. */
    private CompletionStage<Void> save(String key, WorkerCursor value, int attempts) {
        long term = store.metadata().status().term();
        return store.submit(new Command.SaveCursor(workerName(key), value, term))
                .exceptionallyCompose(failure -> {
                    if (attempts > 1 && FlareException.hasFault(failure, Fault.CONFLICT)) {
                        return CompletableFuture.allOf()
                                .thenComposeAsync(
                                        waited -> save(key, value, attempts - 1),
                                        CompletableFuture.delayedExecutor(
                                                SAVE_BACKOFF.toMillis(), TimeUnit.MILLISECONDS));
                    }
                    return CompletableFuture.failedFuture(failure);
                });
    }

    /** Encodes a hash of the key in letters, because the name of a worker cannot contain digits. */
    private static String workerName(String key) {
        return WorkerCursor.nameOf("revocation-", key);
    }
}
