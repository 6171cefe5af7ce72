package flare.admin.json;

import org.jspecify.annotations.Nullable;

/**
 * The current rebuild of missing shards and of the data on failed nodes, or one that finished recently.
 *
 * @param state running, waiting (no recent progress) or finished
 * @param totalBytes an estimate until the rebuild has finished
 * @param bytesPerSecond the average rate, without the time spent waiting; 0 while the rebuild is waiting
 * @param workedSeconds the time spent so far, without the time spent waiting
 * @param secondsLeft null unless the rebuild is running
 * @param finishedAt the time of completion in ISO 8601, or null
 */
public record RebuildStatus(
        String state,
        long doneBytes,
        long totalBytes,
        long bytesPerSecond,
        long workedSeconds,
        @Nullable Long secondsLeft,
        @Nullable String finishedAt) {

    public static final String RUNNING = "running";
    public static final String WAITING = "waiting";
    public static final String FINISHED = "finished";
}
