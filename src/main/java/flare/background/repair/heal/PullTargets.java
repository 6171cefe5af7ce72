package flare.background.repair.heal;

import flare.data.DataNodeException;
import flare.data.DataNodeException.Kind;
import flare.model.NodeId;
import flare.util.Futures;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Keeps hung nodes from blocking all healing. In a pull, a target node fetches a chunk from another node. The pull
 * fails as soon as the target becomes unhealthy. A target that looks healthy but times out is avoided for a while.
 */
final class PullTargets {

    private static final Duration POLL_INTERVAL = Duration.ofSeconds(1);

    /** Backoff for a hung node, as a multiple of the timeout. At most a fifth of the time is then lost to timeouts. */
    private static final int BACKOFF_TIMEOUTS = 4;

    private final Predicate<NodeId> healthy;
    private final Duration timeout;
    private final Set<NodeId> hung = ConcurrentHashMap.newKeySet();

    PullTargets(Predicate<NodeId> healthy, Duration timeout) {
        this.healthy = healthy;
        this.timeout = timeout;
    }

    boolean isHung(NodeId target) {
        return hung.contains(target);
    }

    boolean isAvailable(NodeId target) {
        return !isHung(target) && healthy.test(target);
    }

    static DataNodeException unavailable(NodeId target) {
        return new DataNodeException(
                Kind.UNREACHABLE, "cannot copy to node " + target + ", because it is hung or unreachable");
    }

    /** Returns the pull's result, or a failure if it times out or the target becomes unhealthy. */
    <T> CompletableFuture<T> withTimeout(NodeId target, CompletionStage<T> pull) {
        CompletableFuture<T> limited = Futures.withTimeout(pull, timeout);
        failOnceUnhealthy(target, limited);
        return limited.whenComplete((pulled, failure) -> {
            if (isTimeout(failure)) {
                avoid(target);
            }
        });
    }

    /**
     * Returns true if the failure is a timeout, which means that the target hangs. If a source hangs, the target
     * responds with an error instead.
     */
    private static boolean isTimeout(@Nullable Throwable failure) {
        return failure != null && (failure instanceof TimeoutException || isTimeout(failure.getCause()));
    }

    private void failOnceUnhealthy(NodeId target, CompletableFuture<?> pull) {
        if (pull.isDone()) {
            return;
        }
        if (!healthy.test(target)) {
            pull.completeExceptionally(unavailable(target));
            return;
        }
        CompletableFuture.delayedExecutor(POLL_INTERVAL.toMillis(), TimeUnit.MILLISECONDS)
                .execute(() -> failOnceUnhealthy(target, pull));
    }

    private void avoid(NodeId target) {
        hung.add(target);
        CompletableFuture.delayedExecutor(BACKOFF_TIMEOUTS * timeout.toMillis(), TimeUnit.MILLISECONDS)
                .execute(() -> hung.remove(target));
    }
}
