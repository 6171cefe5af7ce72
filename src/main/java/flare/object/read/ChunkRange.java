package flare.object.read;

import flare.model.ByteRange;
import flare.model.layout.ChunkRecord;

/** A byte range to read from one chunk, relative to the start of the chunk. */
public record ChunkRange(ChunkRecord chunk, ByteRange wanted) {

    public ChunkRange {
        if (wanted.end() > chunk.length()) {
            throw new IllegalArgumentException(
                    "Range " + wanted + " exceeds chunk " + chunk.id() + " of " + chunk.length() + " bytes");
        }
    }

    ByteRange from(long offset) {
        return new ByteRange(offset, wanted.end() - offset);
    }
}
