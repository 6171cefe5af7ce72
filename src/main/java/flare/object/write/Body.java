package flare.object.write;

import java.util.concurrent.atomic.AtomicBoolean;
import org.apache.pekko.stream.Materializer;
import org.apache.pekko.stream.javadsl.Sink;
import org.apache.pekko.stream.javadsl.Source;
import org.apache.pekko.util.ByteString;

/** The data of an upload. Every body must be consumed or discarded, or the client's connection stalls. */
sealed interface Body {

    /** Cancels the body unless it has already been consumed or discarded. */
    void discard();

    /** A small body that is completely in memory. It needs no stream, and it can be stored again in a retry. */
    record Buffered(ByteString bytes) implements Body {

        @Override
        public void discard() {}
    }

    /** A body that is still arriving. It can be consumed only once. */
    final class Streamed implements Body {

        private final Source<ByteString, ?> source;
        private final Materializer materializer;
        private final boolean copy;
        private final AtomicBoolean used = new AtomicBoolean();

        Streamed(Source<ByteString, ?> source, Materializer materializer) {
            this(source, materializer, false);
        }

        private Streamed(Source<ByteString, ?> source, Materializer materializer, boolean copy) {
            this.source = source;
            this.materializer = materializer;
            this.copy = copy;
        }

        /** Creates a body that this process reads from its own store. The source must open nothing until it is run. */
        static Streamed ofCopy(Source<ByteString, ?> source, Materializer materializer) {
            return new Streamed(source, materializer, true);
        }

        boolean isCopy() {
            return copy;
        }

        /** Returns the source, which the caller must run. */
        Source<ByteString, ?> consume() {
            if (used.getAndSet(true)) {
                throw new IllegalStateException("The request body was already consumed or discarded");
            }
            return source;
        }

        @Override
        public void discard() {
            if (!used.getAndSet(true)) {
                source.runWith(Sink.cancelled(), materializer);
            }
        }
    }
}
