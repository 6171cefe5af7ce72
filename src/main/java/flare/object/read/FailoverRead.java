package flare.object.read;

import flare.data.DataNodeException;
import flare.model.text.Durations;
import flare.object.common.ObjectEnvironment;
import java.time.Duration;
import java.util.Objects;
import java.util.OptionalLong;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.LongSupplier;
import org.apache.pekko.NotUsed;
import org.apache.pekko.stream.Attributes;
import org.apache.pekko.stream.Outlet;
import org.apache.pekko.stream.SourceShape;
import org.apache.pekko.stream.javadsl.Sink;
import org.apache.pekko.stream.javadsl.Source;
import org.apache.pekko.stream.stage.AbstractInHandler;
import org.apache.pekko.stream.stage.AbstractOutHandler;
import org.apache.pekko.stream.stage.AsyncCallback;
import org.apache.pekko.stream.stage.GraphStage;
import org.apache.pekko.stream.stage.GraphStageLogic;
import org.apache.pekko.stream.stage.TimerGraphStageLogic;
import org.apache.pekko.util.ByteString;
import org.jspecify.annotations.Nullable;

/**
 * Streams one {@link ChunkRange} from one copy at a time. If the copy fails, is corrupt, ends early or stalls, the read
 * continues at the same offset on the next copy. The read also switches copies if a hedged request ({@link Hedging})
 * succeeds before the current copy delivers its next byte. The stream completes only after the last byte, and fails if
 * no copy is left (I10). For a shard, a {@link Reconstruction} counts as one of the copies.
 *
 * <pre>
 *   copy a ──verified──┐
 *   copy b             ├──► FailoverRead ──bytes──►
 *   copy c             ┘
 * </pre>
 *
 * <p>This is a custom stage because {@code recoverWith} neither tracks the offset nor detects a stall.
 */
final class FailoverRead extends GraphStage<SourceShape<ByteString>> {

    private static final int CHECKS_PER_STALL = 4;
    private static final String HEDGE = "hedge";

    private final Outlet<ByteString> out = Outlet.create("FailoverRead.out");
    private final SourceShape<ByteString> shape = SourceShape.of(out);
    private final ChunkRangeRead read;
    private final Duration stallLimit;
    private final LongSupplier nanos;

    private FailoverRead(ChunkRangeRead read, Duration stallLimit, LongSupplier nanos) {
        this.read = read;
        this.stallLimit = stallLimit;
        this.nanos = nanos;
    }

    static Source<ByteString, NotUsed> of(ChunkRangeRead read, ObjectEnvironment environment) {
        return Source.fromGraph(new FailoverRead(read, environment.settings().readStallTimeout(), environment.nanos()));
    }

    @Override
    public SourceShape<ByteString> shape() {
        return shape;
    }

    @Override
    public GraphStageLogic createLogic(Attributes attributes) {
        return new Logic();
    }

    private final class Logic extends TimerGraphStageLogic {

        private long offset = read.range().wanted().offset();
        private @Nullable OpenRange copy;
        private @Nullable SubSinkInlet<ByteString> inlet;
        private @Nullable AsyncCallback<NotUsed> openings;
        /** A newly opened copy, handed over by the thread that opened it. */
        private final AtomicReference<@Nullable OpenRange> arrived = new AtomicReference<>();

        private volatile boolean ended;
        private boolean started;
        private long waitingSinceNanos;
        private long longestWaitNanos;
        private boolean hedgeArmed;
        /** True if the current wait has exceeded the hedge delay. */
        private boolean overdue;
        /** The offset at which the pending hedged request starts, or -1 if there is none. */
        private long hedgeOffset = -1;

        Logic() {
            super(shape);
            setHandler(out, new AbstractOutHandler() {
                @Override
                public void onPull() {
                    waitingSinceNanos = nanos.getAsLong();
                    if (!started) {
                        started = true;
                        await(read.openForStream());
                    } else if (inlet != null) {
                        inlet.pull();
                        armHedge();
                    }
                }

                @Override
                public void onDownstreamFinish(Throwable cause) {
                    if (inlet != null) {
                        inlet.cancel(cause);
                    } else if (!started) {
                        read.discard();
                    }
                    cancelStage(cause);
                }
            });
        }

        @Override
        public void preStart() {
            openings = createAsyncCallback(ended -> onOpened());
            Duration pause = stallLimit.dividedBy(CHECKS_PER_STALL);
            scheduleWithFixedDelay(this, pause, pause);
        }

        /** Waits for a copy to open. Releases the copy if this stage has ended by then. */
        private void await(CompletionStage<OpenRange> opening) {
            AsyncCallback<NotUsed> callback = Objects.requireNonNull(openings);
            opening.whenComplete((opened, failure) -> {
                if (failure == null) {
                    arrived.set(opened);
                    if (ended) {
                        releaseArrived();
                    }
                }
                callback.invoke(NotUsed.getInstance());
            });
        }

        private void releaseArrived() {
            OpenRange unused = arrived.getAndSet(null);
            if (unused != null) {
                read.release(unused);
            }
        }

        @Override
        public void postStop() {
            ended = true;
            releaseArrived();
            read.close();
        }

