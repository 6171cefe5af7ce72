package flare.metadata.codec;

import flare.metadata.FeatureLevel;
import flare.metadata.HistoryCommand;
import flare.metadata.codec.CommandSpec.Trait;
import flare.metadata.wire.Operation;
import flare.model.history.BucketHistory;
import flare.model.history.EncryptionRules;
import java.time.Duration;
import java.util.List;

/** Defines how the {@link HistoryCommand}s are encoded, decoded and validated. */
final class HistorySpecs {
    static final List<CommandSpec<?, ?>> ALL = List.of(
            CommandSpec.of(HistoryCommand.SetHistory.class, Operation::getSetHistory)
                    .checked(command -> {
                        checkPeriod(command.keep());
                        command.maxBytes().ifPresent(max -> CommandCheck.require(max >= 0, "size limit", max));
                    }),
            CommandSpec.of(HistoryCommand.SetDefaultHistory.class, Operation::getSetDefaultHistory)
                    .checked(command -> checkPeriod(command.keep())),
            CommandSpec.of(HistoryCommand.TrimHistory.class, Operation::getTrimHistory)
                    .checked(command -> CommandCheck.limit(command.limit())),
            CommandSpec.of(HistoryCommand.StartRestore.class, Operation::getStartRestore)
                    .since(command -> Math.max(
                            levelOf(command.rules()),
                            command.author().isPresent() ? FeatureLevel.HISTORY_AUTHORS : FeatureLevel.BASELINE))
                    .checked(command -> command.author()
                            .ifPresent(author -> CommandCheck.require(
                                    !author.user().isEmpty()
                                            || !author.accessKey().isEmpty(),
                                    "author",
                                    author)))
                    .with(Trait.GROWS),
            CommandSpec.of(HistoryCommand.StartFork.class, Operation::getStartFork)
                    .since(command -> levelOf(command.rules()))
                    .with(Trait.GROWS),
            CommandSpec.of(HistoryCommand.PurgeKeys.class, Operation::getPurgeKeys),
            CommandSpec.of(HistoryCommand.PurgeBefore.class, Operation::getPurgeBefore),
            CommandSpec.of(HistoryCommand.CancelJob.class, Operation::getCancelJob),
            CommandSpec.of(HistoryCommand.ContinueCopy.class, Operation::getContinueCopy)
                    .since(command -> command.checkedThrough().length == 0
                                    && command.unreadableVersions().isEmpty()
                            ? FeatureLevel.BASELINE
                            : FeatureLevel.DESTINATION_RULES)
                    .checked(command -> CommandCheck.limit(command.limit()))
                    .with(Trait.GROWS),
            CommandSpec.of(HistoryCommand.ContinueRemoval.class, Operation::getContinueRemoval)
                    .checked(command -> CommandCheck.limit(command.limit())));

    private HistorySpecs() {}

    private static int levelOf(EncryptionRules rules) {
        return rules == EncryptionRules.BUCKET ? FeatureLevel.BASELINE : FeatureLevel.DESTINATION_RULES;
    }

    private static void checkPeriod(Duration keep) {
        CommandCheck.require(!keep.isNegative() && keep.compareTo(BucketHistory.MAX_KEEP) <= 0, "history period", keep);
    }
}
