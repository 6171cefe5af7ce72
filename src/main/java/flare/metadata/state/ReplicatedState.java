package flare.metadata.state;

import flare.metadata.Query;
import flare.metadata.codec.Envelope;
import flare.metadata.codec.LogTime;
import flare.metadata.codec.Outcome;
import flare.metadata.rows.DamagedStateException;
import flare.model.BucketId;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Collection;
import java.util.List;

/**
 * The state machine, which applies log entries and runs each query on one snapshot. It depends on neither Raft nor a
 * clock. The production implementation uses RocksDB, and tests compare it with an in-memory model.
 */
public interface ReplicatedState extends AutoCloseable {

    /** Returns the position of the last applied entry, or (0, 0) for a new state. */
    Position applied();

    /** Returns the log time of the last applied entry, or 0 for a new state. Thread-safe. */
    long stampMillis();

    /** Returns true if the bucket has a change log, without reading from the disk. Thread-safe. */
    boolean isLogged(BucketId bucket);

    /** Works like {@link #isLogged} for a bucket whose history records the author of each change. */
    boolean recordsAuthors(BucketId bucket);

    /** Returns the index of the last entry since the state was opened that changed a change log or its readers. */
    long lastChangeLogIndex();

    /**
     * Applies the commands of one log entry in order, each seeing the effects of the previous ones. All effects and the
     * position are written in one atomic batch. This method is deterministic and never throws because of user data. An
     * {@link IOException} means that storage failed and the process must stop. Only one thread may call it at a time.
     *
     * @param time the time at which the leader accepted the entry. The log time never decreases unless a command resets
     *     it.
     * @return one outcome per command, in order
     */
    List<Outcome> apply(Position position, LogTime time, List<Envelope> commands) throws IOException;

    /** Advances the position past an entry without commands, such as a configuration change. */
    void skip(Position position) throws IOException;

    /** Runs a query, and throws {@link flare.model.FlareException} if the query fails. Thread-safe. */
    <R> R query(Query<R> query);

    /** Runs a query without waiting for the disk. Throws {@link java.io.UncheckedIOException} if a row is not cached. */
    <R> R queryInMemory(Query<R> query);

    /**
     * Frees the disk space of deleted rows if that gains {@code minGainBytes}, and needs no more than {@code spareBytes}.
     * Only one thread may call it at a time.
     */
    void compact(long minGainBytes, long spareBytes) throws IOException;

    /** Returns the size of the current tables. A running compaction does not increase it. */
    long tableBytes() throws IOException;

    /** Estimates what a checkpoint would write now. The result is only a lower bound if it exceeds the limit. */
    long flushBytes(long limitBytes) throws IOException;

    /** Writes a consistent copy of the state to a directory that does not exist yet. The caller syncs it if needed. */
    void checkpoint(Path directory) throws IOException;

    /**
     * Verifies that a checkpoint opens at {@code position} and that all of {@code files} can be read. Call this before
     * purging the log. Throws {@link DamagedStateException} if the data is corrupt.
     */
    void check(Path checkpoint, Position position, Collection<String> files) throws IOException;

    @Override
    void close();

    record Position(long term, long index) {

        @Override
        public String toString() {
            return index < 0 ? "the start of the log (no entries)" : "entry " + index + " of term " + term;
        }
    }
}
