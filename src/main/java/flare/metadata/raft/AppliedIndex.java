package flare.metadata.raft;

import flare.metadata.Unavailable;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;

/** The index of the last applied log entry, and the reads that wait for a later entry. */
final class AppliedIndex {

    private final NavigableMap<Long, CompletableFuture<Void>> waiting = new TreeMap<>();
    private volatile long appliedIndex = -1;
    private volatile boolean stopped;

    long get() {
        return appliedIndex;
    }

    /** Completes once {@code index} is applied. */
    CompletableFuture<Void> reached(long index) {
        synchronized (waiting) {
            if (stopped) {
                return CompletableFuture.failedFuture(Unavailable.because("The metadata state machine has failed"));
            }
            if (index <= appliedIndex) {
                return CompletableFuture.completedFuture(null);
            }
            return waiting.computeIfAbsent(index, i -> new CompletableFuture<>());
        }
    }

    /** Returns the highest index that was requested and is not applied yet, or -1 if there is none. */
    long awaited() {
        synchronized (waiting) {
            return waiting.isEmpty() ? -1 : waiting.lastKey();
        }
    }

    /** Returns true if the state machine has failed or was closed. */
    boolean isStopped() {
        return stopped;
    }

    void stop() {
        stopped = true;
    }

    void failWaiting() {
        List<CompletableFuture<Void>> lost;
        synchronized (waiting) {
            stopped = true;
            lost = List.copyOf(waiting.values());
            waiting.clear();
        }
        lost.forEach(
                future -> future.completeExceptionally(Unavailable.because("The metadata state machine is closed")));
    }

    void advance(long index) {
        List<CompletableFuture<Void>> reached;
        synchronized (waiting) {
            appliedIndex = index;
            Map<Long, CompletableFuture<Void>> head = waiting.headMap(index, true);
            reached = List.copyOf(head.values());
            head.clear();
        }
        reached.forEach(future -> future.complete(null));
    }
}
