package flare.model.history;

import java.util.Optional;

/**
 * One recorded change of a key.
 *
 * @param author empty if no client made the change, or if the client is unknown
 * @param size the size of the version that was created, deleted, overwritten or updated
 */
public record HistoryChange(
        long sequence, Moment moment, String key, Kind kind, Source source, Optional<Author> author, long size) {
    /** The constants are stored by name. */
    public enum Kind {
        CREATED,
        OVERWRITTEN,
        DELETED,
        /** A change of the current version's tags or ACL. */
        UPDATED,
        /** The removal of a noncurrent version or a delete marker. */
        VERSION_DELETED,
        /** A change that does not affect the current object. It is not listed. */
        INTERNAL
    }

    /** The constants are stored by name. */
    public enum Source {
        CLIENT,
        LIFECYCLE,
        IMPORT,
        REPLICATION,
        RESTORE
    }
}
