package flare.s3.wire;

import flare.config.HttpSettings;
import flare.model.Fault;
import flare.model.FlareException;
import flare.model.text.Durations;
import flare.util.FlowStage;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import org.apache.pekko.Done;
import org.apache.pekko.http.scaladsl.model.EntityStreamException;
import org.apache.pekko.stream.Attributes;
import org.apache.pekko.stream.stage.AbstractInHandler;
import org.apache.pekko.stream.stage.AbstractOutHandler;
import org.apache.pekko.stream.stage.GraphStageLogic;
import org.apache.pekko.stream.stage.TimerGraphStageLogic;
import org.apache.pekko.util.ByteString;

/**
 * Enforces the maximum size and minimum rate of a request body, and keeps the connection open if the consumer cancels.
 *
 * <pre>
 *   connection ──bytes──► UploadGuard ──bytes──► digests, chunker, …
 *       ◄── never cancelled ──┘  ◄──── cancel ──────┘
 * </pre>
 *
 * If the body stream is canceled, Pekko closes the connection without a response, so this stage never cancels upstream.
 * No built-in operator offers this. If the consumer cancels and only a little data remains, it is drained so that the
 * connection can be reused. Otherwise the data stays unread, and Pekko closes the connection after the response.
 * The rate is measured only while the consumer waits for data, so a slow disk is never mistaken for a slow client.
 */
final class UploadGuard extends FlowStage<ByteString, ByteString> {

    /** The body of a rejected request is drained if at most this many bytes remain. */
    static final int DISCARD_BYTES = 256 * 1024;

    private static final int CHECKS_PER_STALL = 4;

    private final HttpSettings limits;
    private final BooleanSupplier underPressure;
    private final Body body;
    private final AtomicLong received;
    private final CompletableFuture<Done> settled;

    /** @param length the Content-Length, or -1 if it is unknown */
    record Body(long length, boolean waitsForContinue, long maxBytes) {}

    /**
     * @param underPressure returns true if memory is scarce. A client that sends no data then times out after a quarter
     *     of the usual time.
     * @param settled completed when nothing more will be read, so that the response may be sent
     */
    UploadGuard(
            HttpSettings limits,
            BooleanSupplier underPressure,
            Body body,
            AtomicLong received,
            CompletableFuture<Done> settled) {
        this.limits = limits;
        this.underPressure = underPressure;
        this.body = body;
        this.received = received;
        this.settled = settled;
    }

    @Override
    public GraphStageLogic createLogic(Attributes attributes) {
        return new Logic();
    }

    private enum Mode {
        PASSING,
        DISCARDING,
        HOLDING
    }

    private final class Logic extends TimerGraphStageLogic {
        private Mode mode = Mode.PASSING;
        private boolean everPulled;
        private long discarded;
        private long pulledAt;
        private long checkedAt = System.nanoTime();
        private long silentSince;
        private long waitedNanos;
        private long windowBytes;

        Logic() {
            super(shape);
            setHandler(in, new FromConnection());
            setHandler(out, new ToConsumer());
        }

        @Override
        public void preStart() {
            Duration check = limits.stallTimeout().dividedBy(CHECKS_PER_STALL);
            scheduleAtFixedRate("rate", check, check);
        }

        @Override
        public void postStop() {
            settled.complete(Done.getInstance());
        }

        @Override
        public void onTimer(Object key) {
            if (mode == Mode.HOLDING) {
                return;
            }
            Duration check = limits.stallTimeout().dividedBy(CHECKS_PER_STALL);
            Duration timeout = underPressure.getAsBoolean() ? check : limits.stallTimeout();
            long now = System.nanoTime();
            boolean isLate = now - checkedAt > check.toNanos() * 5 / 4;
            checkedAt = now;
            if (isLate) {
                // The timer fired late, so this process was paused. Restart the measurement, because the client did not
                // cause the delay.
                pulledAt = now;
                silentSince = now;
                waitedNanos = 0;
                windowBytes = 0;
                return;
            }
            if (hasBeenPulled(in)) {
                waitedNanos += now - pulledAt;
                pulledAt = now;
                if (now - silentSince >= timeout.toNanos()) {
                    abort(new FlareException(
                            Fault.REQUEST_TIMEOUT,
                            "The upload timed out: no data was received for " + Durations.format(timeout)));
                    return;
                }
            }
            if (waitedNanos < timeout.toNanos()) {
                return;
            }
            double rate = windowBytes / (waitedNanos / 1e9);
            if (rate < limits.minRate().bytes()) {
                abort(new FlareException(
                        Fault.REQUEST_TIMEOUT,
                        "The upload is too slow: " + Math.round(rate) + " bytes per second, but the minimum is "
                                + limits.minRate().bytes() + " bytes per second"));
            }
            waitedNanos = 0;
            windowBytes = 0;
        }

        private void pullNext() {
            everPulled = true;
            pulledAt = System.nanoTime();
            silentSince = pulledAt;
            pull(in);
        }

        private void hold() {
            mode = Mode.HOLDING;
            settled.complete(Done.getInstance());
        }

        private void abort(FlareException error) {
            hold();
            fail(out, error);
        }

        private final class FromConnection extends AbstractInHandler {
            @Override
            public void onPush() {
                ByteString bytes = grab(in);
                waitedNanos += System.nanoTime() - pulledAt;
                windowBytes += bytes.size();
                long total = received.addAndGet(bytes.size());
                if (mode == Mode.PASSING && total > body.maxBytes()) {
                    abort(RequestBody.tooLarge(total, body.maxBytes()));
                } else if (mode == Mode.PASSING) {
                    push(out, bytes);
                } else if (mode == Mode.DISCARDING) {
                    discarded += bytes.size();
                    if (discarded > DISCARD_BYTES) {
                        hold();
                    } else {
                        pullNext();
                    }
                }
            }

            @Override
            public void onUpstreamFinish() {
                settled.complete(Done.getInstance());
                completeStage();
            }

            @Override
            public void onUpstreamFailure(Throwable cause) {
                settled.complete(Done.getInstance());
                failStage(toFlareException(cause));
            }
        }

        private final class ToConsumer extends AbstractOutHandler {
            @Override
            public void onPull() {
                pullNext();
            }

            @Override
            public void onDownstreamFinish(Throwable cause) {
                boolean continueNotSent = body.waitsForContinue() && !everPulled;
                if (continueNotSent || body.length() - received.get() > DISCARD_BYTES) {
                    hold();
                    return;
                }
                mode = Mode.DISCARDING;
                if (!hasBeenPulled(in)) {
                    pullNext();
                }
            }
        }
    }

    /** Converts a stream failure. Only Pekko's message text distinguishes a truncated body from a malformed one. */
    private static FlareException toFlareException(Throwable cause) {
        if (cause instanceof EntityStreamException malformed
                && !malformed.info().summary().contains("truncation")) {
            return new FlareException(
                    Fault.INVALID_REQUEST,
                    "The request body is malformed: " + malformed.info().summary(),
                    cause);
        }
        return new FlareException(
                Fault.INCOMPLETE_BODY, "The request body ended before all of its bytes were received", cause);
    }
}
