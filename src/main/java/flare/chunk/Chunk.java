package flare.chunk;

import java.util.Optional;
import org.apache.pekko.NotUsed;
import org.apache.pekko.stream.javadsl.Source;
import org.apache.pekko.util.ByteString;

/**
 * One chunk of a request body, as emitted by the {@link Chunker}.
 *
 * @param ordinal the position in the body, starting at 0
 * @param whole the chunk's bytes if they were already fully buffered, which is typical of small chunks
 * @param endsBody true if this is known to be the last chunk; always false while the chunk is still streaming
 * @param bytes the bytes as a stream that must be run once; if this stream or the body fails, the other fails too
 */
public record Chunk(int ordinal, Optional<ByteString> whole, boolean endsBody, Source<ByteString, NotUsed> bytes) {}
