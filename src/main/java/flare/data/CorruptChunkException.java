package flare.data;

import java.io.IOException;
import org.jspecify.annotations.Nullable;

/** Thrown if a stored copy is damaged, incomplete or unreadable, or belongs to a different chunk. */
public final class CorruptChunkException extends Exception {

    public CorruptChunkException(String message) {
        super(message);
    }

    public CorruptChunkException(String message, @Nullable Throwable cause) {
        super(message, cause);
    }

    /** Returns true if the disk returned an error instead of data. That does not prove that the copy is damaged. */
    public boolean isReadError() {
        return getCause() instanceof IOException;
    }
}
