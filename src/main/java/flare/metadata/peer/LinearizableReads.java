package flare.metadata.peer;

import flare.metadata.Query;
import flare.metadata.Unavailable;
import flare.model.Fault;
import flare.model.FlareException;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.Props;

/**
 * Runs each query on a peer that was confirmed to be up to date after the query arrived (invariants I11 and E9). A
 * confirmation says nothing about the other local peers, so a query that moves to another peer is confirmed again.
 */
final class LinearizableReads {

    /** A query moves to another peer at most this often. */
    private static final int MAX_MOVES = 4;

    private final Peers peers;
    private final ActorRef<ReadActor.Message<OpenPeer>> confirmations;
    private volatile boolean stopped;

    LinearizableReads(ActorSystem<?> system, String actorName, Peers peers, Duration timeout) {
        this.peers = peers;
        this.confirmations = system.systemActorOf(
                ReadActor.create(
                        () -> peers.choose().confirm(),
                        () -> peers.serving().node().status(false).describe(),
                        timeout,
                        System::nanoTime),
                actorName,
                Props.empty());
    }

    <R> CompletionStage<R> read(Query<R> query) {
        return read(query, MAX_MOVES);
    }

    private <R> CompletionStage<R> read(Query<R> query, int movesLeft) {
        OpenPeer serving = peers.serving();
        if (peers.hasStopped()) {
            return CompletableFuture.failedFuture(Unavailable.because("The metadata state machine has failed"));
        }
        if (serving.node().confirmed()) {
            return moveOnFailure(serving.queryNow(query), serving, query, movesLeft);
        }
        return confirm().thenCompose(peer -> moveOnFailure(peer.queryWithoutBlocking(query), peer, query, movesLeft));
    }

    /** Completes with a peer that has applied everything that was committed before the call. */
    CompletionStage<OpenPeer> confirm() {
        CompletableFuture<OpenPeer> confirmed = new CompletableFuture<>();
        confirmations.tell(new ReadActor.Confirm<>(confirmed));
        // Check after sending, because a concurrent stop() may enqueue Stop first, and the actor would never respond.
        return stopped ? CompletableFuture.failedFuture(Unavailable.stopped()) : confirmed;
    }

    private <R> CompletionStage<R> moveOnFailure(
            CompletionStage<R> result, OpenPeer peer, Query<R> query, int movesLeft) {
        if (movesLeft == 0) {
            return result;
        }
        return result.exceptionallyCompose(failure -> FlareException.hasFault(failure, Fault.UNAVAILABLE)
                        && !peers.choose().equals(peer)
                ? read(query, movesLeft - 1)
                : CompletableFuture.failedStage(failure));
    }

    void stop() {
        stopped = true;
        confirmations.tell(new ReadActor.Stop<>());
    }
}
