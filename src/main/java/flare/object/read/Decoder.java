package flare.object.read;

import flare.chunk.BlockCrcs;
import flare.model.ByteRange;
import java.util.List;
import org.apache.pekko.util.ByteString;

/** The arithmetic of one attempt of a {@link Reconstruction}. Does no I/O, and is not thread-safe. */
interface Decoder {

    /** Returns the memory for the result. None of it is allocated before the first call of {@link #add}. */
    long bufferBytes();

    /** Returns the range to read from a source. */
    ByteRange rangeOf(int source);

    /** Adds the next verified bytes of a source. The caller must not use them afterward. */
    void add(int source, ByteString bytes);

    /**
     * Returns the bytes of each requested range after all sources have been added. Throws
     * {@link flare.chunk.CorruptBlockException} if a computed shard does not match its record (E5).
     *
     * @param tables the block checksums of each source
     */
    List<ByteString> verify(List<BlockCrcs> tables);
}
