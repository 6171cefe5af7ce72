package flare.sync.events.send;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeoutException;

/** An event with the outcome of its send. The first outcome applies, and it may be a timeout. */
record PendingSend(EventMessage message, CompletableFuture<Void> result) {

    void acknowledge() {
        result.complete(null);
    }

    void fail(Throwable cause) {
        result.completeExceptionally(cause);
    }

    /** Runs the action after any outcome. */
    void onCompletion(Runnable action) {
        var _ = result.whenComplete((done, failure) -> action.run());
    }

    void onTimeout(Runnable action) {
        var _ = result.whenComplete((done, failure) -> {
            if (failure instanceof TimeoutException) {
                action.run();
            }
        });
    }
}
