package flare.metadata;

import flare.metadata.backup.BackupSource;
import flare.metadata.backup.StoreSnapshot;
import flare.model.BucketId;
import flare.model.Cause;
import flare.model.ChunkId;
import flare.model.layout.ChunkRecord;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletionStage;

/**
 * The API of the replicated state machine: submits commands and runs linearizable queries. The production
 * implementation forwards to the metadata actor, and tests use an in-memory implementation.
 */
public interface Metadata {

    /** The time limit that makes {@link #submit} wait indefinitely for the outcome. */
    Duration NO_LIMIT = Duration.ofDays(36_500);

    /**
     * Submits a command under the session's next operation id, and retries with the same id across leader changes until
     * the outcome is known.
     *
     * <p>The stage completes when the command is committed and applied. It fails with a
     * {@link flare.model.FlareException} if the state machine rejects the command, with SLOW_DOWN if too many commands
     * are pending (nothing was submitted), and with UNAVAILABLE if the session ends first (the command cannot take
     * effect after that). A caller that cannot wait indefinitely must pass a limit, and must not treat its own timeout
     * as an outcome.
     */
    default <R> CompletionStage<R> submit(Command<R> command) {
        return submit(command, NO_LIMIT);
    }

    /**
     * Submits a command that cannot take effect after {@code limit}, so that an abandoned command cannot overwrite a
     * later change. The stage may complete after the limit, and fails with SLOW_DOWN if the command had no effect.
     */
    <R> CompletionStage<R> submit(Command<R> command, Duration limit);

    /**
     * Runs a query on a state that includes everything committed before the call (a linearizable read). Fails with the
     * query's own errors, or with UNAVAILABLE if the leader cannot be confirmed in time (I11).
     */
    <R> CompletionStage<R> read(Query<R> query);

    /**
     * Runs a query on this process's state without contacting the leader. The result may be out of date, so use it only
     * as a hint.
     */
    default <R> CompletionStage<R> readStale(Query<R> query) {
        return read(query);
    }

    /** Like {@link #readStale}, but may read from the disk on the caller's thread, which saves two thread switches. */
    default <R> CompletionStage<R> readStaleBlocking(Query<R> query) {
        return readStale(query);
    }

    /** Reads the record of one chunk. */
    default CompletionStage<Optional<ChunkRecord>> findChunk(ChunkId id) {
        return read(new Query.ListChunks(id.blob(), id.ordinal(), 1))
                .thenApply(page ->
                        page.stream().filter(chunk -> chunk.id().equals(id)).findFirst());
    }

    /** Returns true if the bucket has a change log in this process's state, which may be stale. It never blocks. */
    default boolean isLogged(BucketId bucket) {
        return false;
    }

    /** Works like {@link #isLogged} for a bucket whose history records the author of each change. */
    default boolean recordsAuthors(BucketId bucket) {
        return false;
    }

    /**
     * Adds the cause to a command if the bucket's change log or history needs it, or if the version id has been announced.
     * Other commands stay unchanged (invariant EV3).
     */
    default <R> Command<R> withCause(Optional<Cause> cause, Command<R> command) {
        Optional<BucketId> bucket = ChangeCommand.WithCause.bucketOf(command);
        if (cause.isEmpty() || bucket.isEmpty()) {
            return command;
        }
        Cause request = cause.get();
        boolean logged = isLogged(bucket.get());
        if (recordsAuthors(bucket.get())) {
            return new ChangeCommand.WithCause<>(logged ? request : request.withoutRequest(), command);
        }
        return logged || request.announcedVersion().isPresent()
                ? new ChangeCommand.WithCause<>(request.withoutAccessKey(), command)
                : command;
    }

    /** Returns this process's session, which issues blob ids and read pins. */
    Session session();

    /** If this process is read-only because metadata files were lost, returns a description and the remedy. */
    default Optional<String> lostFiles() {
        return Optional.empty();
    }

    /** Returns the reason if new data is rejected for lack of disk space. Reads and deletes still work in that case. */
    default Optional<String> shortage() {
        return Optional.empty();
    }

    /** Returns the last measurement of this process's metadata. It never blocks. */
    default MetadataSize size() {
        return MetadataSize.UNKNOWN;
    }

    /** Returns this process's view of the Raft group, which may be stale. */
    RaftStatus status();

    /** Returns the signal that wakes this process's sleeping background tasks. */
    default ChangeSignal changes() {
        return ChangeSignal.NEVER_QUIET;
    }

    /**
     * Checks the consistency of this process's current state without changing it. Fails with SLOW_DOWN if another check
     * is running, and with INTERNAL if rows cannot be read.
     */
    default CompletionStage<FsckReport> fsck() {
        throw new UnsupportedOperationException("This implementation has no stored rows");
    }

    /**
     * Scans the local state for up to {@code limit} versions and parts that use the chunks. Fails with the same errors
     * as {@link #fsck}.
     */
    default CompletionStage<List<Referent>> referents(Set<ChunkId> chunks, int limit) {
        throw new UnsupportedOperationException("This implementation has no stored rows");
    }

    /**
     * Opens a backup that includes everything committed before the call. The caller must close it. Fails with SLOW_DOWN
     * if another backup is open, UNAVAILABLE if the leader cannot be confirmed in time, or INTERNAL if rows cannot be
     * read.
     */
    default CompletionStage<BackupSource> export() {
        throw new UnsupportedOperationException("This implementation has no stored rows");
    }

    /**
     * Opens a snapshot that includes everything committed before the call. The caller must close it. Fails with
     * UNAVAILABLE if the leader cannot be confirmed in time, or INTERNAL if the snapshot cannot be written.
     */
    default CompletionStage<StoreSnapshot> snapshot() {
        throw new UnsupportedOperationException("This implementation has no stored rows");
    }

    default RaftPeers peers() {
        throw new UnsupportedOperationException("This implementation has no Raft group");
    }
}
