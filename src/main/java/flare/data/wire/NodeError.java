package flare.data.wire;

import flare.data.DataNodeException.Kind;
import java.util.Arrays;
import java.util.Optional;

/**
 * The errors of the data node API, shared by client and server. The name is sent in the {@code Flare-Error} header, and
 * each error has an HTTP status and the kind of exception that the client throws.
 */
enum NodeError {
    NOT_FOUND(404, Kind.NOT_FOUND),
    CORRUPT(500, Kind.CORRUPT),
    UNREADABLE(503, Kind.UNREADABLE),
    CONFLICT(409, Kind.CONFLICT),
    FULL(507, Kind.FULL),
    REFUSED(503, Kind.REFUSED),
    BUSY(503, Kind.BUSY),
    CHECKSUM_MISMATCH(422, Kind.CHECKSUM_MISMATCH),
    /** The node could not reach the other node from which it was asked to fetch a copy. */
    UNREACHABLE(502, Kind.UNREACHABLE),

    TOKEN_REFUSED(401, Kind.REFUSED),
    FOREIGN_CLUSTER(403, Kind.REFUSED),
    MALFORMED(400, Kind.REFUSED),
    /** The request body was incomplete. The sender may no longer be connected to receive this error. */
    BODY_ENDED_EARLY(400, Kind.UNREACHABLE),
    NO_SUCH_ROUTE(404, Kind.REFUSED),
    METHOD_NOT_ALLOWED(405, Kind.REFUSED),
    RANGE_NOT_SATISFIABLE(416, Kind.REFUSED),
    TOO_LARGE(413, Kind.REFUSED),
    /** The copy was not deleted, because it is newer than the copy that the request refers to (invariant I12). */
    STALE_GENERATION(409, Kind.CONFLICT),
    /** The port belongs to a disk in {@code flare.disks} that is out of service. */
    DISK_OFFLINE(503, Kind.UNREACHABLE),
    /** An unexpected error on the node. The outcome of the request is unknown. */
    INTERNAL(500, Kind.UNREACHABLE);

    private final int status;
    private final Kind kind;

    NodeError(int status, Kind kind) {
        this.status = status;
        this.kind = kind;
    }

    int status() {
        return status;
    }

    Kind kind() {
        return kind;
    }

    static NodeError of(Kind kind) {
        return switch (kind) {
            case NOT_FOUND -> NOT_FOUND;
            case CORRUPT -> CORRUPT;
            case UNREADABLE -> UNREADABLE;
            case CONFLICT -> CONFLICT;
            case FULL -> FULL;
            case REFUSED -> REFUSED;
            case BUSY -> BUSY;
            case CHECKSUM_MISMATCH -> CHECKSUM_MISMATCH;
            case UNREACHABLE -> UNREACHABLE;
        };
    }

    static Optional<NodeError> named(String name) {
        return Arrays.stream(values())
                .filter(error -> error.name().equals(name))
                .findFirst();
    }
}
