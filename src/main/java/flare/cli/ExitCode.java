package flare.cli;

/** The exit codes of a command that did not succeed. */
final class ExitCode {

    /** The server rejected the request or reported a problem, or a local operation failed. */
    static final int FAILURE = 1;

    static final int USAGE = 2;
    static final int UNREACHABLE = 3;

    private ExitCode() {}
}
