package flare.data;

/** Thrown if a stored copy is damaged, incomplete or belongs to a different chunk. */
public final class CorruptChunkException extends Exception {

    public CorruptChunkException(String message) {
        super(message);
    }

    public CorruptChunkException(String message, Throwable cause) {
        super(message, cause);
    }
}
