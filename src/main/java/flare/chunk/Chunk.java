package flare.chunk;

import java.util.Optional;
import org.apache.pekko.NotUsed;
import org.apache.pekko.stream.javadsl.Source;
import org.apache.pekko.util.ByteString;

/**
 * A chunk that the {@link Chunker} has cut from a body.
 *
 * @param ordinal the position in the body, starting at 0
 * @param whole the bytes, if they were all buffered when the chunk was emitted, as for short bodies and last chunks
 * @param endsBody true if this is known to be the last chunk; always false while the chunk is still streaming
 * @param bytes the bytes as a stream that must be run once; its failure cancels the body, and vice versa
 */
public record Chunk(int ordinal, Optional<ByteString> whole, boolean endsBody, Source<ByteString, NotUsed> bytes) {}
