package flare.chunk;

import flare.model.Fault;
import flare.model.FlareException;
import flare.util.Hashes;
import java.nio.ByteBuffer;
import java.security.MessageDigest;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.apache.pekko.japi.Pair;
import org.apache.pekko.stream.Attributes;
import org.apache.pekko.stream.FlowShape;
import org.apache.pekko.stream.Inlet;
import org.apache.pekko.stream.Outlet;
import org.apache.pekko.stream.stage.AbstractGraphStageWithMaterializedValue;
import org.apache.pekko.stream.stage.AbstractInHandler;
import org.apache.pekko.stream.stage.AbstractOutHandler;
import org.apache.pekko.stream.stage.GraphStageLogic;
import org.apache.pekko.util.ByteString;
import org.jspecify.annotations.Nullable;

/**
 * Passes a body through unchanged, and materializes its length and optionally its MD5. Fails with INCOMPLETE_BODY if
 * the body is interrupted or differs from its declared length, and with ENTITY_TOO_LARGE if it exceeds the limit.
 *
 * <p>The stage runs before the {@link Chunker}. Chunks have their own streams, so hashing overlaps with writing.
 */
public final class Digests
        extends AbstractGraphStageWithMaterializedValue<
                FlowShape<ByteString, ByteString>, CompletionStage<Digests.Summary>> {

    private final Inlet<ByteString> in = Inlet.create("Digests.in");
    private final Outlet<ByteString> out = Outlet.create("Digests.out");
    private final FlowShape<ByteString, ByteString> shape = FlowShape.of(in, out);
    private final boolean wantsMd5;
    private final Optional<Long> declaredBytes;
    private final long maxBytes;

    public Digests(boolean wantsMd5, Optional<Long> declaredBytes, long maxBytes) {
        this.wantsMd5 = wantsMd5;
        this.declaredBytes = declaredBytes;
        this.maxBytes = maxBytes;
    }

    /** The length of a body and, if requested, its 16-byte MD5. */
    public record Summary(long length, Optional<byte[]> md5) {}

    @Override
    public FlowShape<ByteString, ByteString> shape() {
        return shape;
    }

    @Override
    public Pair<GraphStageLogic, CompletionStage<Summary>> createLogicAndMaterializedValuePair(Attributes attributes) {
        CompletableFuture<Summary> summary = new CompletableFuture<>();
        return Pair.create(new Logic(summary), summary);
    }

    private final class Logic extends GraphStageLogic {

        private final CompletableFuture<Summary> summary;
        private final @Nullable MessageDigest md5 = wantsMd5 ? Hashes.md5() : null;
        private long length;

        Logic(CompletableFuture<Summary> summary) {
            super(shape);
            this.summary = summary;
            setHandler(in, new BodyHandler());
            setHandler(out, new AbstractOutHandler() {
                @Override
                public void onPull() {
                    pull(in);
                }
            });
        }

        @Override
        public void postStop() {
            summary.completeExceptionally(new IllegalStateException("The request body was not read completely"));
        }

        private void reject(Fault fault, String message) {
            FlareException error = new FlareException(fault, message);
            summary.completeExceptionally(error);
            failStage(error);
        }

        private void hash(ByteString bytes, MessageDigest digest) {
            if (bytes.isCompact()) {
                digest.update(bytes.compact().toArrayUnsafe());
            } else {
                for (ByteBuffer buffer : bytes.getByteBuffers()) {
                    digest.update(buffer);
                }
            }
        }

        private final class BodyHandler extends AbstractInHandler {
            @Override
            public void onPush() {
                ByteString bytes = grab(in);
                length += bytes.size();
                if (length > declaredBytes.orElse(Long.MAX_VALUE)) {
                    reject(
                            Fault.INCOMPLETE_BODY,
                            "The request body is longer than the declared " + declaredBytes.get() + " bytes");
                } else if (length > maxBytes) {
                    reject(
                            Fault.ENTITY_TOO_LARGE,
                            "The request body exceeds the maximum allowed size of " + maxBytes + " bytes");
                } else {
                    if (md5 != null) {
                        hash(bytes, md5);
                    }
                    push(out, bytes);
                }
            }

            @Override
            public void onUpstreamFinish() {
                if (length != declaredBytes.orElse(length)) {
                    reject(
                            Fault.INCOMPLETE_BODY,
                            "The request body ended after " + length + " of the declared " + declaredBytes.get()
                                    + " bytes");
                } else {
                    summary.complete(
                            new Summary(length, Optional.ofNullable(md5).map(MessageDigest::digest)));
                    completeStage();
                }
            }

            @Override
            public void onUpstreamFailure(Throwable failure) {
                Throwable error = failure instanceof FlareException
                        ? failure
                        : new FlareException(
                                Fault.INCOMPLETE_BODY,
                                "The request body was interrupted after " + length + " bytes",
                                failure);
                summary.completeExceptionally(error);
                failStage(error);
            }
        }
    }
}
