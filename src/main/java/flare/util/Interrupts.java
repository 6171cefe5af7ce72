package flare.util;

import java.time.Duration;
import java.util.function.Function;

/** Blocking calls that report an interrupt with the caller's own exception, and keep the thread's interrupt flag set. */
public final class Interrupts {

    private Interrupts() {}

    public static <E extends Exception> void sleep(Duration time, Function<InterruptedException, E> failure) throws E {
        try {
            Thread.sleep(time.toMillis());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw failure.apply(e);
        }
    }
}
