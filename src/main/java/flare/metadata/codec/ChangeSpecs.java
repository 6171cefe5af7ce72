package flare.metadata.codec;

import flare.metadata.ChangeCommand;
import flare.metadata.Command;
import flare.metadata.FeatureLevel;
import flare.metadata.codec.CommandSpec.Trait;
import flare.metadata.wire.Operation;
import flare.metadata.wire.SetFeedOrder;
import flare.metadata.wire.WithCauseOrder;
import flare.model.Cause;
import flare.model.Fault;
import flare.model.FlareException;
import flare.model.VersionAnnouncement;
import flare.model.change.ChangeLog;
import flare.model.change.Destination;
import flare.model.change.Subscription;
import flare.model.change.SubscriptionId;
import flare.model.target.Target;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * Specs of the {@link ChangeCommand}s. Only new rules are rejected on a nearly full disk. The other commands are needed to
 * deliver and trim a backlog, which frees space.
 */
final class ChangeSpecs {

    static final List<CommandSpec<?, ?>> ALL = List.of(
            CommandSpec.of(ChangeCommand.SetTarget.class, Operation::getSetTarget)
                    .since(set -> set.target().isLimitedToRoot() ? FeatureLevel.ROOT_TARGETS : FeatureLevel.BASELINE)
                    .checked(ChangeSpecs::check),
            CommandSpec.of(ChangeCommand.RemoveTarget.class, Operation::getRemoveTarget),
            CommandSpec.of(ChangeCommand.SetRules.class, Operation::getSetRules)
                    .checked(ChangeSpecs::check)
                    .with(Trait.GROWS),
            CommandSpec.of(ChangeCommand.RemoveRules.class, Operation::getRemoveRules),
            CommandSpec.of(ChangeCommand.SetFeed.class, Operation::getSetFeed, ChangeSpecs::write, ChangeSpecs::read)
                    .checked(set -> set.retention().ifPresent(ChangeSpecs::checkRetention)),
            CommandSpec.of(ChangeCommand.WatchBucket.class, Operation::getWatchBucket),
            CommandSpec.of(ChangeCommand.PauseSubscription.class, Operation::getPauseSubscription),
            CommandSpec.of(ChangeCommand.SkipChanges.class, Operation::getSkipChanges),
            CommandSpec.of(ChangeCommand.AcknowledgeLoss.class, Operation::getAcknowledgeLoss),
            CommandSpec.of(ChangeCommand.RequestScan.class, Operation::getRequestScan)
                    .checked(ChangeSpecs::check),
            CommandSpec.of(ChangeCommand.AdvanceSubscriptions.class, Operation::getAdvanceSubscriptions)
                    .checked(ChangeSpecs::check),
            CommandSpec.of(ChangeCommand.TrimChanges.class, Operation::getTrimChanges)
                    .checked(ChangeSpecs::check),
            withCause());

    private ChangeSpecs() {}

    @SuppressWarnings("unchecked") // The spec never uses the result type of the wrapped command.
    private static CommandSpec<Object, ChangeCommand.WithCause<Object>> withCause() {
        var type = (Class<ChangeCommand.WithCause<Object>>) (Class<?>) ChangeCommand.WithCause.class;
        return CommandSpec.of(type, Operation::getWithCause, ChangeSpecs::write, ChangeSpecs::read)
                .since(with -> Math.max(
                        levelOf(with.cause()), CommandSpecs.of(with.command()).level(with.command())))
                .checked(ChangeSpecs::check);
    }

    private static int levelOf(Cause cause) {
        return Math.max(
                cause.announcedVersion().isPresent() ? VersionAnnouncement.FEATURE_LEVEL : FeatureLevel.BASELINE,
                cause.accessKey().isEmpty() ? FeatureLevel.BASELINE : FeatureLevel.HISTORY_AUTHORS);
    }

