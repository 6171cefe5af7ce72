package flare.cli.backup;

import flare.cli.common.CommandFailedException;
import flare.cli.common.ExitCode;
import flare.model.ByteSize;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The options that a single backup and a schedule share. */
final class RunOptions {

    @Option(
            names = "--keep",
            paramLabel = "N|PERIOD",
            description = "The backups to keep: a number, or a period such as 90d (default: as before, at first 30d).")
    @Nullable
    String keep;

    @Option(
            names = "--rate",
            paramLabel = "SIZE",
            description = "The maximum data per second, such as 50MB, or 0 for no limit.")
    private @Nullable String rate;

    @Option(names = "--start-over", description = "Accept an empty destination that had backups before.")
    boolean startOver;

    @Nullable
    Long bytesPerSecond() {
        try {
            return rate == null
                    ? null
                    : ByteSize.parse(rate.replaceFirst("/s$", "")).bytes();
        } catch (IllegalArgumentException | ArithmeticException e) {
            throw new CommandFailedException(
                    ExitCode.USAGE, "Invalid --rate " + rate + ": expected a whole number with a unit, such as 50MB.");
        }
    }
}
