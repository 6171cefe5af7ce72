package flare.object.write;

import flare.data.DataNode;
import flare.data.DataNode.CopyReceipt;
import flare.model.FlareException;
import flare.model.NodeId;
import flare.object.common.ObjectEnvironment;
import flare.object.common.ObjectMetrics;
import flare.util.memory.BufferPool;
import flare.util.memory.MemoryBudget.Reservation;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.ToLongFunction;
import org.apache.pekko.japi.Pair;
import org.apache.pekko.stream.Attributes;
import org.apache.pekko.stream.Inlet;
import org.apache.pekko.stream.Materializer;
import org.apache.pekko.stream.SinkShape;
import org.apache.pekko.stream.javadsl.Source;
import org.apache.pekko.stream.stage.AbstractGraphStageWithMaterializedValue;
import org.apache.pekko.stream.stage.AbstractInHandler;
import org.apache.pekko.stream.stage.AbstractOutHandler;
import org.apache.pekko.stream.stage.AsyncCallback;
import org.apache.pekko.stream.stage.GraphStageLogic;
import org.apache.pekko.stream.stage.TimerGraphStageLogic;
import org.apache.pekko.util.ByteString;
import org.jspecify.annotations.Nullable;

/**
 * Streams one chunk to all its nodes in a single pass. Each buffer is passed to every copy, and
 * retained until the slowest running copy has consumed it. {@link QuorumWrite} handles failed and slow copies.
 *
 * <pre>
 *                         ┌─► copy on node a ──► receipt ─┐
 *  chunk ──► ChunkFanOut ─┼─► copy on node b ──► receipt ─┼─► compare checksums ─► StoredCopies
 *                         └─► copy on node c ──► receipt ─┘
 * </pre>
 *
 * <p>{@code Broadcast} is unsuitable because it runs at the speed of its slowest output and fails if any output fails.
 */
