package flare.object.write;

import flare.data.DataNode;
import flare.data.DataNode.CopyReceipt;
import flare.memory.MemoryBudget.Reservation;
import flare.model.FlareException;
import flare.model.NodeId;
import flare.object.common.ObjectEnvironment;
import flare.object.common.ObjectMetrics;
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
 * Writes one chunk to all its nodes in one pass: each piece is computed into the checksum once and handed to every copy,
 * and kept until the slowest copy under way has taken it. {@link QuorumWrite} says what becomes of the copies.
 *
 * <pre>
 *                    ┌─────────┐ ──► copy on node a ──► receipt ┐
 *  chunk ──pieces───►│ CopyFan │ ──► copy on node b ──► receipt ├─► compared ─► StoredCopies
 *                    └─────────┘ ──► copy on node c ──► receipt ┘
 * </pre>
 *
 * <p>A stage because {@code Broadcast} goes at the pace of the slowest and ends with the first that fails.
 */
final class ChunkFanOut
        extends AbstractGraphStageWithMaterializedValue<SinkShape<ByteString>, CompletionStage<StoredCopies>> {

    /** A chunk's first bytes are kept this long for the sake of a copy that has to begin anew. */
    private static final int REPLAY_BYTES = 256 * 1024;

    private final Inlet<ByteString> in = Inlet.create("CopyFan.in");
    private final SinkShape<ByteString> shape = SinkShape.of(in);
    private final ObjectEnvironment environment;
    private final ObjectMetrics metrics;
    private final ChunkWritePlan order;
    private final AttemptedCopies trace;
    private final OutstandingBytes outstanding;

    ChunkFanOut(
            ObjectEnvironment environment,
            ObjectMetrics metrics,
            ChunkWritePlan order,
            AttemptedCopies trace,
            OutstandingBytes outstanding) {
        this.environment = environment;
        this.metrics = metrics;
        this.order = order;
        this.trace = trace;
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
        private final QuorumWrite round = new QuorumWrite(environment, metrics, order, trace, this);
        private final Duration lagTime = environment.settings().copyLagTime();
        private final long lagLimit;
        private final long queueLimitBytes;
        private final List<Copy> copies = new ArrayList<>();
        private final ChunkBacklog backlog = new ChunkBacklog();
        private @Nullable AsyncCallback<Runnable> turns;
        /** What the slowest copy has yet to take. */
        private long untakenBytes;

        private final Reservation memory = outstanding.reserve(0);

        private OptionalLong inputEndedNanos = OptionalLong.empty();

        Logic(CompletableFuture<StoredCopies> result) {
            super(shape);
            this.result = result;
            lagLimit = environment.settings().copyLagLimit().bytes();
            // Room above the limit, so that a copy which takes a piece now and then counts as behind all the time.
            queueLimitBytes = lagLimit + Math.max(lagLimit / 4, REPLAY_BYTES);
            setHandler(in, new ChunkHandler());
        }

        /** One copy under way: how far it is, and whether its stream is still open. */
        private final class Copy {
            private final int number;
            private final SubSourceOutlet<ByteString> outlet;
            private long nextPiece;
            private long takenBytes;

            Copy(int number) {
                this.number = number;
                this.outlet = new SubSourceOutlet<>("CopyFan.copy-" + number);
            }

            boolean isHungry() {
                return takes() && outlet.isAvailable() && nextPiece == backlog.end();
            }

            boolean takes() {
                return round.isRunning(number) && !outlet.isClosed();
            }

            void offer() {
                if (!takes()) {
                    return;
                }
                if (outlet.isAvailable() && nextPiece < backlog.end()) {
                    ByteString piece = backlog.at(nextPiece++);
                    takenBytes += piece.size();
                    round.took(number, piece.size());
                    outlet.push(piece);
                }
                // With the last byte, not with the body's end, which its client may keep back: the node's connection is
                // free then.
                if (hasAll() && nextPiece == backlog.end()) {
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
            turns = createAsyncCallback(news -> {
                news.run();
                advance();
                round.decide();
            });
            Duration tick = QuorumWrite.tick(lagTime);
            scheduleWithFixedDelay(this, tick, tick);
            round.begin();
        }

        @Override
        public void inTurn(Runnable news) {
            Objects.requireNonNull(turns).invoke(news);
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
                    // Its receipt says why, soon; if it doesn't, the copy is out all the same.
                    scheduleOnce(copy, lagTime);
                    advance();
                }
            });
            // One copy shares this stream's actor; several run beside each other.
            Materializer materializer = order.nodes().size() == 1 ? subFusingMaterializer() : materializer();
            return Source.fromGraph(copy.outlet.source())
                    .runWith(node.put(order.chunk(), order.length()), materializer);
        }

        @Override
        public void stop(int number, Throwable failure) {
            copies.stream().filter(copy -> copy.number == number).forEach(copy -> copy.fail(failure));
        }

        /** Gives every copy what it can take, forgets what all have, and asks for more if one is hungry and room is left. */
        private void advance() {
            copies.forEach(Copy::offer);
            forgetTaken();
            countUntaken();
            // A chunk whose copies keep up goes on whatever others hold; else the timer looks again.
            boolean room = untakenBytes == 0
                    || (untakenBytes < queueLimitBytes
                            && outstanding.bytes() < queueLimitBytes
                            && !outstanding.isFull());
            boolean wanted = hasAll() || copies.stream().anyMatch(Copy::isHungry);
            if (inputEndedNanos.isEmpty() && room && !hasBeenPulled(in) && wanted) {
                pull(in);
            }
        }

        private void forgetTaken() {
            if (!isReplayable()) {
                backlog.forgetBefore(slowest(copy -> copy.nextPiece, backlog.end()));
            }
        }

        private void countUntaken() {
            untakenBytes = backlog.length() - slowest(copy -> copy.takenBytes, backlog.length());
            memory.resize(untakenBytes);
        }

        /** How far the slowest copy under way is, or {@code end} if none is. */
        private long slowest(ToLongFunction<Copy> reached, long end) {
            return copies.stream().filter(Copy::takes).mapToLong(reached).min().orElse(end);
        }

        @Override
        public boolean isReplayable() {
            return backlog.isWhole() && (backlog.length() <= REPLAY_BYTES || round.awaitsReplacement());
        }

        @Override
        public Optional<String> difference(CopyReceipt receipt) {
            return hasAll() ? backlog.difference(receipt) : Optional.of("answered before the end");
        }

        /** Perhaps before the client says so: the trailer of a signed stream may come much later than the last byte. */
        private boolean hasAll() {
            return inputEndedNanos.isPresent() || backlog.length() == order.length();
        }

        @Override
        public OptionalLong endedNanos() {
            return inputEndedNanos;
        }

        @Override
        public void stored(List<NodeId> good, List<NodeId> failed) {
            result.complete(new StoredCopies(backlog.length(), backlog.crc32c(), good, failed));
            completeStage();
        }

        @Override
        public void failed(FlareException failure) {
            end(failure);
        }

        private void end(Throwable failure) {
            result.completeExceptionally(failure);
            copies.forEach(copy -> copy.fail(failure));
            failStage(failure);
        }

        @Override
        public void onTimer(Object key) {
            if (key instanceof Copy copy) {
                if (round.isRunning(copy.number)) {
                    round.drop(copy.number, "its stream ended before the chunk did");
                }
            } else {
                // While all uploads wait for memory, none may go at the pace of a copy that it could do without.
                boolean isShort =
                        outstanding.wasFullRecently(environment.nanos().getAsLong(), lagTime.multipliedBy(2));
                round.dropLate(isShort ? Math.min(lagLimit, REPLAY_BYTES) : lagLimit);
            }
            advance();
            round.decide();
        }

        @Override
        public void postStop() {
            memory.close();
            result.completeExceptionally(new IllegalStateException("chunk " + order.chunk() + " was given up"));
        }

        private final class ChunkHandler extends AbstractInHandler {
            @Override
            public void onPush() {
                backlog.add(grab(in));
                if (order.length() >= 0 && backlog.length() > order.length()) {
                    end(new IllegalStateException(
                            "chunk " + order.chunk() + " goes on past its " + order.length() + " bytes"));
                    return;
                }
                advance();
            }

            @Override
            public void onUpstreamFinish() {
                inputEndedNanos = OptionalLong.of(environment.nanos().getAsLong());
                advance();
                round.decide();
            }

            @Override
            public void onUpstreamFailure(Throwable failure) {
                end(failure);
            }
        }
    }
}
