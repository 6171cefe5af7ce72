package flare.cli.common;

import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Timer;
import java.util.TimerTask;
import java.util.concurrent.TimeUnit;
import java.util.function.LongConsumer;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** A progress line that is redrawn in place on a terminal. Prints nothing if it is disabled. */
public final class ProgressLine implements LongConsumer, AutoCloseable {

    private static final long PERIOD_NANOS = TimeUnit.MILLISECONDS.toNanos(200);
    private static final int BAR_WIDTH = 20;
    /** The time that must pass before an estimate is shown, because early rates are unreliable. */
    private static final double MIN_ESTIMATED_SECONDS = 2;

    private final PrintWriter out;
    private final String label;
    private final boolean enabled;
    private final LongSupplier nanoTime;
    private final long startNanos;
    private long nextNanos;
    private double startFraction = -1;
    private boolean written;
    private @Nullable Timer ticker;

    /** @param label the name of the activity, such as "Exporting" */
    public ProgressLine(PrintWriter out, String label, boolean enabled) {
        this(out, label, enabled, System::nanoTime);
    }

    public ProgressLine(PrintWriter out, String label, boolean enabled, LongSupplier nanoTime) {
        this.nanoTime = nanoTime;
        this.startNanos = nanoTime.getAsLong();
        this.nextNanos = startNanos + PERIOD_NANOS;
        this.out = out;
        this.label = label;
        this.enabled = enabled;
    }

    /** Returns true if stderr is a terminal. {@code System.console()} would check only stdin and stdout. */
    public static boolean onTerminal() {
        try {
            Path file = Files.readSymbolicLink(Path.of("/proc/self/fd/2"));
            return file.startsWith("/dev/pts") || file.toString().startsWith("/dev/tty");
        } catch (IOException | UnsupportedOperationException e) {
            return false;
        }
    }

    @Override
    public void accept(long bytes) {
        show(() -> Text.bytes(bytes));
    }

    /**
     * Shows a progress bar and estimates the remaining time from the rate so far.
     *
     * @param done the completed work, in the same unit as {@code total}
     * @param state called only when the line is redrawn
     */
    public void show(long done, long total, Supplier<String> state) {
        double fraction = total <= 0 ? 0 : Math.clamp((double) done / total, 0, 1);
        if (startFraction < 0) {
            startFraction = fraction;
        }
        show(() -> bar(fraction) + remaining(fraction, (nanoTime.getAsLong() - startNanos) / 1e9) + "; " + state.get());
    }

    private static String bar(double fraction) {
        int full = (int) (BAR_WIDTH * fraction);
        return "[" + "#".repeat(full) + ".".repeat(BAR_WIDTH - full) + "] " + (int) (100 * fraction) + " %";
    }

    private String remaining(double fraction, double seconds) {
        return fraction <= startFraction || seconds < MIN_ESTIMATED_SECONDS
                ? ""
                : ", " + Text.duration((long) Math.ceil(seconds * (1 - fraction) / (fraction - startFraction)))
                        + " left";
    }

    /** @param state called only when the line is redrawn */
    public synchronized void show(Supplier<String> state) {
        long now = nanoTime.getAsLong();
        if (enabled && now - nextNanos >= 0) {
            nextNanos = now + PERIOD_NANOS;
            written = true;
            // Turn off line wrapping, because a redraw would erase only the last row of a wrapped line.
            out.print("\r\033[K\033[?7l" + label + ": " + state.get() + "\033[?7h");
            out.flush();
        }
    }

    /** Starts showing the elapsed time every second. */
    public ProgressLine ticking() {
        if (enabled) {
            ticker = new Timer("shown-progress", true);
            ticker.schedule(
                    new TimerTask() {
                        @Override
                        public void run() {
                            show(() -> Text.duration((nanoTime.getAsLong() - startNanos) / 1_000_000_000));
                        }
                    },
                    2_000,
                    1_000);
        }
        return this;
    }

    @Override
    public synchronized void close() {
        if (ticker != null) {
            ticker.cancel();
        }
        clear();
    }

    public synchronized void clear() {
        if (written) {
            written = false;
            out.print("\r\033[K");
            out.flush();
        }
    }
}
