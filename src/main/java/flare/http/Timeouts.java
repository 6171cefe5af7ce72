package flare.http;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import org.apache.pekko.actor.ActorSystem;
import org.apache.pekko.actor.Cancellable;

public final class Timeouts {

    private Timeouts() {}

    /** Returns the result of the work, or the fallback value after the timeout. The work itself is not canceled. */
    public static <T> CompletionStage<T> within(
            Duration timeout, CompletionStage<T> work, Supplier<T> fallback, ActorSystem system) {
        CompletableFuture<T> outcome = new CompletableFuture<>();
        Cancellable timer =
                system.scheduler().scheduleOnce(timeout, () -> outcome.complete(fallback.get()), system.dispatcher());
        work.whenComplete((result, failure) -> {
            timer.cancel();
            if (failure == null) {
                outcome.complete(result);
            } else {
                outcome.completeExceptionally(failure);
            }
        });
        return outcome;
    }
}
