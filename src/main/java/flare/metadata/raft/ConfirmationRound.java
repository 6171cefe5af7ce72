package flare.metadata.raft;

import flare.util.Futures;
import java.time.Duration;
import java.util.List;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import org.apache.ratis.protocol.RaftPeer;

/** Collects confirmations from voters. It asks only as many as it needs, unless one of them refuses or is slow. */
final class ConfirmationRound {

    private final Queue<RaftPeer> unasked;
    private final int needed;
    private final Function<RaftPeer, CompletionStage<Boolean>> confirms;
    private final AtomicInteger spare;
    private final Set<RaftPeer> confirmed = ConcurrentHashMap.newKeySet();
    private final CompletableFuture<Set<RaftPeer>> result = new CompletableFuture<>();

    /** @param voters in the order in which to ask them */
    ConfirmationRound(List<RaftPeer> voters, int needed, Function<RaftPeer, CompletionStage<Boolean>> confirms) {
        this.unasked = new ConcurrentLinkedQueue<>(voters);
        this.needed = needed;
        this.confirms = confirms;
        this.spare = new AtomicInteger(voters.size() - needed);
    }

    /** Completes with the voters that have confirmed. Asks all remaining voters after {@code hedgeDelay}. */
    CompletableFuture<Set<RaftPeer>> run(Duration hedgeDelay) {
        ask(needed);
        var _ = Futures.withTimeout(result, hedgeDelay).exceptionallyAsync(late -> {
            ask(Integer.MAX_VALUE);
            return Set.of();
        });
        return result;
    }

    private void ask(int count) {
        for (int asked = 0; asked < count && !result.isDone(); asked++) {
            RaftPeer voter = unasked.poll();
            if (voter == null) {
                return;
            }
            CompletableFuture.completedStage(voter).thenCompose(confirms).whenComplete((agrees, failure) -> {
                if (failure == null && agrees) {
                    onConfirmed(voter);
                } else if (spare.getAndDecrement() > 0) {
                    ask(1);
                } else {
                    result.completeExceptionally(new IllegalStateException(
                            "Too few voters confirmed that this peer is the leader", failure));
                }
            });
        }
    }

    private void onConfirmed(RaftPeer voter) {
        confirmed.add(voter);
        Set<RaftPeer> all = Set.copyOf(confirmed);
        if (all.size() >= needed) {
            result.complete(all);
        }
    }
}
