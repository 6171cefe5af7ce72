package flare.data.wire;

import flare.model.text.Durations;
import flare.util.FlowStage;
import java.time.Duration;
import java.util.concurrent.TimeoutException;
import org.apache.pekko.stream.Attributes;
import org.apache.pekko.stream.stage.AbstractInOutHandler;
import org.apache.pekko.stream.stage.GraphStageLogic;
import org.apache.pekko.stream.stage.TimerGraphStageLogic;
import org.apache.pekko.util.ByteString;

/**
 * Passes the bytes of one transfer through and monitors it. The stream fails if the sender stalls while the reader is
 * waiting, or if the length differs from the declared length. If the reader cancels early, the transfer is reported as
 * incomplete.
 *
 * <p>This is a custom stage because {@code idleTimeout} cannot distinguish a stalled sender from a slow reader (readers
 * of prefetched chunks are normally slow), and {@code watchTermination} cannot distinguish a completed transfer from a
 * canceled one.
 */
final class WatchedBody extends FlowStage<ByteString, ByteString> {

    private static final String TICK = "tick";
    private static final int TICKS_PER_STALL = 4;

    private final long length;
    private final Duration stallTimeout;
    private final boolean drainOnCancel;
    private final End end;

    /** A callback that is called exactly once when the transfer ends. */
    @FunctionalInterface
    interface End {
        void ended(Ending ending);
    }

    enum Ending {
        /** All bytes were transferred and the sender completed. */
        COMPLETE,
        /** The reader canceled while the sender was still responsive. */
        CANCELED,
        FAILED
    }

    /**
     * @param length the declared length, or -1 if it is unknown
     * @param stallTimeout the longest time to wait for the sender while the reader is ready for more data
     */
    WatchedBody(long length, Duration stallTimeout, End end) {
        this(length, stallTimeout, false, end);
    }

    private WatchedBody(long length, Duration stallTimeout, boolean drainOnCancel, End end) {
        this.length = length;
        this.stallTimeout = stallTimeout;
        this.drainOnCancel = drainOnCancel;
        this.end = end;
    }

    /**
     * Returns a stage for request bodies that discards the remaining bytes after the reader cancels. Canceling a
     * request body would close the connection, and the error response could be lost.
     */
    static WatchedBody draining(long length, Duration stallTimeout, End end) {
        return new WatchedBody(length, stallTimeout, true, end);
    }

    @Override
    public GraphStageLogic createLogic(Attributes inheritedAttributes) {
        return new Logic();
    }

    private final class Logic extends TimerGraphStageLogic {

        private long passed;
        private boolean wanted;
        private long wantedSinceNanos;
        private boolean reported;
        private boolean canceled;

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
                    onCancel(cause);
                }

                @Override
                public void onUpstreamFinish() {
                    finish();
                }
            });
        }

        @Override
        public void preStart() {
            scheduleWithFixedDelay(TICK, stallTimeout, stallTimeout.dividedBy(TICKS_PER_STALL));
        }

        @Override
        public void onTimer(Object key) {
            if (wanted && System.nanoTime() - wantedSinceNanos > stallTimeout.toNanos()) {
                failStage(new TimeoutException(
                        "No data received for " + Durations.format(stallTimeout) + " after " + passed + " bytes"));
            }
        }

        private void pass(ByteString bytes) {
            wanted = false;
            passed += bytes.size();
            if (length >= 0 && passed > length) {
                failStage(new IllegalStateException("Received more than the declared " + length + " bytes"));
            } else if (canceled) {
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

        private void onCancel(Throwable cause) {
            // A reader that has all bytes may cancel before the sender completes, which is not a failure.
            if (!drainOnCancel && passed != length) {
                report(isSilent() ? Ending.FAILED : Ending.CANCELED);
                cancelStage(cause);
                return;
            }
            canceled = true;
            if (!hasBeenPulled(in) && !isClosed(in)) {
                next();
            }
        }

        /** Returns true if the sender has been silent long enough for a reader to switch to another copy. */
        private boolean isSilent() {
            return wanted && System.nanoTime() - wantedSinceNanos > stallTimeout.toNanos() / TICKS_PER_STALL;
        }

        private void finish() {
            if (length >= 0 && passed < length) {
                failStage(new IllegalStateException("Received only " + passed + " of " + length + " bytes"));
            } else {
                report(Ending.COMPLETE);
                completeStage();
            }
        }

        private void report(Ending ending) {
            if (!reported) {
                reported = true;
                end.ended(ending);
            }
        }

        @Override
        public void postStop() {
            report(Ending.FAILED);
        }
    }
}
