package flare.object.write;

import flare.chunk.RunningCrc;
import flare.data.DataNode;
import flare.data.DataNode.CopyReceipt;
import flare.memory.MemoryBudget.Reservation;
import flare.model.FlareException;
import flare.model.NodeId;
import flare.object.common.ObjectEnvironment;
import flare.object.common.ObjectMetrics;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.pekko.actor.ActorSystem;
import org.apache.pekko.actor.Cancellable;
import org.apache.pekko.util.ByteString;

/** Writes a chunk that is completely in memory to all its nodes, like {@link ChunkFanOut} but without streams. */
final class BufferedFanOut implements QuorumWrite.Sender {

    private final ObjectEnvironment environment;
    private final ChunkWritePlan order;
    private final ByteString bytes;
    private final RunningCrc crc = new RunningCrc();
    private final QuorumWrite round;
    private final long endedNanos;
    private final CompletableFuture<StoredCopies> result = new CompletableFuture<>();
    private final Queue<Runnable> news = new ConcurrentLinkedQueue<>();
    /** Number of queued events. The thread that raises it from zero processes the whole queue. */
    private final AtomicInteger waiting = new AtomicInteger();

    private BufferedFanOut(
            ObjectEnvironment environment,
            ObjectMetrics metrics,
            ChunkWritePlan order,
            AttemptedCopies trace,
            ByteString bytes) {
        this.environment = environment;
        this.order = order;
        this.bytes = bytes;
        this.round = new QuorumWrite(environment, metrics, order, trace, this);
        this.endedNanos = environment.nanos().getAsLong();
        crc.update(bytes);
    }

    static CompletionStage<StoredCopies> store(
            ObjectEnvironment environment,
            ObjectMetrics metrics,
            ChunkWritePlan order,
            AttemptedCopies trace,
            OutstandingBytes outstanding,
            ByteString bytes) {
        BufferedFanOut copies = new BufferedFanOut(environment, metrics, order, trace, bytes);
        Reservation memory = outstanding.reserve(bytes.size());
        Cancellable ticks = copies.tick();
        copies.inTurn(copies.round::begin);
        return copies.result.whenComplete((stored, failure) -> {
            ticks.cancel();
            memory.close();
        });
    }

    private Cancellable tick() {
        ActorSystem system = environment.materializer().system();
        Duration tick = QuorumWrite.tick(environment.settings().copyLagTime());
        long lagLimit = environment.settings().copyLagLimit().bytes();
        return system.scheduler()
                .scheduleWithFixedDelay(tick, tick, () -> inTurn(() -> round.dropLate(lagLimit)), system.dispatcher());
    }

    @Override
    public void inTurn(Runnable one) {
        news.add(one);
        if (waiting.getAndIncrement() == 0) {
            do {
                act(news.remove());
            } while (waiting.decrementAndGet() > 0);
        }
    }

    private void act(Runnable next) {
        if (result.isDone()) {
            return;
        }
        try {
            next.run();
            round.decide();
        } catch (RuntimeException e) {
            result.completeExceptionally(e);
        }
    }

    @Override
    public CompletionStage<CopyReceipt> send(int copy, DataNode node) {
        round.took(copy, bytes.size());
        return node.put(order.chunk(), bytes, environment.materializer());
    }

    /** Does nothing, because the copy was sent in a single call. */
    @Override
    public void stop(int copy, Throwable failure) {}

    @Override
    public boolean isReplayable() {
        return true;
    }

    @Override
    public Optional<String> difference(CopyReceipt receipt) {
        return StoredCopies.difference(crc, receipt);
    }

    @Override
    public OptionalLong endedNanos() {
        return OptionalLong.of(endedNanos);
    }

    @Override
    public void stored(List<NodeId> good, List<NodeId> failed) {
        result.complete(new StoredCopies(bytes.size(), crc.value(), good, failed));
    }

    @Override
    public void failed(FlareException failure) {
        result.completeExceptionally(failure);
    }
}
