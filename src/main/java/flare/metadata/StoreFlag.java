package flare.metadata;

import java.util.concurrent.CompletionStage;
import java.util.function.Function;

/**
 * A durable fact about the whole store that is either set or not. Each flag is stored as the pause state of a worker
 * that does not exist, so its worker name must never change.
 */
public enum StoreFlag {
    /** Set while a new cluster has not applied its configured coding scheme yet. */
    INITIAL_CODING("initial-coding"),
    /** Set until a new store with {@code flare.disks} has its voters and its coding. */
    NEW_STORE("new-store"),
    /** Set if an operator has chosen the number of copies. */
    CHOSEN_COPIES("chosen-copies"),
    /** Set if an operator has chosen the coding. */
    CHOSEN_CODING("chosen-coding"),
    /** Set if an operator has chosen the failure domain. */
    CHOSEN_DOMAIN("chosen-domain"),
    /** Set if the store was created with all of MinIO's behavior. */
    MINIO_STORE("minio-store"),
    /** Set from a restore until a store with {@code flare.disks} has its voters again. */
    RESTORED_STORE("restored-store"),
    /** Set while the restore of a whole store has not fetched all object data. The S3 ports stay closed until then. */
    FETCHING_DATA("fetching-data"),

    /** Set from the restore of a whole store until an operator confirms that it is the real store, not a rehearsal. */
    REHEARSAL("rehearsal"),

    /** Set from the restore of metadata below {@link FeatureLevel#REVOCATIONS} until the upgrade is recorded. */
    RESTORED_UPGRADE("restored-upgrade"),
    /** Set if the store has run with root credentials. */
    ROOT_CREDENTIALS("root-credentials"),
    /** Set once the operator has removed the root credentials, after which their traces are ignored. */
    ROOT_CREDENTIALS_REMOVED("root-credentials-removed");

    private final String worker;

    StoreFlag(String worker) {
        this.worker = worker;
    }

    public String worker() {
        return worker;
    }

    public Command.ControlWorker set() {
        return new Command.ControlWorker(worker, Command.WorkerAction.PAUSE);
    }

    public Command.ControlWorker clear() {
        return new Command.ControlWorker(worker, Command.WorkerAction.RESUME);
    }

    public boolean isSet(Function<Query.GetWorker, Query.WorkerState> reader) {
        return reader.apply(new Query.GetWorker(worker)).paused();
    }

    public CompletionStage<Boolean> read(Function<Query.GetWorker, CompletionStage<Query.WorkerState>> reader) {
        return reader.apply(new Query.GetWorker(worker)).thenApply(Query.WorkerState::paused);
    }
}
