package flare.data;

import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Thrown if a data node rejects or fails a request. */
public class DataNodeException extends RuntimeException {

    /** The category of the failure, which determines what the caller does next. */
    public enum Kind {
        /** The node has no such copy. */
        NOT_FOUND,
        /** The copy is corrupt, or has been unreadable for {@link DataNode#READ_ERROR_GRACE}. It stays in place. */
        CORRUPT,
        /** The disk returned an error for this copy. The copy may be intact, and a later read may succeed. */
        UNREADABLE,
        /** A copy with different content already exists under that id. */
        CONFLICT,
        /** Only reserved space is left. */
        FULL,
        /** The disk has failed, the node has an unexpected identity, or it rejects the caller. */
        REFUSED,
        /** A concurrency limit of the node or of the client is reached. A retry may succeed. */
        BUSY,
        /** The data does not match the declared checksum or length. */
        CHECKSUM_MISMATCH,
        /** The node is unreachable or stopped responding, so the outcome is unknown. */
        UNREACHABLE
    }

    private final Kind kind;

    public DataNodeException(Kind kind, String message) {
        this(kind, message, null);
    }

    public DataNodeException(Kind kind, String message, @Nullable Throwable cause) {
        super(message, cause);
        this.kind = Objects.requireNonNull(kind);
    }

    public Kind kind() {
        return kind;
    }
}
