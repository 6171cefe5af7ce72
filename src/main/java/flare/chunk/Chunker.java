package flare.chunk;

import flare.util.FlowStage;
import java.time.Duration;
import java.util.Optional;
import org.apache.pekko.stream.Attributes;
import org.apache.pekko.stream.SubscriptionWithCancelException;
import org.apache.pekko.stream.javadsl.Source;
import org.apache.pekko.stream.stage.AbstractInHandler;
import org.apache.pekko.stream.stage.AbstractOutHandler;
import org.apache.pekko.stream.stage.GraphStageLogic;
import org.apache.pekko.stream.stage.TimerGraphStageLogic;
import org.apache.pekko.util.ByteString;
import org.jspecify.annotations.Nullable;

/**
 * Splits a body into chunks of a fixed size. The last chunk may be shorter, and an empty body has no chunks. Each chunk
 * is itself a source, which the upload connects to the chunk's data nodes. Bytes are therefore forwarded as they
 * arrive, and memory use depends on neither the body's size nor the chunk size.
 *
 * <pre>
 *  body ──ByteString──► Chunker ──► Chunk 0, Chunk 1, …
 *                          └──────► bytes of the open chunk, in pieces of PIECE_BYTES
 * </pre>
 *
 * <p>This is a custom stage because {@code splitAfter} forwards every 8 KiB buffer separately and is slow to start a
 * substream. This stage collects the next piece while the previous one is written. It flushes a slow body periodically,
 * so that data nodes do not time out. A chunk that is already completely buffered needs no substream.
 */
public final class Chunker extends FlowStage<ByteString, Chunk> {

    /** The number of bytes that are collected before they are pushed into the chunk's stream. */
    public static final int PIECE_BYTES = 128 * 1024;

    private static final Duration FLUSH_EVERY = Duration.ofSeconds(5);

    private final int chunkBytes;
    private final int holdBytes;
    private final Duration flushEvery;

    /**
     * Creates a chunker.
     *
     * @param chunkBytes the size of every chunk except the last
     * @param holdBytes the first chunk is held back until the body exceeds this size or ends. This lets the caller
     *     detect a body that is small enough to be stored inline
     */
    public Chunker(int chunkBytes, int holdBytes) {
        this(chunkBytes, holdBytes, FLUSH_EVERY);
    }

    Chunker(int chunkBytes, int holdBytes, Duration flushEvery) {
        if (chunkBytes < 1 || holdBytes < 0) {
            throw new IllegalArgumentException("Invalid chunk size " + chunkBytes + " or hold size " + holdBytes);
        }
        this.chunkBytes = chunkBytes;
        this.holdBytes = holdBytes;
        this.flushEvery = flushEvery;
    }

    @Override
    public GraphStageLogic createLogic(Attributes attributes) {
        return new Logic();
    }

    private final class Logic extends TimerGraphStageLogic {

        private final PieceBuffer buffer = new PieceBuffer();
        private @Nullable SubSourceOutlet<ByteString> open;
        private int openLeftBytes;
        private int ordinal;
        private boolean bodyEnded;
        private boolean fedSinceTick;

        Logic() {
            super(shape);
            setHandler(in, new BodyHandler());
            setHandler(out, new AbstractOutHandler() {
                @Override
                public void onPull() {
                    advance();
                }

                @Override
                public void onDownstreamFinish(Throwable cause) {
                    failOpen(cause);
                    cancelStage(cause);
                }
            });
        }

        @Override
        public void preStart() {
            scheduleWithFixedDelay("flush", flushEvery, flushEvery);
        }

        @Override
        public void onTimer(Object key) {
            SubSourceOutlet<ByteString> chunk = open;
            if (chunk != null && !fedSinceTick && chunk.isAvailable() && buffer.size() > 0) {
                pushPiece(chunk);
                advance();
            }
            fedSinceTick = false;
        }

        /** Emits as much as the buffered bytes and the demand allow, and pulls the body if more bytes are needed. */
        private void advance() {
            boolean moved = true;
            while (moved) {
                moved = open == null ? startChunk() : feed(open);
            }
        }

        /** Emits the next chunk. Returns false if it must wait or the body has ended. */
        private boolean startChunk() {
            if (bodyEnded && buffer.size() == 0) {
                completeStage();
                return false;
            }
            if (!bodyEnded && buffer.size() < bytesToStart()) {
                pullBody();
                return false;
            }
            if (!isAvailable(out)) {
                return false;
            }
            if (bodyEnded || buffer.size() >= chunkBytes) {
                pushWhole();
            } else {
                pushStreamed();
            }
            return true;
        }

        private int bytesToStart() {
            int piece = Math.min(PIECE_BYTES, chunkBytes);
            return ordinal == 0 ? Math.max(holdBytes + 1, piece) : piece;
        }

        private void pushWhole() {
            ByteString whole = buffer.take(Math.min(buffer.size(), chunkBytes));
            boolean endsBody = bodyEnded && buffer.size() == 0;
            push(out, new Chunk(ordinal++, Optional.of(whole), endsBody, Source.single(whole)));
        }

        private void pushStreamed() {
            SubSourceOutlet<ByteString> outlet = new SubSourceOutlet<>("Chunker.chunk-" + ordinal);
            outlet.setHandler(new AbstractOutHandler() {
                @Override
                public void onPull() {
                    advance();
                }

                @Override
                public void onDownstreamFinish(Throwable cause) {
                    // The rest of the body is useless without this chunk, so propagate the cause upstream and
                    // downstream.
                    failStage(failureOf(cause));
                }
            });
            open = outlet;
            openLeftBytes = chunkBytes;
            push(out, new Chunk(ordinal++, Optional.empty(), false, Source.fromGraph(outlet.source())));
        }

        /** Pushes the next piece into the open chunk, or completes the chunk. Returns false if it must wait. */
        private boolean feed(SubSourceOutlet<ByteString> chunk) {
            if (openLeftBytes == 0 || (bodyEnded && buffer.size() == 0)) {
                chunk.complete();
                open = null;
                return true;
            }
            if (!bodyEnded && buffer.size() < Math.min(PIECE_BYTES, openLeftBytes)) {
                pullBody();
                return false;
            }
            if (!chunk.isAvailable()) {
                return false;
            }
            pushPiece(chunk);
            return true;
        }

        private void pushPiece(SubSourceOutlet<ByteString> chunk) {
            ByteString piece = buffer.take(Math.min(buffer.size(), openLeftBytes));
            openLeftBytes -= piece.size();
            fedSinceTick = true;
            chunk.push(piece);
        }

        private void pullBody() {
            if (!hasBeenPulled(in)) {
                pull(in);
            }
        }

        private void failOpen(Throwable cause) {
            if (open != null && !open.isClosed()) {
                open.fail(failureOf(cause));
            }
            open = null;
        }

        private Throwable failureOf(Throwable cause) {
            return cause instanceof SubscriptionWithCancelException.NonFailureCancellation
                    ? new IllegalStateException("Chunk " + (ordinal - 1) + " was canceled before its end")
                    : cause;
        }

        private final class BodyHandler extends AbstractInHandler {
            @Override
            public void onPush() {
                buffer.add(grab(in));
                advance();
            }

            @Override
            public void onUpstreamFinish() {
                bodyEnded = true;
                advance();
            }

            @Override
            public void onUpstreamFailure(Throwable failure) {
                failOpen(failure);
                failStage(failure);
            }
        }
    }
}
