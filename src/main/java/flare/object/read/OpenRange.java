package flare.object.read;

import java.util.Optional;
import org.apache.pekko.NotUsed;
import org.apache.pekko.stream.javadsl.Source;
import org.apache.pekko.util.ByteString;

/**
 * A range of a chunk that is ready to be streamed.
 *
 * @param bytes the range; each byte is verified before it is emitted
 * @param buffered the same bytes, already verified, if they are in memory and hold no other resources
 * @param discard releases the resources, and must be called if {@code bytes} is not run
 */
record OpenRange(Origin origin, Source<ByteString, NotUsed> bytes, Optional<ByteString> buffered, Runnable discard) {}
