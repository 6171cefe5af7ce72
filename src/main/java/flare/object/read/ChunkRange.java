package flare.object.read;

import flare.model.ByteRange;
import flare.model.layout.ChunkRecord;
import flare.model.layout.Stripe;
import java.util.Optional;

/**
 * A byte range to read from one chunk, relative to the start of the chunk.
 *
 * @param stripe the chunk's stripe, or empty if the chunk is replicated
 */
public record ChunkRange(ChunkRecord chunk, ByteRange wanted, Optional<Stripe> stripe) {

    public ChunkRange {
        if (wanted.end() > chunk.length()) {
            throw new IllegalArgumentException(
                    "Range " + wanted + " exceeds chunk " + chunk.id() + " of " + chunk.length() + " bytes");
        }
        if (chunk.isParity()) {
            throw new IllegalArgumentException("Chunk " + chunk.id() + " holds parity, not object data");
        }
    }

    /** Returns the rest of this range, starting at an offset in the chunk. */
    ChunkRange from(long offset) {
        return offset == wanted.offset()
                ? this
                : new ChunkRange(chunk, new ByteRange(offset, wanted.end() - offset), stripe);
    }
}
