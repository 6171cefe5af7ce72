package flare.object.common;

import flare.data.DataNodeException;
import flare.model.Fault;
import flare.model.FlareException;
import org.jspecify.annotations.Nullable;

/** Converts failures of stages and streams into the {@link FlareException}s that the services promise. */
public final class Failures {

    private Failures() {}

    public static FlareException named(Throwable failure) {
        Throwable bare = FlareException.unwrap(failure);
        if (bare instanceof FlareException flare) {
            return flare;
        }
        if (bare instanceof DataNodeException) {
            return new FlareException(Fault.UNAVAILABLE, String.valueOf(bare.getMessage()), bare);
        }
        return new FlareException(Fault.INTERNAL, bare.toString(), bare);
    }

    public static boolean is(Fault fault, @Nullable Throwable failure) {
        return failure != null
                && FlareException.unwrap(failure) instanceof FlareException flare
                && flare.fault() == fault;
    }
}
