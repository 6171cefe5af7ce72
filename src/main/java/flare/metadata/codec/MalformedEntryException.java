package flare.metadata.codec;

import java.io.IOException;
import org.jspecify.annotations.Nullable;

/** Signals that a log entry or stored row cannot be decoded. The message names the invalid field. */
public final class MalformedEntryException extends IOException {

    /** The path of the invalid field, or empty if the problem is not specific to a field. */
    private final String field;

    private final String problem;

    public MalformedEntryException(String message, @Nullable Throwable cause) {
        this("", message, cause);
    }

    MalformedEntryException(String field, String problem, @Nullable Throwable cause) {
        super(field.isEmpty() ? problem : "Field " + field + problem, cause);
        this.field = field;
        this.problem = problem;
    }

    /** Returns this exception with {@code outer} prepended to the field's path. */
    MalformedEntryException in(String outer) {
        return field.isEmpty() ? this : new MalformedEntryException(outer + "." + field, problem, getCause());
    }
}
