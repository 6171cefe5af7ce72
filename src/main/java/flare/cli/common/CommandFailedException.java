package flare.cli.common;

/** The failure of a command, with a message for the user and an exit code. */
public final class CommandFailedException extends RuntimeException {

    private final int exitStatus;
    private final boolean temporary;

    /** Creates a failure with the exit code {@link ExitCode#FAILURE}. */
    public CommandFailedException(String message) {
        this(ExitCode.FAILURE, message);
    }

    public CommandFailedException(String message, Throwable cause) {
        this(message);
        initCause(cause);
    }

    public CommandFailedException(int exitStatus, String message) {
        this(exitStatus, message, exitStatus == ExitCode.UNREACHABLE);
    }

    CommandFailedException(int exitStatus, String message, boolean temporary) {
        super(message);
        this.temporary = temporary;
        this.exitStatus = exitStatus;
    }

    /** Returns true if the server was unreachable or unavailable, so that the same request may succeed later. */
    public boolean isTemporary() {
        return temporary;
    }

    public int exitStatus() {
        return exitStatus;
    }
}
