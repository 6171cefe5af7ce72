package flare.data.wire;

import flare.model.Durations;
import java.time.Duration;
import java.util.concurrent.TimeoutException;
import org.apache.pekko.stream.Attributes;
import org.apache.pekko.stream.FlowShape;
import org.apache.pekko.stream.Inlet;
import org.apache.pekko.stream.Outlet;
import org.apache.pekko.stream.stage.AbstractInOutHandler;
import org.apache.pekko.stream.stage.GraphStage;
import org.apache.pekko.stream.stage.GraphStageLogic;
import org.apache.pekko.stream.stage.TimerGraphStageLogic;
import org.apache.pekko.util.ByteString;

/**
 * Passes the bytes of one transfer through and detects three kinds of failure:
 *
 * <pre>
 *   sender ──► bytes counted ──► reader
 *      │            │               │
 *   stalls despite  length differs  cancels early:
 *   demand: the     from declared:  reported as
 *   stream fails    stream fails    incomplete
 * </pre>
 *
 * <p>This is a custom stage because {@code idleTimeout} cannot distinguish a stalled sender from a slow reader, which
 * is normal for a prefetched chunk, and {@code watchTermination} cannot distinguish a completed transfer from a
 * canceled one.
 */
final class WatchedBody extends GraphStage<FlowShape<ByteString, ByteString>> {

    private static final String TICK = "tick";
    private static final int TICKS_PER_STALL = 4;

    private final Inlet<ByteString> in = Inlet.create("WatchedBody.in");
    private final Outlet<ByteString> out = Outlet.create("WatchedBody.out");
    private final FlowShape<ByteString, ByteString> shape = FlowShape.of(in, out);

    private final long length;
    private final Duration stall;
    private final boolean toItsEnd;
    private final End end;

    /** Notified exactly once when a materialized transfer ends. */
    @FunctionalInterface
    interface End {
        void ended(Ending ending);
    }

    enum Ending {
        /** All bytes were transferred and the sender completed. */
        WHOLE,
        /** The reader canceled while the sender was still responsive. */
        LEFT,
        BROKEN
    }

    /**
     * @param length the declared length, or -1 if it is unknown
     * @param stall the longest time that the sender may leave demand unanswered
     */
    WatchedBody(long length, Duration stall, End end) {
        this(length, stall, false, end);
    }

    private WatchedBody(long length, Duration stall, boolean toItsEnd, End end) {
        this.length = length;
        this.stall = stall;
        this.toItsEnd = toItsEnd;
        this.end = end;
    }

    /**
     * Returns a stage for request bodies that discards the remaining bytes after the reader cancels. Canceling a
     * request body would close the connection, and the error response could be lost.
     */
    static WatchedBody readToItsEnd(long length, Duration stall, End end) {
        return new WatchedBody(length, stall, true, end);
    }

    @Override
    public FlowShape<ByteString, ByteString> shape() {
        return shape;
    }

    @Override
    public GraphStageLogic createLogic(Attributes inheritedAttributes) {
        return new Logic();
    }

    private final class Logic extends TimerGraphStageLogic {

        private long passed;
        private boolean wanted;
        private long wantedSinceNanos;
        private boolean told;
        private boolean readerLeft;

        Logic() {
            super(shape);
            setHandlers(in, out, new AbstractInOutHandler() {
                @Override
                public void onPush() {
                    pass(grab(in));
                }

                @Override
                public void onPull() {
                    next();
                }

                @Override
                public void onDownstreamFinish(Throwable cause) {
                    leave(cause);
                }

                @Override
                public void onUpstreamFinish() {
                    finish();
                }
            });
        }

        @Override
        public void preStart() {
            scheduleWithFixedDelay(TICK, stall, stall.dividedBy(TICKS_PER_STALL));
        }

        @Override
        public void onTimer(Object key) {
            if (wanted && System.nanoTime() - wantedSinceNanos > stall.toNanos()) {
                failStage(new TimeoutException(
                        "No data received for " + Durations.format(stall) + " after " + passed + " bytes"));
            }
        }

        private void pass(ByteString bytes) {
            wanted = false;
            passed += bytes.size();
            if (length >= 0 && passed > length) {
                failStage(new IllegalStateException("Received more than the declared " + length + " bytes"));
            } else if (readerLeft) {
                next();
            } else {
                push(out, bytes);
            }
        }

        private void next() {
            wanted = true;
            wantedSinceNanos = System.nanoTime();
            pull(in);
        }

        private void leave(Throwable cause) {
            // A reader that has all bytes may cancel before the sender completes, which is not a failure.
            if (!toItsEnd && passed != length) {
                tell(isSilent() ? Ending.BROKEN : Ending.LEFT);
                cancelStage(cause);
                return;
            }
            readerLeft = true;
            if (!hasBeenPulled(in) && !isClosed(in)) {
                next();
            }
        }

        /** Returns true if the sender has been silent long enough for a reader to switch to another copy. */
        private boolean isSilent() {
            return wanted && System.nanoTime() - wantedSinceNanos > stall.toNanos() / TICKS_PER_STALL;
        }

        private void finish() {
            if (length >= 0 && passed < length) {
                failStage(new IllegalStateException("Received only " + passed + " of " + length + " bytes"));
            } else {
                tell(Ending.WHOLE);
                completeStage();
            }
        }

        private void tell(Ending ending) {
            if (!told) {
                told = true;
                end.ended(ending);
            }
        }

        @Override
        public void postStop() {
            tell(Ending.BROKEN);
        }
    }
}
