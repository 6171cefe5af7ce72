package flare.cli;

import java.io.PrintWriter;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.ToLongFunction;

/** Background work that a command waits for: asked for again and again, and shown on a terminal. */
final class ProgressPoller {

    private static final Duration PAUSE = Duration.ofSeconds(1);
    /** Questions in a row that may fail: another process may have to lead first. */
    private static final int MAX_FAILURES = 60;
    /** Nothing else tells work that can't go on from work that is slow. */
    private static final Duration STANDSTILL = Duration.ofHours(1);

    private final AdminConnection server;
    private final PrintWriter terminal;
    private int failures;

    /** @param terminal where progress is shown if somebody looks */
    ProgressPoller(AdminConnection server, PrintWriter terminal) {
        this.server = server;
        this.terminal = terminal;
    }

    /**
     * Refuses to wait on once the work has stood still for long.
     *
     * @param left of the work, in whatever unit; 0: it is done
     * @param progress the same in words
     */
    <T> void until(String path, Class<T> type, ToLongFunction<T> left, Function<T, String> progress) {
        try (ShownProgress shown =
                new ShownProgress(terminal, "waiting", !server.json() && ShownProgress.onTerminal())) {
            Optional<T> now = ask(path, type);
            long last = -1;
            long most = 0;
            long movedNanos = System.nanoTime();
            while (now.isEmpty() || left.applyAsLong(now.get()) != 0) {
                long leftNow = now.map(left::applyAsLong).orElse(last);
                most = Math.max(most, leftNow);
                if (now.isPresent()) {
                    T state = now.get();
                    shown.show(most - leftNow, most, () -> progress.apply(state));
                }
                if (leftNow != last) {
                    last = leftNow;
                    movedNanos = System.nanoTime();
                } else if (System.nanoTime() - movedNanos > STANDSTILL.toNanos()) {
                    throw new CommandFailedException(
                            FlareCommand.REFUSED,
                            "nothing has moved for an hour ("
                                    + now.map(progress).orElse("no answer")
                                    + "): 'flare status' may say why. The work goes on without this command");
                }
                pause();
                now = ask(path, type);
            }
        }
    }

    private <T> Optional<T> ask(String path, Class<T> type) {
        try {
            Optional<T> now = Optional.of(server.ask(path, type));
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

    private static void pause() {
        try {
            Thread.sleep(PAUSE.toMillis());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new CommandFailedException(
                    FlareCommand.REFUSED, "interrupted; the work goes on without this command");
        }
    }
}
