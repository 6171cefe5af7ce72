package flare.object.service;

import flare.metadata.ChangeCommand;
import flare.metadata.Command;
import flare.metadata.FeatureLevel;
import flare.metadata.ForwardingMetadata;
import flare.metadata.Metadata;
import flare.metadata.Query;
import flare.model.replica.Replica;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletionStage;

/**
 * Refuses the renames and imports that would break their bucket's rules, because the state machine applies these rules only
 * from {@link FeatureLevel#DESTINATION_RULES} (decision 0100).
 */
public final class BucketRulesGuard extends ForwardingMetadata {

    private volatile boolean isLevelReached;

    public BucketRulesGuard(Metadata metadata) {
        super(() -> metadata);
    }

    @Override
    public <R> CompletionStage<R> submit(Command<R> command, Duration limit) {
        Optional<Query<Boolean>> check = isLevelReached ? Optional.empty() : findCheck(command);
        if (check.isEmpty()) {
            return super.submit(command, limit);
        }
        long startNanos = System.nanoTime();
        return read(check.get()).thenCompose(isReached -> {
            isLevelReached = isReached;
            return super.submit(command, limit.minusNanos(System.nanoTime() - startNanos));
        });
    }

    private static Optional<Query<Boolean>> findCheck(Command<?> command) {
        return switch (command) {
            case ChangeCommand.WithCause<?> with -> findCheck(with.command());
            case Command.RenameObject rename
            when !rename.key().equals(rename.source().key()) ->
                Optional.of(new Query.CheckRename(
                        rename.source().bucket(), rename.source().key()));
            case Command.PutObject put
            when isImportWithoutRetention(put.replica()) -> Optional.of(new Query.CheckImport(put.bucket()));
            case Command.CompleteUpload complete
            when isImportWithoutRetention(complete.replica()) ->
                Optional.of(new Query.CheckImport(complete.upload().bucket()));
            default -> Optional.empty();
        };
    }

    private static boolean isImportWithoutRetention(Optional<Replica> replica) {
        return replica.filter(
                        each -> !each.isReplicated() && each.lock().retention().isEmpty())
                .isPresent();
    }
}
