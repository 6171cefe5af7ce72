package flare.http.token;

/** Thrown if a token is missing, malformed, expired or issued for a different call. */
public final class NodeTokenException extends Exception {

    NodeTokenException(String message) {
        super(message);
    }
}
