package flare.http.token;

/** A call between nodes whose token is missing, malformed, not made for it, or too old. */
public final class NodeTokenException extends Exception {

    NodeTokenException(String message) {
        super(message);
    }
}
