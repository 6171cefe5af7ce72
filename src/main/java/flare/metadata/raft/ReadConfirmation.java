package flare.metadata.raft;

import flare.util.Futures;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.apache.ratis.server.DivisionInfo;

/** Confirms that one peer's state includes every committed entry, so that a read on it is linearizable. */
record ReadConfirmation(
        LocalDivision division,
        MetadataStateMachine stateMachine,
        PeerFailure failure,
        LocalGroup local,
        ReadIndex readIndex,
        GroupCalls calls,
        CommandLog log) {

    /** Returns true if {@link #confirm} would complete immediately. */
    boolean confirmed() {
        // The leader must have applied all committed entries, because a client may already have seen those changes on
        // another peer, such as a listener.
        return confirmsAlone() && stateMachine.appliedIndex() >= division.committed();
    }

    /** Returns true if this peer is the ready leader and knows that there is no newer one. */
    private boolean confirmsAlone() {
        DivisionInfo info = division.info();
        long term = info.getCurrentTerm();
        return !failure.happened()
                && info.isLeaderReady()
                && local.isLatestLeader(term, division.conf(), division.committed());
    }

    /**
     * Completes when all entries committed before the call are applied on this peer. Fails without a leader.
     *
     * <p>Uses the read index protocol if possible. During a membership change, commits an empty entry
     * instead. Once that entry is applied locally, all entries committed before the call are applied too.
     */
    CompletionStage<Void> confirm() {
        if (confirmed()) {
            return CompletableFuture.completedFuture(null);
        }
        if (confirmsAlone()) {
            return stateMachine.applied(division.committed());
        }
        return readIndex
                .find()
                // The leader announces the commit by itself, unless the message is lost.
                .<CompletionStage<Void>>thenApply(index -> awaitApplied(index, ReadIndex.HEDGE_DELAY))
                .exceptionallyAsync(unconfirmed ->
                        log.propose(List.of()).thenCompose(entry -> awaitApplied(entry.index(), Duration.ZERO)))
                .thenCompose(applied -> applied);
    }

    /** Waits for a committed entry. A follower requests a heartbeat if it has not learned of the commit after the delay. */
    private CompletableFuture<Void> awaitApplied(long index, Duration delay) {
        CompletableFuture<Void> applied = stateMachine.applied(index);
        if (!applied.isDone() && !division.info().isLeader()) {
            var _ = Futures.withTimeout(applied, delay).exceptionallyAsync(late -> {
                if (division.committed() < index) {
                    calls.learnCommit();
                }
                return null;
            });
        }
        return applied;
    }
}