final class ChunkFanOut
        extends AbstractGraphStageWithMaterializedValue<SinkShape<ByteString>, CompletionStage<StoredCopies>> {

    /** Number of bytes to retain from the start of a chunk, so that a failed copy can restart on another node. */
    static final int REPLAY_BYTES = 256 * 1024;

    private final Inlet<ByteString> in = Inlet.create("ChunkFanOut.in");
    private final SinkShape<ByteString> shape = SinkShape.of(in);
    private final ObjectEnvironment environment;
    private final ObjectMetrics metrics;
    private final ChunkWritePlan plan;
    private final AttemptedCopies attempts;
    private final OutstandingBytes outstanding;

    ChunkFanOut(
            ObjectEnvironment environment,
            ObjectMetrics metrics,
            ChunkWritePlan plan,
            AttemptedCopies attempts,
            OutstandingBytes outstanding) {
        this.environment = environment;
        this.metrics = metrics;
        this.plan = plan;
        this.attempts = attempts;
        this.outstanding = outstanding;
    }

    @Override
    public SinkShape<ByteString> shape() {
        return shape;
    }

    @Override
    public Pair<GraphStageLogic, CompletionStage<StoredCopies>> createLogicAndMaterializedValuePair(
            Attributes attributes) {
        CompletableFuture<StoredCopies> result = new CompletableFuture<>();
        return Pair.create(new Logic(result), result);
    }

    private final class Logic extends TimerGraphStageLogic implements QuorumWrite.Sender {

        private final CompletableFuture<StoredCopies> result;
        private final QuorumWrite write = new QuorumWrite(environment, metrics, plan, attempts, this);
        private final Duration lagTime = environment.settings().copyLagTime();
        private final long lagLimit;
        private final long queueLimitBytes;
        private final List<Copy> copies = new ArrayList<>();
        private final ChunkBacklog backlog = new ChunkBacklog();
        private @Nullable AsyncCallback<Runnable> events;
        private long unconsumedBytes;

        private final Reservation memory = outstanding.reserve(0);

        private OptionalLong inputEndedNanos = OptionalLong.empty();

        Logic(CompletableFuture<StoredCopies> result) {
            super(shape);
            this.result = result;
            lagLimit = environment.settings().copyLagLimit().bytes();
            // The queue must be larger than the lag limit. Otherwise, a slow copy's lag would fall below the limit each
            // time the copy consumed a buffer, and the copy would never be detected as slow.
            queueLimitBytes = lagLimit + Math.max(lagLimit / 4, REPLAY_BYTES);
            setHandler(in, new ChunkHandler());
        }

        private final class Copy {
            private final int number;
            private final SubSourceOutlet<ByteString> outlet;
            private long nextPiece;
            private long consumedBytes;

            Copy(int number) {
                this.number = number;
                this.outlet = new SubSourceOutlet<>("ChunkFanOut.copy-" + number);
            }

            boolean needsInput() {
                return isActive() && outlet.isAvailable() && nextPiece == backlog.end();
            }

            boolean isActive() {
                return write.isRunning(number) && !outlet.isClosed();
            }

            /** Returns true if no other copy has received the buffers, and none can start later. */
            boolean isOnlyReader() {
                return plan.nodes().size() == 1 && copies.size() == 1 && !isReplayable();
            }

            void offer() {
                if (!isActive()) {
                    return;
                }
                if (outlet.isAvailable() && nextPiece < backlog.end()) {
                    ByteString piece = backlog.get(nextPiece++);
                    consumedBytes += piece.size();
                    write.addProgress(number, piece.size());
                    outlet.push(isOnlyReader() ? BufferPool.markLastUse(piece) : piece);
                }
                // End the copy's stream right after the last byte. This frees the connection to the node even if the
                // client is slow to finish its request.
                if (hasLastByte() && nextPiece == backlog.end()) {
                    outlet.complete();
                }
            }

            void fail(Throwable failure) {
                if (!outlet.isClosed()) {
                    outlet.fail(failure);
                }
            }
        }

        @Override
        public void preStart() {
            setKeepGoing(true);
            events = createAsyncCallback(event -> {
                event.run();
                advance();
                write.decide();
            });
            Duration tick = QuorumWrite.checkInterval(lagTime);
            scheduleWithFixedDelay(this, tick, tick);
            write.start();
        }

        @Override
        public void runSerially(Runnable event) {
            Objects.requireNonNull(events).invoke(event);
        }

        @Override
        public CompletionStage<CopyReceipt> send(int number, DataNode node) {
            Copy copy = new Copy(number);
            copies.add(copy);
            copy.outlet.setHandler(new AbstractOutHandler() {
                @Override
                public void onPull() {
                    advance();
                }

                @Override
                public void onDownstreamFinish(Throwable cause) {
                    // The node has stopped reading. Wait for its response, which normally gives the reason. If no
                    // response arrives in time, the timer drops the copy.
                    scheduleOnce(copy, lagTime);
                    advance();
                }
            });
            // A single copy is fused into this stream's actor. Several copies run in parallel in their own actors.
            Materializer materializer = plan.nodes().size() == 1 ? subFusingMaterializer() : materializer();
            return Source.fromGraph(copy.outlet.source()).runWith(node.put(plan.chunk(), plan.length()), materializer);
        }

        @Override
        public void stop(int number, Throwable failure) {
            copies.stream().filter(copy -> copy.number == number).forEach(copy -> copy.fail(failure));
        }

        /** Feeds the copies, drops consumed buffers, and pulls more input if a copy needs it and memory allows. */
        private void advance() {
            copies.forEach(Copy::offer);
            dropConsumed();
            updateReservation();
            // If nothing is buffered, ignore the memory limits so that the upload always makes progress. Otherwise,
            // request no input while a limit is reached. The timer calls this method again later.
            boolean hasMemory = unconsumedBytes == 0
                    || (unconsumedBytes < queueLimitBytes
                            && outstanding.bytes() < queueLimitBytes
                            && !outstanding.isFull());
            boolean wanted = hasLastByte() || copies.stream().anyMatch(Copy::needsInput);
            if (inputEndedNanos.isEmpty() && hasMemory && !hasBeenPulled(in) && wanted) {
                pull(in);
            }
        }

        private void dropConsumed() {
            if (!isReplayable()) {
                backlog.dropBefore(slowest(copy -> copy.nextPiece, backlog.end()));
            }
        }

        private void updateReservation() {
            unconsumedBytes = backlog.length() - slowest(copy -> copy.consumedBytes, backlog.length());
            memory.resize(unconsumedBytes);
        }

        private long slowest(ToLongFunction<Copy> position, long end) {
            return copies.stream()
                    .filter(Copy::isActive)
                    .mapToLong(position)
                    .min()
                    .orElse(end);
        }

        @Override
        public boolean isReplayable() {
            return backlog.hasAllBuffers() && (backlog.length() <= REPLAY_BYTES || write.awaitsReplacement());
        }

        @Override
        public boolean isBlocked(int number) {
            return copies.stream()
                    .anyMatch(copy -> copy.number == number && copy.isActive() && !copy.outlet.isAvailable());
        }

        @Override
        public Optional<String> findMismatch(CopyReceipt receipt) {
            return hasLastByte()
                    ? plan.findMismatch(receipt)
                    : Optional.of("the node responded before the chunk was complete");
        }

        /** Returns true once the last byte has arrived. The stream may end much later, if the body has a trailer. */
        private boolean hasLastByte() {
            return inputEndedNanos.isPresent() || backlog.length() == plan.length();
        }

        @Override
        public OptionalLong endedNanos() {
            return inputEndedNanos;
        }

        @Override
        public void onStored(List<NodeId> good, List<NodeId> failed) {
            result.complete(new StoredCopies(good, failed));
            completeStage();
        }

        @Override
        public void onFailed(FlareException failure) {
            abort(failure);
        }

        private void abort(Throwable failure) {
            result.completeExceptionally(failure);
            copies.forEach(copy -> copy.fail(failure));
            failStage(failure);
        }

        @Override
        public void onTimer(Object key) {
            if (key instanceof Copy copy) {
                if (write.isRunning(copy.number)) {
                    write.drop(copy.number, "the node stopped reading before the end of the chunk");
                }
            } else {
                // Under memory pressure, drop slow copies sooner if the quorum does not need them.
                boolean underPressure =
                        outstanding.wasFullRecently(environment.nanos().getAsLong(), lagTime.multipliedBy(2));
                write.dropLate(underPressure ? Math.min(lagLimit, REPLAY_BYTES) : lagLimit);
            }
            advance();
            write.decide();
        }

        @Override
        public void postStop() {
            memory.close();
            result.completeExceptionally(
                    new IllegalStateException("The write of chunk " + plan.chunk() + " was aborted"));
        }

        private final class ChunkHandler extends AbstractInHandler {
            @Override
            public void onPush() {
                backlog.add(grab(in));
                if (plan.length() >= 0 && backlog.length() > plan.length()) {
                    abort(new IllegalStateException(
                            "Chunk " + plan.chunk() + " is longer than the expected " + plan.length() + " bytes"));
                    return;
                }
                advance();
            }

            @Override
            public void onUpstreamFinish() {
                inputEndedNanos = OptionalLong.of(environment.nanos().getAsLong());
                advance();
                write.decide();
            }

            @Override
            public void onUpstreamFailure(Throwable failure) {
                abort(failure);
            }
        }
    }
}
