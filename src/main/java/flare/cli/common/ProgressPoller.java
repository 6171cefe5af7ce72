package flare.cli.common;

import flare.util.Interrupts;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.ToLongFunction;

/** Polls background work until it is done, and shows its progress on a terminal. */
public final class ProgressPoller {

    private static final Duration POLL_INTERVAL = Duration.ofSeconds(1);
    /** The maximum number of consecutive failed polls. It is high enough to outlast a leader election. */
    private static final int MAX_FAILURES = 60;
    /** Work that makes no progress for this long is considered stuck. */
    private static final Duration STALL_TIMEOUT = Duration.ofHours(1);

    private final AdminConnection server;
    private int failures;

    public ProgressPoller(AdminConnection server) {
        this.server = server;
    }

    /**
     * Waits until the work is done, and returns the last response. Throws if the work is stuck.
     *
     * @param left returns the amount of remaining work in any unit, or 0 when the work is done
     * @param progress describes the progress
     */
    public <T> T until(String path, Class<T> type, ToLongFunction<T> left, Function<T, String> progress) {
        try (ProgressLine line = server.progressLine("Waiting")) {
            Optional<T> now = poll(path, type);
            long last = -1;
            long total = 0;
            long lastProgressNanos = System.nanoTime();
            while (now.isEmpty() || left.applyAsLong(now.get()) != 0) {
                long leftNow = now.map(left::applyAsLong).orElse(last);
                total = Math.max(total, leftNow);
                if (now.isPresent()) {
                    T state = now.get();
                    line.show(total - leftNow, total, () -> progress.apply(state));
                }
                if (leftNow != last) {
                    last = leftNow;
                    lastProgressNanos = System.nanoTime();
                } else if (System.nanoTime() - lastProgressNanos > STALL_TIMEOUT.toNanos()) {
                    throw new CommandFailedException(
                            "No progress for an hour (" + now.map(progress).orElse("no response")
                                    + "). Check 'flare status'. The work continues in the background.");
                }
                pause(POLL_INTERVAL);
                now = poll(path, type);
            }
            return now.get();
        }
    }

    /** Repeats a POST request until it succeeds. Throws if the server keeps rejecting it for the same reason. */
    public void untilAccepted(String path) {
        try (ProgressLine line = server.progressLine("Waiting")) {
            String last = "";
            long lastProgressNanos = System.nanoTime();
            while (true) {
                try {
                    server.sendQuietly("POST", path);
                    return;
                } catch (CommandFailedException e) {
                    String reason = String.valueOf(e.getMessage());
                    line.show(0, 1, () -> reason);
                    if (!reason.equals(last)) {
                        last = reason;
                        lastProgressNanos = System.nanoTime();
                    } else if (System.nanoTime() - lastProgressNanos > STALL_TIMEOUT.toNanos()) {
                        throw e;
                    }
                }
                pause(POLL_INTERVAL);
            }
        }
    }

    /** Returns empty if the request fails, and throws if many requests in a row have failed. */
    public <T> Optional<T> poll(String path, Class<T> type) {
        try {
            Optional<T> now = Optional.of(server.fetch(path, type));
            failures = 0;
            return now;
        } catch (CommandFailedException e) {
            failures++;
            if (failures == MAX_FAILURES) {
                throw e;
            }
            return Optional.empty();
        }
    }

    public static void pause(Duration time) {
        Interrupts.sleep(time, e -> new CommandFailedException("Interrupted. The work continues in the background."));
    }
}
