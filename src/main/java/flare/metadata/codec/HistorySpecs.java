package flare.metadata.codec;

import flare.metadata.Command;
import flare.metadata.FeatureLevel;
import flare.metadata.HistoryCommand;
import flare.metadata.codec.CommandSpec.Trait;
import flare.metadata.wire.Operation;
import flare.model.history.BucketHistory;
import flare.model.history.EncryptionRules;
import java.time.Duration;
import java.util.List;
import java.util.function.Function;
import org.apache.ratis.thirdparty.com.google.protobuf.Message;

/** Defines how the {@link HistoryCommand}s are encoded, decoded and validated. */
final class HistorySpecs {
    static final List<CommandSpec<?, ?>> ALL = List.of(
            spec(HistoryCommand.SetHistory.class, Operation::getSetHistory).checked(command -> {
                checkPeriod(command.keep());
                command.maxBytes().ifPresent(max -> CommandCheck.require(max >= 0, "size limit", max));
            }),
            spec(HistoryCommand.SetDefaultHistory.class, Operation::getSetDefaultHistory)
                    .checked(command -> checkPeriod(command.keep())),
            spec(HistoryCommand.TrimHistory.class, Operation::getTrimHistory)
                    .checked(command -> CommandCheck.limit(command.limit())),
            spec(HistoryCommand.StartRestore.class, Operation::getStartRestore)
                    .since(command -> levelOf(command.rules()))
                    .withFallback(command -> new HistoryCommand.StartRestore(
                            command.bucket(), command.point(), command.keys(), command.deleteNewer()))
                    .with(Trait.GROWS),
            spec(HistoryCommand.StartFork.class, Operation::getStartFork)
                    .since(command -> levelOf(command.rules()))
                    .withFallback(command -> new HistoryCommand.StartFork(
                            command.bucket(), command.point(), command.keys(), command.destination()))
                    .with(Trait.GROWS),
            spec(HistoryCommand.PurgeKeys.class, Operation::getPurgeKeys),
            spec(HistoryCommand.PurgeBefore.class, Operation::getPurgeBefore),
            spec(HistoryCommand.CancelJob.class, Operation::getCancelJob),
            spec(HistoryCommand.ContinueCopy.class, Operation::getContinueCopy)
                    .since(command -> command.checkedThrough().length == 0
                                    && command.unreadableVersions().isEmpty()
                            ? FeatureLevel.HISTORY
                            : FeatureLevel.DESTINATION_RULES)
                    .withFallback(command ->
                            new HistoryCommand.ContinueCopy(command.bucket(), command.job(), command.limit()))
                    .checked(command -> CommandCheck.limit(command.limit()))
                    .with(Trait.GROWS),
            spec(HistoryCommand.ContinueRemoval.class, Operation::getContinueRemoval)
                    .checked(command -> CommandCheck.limit(command.limit())));

    private HistorySpecs() {}

    private static <R, C extends Command<R>> CommandSpec<R, C> spec(Class<C> type, Function<Operation, Message> field) {
        return CommandSpec.of(type, field).since(FeatureLevel.HISTORY);
    }

    private static int levelOf(EncryptionRules rules) {
        return rules == EncryptionRules.BUCKET ? FeatureLevel.HISTORY : FeatureLevel.DESTINATION_RULES;
    }

    private static void checkPeriod(Duration keep) {
        CommandCheck.require(!keep.isNegative() && keep.compareTo(BucketHistory.MAX_KEEP) <= 0, "history period", keep);
    }
}
