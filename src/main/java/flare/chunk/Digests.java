package flare.chunk;

import flare.util.Hashes;
import java.security.MessageDigest;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import org.apache.pekko.NotUsed;
import org.apache.pekko.stream.javadsl.Flow;
import org.apache.pekko.stream.javadsl.Keep;
import org.apache.pekko.util.ByteString;

/**
 * Measures one body while it streams by: its length, which {@link LengthCheck} verifies, and optionally its MD5.
 *
 * <p>MD5 is the slowest step of an upload, and cannot be split. With a queue, it runs on another thread while the stream
 * reads later pieces and stores earlier ones. A piece is hashed before it is passed on, because later stages may reuse its array.
 *
 * <p>An instance measures one body, so run only one of its flows, once.
 */
public final class Digests {

    /** Smaller pieces are hashed inline if the queue is empty, to avoid a thread handoff for little work. */
    private static final int MIN_HANDOFF_BYTES = 16 * 1024;

    private final LengthCheck length;
    private final Optional<MessageDigest> md5;
    /** Completes when all pieces so far are hashed. Only the stream uses this field. */
    private CompletableFuture<ByteString> hashed = CompletableFuture.completedFuture(ByteString.emptyByteString());

    public Digests(boolean wantsMd5, Optional<Long> declaredBytes, long maxBytes) {
        this.length = new LengthCheck(declaredBytes, maxBytes);
        this.md5 = wantsMd5 ? Optional.of(Hashes.md5()) : Optional.empty();
    }

    /** The length of a body and, if requested, its 16-byte MD5. */
    public record Summary(long length, Optional<byte[]> md5) {}

    /** Returns a flow that hashes on the stream's thread. */
    public Flow<ByteString, ByteString, CompletionStage<Summary>> flow() {
        return summarize(Flow.of(ByteString.class).map(this::hash));
    }

    /** Returns a flow that queues up to {@code pieces} elements, and hashes them on the executor. */
    public Flow<ByteString, ByteString, CompletionStage<Summary>> queuedFlow(int pieces, Executor executor) {
        return summarize(Flow.of(ByteString.class).mapAsync(pieces, piece -> {
            hashed = hashed.isDone() && piece.size() < MIN_HANDOFF_BYTES
                    ? hashed.thenApply(_ -> hash(piece))
                    : hashed.thenApplyAsync(_ -> hash(piece), executor);
            return hashed;
        }));
    }

    private Flow<ByteString, ByteString, CompletionStage<Summary>> summarize(
            Flow<ByteString, ByteString, NotUsed> hashing) {
        return hashing.viaMat(length, Keep.right())
                .mapMaterializedValue(
                        counted -> counted.thenApply(bytes -> new Summary(bytes, md5.map(MessageDigest::digest))));
    }

    private ByteString hash(ByteString piece) {
        md5.ifPresent(digest -> {
            if (piece.isCompact()) {
                digest.update(piece.compact().toArrayUnsafe());
            } else {
                piece.getByteBuffers().forEach(digest::update);
            }
        });
        return piece;
    }
}
