package flare.chunk;

/** Thrown if the data or the block checksums of a copy do not match the chunk's record. */
public final class CorruptBlockException extends RuntimeException {

    public CorruptBlockException(String message) {
        super(message);
    }
}
