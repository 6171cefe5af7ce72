package flare.metadata.codec;

import flare.config.ObjectSettings;
import flare.config.PlacementSettings.Strategy;
import flare.metadata.ClusterSettings;
import flare.metadata.Command;
import flare.metadata.FeatureLevel;
import flare.metadata.codec.CommandSpec.Trait;
import flare.metadata.wire.InitClusterOrder;
import flare.metadata.wire.Operation;
import flare.metadata.wire.Operation.CommandCase;
import flare.metadata.wire.SetClusterSettingsOrder;
import flare.metadata.wire.SetCodingOrder;
import flare.model.TimeGaps;
import flare.model.layout.CodingPolicy;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;

/** The {@link CommandSpec}s (encoding and validation) of the cluster-wide commands. */
final class ClusterSpecs {

    static final List<CommandSpec<?, ?>> ALL = List.of(
            CommandSpec.of(
                            Command.InitCluster.class,
                            CommandCase.INIT_CLUSTER,
                            (init, to) -> to.getInitClusterBuilder()
                                    .setClusterId(ValueCodec.encode(init.clusterId()))
                                    .setSettings(ValueCodec.encode(init.settings())),
                            from -> read(from.getInitCluster()))
                    .checked(init -> settings(init.settings()))
                    .since(init -> init.settings().coding().equals(CodingPolicy.OFF) ? 1 : FeatureLevel.ERASURE_CODING)
                    .with(Trait.WITHOUT_SESSION),
            CommandSpec.of(
                            Command.RaiseFeatureLevel.class,
                            CommandCase.RAISE_FEATURE_LEVEL,
                            (raise, to) -> to.getRaiseFeatureLevelBuilder().setLevel(raise.level()),
                            from -> new Command.RaiseFeatureLevel(
                                    from.getRaiseFeatureLevel().getLevel()))
                    .with(Trait.ALONE),
            CommandSpec.of(
                            Command.ResetTime.class,
                            CommandCase.RESET_TIME,
                            (reset, to) -> to.getResetTimeBuilder()
                                    .setClockMillis(reset.clock().toEpochMilli()),
                            from -> new Command.ResetTime(
                                    Instant.ofEpochMilli(from.getResetTime().getClockMillis())))
                    .since(5),
            CommandSpec.of(
                            Command.ConfirmTime.class,
                            CommandCase.CONFIRM_TIME,
                            (confirm, to) -> to.getConfirmTimeBuilder(),
                            from -> new Command.ConfirmTime())
                    .since(TimeGaps.FEATURE_LEVEL),
            CommandSpec.of(
                            Command.SetClusterSettings.class,
                            CommandCase.SET_CLUSTER_SETTINGS,
                            ClusterSpecs::write,
                            from -> read(from.getSetClusterSettings()))
                    .checked(ClusterSpecs::check),
            CommandSpec.of(
                            Command.SetCoding.class,
                            CommandCase.SET_CODING,
                            ClusterSpecs::write,
                            from -> read(from.getSetCoding()))
                    .since(FeatureLevel.ERASURE_CODING));

    private ClusterSpecs() {}

    private static Command.InitCluster read(InitClusterOrder init) {
        return new Command.InitCluster(ValueCodec.decode(init.getClusterId()), ValueCodec.decode(init.getSettings()));
    }

    private static void settings(ClusterSettings settings) {
        copies(settings.wantedCopies());
        CommandCheck.require(
                settings.chunkBytes() >= ObjectSettings.MIN_CHUNK.bytes()
                        && settings.chunkBytes() <= ObjectSettings.MAX_CHUNK.bytes(),
                "chunk size",
                settings.chunkBytes());
    }

    private static void write(Command.SetClusterSettings set, Operation.Builder to) {
        SetClusterSettingsOrder.Builder message = to.getSetClusterSettingsBuilder();
        set.copies().ifPresent(message::setWantedCopies);
        set.strategy().ifPresent(message::setPlacementStrategy);
    }

    private static Command.SetClusterSettings read(SetClusterSettingsOrder set) {
        return new Command.SetClusterSettings(
                set.hasWantedCopies() ? Optional.of(set.getWantedCopies()) : Optional.empty(),
                set.hasPlacementStrategy() ? Optional.of(set.getPlacementStrategy()) : Optional.empty());
    }

    private static void check(Command.SetClusterSettings set) {
        set.copies().ifPresent(ClusterSpecs::copies);
        set.strategy()
                .ifPresent(spelled ->
                        CommandCheck.require(Strategy.spelled(spelled).isPresent(), "placement strategy", spelled));
    }

    private static void write(Command.SetCoding set, Operation.Builder to) {
        SetCodingOrder.Builder message = to.getSetCodingBuilder().setPolicy(CodingCodec.encode(set.policy()));
        set.term().ifPresent(message::setTerm);
    }

    private static Command.SetCoding read(SetCodingOrder set) throws MalformedEntryException {
        return new Command.SetCoding(
                Field.of("policy", () -> CodingCodec.decode(set.getPolicy())),
                set.hasTerm() ? OptionalLong.of(set.getTerm()) : OptionalLong.empty());
    }

    private static void copies(int copies) {
        CommandCheck.require(copies >= 1 && copies <= CommandCheck.MAX_COPIES, "number of copies", copies);
    }
}
