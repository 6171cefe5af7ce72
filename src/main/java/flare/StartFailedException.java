package flare;

import org.jspecify.annotations.Nullable;

/** Reports that Flare could not start. The message gives the reason and what to do about it. */
public final class StartFailedException extends RuntimeException {

    private final boolean misconfiguration;

    public StartFailedException(String message) {
        super(message);
        this.misconfiguration = false;
    }

    public StartFailedException(String message, Throwable cause) {
        this(message, cause, false);
    }

    private StartFailedException(String message, @Nullable Throwable cause, boolean misconfiguration) {
        super(message, cause);
        this.misconfiguration = misconfiguration;
    }

    /** Creates an exception for a configuration error, which persists until an operator fixes a setting or a file. */
    public static StartFailedException misconfigured(String message, @Nullable Throwable cause) {
        return new StartFailedException(message, cause, true);
    }

    public boolean isMisconfiguration() {
        return misconfiguration;
    }
}
