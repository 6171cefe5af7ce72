package flare.metadata.raft;

import flare.metadata.files.SnapshotDigests;
import flare.metadata.files.Snapshots;
import flare.metadata.state.ReplicatedState;
import flare.util.DaemonThreads;
import java.io.IOException;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;

/** Takes snapshots for the apply thread, but verifies them on another thread, because that takes long on a hard disk. */
final class SnapshotTaker {

    private record Pending(Snapshots.Unfinished snapshot, CompletableFuture<SnapshotDigests> verified) {}

    /** Ratis ignores a snapshot request while it is still handling the previous one. */
    private static final Executor SOON = CompletableFuture.delayedExecutor(50, TimeUnit.MILLISECONDS);

    private final Snapshots snapshots;
    private final Runnable requestSnapshot;
    private volatile Optional<Pending> pending = Optional.empty();

    /** @param requestSnapshot makes the apply thread call {@link #advance} */
    SnapshotTaker(Snapshots snapshots, Runnable requestSnapshot) {
        this.snapshots = snapshots;
        this.requestSnapshot = requestSnapshot;
    }

    boolean isIdle() {
        return pending.isEmpty();
    }

    /** Begins a snapshot, or publishes one that has been verified. Returns false while a snapshot is unfinished. */
    boolean advance(ReplicatedState state) throws IOException {
        if (pending.isEmpty() && hasChanged(state)) {
            begin(state);
        } else if (pending.filter(one -> one.verified.isDone()).isPresent()) {
            publish();
        }
        return pending.isEmpty();
    }

    /** Returns once a snapshot of the current state is published. */
    void finish(ReplicatedState state) throws IOException {
        // Publish a pending snapshot that passes verification, so that the final snapshot can reuse its digests.
        if (pending.filter(one ->
                        one.verified.handle((_, failure) -> failure == null).join())
                .isPresent()) {
            publish();
        }
        discard();
        if (hasChanged(state)) {
            snapshots.take(state);
        }
    }

    /** Waits until no thread uses the unfinished snapshot. The next snapshot or start deletes its files. */
    void discard() {
        pending.ifPresent(one -> one.verified.handle((digests, failure) -> true).join());
        pending = Optional.empty();
    }

    private boolean hasChanged(ReplicatedState state) {
        Snapshots.Snapshot latest = snapshots.latest();
        return latest == null || latest.position().index() < state.applied().index();
    }

    private void begin(ReplicatedState state) throws IOException {
        Pending begun = new Pending(snapshots.begin(state), new CompletableFuture<>());
        DaemonThreads.start("raft-snapshot", () -> {
            try {
                begun.verified.complete(snapshots.verify(begun.snapshot));
            } catch (IOException | RuntimeException | Error e) {
                begun.verified.completeExceptionally(e);
            }
        });
        pending = Optional.of(begun);
        var _ = begun.verified.whenCompleteAsync(
                (digests, failure) -> pending.filter(begun::equals).ifPresent(same -> requestSnapshot.run()), SOON);
    }

    private void publish() throws IOException {
        Pending one = pending.orElseThrow();
        discard();
        try {
            snapshots.publish(one.snapshot, one.verified.join());
        } catch (CompletionException e) {
            throw e.getCause() instanceof IOException cause ? cause : new IOException(e.getCause());
        }
    }
}
