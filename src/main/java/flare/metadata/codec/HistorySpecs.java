package flare.metadata.codec;

import flare.metadata.Command;
import flare.metadata.FeatureLevel;
import flare.metadata.HistoryCommand;
import flare.metadata.codec.CommandSpec.Trait;
import flare.metadata.wire.Operation.CommandCase;
import flare.model.BucketName;
import flare.model.history.BucketHistory;
import flare.model.history.EncryptionRules;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;

/** Defines how the {@link HistoryCommand}s are encoded, decoded and validated. */
final class HistorySpecs {
    static final List<CommandSpec<?, ?>> ALL = Stream.<CommandSpec<?, ?>>of(
                    CommandSpec.of(
                                    HistoryCommand.SetHistory.class,
                                    CommandCase.SET_HISTORY,
                                    (command, to) -> {
                                        to.getSetHistoryBuilder()
                                                .setBucket(command.bucket().value())
                                                .setKeepMillis(command.keep().toMillis())
                                                .setMayShorten(command.mayShorten());
                                        command.maxBytes().ifPresent(to.getSetHistoryBuilder()::setMaxBytes);
                                    },
                                    from -> {
                                        var order = from.getSetHistory();
                                        return new HistoryCommand.SetHistory(
                                                Field.bucket(order.getBucket()),
                                                Duration.ofMillis(order.getKeepMillis()),
                                                order.hasMaxBytes()
                                                        ? Optional.of(order.getMaxBytes())
                                                        : Optional.empty(),
                                                order.getMayShorten());
                                    })
                            .checked(command -> {
                                checkPeriod(command.keep());
                                command.maxBytes().ifPresent(max -> CommandCheck.require(max >= 0, "size limit", max));
                            }),
                    CommandSpec.of(
                                    HistoryCommand.SetDefaultHistory.class,
                                    CommandCase.SET_DEFAULT_HISTORY,
                                    (command, to) -> to.getSetDefaultHistoryBuilder()
                                            .setKeepMillis(command.keep().toMillis()),
                                    from -> {
                                        var order = from.getSetDefaultHistory();
                                        return new HistoryCommand.SetDefaultHistory(
                                                Duration.ofMillis(order.getKeepMillis()));
                                    })
                            .checked(command -> checkPeriod(command.keep())),
                    CommandSpec.of(
                                    HistoryCommand.TrimHistory.class,
                                    CommandCase.TRIM_HISTORY,
                                    (command, to) -> to.getTrimHistoryBuilder()
                                            .setBucket(command.bucket().value())
                                            .setNowMillis(command.now().toEpochMilli())
                                            .setLimit(command.limit()),
                                    from -> {
                                        var order = from.getTrimHistory();
                                        return new HistoryCommand.TrimHistory(
                                                Field.bucket(order.getBucket()),
                                                Instant.ofEpochMilli(order.getNowMillis()),
                                                order.getLimit());
                                    })
                            .checked(command -> CommandCheck.limit(command.limit())),
                    CommandSpec.of(
                                    HistoryCommand.StartRestore.class,
                                    CommandCase.START_RESTORE,
                                    (command, to) -> to.getStartRestoreBuilder()
                                            .setBucket(command.bucket().value())
                                            .setPoint(command.point())
                                            .setKeys(HistoryCodec.encode(command.keys()))
                                            .setDeleteNewer(command.deleteNewer())
                                            .setEncryptionRules(HistoryCodec.encode(command.rules())),
                                    from -> {
                                        var order = from.getStartRestore();
                                        return new HistoryCommand.StartRestore(
                                                Field.bucket(order.getBucket()),
                                                order.getPoint(),
                                                HistoryCodec.decode(order.getKeys()),
                                                order.getDeleteNewer(),
                                                HistoryCodec.decodeRules(order.getEncryptionRules()));
                                    })
                            .since(command -> levelOf(command.rules()))
                            .withFallback(command -> new HistoryCommand.StartRestore(
                                    command.bucket(), command.point(), command.keys(), command.deleteNewer()))
                            .with(Trait.GROWS),
                    CommandSpec.of(
                                    HistoryCommand.StartFork.class,
                                    CommandCase.START_FORK,
                                    (command, to) -> {
                                        to.getStartForkBuilder()
                                                .setBucket(command.bucket().value())
                                                .setKeys(HistoryCodec.encode(command.keys()))
                                                .setDestination(
                                                        command.destination().value())
                                                .setEncryptionRules(HistoryCodec.encode(command.rules()));
                                        command.point().ifPresent(to.getStartForkBuilder()::setPoint);
                                    },
                                    from -> {
                                        var order = from.getStartFork();
                                        return new HistoryCommand.StartFork(
                                                Field.bucket(order.getBucket()),
                                                order.hasPoint() ? Optional.of(order.getPoint()) : Optional.empty(),
                                                HistoryCodec.decode(order.getKeys()),
                                                new BucketName(order.getDestination()),
                                                HistoryCodec.decodeRules(order.getEncryptionRules()));
                                    })
                            .since(command -> levelOf(command.rules()))
                            .withFallback(command -> new HistoryCommand.StartFork(
                                    command.bucket(), command.point(), command.keys(), command.destination()))
                            .with(Trait.GROWS),
                    CommandSpec.of(
                            HistoryCommand.PurgeKeys.class,
                            CommandCase.PURGE_KEYS,
                            (command, to) -> to.getPurgeKeysBuilder()
                                    .setBucket(command.bucket().value())
                                    .setKeys(HistoryCodec.encode(command.keys())),
                            from -> {
                                var order = from.getPurgeKeys();
                                return new HistoryCommand.PurgeKeys(
                                        Field.bucket(order.getBucket()), HistoryCodec.decode(order.getKeys()));
                            }),
                    CommandSpec.of(
                            HistoryCommand.PurgeBefore.class,
                            CommandCase.PURGE_BEFORE,
                            (command, to) -> to.getPurgeBeforeBuilder()
                                    .setBucket(command.bucket().value())
                                    .setPoint(command.point()),
                            from -> {
                                var order = from.getPurgeBefore();
                                return new HistoryCommand.PurgeBefore(
                                        Field.bucket(order.getBucket()), order.getPoint());
                            }),
                    CommandSpec.of(
                            HistoryCommand.CancelJob.class,
                            CommandCase.CANCEL_JOB,
                            (command, to) -> to.getCancelJobBuilder()
                                    .setBucket(command.bucket().value())
                                    .setJob(command.job()),
                            from -> {
                                var order = from.getCancelJob();
                                return new HistoryCommand.CancelJob(Field.bucket(order.getBucket()), order.getJob());
                            }),
                    CommandSpec.of(
                                    HistoryCommand.ContinueCopy.class,
                                    CommandCase.CONTINUE_COPY,
                                    (command, to) -> to.getContinueCopyBuilder()
                                            .setCheckedThrough(ByteString.copyFrom(command.checkedThrough()))
                                            .addAllUnreadableVersions(command.unreadableVersions())
                                            .setBucket(command.bucket().value())
                                            .setJob(command.job())
                                            .setLimit(command.limit()),
                                    from -> {
                                        var order = from.getContinueCopy();
                                        return new HistoryCommand.ContinueCopy(
                                                Field.bucket(order.getBucket()),
                                                order.getJob(),
                                                order.getLimit(),
                                                order.getCheckedThrough().toByteArray(),
                                                order.getUnreadableVersionsList());
                                    })
                            .since(command -> command.checkedThrough().length == 0
                                            && command.unreadableVersions().isEmpty()
                                    ? FeatureLevel.HISTORY
                                    : FeatureLevel.DESTINATION_RULES)
                            .withFallback(command ->
                                    new HistoryCommand.ContinueCopy(command.bucket(), command.job(), command.limit()))
                            .checked(command -> CommandCheck.limit(command.limit()))
                            .with(Trait.GROWS),
                    CommandSpec.of(
                                    HistoryCommand.ContinueRemoval.class,
                                    CommandCase.CONTINUE_REMOVAL,
                                    (command, to) -> to.getContinueRemovalBuilder()
                                            .setBucket(command.bucket().value())
                                            .setJob(command.job())
                                            .setLimit(command.limit()),
                                    from -> {
                                        var order = from.getContinueRemoval();
                                        return new HistoryCommand.ContinueRemoval(
                                                Field.bucket(order.getBucket()), order.getJob(), order.getLimit());
                                    })
                            .checked(command -> CommandCheck.limit(command.limit())))
            .<CommandSpec<?, ?>>map(HistorySpecs::sinceHistory)
            .toList();

    private HistorySpecs() {}

    private static <R, C extends Command<R>> CommandSpec<R, C> sinceHistory(CommandSpec<R, C> spec) {
        return spec.since(command -> Math.max(FeatureLevel.HISTORY, spec.level(command)));
    }

    private static int levelOf(EncryptionRules rules) {
        return rules == EncryptionRules.BUCKET ? FeatureLevel.HISTORY : FeatureLevel.DESTINATION_RULES;
    }

    private static void checkPeriod(Duration keep) {
        CommandCheck.require(!keep.isNegative() && keep.compareTo(BucketHistory.MAX_KEEP) <= 0, "history period", keep);
    }
}