        private void onOpened() {
            boolean isHedge = hedgeOffset >= 0;
            boolean atCurrentOffset = !isHedge || hedgeOffset == offset;
            hedgeOffset = -1;
            OpenRange open = arrived.getAndSet(null);
            if (open == null) {
                if (!isHedge) {
                    findMoreCopies();
                } else if (inlet == null) {
                    await(read.openNext(offset));
                }
            } else if (atCurrentOffset && isAvailable(out)) {
                cancelSlowCopy();
                readFrom(open);
            } else if (inlet == null && atCurrentOffset) {
                readFrom(open);
            } else {
                read.release(open);
                if (inlet == null) {
                    await(read.openNext(offset));
                }
            }
        }

        private void findMoreCopies() {
            AsyncCallback<Boolean> onResult = createAsyncCallback(found -> {
                if (found) {
                    await(read.openNext(offset));
                } else {
                    failStage(read.noCopyError());
                }
            });
            read.findMore().thenAccept(onResult::invoke);
        }

        private void cancelSlowCopy() {
            if (inlet != null) {
                inlet.cancel();
                read.requeue(Objects.requireNonNull(copy).origin());
            }
        }

        private void readFrom(OpenRange open) {
            SubSinkInlet<ByteString> bytes = new SubSinkInlet<>("FailoverRead.copy");
            bytes.setHandler(new CopyHandler(bytes));
            copy = open;
            inlet = bytes;
            open.bytes().runWith(Sink.fromGraph(bytes.sink()), subFusingMaterializer());
            if (isAvailable(out)) {
                waitingSinceNanos = nanos.getAsLong();
                bytes.pull();
                armHedge();
            }
        }

        private void armHedge() {
            boolean wasPolling = overdue;
            overdue = false;
            if ((!hedgeArmed || wasPolling) && hedgeOffset < 0) {
                read.hedgeDelayNanos().ifPresent(this::scheduleHedge);
            }
        }

        private void scheduleHedge(long delayNanos) {
            hedgeArmed = true;
            scheduleOnce(HEDGE, Duration.ofNanos(Math.min(delayNanos, Hedging.POLL_NANOS)));
        }

        /**
         * Handles the hedge timer. The timer is not reset for every buffer, so it may fire before the current wait has
         * reached the hedge delay. It is scheduled again until a hedged request is sent.
         */
        private void hedge() {
            OptionalLong delay = read.hedgeDelayNanos();
            if (delay.isEmpty() || hedgeOffset >= 0) {
                return;
            }
            long leftNanos = delay.getAsLong() - (nanos.getAsLong() - waitingSinceNanos);
            boolean becameOverdue = leftNanos <= 0 && !overdue;
            overdue |= becameOverdue;
            if (read.tryHedge(Objects.requireNonNull(copy).origin(), waitingSinceNanos, becameOverdue)) {
                hedgeOffset = offset;
                await(read.openNext(offset));
            } else {
                scheduleHedge(overdue ? Hedging.POLL_NANOS : leftNanos);
            }
        }

        private void failOver(Throwable failure) {
            OpenRange failed = Objects.requireNonNull(copy);
            copy = null;
            inlet = null;
            read.recordFailure(failed.origin(), failure);
            if (hedgeOffset < 0) {
                await(read.openNext(offset));
            }
        }

        @Override
        public void onTimer(Object key) {
            if (key.equals(HEDGE)) {
                hedgeArmed = false;
            }
            SubSinkInlet<ByteString> current = inlet;
            if (current == null || !isAvailable(out)) {
                return;
            }
            if (key.equals(HEDGE)) {
                hedge();
            } else if (nanos.getAsLong() - waitingSinceNanos >= stallLimit.toNanos()) {
                current.cancel();
                failOver(new DataNodeException(
                        DataNodeException.Kind.UNREACHABLE,
                        "no data received for " + Durations.format(stallLimit) + " at offset " + offset));
            }
        }

        @SuppressWarnings("ReferenceEquality") // Inlets are compared by identity.
        private final class CopyHandler extends AbstractInHandler {

            private final SubSinkInlet<ByteString> from;

            CopyHandler(SubSinkInlet<ByteString> from) {
                this.from = from;
            }

            @Override
            public void onPush() {
                ByteString bytes = from.grab();
                Origin origin = Objects.requireNonNull(copy).origin();
                longestWaitNanos = Math.max(longestWaitNanos, nanos.getAsLong() - waitingSinceNanos);
                offset += bytes.size();
                read.recordProgress(origin);
                push(out, bytes);
                if (offset == read.range().wanted().end()) {
                    from.cancel();
                    read.recordLatency(origin, longestWaitNanos);
                    read.recordCompletion(origin);
                    completeStage();
                }
            }

            @Override
            public void onUpstreamFinish() {
                if (from == inlet) {
                    failOver(new DataNodeException(
                            DataNodeException.Kind.UNREACHABLE, "the copy ended early, at offset " + offset));
                }
            }

            @Override
            public void onUpstreamFailure(Throwable failure) {
                if (from == inlet) {
                    failOver(failure);
                }
            }
        }
    }
}
