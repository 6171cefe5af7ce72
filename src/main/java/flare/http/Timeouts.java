package flare.http;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import org.apache.pekko.actor.ActorSystem;
import org.apache.pekko.actor.Cancellable;

/** Timeouts for asynchronous work. */
public final class Timeouts {

    private Timeouts() {}

    /** Returns the result of the work, or the fallback value after the timeout. The work itself is not canceled. */
    public static <T> CompletionStage<T> within(
            Duration time, CompletionStage<T> work, Supplier<T> instead, ActorSystem system) {
        CompletableFuture<T> answer = new CompletableFuture<>();
        Cancellable timer =
                system.scheduler().scheduleOnce(time, () -> answer.complete(instead.get()), system.dispatcher());
        work.whenComplete((result, failure) -> {
            timer.cancel();
            if (failure == null) {
                answer.complete(result);
            } else {
                answer.completeExceptionally(failure);
            }
        });
        return answer;
    }
}