    private static WithCauseOrder write(ChangeCommand.WithCause<?> with) {
        return WithCauseOrder.newBuilder()
                .setCause(ChangeCodec.encode(with.cause()))
                .setUnknownFields(CommandSpecs.asField(WithCauseOrder.OPERATION_FIELD_NUMBER, with.command()))
                .build();
    }

    @SuppressWarnings("unchecked") // The spec never uses the result type of the wrapped command.
    private static ChangeCommand.WithCause<Object> read(WithCauseOrder with) throws MalformedEntryException {
        return new ChangeCommand.WithCause<>(
                ChangeCodec.decode(with.getCause()), (Command<Object>) CommandSpecs.read(with.getOperation()));
    }

    private static SetFeedOrder write(ChangeCommand.SetFeed set) {
        return SetFeedOrder.newBuilder()
                .setBucket(set.bucket().value())
                .setRetentionMillis(ChangeCodec.encodeRetention(set.retention()))
                .build();
    }

    private static ChangeCommand.SetFeed read(SetFeedOrder set) throws MalformedEntryException {
        return new ChangeCommand.SetFeed(
                Field.bucket(set.getBucket()), ChangeCodec.decodeRetention(set.getRetentionMillis()));
    }

    private static void check(ChangeCommand.WithCause<?> with) {
        Command<?> command = with.command();
        CommandCheck.require(
                ChangeCommand.WithCause.bucketOf(command).isPresent(), "command with a cause", command.getClass());
        CommandSpecs.of(command).check(command);
    }

    private static void check(ChangeCommand.SetTarget set) {
        requireAtMost(
                "size of the target's settings in bytes",
                ChangeCodec.encode(set.target()).getSerializedSize(),
                Target.MAX_BYTES);
    }

    private static void check(ChangeCommand.SetRules set) {
        requireAtMost("size of the rules in bytes", set.document().size(), ChangeCommand.SetRules.MAX_DOCUMENT_BYTES);
        requireAtMost(
                "number of destinations",
                set.destinations().size(),
                set.purpose().maxDestinations());
        Set<SubscriptionId> seen = new HashSet<>();
        for (Destination destination : set.destinations()) {
            SubscriptionId id = destination.subscription(set.bucket());
            CommandCheck.require(id.purpose() == set.purpose() && seen.add(id), "destination", destination);
        }
    }

    private static void check(ChangeCommand.RequestScan request) {
        requireAtMost("length of the scan options", request.options().length(), Subscription.Scan.MAX_OPTIONS_LENGTH);
    }

    private static void check(ChangeCommand.AdvanceSubscriptions advance) {
        requireAtMost(
                "number of subscriptions",
                advance.progress().size(),
                ChangeCommand.AdvanceSubscriptions.MAX_SUBSCRIPTIONS);
        int items = advance.progress().stream()
                .mapToInt(progress ->
                        progress.putItems().size() + progress.removeItems().size())
                .sum();
        requireAtMost("number of open items", items, ChangeCommand.AdvanceSubscriptions.MAX_ITEMS);
    }

    private static void check(ChangeCommand.TrimChanges trim) {
        CommandCheck.limit(trim.limit());
        requireAtMost("number of changes to trim", trim.limit(), ChangeCommand.TrimChanges.MAX_LIMIT);
    }

    private static void checkRetention(Duration retention) {
        if (retention.compareTo(ChangeLog.MAX_FEED_RETENTION) > 0 || retention.toMillis() < 1) {
            throw new FlareException(
                    Fault.INVALID_ARGUMENT,
                    "The retention of a change feed must be positive and at most "
                            + ChangeLog.MAX_FEED_RETENTION.toDays() + " days");
        }
    }

    private static void requireAtMost(String quantity, int value, int max) {
        if (value > max) {
            throw new FlareException(
                    Fault.INVALID_ARGUMENT, "The " + quantity + " is " + value + ", but the maximum is " + max);
        }
    }
}
