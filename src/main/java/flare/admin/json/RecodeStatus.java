package flare.admin.json;

import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The JSON of {@code /admin/recode}: the latest recode. Sizes exclude copies and parity.
 *
 * @param state idle (never started), counting, running, waiting, done or canceled
 * @param coding the scheme that the recode writes, or off if it writes copies
 * @param totalBytes an estimate until the recode is done
 * @param secondsLeft null unless the recode is running and its rate is known
 * @param waitingFor the reason why the recode is waiting, or null in any other state
 * @param skippedBlobs the blobs that could not be rewritten and were left as they are
 * @param skipped the ids of the first skipped blobs, or the names of their objects once the recode is done
 * @param exportNeeded true if data was recoded since the last export of the metadata
 * @param advice the gain that a new recode would bring, or null if none is known or a recode is active
 */
public record RecodeStatus(
        String state,
        String coding,
        long doneBytes,
        long totalBytes,
        long bytesPerSecond,
        @Nullable Long secondsLeft,
        @Nullable String waitingFor,
        long skippedBlobs,
        List<String> skipped,
        boolean exportNeeded,
        @Nullable String advice) {

    public RecodeStatus {
        skipped = List.copyOf(skipped);
    }

    /** Returns true if the recode has started, and has neither finished nor been canceled. */
    public boolean inProgress() {
        return Set.of("counting", "running", "waiting").contains(state);
    }

    /** Returns the warning for {@link #exportNeeded}. */
    public String exportWarning() {
        return "metadata backups made before the recode need the old data, which Flare keeps until a newer backup exists."
                + " If you make your own backups, run 'flare metadata export FILE' "
                + (inProgress() ? "when the recode has ended or waits for a backup" : "now");
    }
}
