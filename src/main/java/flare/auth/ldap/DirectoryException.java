package flare.auth.ldap;

import java.time.Duration;

/** A login or a search in the directory has failed. The message never contains a password. */
public final class DirectoryException extends RuntimeException {

    private static final long serialVersionUID = 1L;

    public enum Kind {
        /** The name or the password is wrong. The caller must not learn which. */
        INVALID,
        /** The password is correct, but the person has no access. */
        DENIED,
        /** Too many logins have failed, or are waiting for the directory. */
        THROTTLED,
        /** The directory has rejected a search, or its result is incomplete or cannot be stored. */
        UNUSABLE,
        /** There is no usable connection to the directory. */
        UNAVAILABLE
    }

    private final Kind kind;
    private final Duration retryAfter;

    DirectoryException(Kind kind, String message) {
        this(kind, message, Duration.ZERO);
    }

    private DirectoryException(Kind kind, String message, Duration retryAfter) {
        super(message, null, false, false);
        this.kind = kind;
        this.retryAfter = retryAfter;
    }

    static DirectoryException unavailable(String message) {
        return new DirectoryException(Kind.UNAVAILABLE, message);
    }

    static DirectoryException throttled(String reason, Duration wait) {
        Duration rounded = Duration.ofSeconds(wait.toSeconds() + 1);
        return new DirectoryException(Kind.THROTTLED, reason + ". Try again in " + rounded.toSeconds() + " s", rounded);
    }

    public Kind kind() {
        return kind;
    }

    /** Returns the time after which a throttled login may be repeated. */
    public Duration retryAfter() {
        return retryAfter;
    }

    /** Returns the message for unauthenticated clients, who must not learn internal addresses and names. */
    public String clientMessage() {
        return kind == Kind.UNAVAILABLE || kind == Kind.UNUSABLE
                ? "The server cannot use the directory now. Try again later. An administrator can find the cause with"
                        + " 'flare ldap test USER' or in the server log."
                : String.valueOf(getMessage());
    }
}
