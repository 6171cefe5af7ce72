package flare.metadata.raft;

import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.apache.ratis.server.DivisionInfo;

/** Confirms that one peer's state includes every committed entry, so that a read on it is linearizable. */
record ReadConfirmation(
        LocalDivision division,
        MetadataStateMachine stateMachine,
        PeerFailure failure,
        Optional<LocalGroup> local,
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
        if (local.isEmpty()) {
            return !failure.happened()
                    && division.isSoleVoter()
                    && division.info().isLeaderReady();
        }
        DivisionInfo info = division.info();
        long term = info.getCurrentTerm();
        return !failure.happened()
                && info.isLeaderReady()
                && local.get().isLatestLeader(term, division.conf(), division.committed());
    }

    /**
     * Completes when all entries committed before the call are applied on this peer. Fails without a leader.
     *
     * <p>Uses the read index protocol if possible. During a membership change or with older peers, commits an empty entry
     * instead. Once that entry is applied locally, all entries committed before the call are applied too.
     */
    CompletionStage<Void> confirm() {
        if (confirmed()) {
            return CompletableFuture.completedFuture(null);
        }
        if (local.isPresent() && confirmsAlone()) {
            return stateMachine.applied(division.committed());
        }
        CompletionStage<Long> index = readIndex
                .find()
                .exceptionallyComposeAsync(
                        unconfirmed -> log.propose(List.of()).thenApply(CommandLog.Committed::index));
        return index.thenCompose(needed -> {
            CompletableFuture<Void> applied = stateMachine.applied(needed);
            if (!applied.isDone() && !division.info().isLeader()) {
                calls.learnCommit();
            }
            return applied;
        });
    }
}
