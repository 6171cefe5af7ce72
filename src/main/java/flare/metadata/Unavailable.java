package flare.metadata;

import flare.model.Fault;
import flare.model.FlareException;

public final class Unavailable {

    private Unavailable() {}

    public static FlareException because(String message) {
        return new FlareException(Fault.UNAVAILABLE, message);
    }

    public static FlareException because(String message, Throwable cause) {
        return new FlareException(Fault.UNAVAILABLE, message, cause);
    }

    /** Returns the failure of a call that arrives after its peer has stopped. */
    public static FlareException stopped() {
        return because("The metadata service is stopped");
    }
}
