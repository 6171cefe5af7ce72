package flare.metadata.codec;

import flare.config.ObjectSettings;
import flare.config.PlacementSettings.Strategy;
import flare.metadata.ClusterSettings;
import flare.metadata.Command;
import flare.metadata.FeatureLevel;
import flare.metadata.codec.CommandSpec.Trait;
import flare.metadata.wire.Operation;
import flare.model.TimeGaps;
import java.util.List;

/** The {@link CommandSpec}s (encoding and validation) of the cluster-wide commands. */
final class ClusterSpecs {

    static final List<CommandSpec<?, ?>> ALL = List.of(
            CommandSpec.of(Command.InitCluster.class, Operation::getInitCluster)
                    .checked(init -> settings(init.settings()))
                    .neededByStart()
                    .with(Trait.WITHOUT_SESSION),
            CommandSpec.of(Command.RaiseFeatureLevel.class, Operation::getRaiseFeatureLevel)
                    .neededByStart()
                    .with(Trait.ALONE),
            CommandSpec.of(Command.ResetTime.class, Operation::getResetTime),
            CommandSpec.of(Command.ConfirmTime.class, Operation::getConfirmTime).since(TimeGaps.FEATURE_LEVEL),
            CommandSpec.of(Command.SetClusterSettings.class, Operation::getSetClusterSettings)
                    .checked(ClusterSpecs::check),
            CommandSpec.of(Command.SetCoding.class, Operation::getSetCoding),
            CommandSpec.of(Command.SetClassCoding.class, Operation::getSetClassCoding)
                    .since(FeatureLevel.DISK_CLASSES));

    private ClusterSpecs() {}

    private static void settings(ClusterSettings settings) {
        copies(settings.wantedCopies());
        CommandCheck.require(
                settings.chunkBytes() >= ObjectSettings.MIN_CHUNK.bytes()
                        && settings.chunkBytes() <= ObjectSettings.MAX_CHUNK.bytes(),
                "chunk size",
                settings.chunkBytes());
    }

    private static void check(Command.SetClusterSettings set) {
        set.copies().ifPresent(ClusterSpecs::copies);
        set.strategy()
                .ifPresent(spelled ->
                        CommandCheck.require(Strategy.spelled(spelled).isPresent(), "placement strategy", spelled));
    }

    private static void copies(int copies) {
        CommandCheck.require(copies >= 1 && copies <= CommandCheck.MAX_COPIES, "number of copies", copies);
    }
}
