package flare.data.wire;

/** Thrown by the data node's HTTP layer to reject a request with a specific {@link NodeError}. */
final class NodeRequestException extends RuntimeException {

    private final NodeError error;

    NodeRequestException(NodeError error, String message) {
        super(message);
        this.error = error;
    }

    NodeError error() {
        return error;
    }
}
