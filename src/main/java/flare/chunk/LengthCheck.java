package flare.chunk;

import flare.model.Fault;
import flare.model.FlareException;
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

/**
 * Passes a body through unchanged, and materializes its length. Fails with INCOMPLETE_BODY if the body is interrupted or
 * differs from its declared length, and with ENTITY_TOO_LARGE if it exceeds the limit.
 */
final class LengthCheck
        extends AbstractGraphStageWithMaterializedValue<FlowShape<ByteString, ByteString>, CompletionStage<Long>> {

    private final Inlet<ByteString> in = Inlet.create("LengthCheck.in");
    private final Outlet<ByteString> out = Outlet.create("LengthCheck.out");
    private final FlowShape<ByteString, ByteString> shape = FlowShape.of(in, out);
    private final Optional<Long> declaredBytes;
    private final long maxBytes;

    LengthCheck(Optional<Long> declaredBytes, long maxBytes) {
        this.declaredBytes = declaredBytes;
        this.maxBytes = maxBytes;
    }

    @Override
    public FlowShape<ByteString, ByteString> shape() {
        return shape;
    }

    @Override
    public Pair<GraphStageLogic, CompletionStage<Long>> createLogicAndMaterializedValuePair(Attributes attributes) {
        CompletableFuture<Long> result = new CompletableFuture<>();
        return Pair.create(new Logic(result), result);
    }

    private final class Logic extends GraphStageLogic {

        private final CompletableFuture<Long> result;
        private long length;

        Logic(CompletableFuture<Long> result) {
            super(shape);
            this.result = result;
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
            result.completeExceptionally(new IllegalStateException("The request body was not read completely"));
        }

        private void reject(Fault fault, String message) {
            FlareException error = new FlareException(fault, message);
            result.completeExceptionally(error);
            failStage(error);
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
                    result.complete(length);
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
                result.completeExceptionally(error);
                failStage(error);
            }
        }
    }
}
