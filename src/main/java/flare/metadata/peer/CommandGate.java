package flare.metadata.peer;

import flare.metadata.ChangeCommand;
import flare.metadata.ClusterState;
import flare.metadata.Command;
import flare.metadata.FeatureLevel;
import flare.metadata.Query;
import flare.metadata.Unavailable;
import flare.metadata.codec.CommandSpec.Trait;
import flare.metadata.codec.CommandSpecs;
import flare.model.BucketId;
import flare.model.FlareException;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.pekko.actor.typed.ActorRef;

/**
 * The checks between a caller and the {@link MetadataActor}. They run on the caller's thread. A command is rejected if
 * metadata files are lost, the metadata disk is nearly full, or the cluster's feature level does not allow it. Below
 * {@link FeatureLevel#BASELINE}, the level allows only the commands of the start.
 */
final class CommandGate {

    private final Peers peers;
    private final LinearizableReads reads;
    private final LogDiskReserve diskReserve;
    private final ActorRef<MetadataActor.Message> commands;
    /** The cluster's last known feature level, which never decreases. */
    private final AtomicInteger featureLevel = new AtomicInteger(1);

    private volatile boolean stopped;

    CommandGate(
            Peers peers,
            LinearizableReads reads,
            LogDiskReserve diskReserve,
            ActorRef<MetadataActor.Message> commands) {
        this.peers = peers;
        this.reads = reads;
        this.diskReserve = diskReserve;
        this.commands = commands;
    }

    <R> CompletionStage<R> submit(Command<R> command, Duration limit) {
        CompletableFuture<Object> result = new CompletableFuture<>();
        // Accept session commands even if metadata files were lost, because reads need a live session.
        boolean mustBeDurable = !CommandSpecs.of(command).is(Trait.KEEPS_SESSION);
        try {
            if (mustBeDurable) {
                rejectIfFilesLost();
            }
            if (CommandSpecs.of(command).level(command) > featureLevel.get()
                    && refreshLevel() < FeatureLevel.BASELINE) {
                return submitIfRaised(command, limit);
            }
            Command<R> allowed = allowed(command);
            Command<?> effective = unwrap(allowed);
            if (CommandSpecs.of(effective).is(Trait.GROWS) || growsHistoryOnFullDisk(effective)) {
                rejectIfDiskFull();
            }
            commands.tell(MetadataActor.Submit.within(limit, allowed, result));
        } catch (FlareException e) {
            return CompletableFuture.failedFuture(e);
        }
        // Check after sending, because a concurrent stop() may enqueue Stop first, and the actor would never respond.
        if (stopped) {
            result.completeExceptionally(Unavailable.stopped());
        }
        return typed(mustBeDurable ? acknowledged(result) : result);
    }

    /** Fails all unfinished and all later commands. An unfinished command may still be committed. */
    void stop() {
        stopped = true;
        commands.tell(new MetadataActor.Stop());
    }

    /** Fails a committed command if metadata files were lost while it was in flight. Other failures pass unchanged. */
    private CompletableFuture<Object> acknowledged(CompletableFuture<Object> committed) {
        CompletableFuture<Object> acknowledged = new CompletableFuture<>();
        var _ = committed.whenComplete((value, failure) -> {
            if (failure != null) {
                acknowledged.completeExceptionally(failure);
            } else if (lostFiles().isPresent()) {
                acknowledged.completeExceptionally(readOnly());
            } else {
                acknowledged.complete(value);
            }
        });
        return acknowledged;
    }

    private void rejectIfFilesLost() {
        if (lostFiles().isPresent()) {
            throw readOnly();
        }
    }

    /** Creates the read-only error. It contains no file path, because S3 clients see it. */
    private static FlareException readOnly() {
        return Unavailable.because("The server is read-only because its metadata directory was deleted, moved or"
                        + " replaced. An administrator can run 'flare status' for the remedy.")
                .shownToClients();
    }

    Optional<String> lostFiles() {
        return peers.serving().node().lostFiles();
    }

    private int refreshLevel() {
        return featureLevel.accumulateAndGet(peers.serving().featureLevel().orElse(1), Math::max);
    }

    /** Confirms a level below the baseline with the leader, because this peer may still be replaying its log. */
    private <R> CompletionStage<R> submitIfRaised(Command<R> command, Duration limit) {
        long startNanos = System.nanoTime();
        return reads.read(new Query.GetCluster()).thenCompose(cluster -> {
            int level = featureLevel.accumulateAndGet(
                    cluster.map(ClusterState::featureLevel).orElse(1), Math::max);
            return level >= FeatureLevel.BASELINE
                    ? submit(command, limit.minusNanos(System.nanoTime() - startNanos))
                    : CompletableFuture.failedFuture(
                            Unavailable.because("The cluster serves only reads until its upgrade is finished."
                                            + " An administrator can run 'flare status' for the remedy.")
                                    .shownToClients());
        });
    }

    /** Checks the feature level. A condition is dropped below its level, where only the caller's earlier read checks it. */
    @SuppressWarnings("unchecked") // A conditional command has the result type of the command that it wraps.
    private <R> Command<R> allowed(Command<R> command) {

        if (command instanceof Command.Conditional conditional
                && featureLevel.get() < FeatureLevel.CONDITIONAL_SETTINGS) {
            return allowed((Command<R>) conditional.command());
        }
        CommandSpecs.of(command).requireLevel(featureLevel.get(), command);
        return command;
    }

    private static Command<?> unwrap(Command<?> command) {
        if (command instanceof Command.Conditional conditional) {
            return conditional.command();
        }
        return command instanceof ChangeCommand.WithCause<?> with ? with.command() : command;
    }

    Optional<String> shortage() {
        if (lostFiles().isPresent()) {
            // The directory may be gone, so its free space cannot be measured.
            return Optional.empty();
        }
        return diskReserve.rejection().map(rejection -> String.valueOf(rejection.getMessage()));
    }

    /** Renames and changes of tags can be repeated without end. Their records must not use up the space that a purge needs. */
    private boolean growsHistoryOnFullDisk(Command<?> command) {
        BucketId bucket = switch (command) {
            case Command.RenameObject rename -> rename.source().bucket();
            case Command.AmendVersion amend -> amend.bucket();
            case Command.AmendReplica amend -> amend.bucket();
            default -> null;
        };
        return bucket != null
                && diskReserve.rejection().isPresent()
                && peers.serving().keepsHistory(bucket);
    }

    private void rejectIfDiskFull() {
        Optional<FlareException> rejection = diskReserve.rejection();
        if (rejection.isPresent()) {
            throw rejection.get();
        }
    }

    /** The cast is safe because the state machine returns a value of each command's result type. */
    @SuppressWarnings("unchecked")
    private static <R> CompletionStage<R> typed(CompletableFuture<Object> result) {
        return (CompletionStage<R>) (CompletionStage<?>) result;
    }
}
