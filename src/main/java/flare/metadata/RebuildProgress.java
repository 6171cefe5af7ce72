package flare.metadata;

import java.util.Map;
import java.util.Optional;

/**
 * The progress of the current or the last rebuild. It is stored as a worker cursor, so that every API node can report
 * it and a new coordinator can continue it. A rebuild replaces missing shards and the data of failed nodes.
 *
 * @param doneBytes the rebuilt bytes, without those that a deposed leader could not save
 * @param leftBytes the remaining bytes, or 0 if the rebuild has finished
 * @param workedMillis the time spent rebuilding, without the time spent waiting for a node
 * @param updatedMillis the wall clock time of the last progress or of the completion
 */
public record RebuildProgress(long doneBytes, long leftBytes, long workedMillis, long updatedMillis) {

    public static final String CURSOR = "rebuild";

    private static final String DONE = "done";
    private static final String LEFT = "left";
    private static final String WORKED = "worked";
    private static final String UPDATED = "updated";

    /** Returns the stored progress, or empty if there was never anything to rebuild. */
    public static Optional<RebuildProgress> of(WorkerCursor cursor) {
        return cursor.number(DONE) == 0 && cursor.number(LEFT) == 0 && cursor.number(UPDATED) == 0
                ? Optional.empty()
                : Optional.of(new RebuildProgress(
                        cursor.number(DONE), cursor.number(LEFT), cursor.number(WORKED), cursor.number(UPDATED)));
    }

    /** Estimates the size of the missing shards from the average size of the stored copies and shards. */
    public static long estimateMissingBytes(long missingShards, long storedBytes, long storedCopies) {
        return missingShards * Math.max(1, storedBytes / Math.max(1, storedCopies));
    }

    public boolean isFinished() {
        return leftBytes == 0;
    }

    public WorkerCursor toCursor() {
        return new WorkerCursor(
                "", Map.of(DONE, doneBytes, LEFT, leftBytes, WORKED, workedMillis, UPDATED, updatedMillis));
    }
}
