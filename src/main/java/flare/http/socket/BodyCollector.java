package flare.http.socket;

import flare.model.ByteSize;
import flare.util.FlowStage;
import flare.util.memory.BufferPool;
import flare.util.memory.MemoryBudget;
import flare.util.memory.MemoryBudget.Reservation;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.ToLongFunction;
import org.apache.pekko.stream.Attributes;
import org.apache.pekko.stream.stage.AbstractInOutHandler;
import org.apache.pekko.stream.stage.GraphStageLogic;
import org.apache.pekko.stream.stage.TimerGraphStageLogic;
import org.apache.pekko.util.ByteString;

/**
 * Joins the small reads of an HTTP message before Pekko's parser, however the network has divided it (decision 0037).
 * A short message becomes one element, so that its body needs no stream. A long body becomes fewer, larger
 * elements, which saves thread handoffs. The stage waits only briefly, and only within a body of declared length.
 */
public final class BodyCollector extends FlowStage<ByteString, ByteString> {

    static final int SHORT_MESSAGE_BYTES = ReadSizes.LARGE_BYTES;
    static final int LARGE_ELEMENT_BYTES = 128 * 1024;

    private static final Duration MAX_WAIT = Duration.ofMillis(50);

    /** The memory limit for all connections. It is needed because this stage runs before admission control. */
    private static final MemoryBudget OF_PROCESS =
            new MemoryBudget(new ByteSize(Runtime.getRuntime().maxMemory() / 32));

    private final ToLongFunction<ByteString> announced;
    private final MemoryBudget budget;
    private final Duration maxWait;

    /** @param announced called for each element; returns the remaining length of its message, or 0 if unknown */
    public BodyCollector(ToLongFunction<ByteString> announced) {
        this(announced, OF_PROCESS, MAX_WAIT);
    }

    BodyCollector(ToLongFunction<ByteString> announced, MemoryBudget budget, Duration maxWait) {
        this.announced = announced;
        this.budget = budget;
        this.maxWait = maxWait;
    }

    @Override
    public GraphStageLogic createLogic(Attributes attributes) {
        return new Logic();
    }

    private final class Logic extends TimerGraphStageLogic {

        private final List<ByteString> held = new ArrayList<>();
        /** Covers the held bytes, and then the joined element until the parser asks for the next one. */
        private final Reservation memory = budget.reserve(0);

        private int heldBytes;
        private long missingBytes;

        Logic() {
            super(shape);
            setHandlers(in, out, new AbstractInOutHandler() {
                @Override
                public void onPush() {
                    add(grab(in));
                }

                @Override
                public void onPull() {
                    memory.resize(0);
                    if (!held.isEmpty()) {
                        // This element arrived without demand, after a timeout had flushed the previous ones.
                        flush();
                    } else if (!hasBeenPulled(in)) {
                        pull(in);
                    }
                }

                @Override
                public void onUpstreamFinish() {
                    if (held.isEmpty()) {
                        completeStage();
                    } else if (isAvailable(out)) {
                        flush();
                    }
                }
            });
        }

        private void add(ByteString bytes) {
            boolean startsMessage = missingBytes == 0;
            missingBytes = announced.applyAsLong(bytes);
            held.add(bytes);
            heldBytes += bytes.size();
            if (!isAvailable(out)) {
                return;
            }
            boolean isLong = heldBytes + missingBytes > SHORT_MESSAGE_BYTES;
            if (missingBytes == 0
                    || (isLong && (startsMessage || heldBytes >= LARGE_ELEMENT_BYTES))
                    || budget.available() < bytes.size()) {
                flush();
                return;
            }
            memory.resize(heldBytes);
            if (held.size() == 1) {
                scheduleOnce(this, maxWait);
            }
            pull(in);
        }

        @Override
        public void onTimer(Object key) {
            flush();
        }

        private void flush() {
            cancelTimer(this);
            push(out, held.size() == 1 ? held.getFirst() : BufferPool.join(held, heldBytes));
            held.clear();
            heldBytes = 0;
            if (isClosed(in)) {
                completeStage();
            }
        }

        @Override
        public void postStop() {
            held.clear();
            memory.close();
        }
    }
}
