package flare.object.common;

import flare.data.DataNodeException;
import flare.model.Fault;
import flare.model.FlareException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** Converts failures of stages and streams into the {@link FlareException}s that the service interfaces specify. */
public final class Failures {

    private Failures() {}

    public static FlareException convert(Throwable failure) {
        Throwable cause = FlareException.unwrap(failure);
        if (cause instanceof FlareException flare) {
            return flare;
        }
        if (cause instanceof DataNodeException) {
            return new FlareException(Fault.UNAVAILABLE, String.valueOf(cause.getMessage()), cause);
        }
        return new FlareException(Fault.INTERNAL, cause.toString(), cause);
    }

    public static <T> CompletionStage<T> converting(CompletionStage<T> stage) {
        return stage.exceptionallyCompose(failure -> CompletableFuture.failedFuture(convert(failure)));
    }
}
