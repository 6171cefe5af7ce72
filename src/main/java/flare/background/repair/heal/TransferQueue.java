package flare.background.repair.heal;

import flare.config.RepairSettings;
import flare.model.NodeId;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;

/**
 * Starts transfers within their budgets: one budget per disk, or one for the whole cluster. A transfer
 * that waits for a busy disk does not delay those between other disks. Thread-safe.
 */
final class TransferQueue {

    /** The queue depth of a disk. It allows two large transfers, so a client's request never waits behind more. */
    private static final int DISK_SLOTS = 32;

    private static final int BYTES_PER_SLOT = 128 << 10;

    /** Each read may need a seek, whereas small writes share one sync. */
    private static final int MIN_READ_SLOTS = 8;

    private static final class Budget {
        private final double bytesPerSecond;
        private int freeSlots;
        private long nextStartNanos = System.nanoTime();

        Budget(int slots, double bytesPerSecond) {
            this.freeSlots = slots;
            this.bytesPerSecond = bytesPerSecond;
        }
    }

    private record Transfer(Map<Budget, Integer> slots, long bytes, CompletableFuture<Boolean> start) {}

    private final RepairSettings settings;
    private final Budget cluster;
    private final Map<NodeId, Budget> disks = new HashMap<>();
    private final List<Transfer> waiting = new ArrayList<>();
    private final AtomicInteger startRequests = new AtomicInteger();

    TransferQueue(RepairSettings settings) {
        this.settings = settings;
        this.cluster = new Budget(settings.parallel(), 2.0 * settings.rate().bytes());
    }

    /** The pause after each step enforces the cluster's rate. This class only spreads a step's transfers, to avoid bursts. */
    synchronized void beginStep() {
        cluster.nextStartNanos = System.nanoTime();
    }

    /** Runs a transfer that reads {@code bytes} on each source and writes as many on the target, unless it is canceled first. */
    <T> CompletionStage<T> submit(NodeId target, List<NodeId> sources, long bytes, Supplier<CompletionStage<T>> work) {
        Transfer transfer = enqueue(target, sources, bytes);
        CompletableFuture<T> result = new CompletableFuture<>();
        var _ = transfer.start
                .thenCompose(due -> result.isCancelled() ? result : work.get())
                .whenComplete((value, failure) -> {
                    release(transfer);
                    startWaiting();
                    if (failure == null) {
                        result.complete(value);
                    } else {
                        result.completeExceptionally(failure);
                    }
                });
        startWaiting();
        return result;
    }

    private synchronized Transfer enqueue(NodeId target, List<NodeId> sources, long bytes) {
        Map<Budget, Integer> slots = new HashMap<>();
        if (settings.hasDiskBudgets()) {
            int bySize = (int) Math.min(DISK_SLOTS / 2, 1 + bytes / BYTES_PER_SLOT);
            slots.put(disk(target), bySize);
            sources.forEach(source -> slots.put(disk(source), Math.max(MIN_READ_SLOTS, bySize)));
        } else {
            slots.put(cluster, 1);
        }
        Transfer transfer = new Transfer(slots, bytes, new CompletableFuture<>());
        waiting.add(transfer);
        return transfer;
    }

    private Budget disk(NodeId node) {
        return disks.computeIfAbsent(
                node, _ -> new Budget(DISK_SLOTS, (double) settings.diskRate().bytes()));
    }

    private synchronized void release(Transfer transfer) {
        transfer.slots.forEach((budget, count) -> budget.freeSlots += count);
    }

    /** A transfer that fails at once calls this method again. Only the outermost call loops, to keep the stack flat. */
    private void startWaiting() {
        if (startRequests.getAndIncrement() == 0) {
            do {
                admit().forEach(Runnable::run);
            } while (startRequests.decrementAndGet() > 0);
        }
    }

    /** Takes the slots for each transfer that fits, and returns the actions that start them. */
    private synchronized List<Runnable> admit() {
        List<Runnable> starts = new ArrayList<>();
        for (Iterator<Transfer> transfers = waiting.iterator(); transfers.hasNext(); ) {
            Transfer next = transfers.next();
            if (next.slots.entrySet().stream().allMatch(need -> need.getKey().freeSlots >= need.getValue())) {
                transfers.remove();
                long millis = TimeUnit.NANOSECONDS.toMillis(reserve(next));
                Executor when =
                        millis == 0 ? Runnable::run : CompletableFuture.delayedExecutor(millis, TimeUnit.MILLISECONDS);
                starts.add(() -> when.execute(() -> next.start.complete(true)));
            }
        }
        return starts;
    }

    /** Returns the delay in nanoseconds that keeps all of the transfer's budgets within their rates. */
    private static long reserve(Transfer transfer) {
        long now = System.nanoTime();
        long delay = 0;
        for (Map.Entry<Budget, Integer> need : transfer.slots.entrySet()) {
            Budget budget = need.getKey();
            long wait = Math.max(0, budget.nextStartNanos - now);
            budget.freeSlots -= need.getValue();
            budget.nextStartNanos = now + wait + (long) (1e9 * transfer.bytes / budget.bytesPerSecond);
            delay = Math.max(delay, wait);
        }
        return delay;
    }
}
