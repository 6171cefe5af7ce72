package flare.model.history;

import flare.model.BucketName;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/**
 * A restore, fork or purge. A bucket runs one job at a time.
 *
 * @param id the point at which the job started. Restoring this point undoes a restore.
 * @param author present if a restore undoes only the changes of this author
 * @param examined the keys or records that the job has processed
 * @param expected an estimate of the final value of {@code examined}, or 0 if it is unknown
 * @param problems the first keys that were skipped or rejected
 */
public record HistoryJob(
        long id,
        Kind kind,
        State state,
        long point,
        KeySelection keys,
        Optional<Author> author,
        Optional<BucketName> destination,
        Instant started,
        Optional<Instant> ended,
        long examined,
        long expected,
        RestoreTotals totals,
        List<Problem> problems) {
    /** The constants are stored by name. */
    public enum Kind {
        RESTORE,
        FORK,
        PURGE
    }

    /** The constants are stored by name. */
    public enum State {
        RUNNING,
        /** The job is removing its incomplete fork. */
        CANCELING,
        DONE,
        CANCELED
    }

    public record Problem(String key, String reason) {}

    /** Returns true if the job's next step adds objects, and therefore needs free space for metadata. */
    public boolean isCopying() {
        return kind != Kind.PURGE && state == State.RUNNING;
    }
}
