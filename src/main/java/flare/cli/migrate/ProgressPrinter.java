package flare.cli.migrate;

import flare.cli.common.ProgressLine;
import flare.cli.common.Text;
import java.io.PrintWriter;
import java.util.Timer;
import java.util.TimerTask;
import java.util.concurrent.TimeUnit;

/** Shows the progress of an import: in one redrawn line on a terminal, and in occasional lines in a log. */
final class ProgressPrinter implements AutoCloseable {

    private static final long TERMINAL_PERIOD_MILLIS = 500;
    private static final long LOG_PERIOD_MILLIS = 30_000;

    /** The amount of data that takes about as long to copy as the requests for one version. */
    private static final long BYTES_PER_VERSION = 256 * 1024;

    private final ImportProgress progress;
    private final PrintWriter err;
    private final boolean onTerminal = ProgressLine.onTerminal();
    private final ProgressLine line;
    private final Timer timer = new Timer("import-progress", true);
    private ImportProgress.Phase phase = ImportProgress.Phase.CHECKING;
    private long phaseStartNanos = System.nanoTime();
    private double phaseStartFraction;
    private boolean closed;

    ProgressPrinter(ImportProgress progress, PrintWriter err) {
        this.progress = progress;
        this.err = err;
        this.line = new ProgressLine(err, "Import", onTerminal);
        long period = onTerminal ? TERMINAL_PERIOD_MILLIS : LOG_PERIOD_MILLIS;
        timer.schedule(
                new TimerTask() {
                    @Override
                    public void run() {
                        print();
                    }
                },
                period,
                period);
    }

    private synchronized void print() {
        if (closed) {
            return;
        }
        String text = describe(progress.state(), System.nanoTime());
        if (onTerminal) {
            line.show(() -> text);
        } else {
            err.println("Import: " + text);
        }
    }

    synchronized String describe(ImportProgress.State state, long nowNanos) {
        String activity = switch (state.phase()) {
            case CHECKING -> "checking ";
            case INSPECTING -> "inspecting ";
            case COPYING -> "copying ";
            case COMPARING -> "comparing ";
        };
        if (state.totalVersions() == 0) {
            return activity + state.bucket() + ", " + Text.count(state.versions(), "version");
        }
        double fraction = Math.min(
                1,
                (double) (state.bytes() + state.versions() * BYTES_PER_VERSION)
                        / (state.totalBytes() + state.totalVersions() * BYTES_PER_VERSION));
        if (state.phase() != phase) {
            phase = state.phase();
            phaseStartNanos = nowNanos;
            phaseStartFraction = fraction;
        }
        long seconds = TimeUnit.NANOSECONDS.toSeconds(nowNanos - phaseStartNanos);
        String remaining = seconds < 2 || fraction <= phaseStartFraction
                ? ""
                : ", " + Text.duration(Math.round(seconds * (1 - fraction) / (fraction - phaseStartFraction)))
                        + " left";
        return (int) (100 * fraction) + " %" + remaining + "; " + activity + state.bucket() + ", " + state.versions()
                + " of " + Text.count(state.totalVersions(), "version")
                + (state.totalBytes() == 0
                        ? ""
                        : ", " + Text.bytes(Math.max(0, state.bytes())) + " of " + Text.bytes(state.totalBytes()));
    }

    @Override
    public synchronized void close() {
        closed = true;
        timer.cancel();
        line.close();
    }
}
