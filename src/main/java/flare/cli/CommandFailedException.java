package flare.cli;

/** The failure of a command, with a message for the user and an exit code. */
final class CommandFailedException extends RuntimeException {

    private final int exitStatus;

    CommandFailedException(int exitStatus, String message) {
        super(message);
        this.exitStatus = exitStatus;
    }

    int exitStatus() {
        return exitStatus;
    }
}
