package flare.object.write;

import flare.data.DataNode;
import flare.data.DataNode.CopyReceipt;
import flare.model.FlareException;
import flare.model.NodeId;
import flare.object.common.ObjectEnvironment;
import flare.object.common.ObjectMetrics;
import flare.util.memory.MemoryBudget.Reservation;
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
    private final ChunkWritePlan plan;
    private final ByteString bytes;
    private final QuorumWrite write;
    private final long endedNanos;
    private final CompletableFuture<StoredCopies> result = new CompletableFuture<>();
    private final Queue<Runnable> events = new ConcurrentLinkedQueue<>();
    /** Number of queued events. The thread that raises it from zero processes the whole queue. */
    private final AtomicInteger queuedEvents = new AtomicInteger();

    private BufferedFanOut(
            ObjectEnvironment environment,
            ObjectMetrics metrics,
            ChunkWritePlan plan,
            AttemptedCopies attempts,
            ByteString bytes) {
        this.environment = environment;
        this.plan = plan;
        this.bytes = bytes;
        this.write = new QuorumWrite(environment, metrics, plan, attempts, this);
        this.endedNanos = environment.nanos().getAsLong();
    }

    static CompletionStage<StoredCopies> store(
            ObjectEnvironment environment,
            ObjectMetrics metrics,
            ChunkWritePlan plan,
            AttemptedCopies attempts,
            OutstandingBytes outstanding,
            ByteString bytes) {
        BufferedFanOut fanOut = new BufferedFanOut(environment, metrics, plan, attempts, bytes);
        Reservation memory = outstanding.reserve(bytes.size());
        Cancellable ticks = fanOut.scheduleLagChecks();
        fanOut.runSerially(fanOut.write::start);
        return fanOut.result.whenComplete((stored, failure) -> {
            ticks.cancel();
            memory.close();
        });
    }

    private Cancellable scheduleLagChecks() {
        ActorSystem system = environment.materializer().system();
        Duration tick = QuorumWrite.checkInterval(environment.settings().copyLagTime());
        long lagLimit = environment.settings().copyLagLimit().bytes();
        return system.scheduler()
                .scheduleWithFixedDelay(
                        tick, tick, () -> runSerially(() -> write.dropLate(lagLimit)), system.dispatcher());
    }

    @Override
    public void runSerially(Runnable event) {
        events.add(event);
        if (queuedEvents.getAndIncrement() == 0) {
            do {
                process(events.remove());
            } while (queuedEvents.decrementAndGet() > 0);
        }
    }

    private void process(Runnable next) {
        if (result.isDone()) {
            return;
        }
        try {
            next.run();
            write.decide();
        } catch (RuntimeException e) {
            result.completeExceptionally(e);
        }
    }

    @Override
    public CompletionStage<CopyReceipt> send(int copy, DataNode node) {
        write.addProgress(copy, bytes.size());
        return node.put(plan.chunk(), bytes, environment.materializer());
    }

    /** Does nothing, because the whole chunk has already been passed to the node in a single call. */
    @Override
    public void stop(int copy, Throwable failure) {}

    @Override
    public boolean isReplayable() {
        return true;
    }

    @Override
    public Optional<String> findMismatch(CopyReceipt receipt) {
        return plan.findMismatch(receipt);
    }

    @Override
    public OptionalLong endedNanos() {
        return OptionalLong.of(endedNanos);
    }

    @Override
    public void onStored(List<NodeId> good, List<NodeId> failed) {
        result.complete(new StoredCopies(good, failed));
    }

    @Override
    public void onFailed(FlareException failure) {
        result.completeExceptionally(failure);
    }
}
