package flare.metadata.codec;

import flare.metadata.Command;
import flare.metadata.FeatureLevel;
import flare.metadata.codec.CommandSpec.Trait;
import flare.metadata.wire.Operation;
import java.util.List;

/** Defines how the metadata commands that manage data nodes are encoded, decoded and validated. */
final class NodeSpecs {

    private static final int MAX_ZONE_LENGTH = 255;

    static final List<CommandSpec<?, ?>> ALL = List.of(
            CommandSpec.of(Command.AddNode.class, Operation::getAddNode)
                    .checked(add -> place(add.zone(), add.weight()))
                    .since(add -> add.diskClass().isPresent() ? FeatureLevel.DISK_CLASSES : FeatureLevel.BASELINE),
            CommandSpec.of(Command.UpdateNode.class, Operation::getUpdateNode)
                    .checked(update -> incarnation(update.incarnation()))
                    .with(Trait.WITHOUT_SESSION),
            CommandSpec.of(Command.SetNodeState.class, Operation::getSetNodeState),
            CommandSpec.of(Command.DrainNode.class, Operation::getDrainNode),
            CommandSpec.of(Command.PlaceNode.class, Operation::getPlaceNode)
                    .checked(place ->
                            place(place.zone().orElse(""), place.weight().orElse(1.0))),
            CommandSpec.of(Command.MarkLost.class, Operation::getMarkLost),
            CommandSpec.of(Command.ReturnNode.class, Operation::getReturnNode)
                    .checked(command -> incarnation(command.incarnation())));

    private NodeSpecs() {}

    private static void place(String zone, double weight) {
        CommandCheck.require(weight > 0 && !Double.isInfinite(weight), "weight", weight);
        CommandCheck.require(zone.length() <= MAX_ZONE_LENGTH, "zone length", zone.length());
    }

    private static void incarnation(long incarnation) {
        CommandCheck.require(incarnation >= 0, "incarnation", incarnation);
    }
}
