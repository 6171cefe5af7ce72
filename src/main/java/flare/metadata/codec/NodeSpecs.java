package flare.metadata.codec;

import flare.metadata.Command;
import flare.metadata.codec.CommandSpec.Trait;
import flare.metadata.wire.AddNodeOrder;
import flare.metadata.wire.MarkLostOrder;
import flare.metadata.wire.Operation;
import flare.metadata.wire.Operation.CommandCase;
import flare.metadata.wire.PlaceNodeOrder;
import flare.metadata.wire.ReturnNodeOrder;
import flare.metadata.wire.SetNodeStateOrder;
import flare.metadata.wire.UpdateNodeOrder;
import flare.model.NodeState;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;

/** Defines how the metadata commands that manage data nodes are encoded, decoded and validated. */
final class NodeSpecs {

    private static final int MAX_ZONE_LENGTH = 255;

    static final List<CommandSpec<?, ?>> ALL = List.of(
            CommandSpec.of(
                            Command.AddNode.class,
                            CommandCase.ADD_NODE,
                            (add, to) -> to.getAddNodeBuilder()
                                    .setUuid(ValueCodec.encode(add.uuid()))
                                    .setUrl(add.url().toString())
                                    .setZone(add.zone())
                                    .setWeight(add.weight()),
                            from -> read(from.getAddNode()))
                    .checked(add -> place(add.zone(), add.weight())),
            CommandSpec.of(
                            Command.UpdateNode.class,
                            CommandCase.UPDATE_NODE,
                            (update, to) -> to.getUpdateNodeBuilder()
                                    .setNode(update.node().value())
                                    .setUrl(update.url().toString())
                                    .setIncarnation(update.incarnation()),
                            from -> read(from.getUpdateNode()))
                    .checked(update -> incarnation(update.incarnation()))
                    .with(Trait.WITHOUT_SESSION),
            CommandSpec.of(
                    Command.SetNodeState.class,
                    CommandCase.SET_NODE_STATE,
                    (set, to) -> to.getSetNodeStateBuilder()
                            .setNode(set.node().value())
                            .setState(set.state().name()),
                    from -> read(from.getSetNodeState())),
            CommandSpec.of(
                            Command.DrainNode.class,
                            CommandCase.DRAIN_NODE,
                            (drain, to) -> to.getDrainNodeBuilder()
                                    .setNode(drain.node().value())
                                    .setTerm(drain.term()),
                            from -> new Command.DrainNode(
                                    Field.node(from.getDrainNode().getNode()),
                                    from.getDrainNode().getTerm()))
                    .since(2),
            CommandSpec.of(
                            Command.PlaceNode.class,
                            CommandCase.PLACE_NODE,
                            NodeSpecs::write,
                            from -> read(from.getPlaceNode()))
                    .checked(place ->
                            place(place.zone().orElse(""), place.weight().orElse(1.0))),
            CommandSpec.of(
                    Command.MarkLost.class, CommandCase.MARK_LOST, NodeSpecs::write, from -> read(from.getMarkLost())),
            CommandSpec.of(
                            Command.ReturnNode.class,
                            CommandCase.RETURN_NODE,
                            (command, to) -> to.getReturnNodeBuilder()
                                    .setNode(command.node().value())
                                    .setIncarnation(command.incarnation())
                                    .setTerm(command.term()),
                            from -> read(from.getReturnNode()))
                    .checked(command -> incarnation(command.incarnation())));

    private NodeSpecs() {}

    private static void place(String zone, double weight) {
        CommandCheck.require(weight > 0 && !Double.isInfinite(weight), "weight", weight);
        CommandCheck.require(zone.length() <= MAX_ZONE_LENGTH, "zone length", zone.length());
    }

    private static void incarnation(long incarnation) {
        CommandCheck.require(incarnation >= 0, "incarnation", incarnation);
    }

    private static Command.AddNode read(AddNodeOrder add) throws MalformedEntryException {
        return new Command.AddNode(
                ValueCodec.decode(add.getUuid()), Field.url(add.getUrl()), add.getZone(), add.getWeight());
    }

    private static Command.UpdateNode read(UpdateNodeOrder update) throws MalformedEntryException {
        return new Command.UpdateNode(
                Field.node(update.getNode()), Field.url(update.getUrl()), update.getIncarnation());
    }

    private static Command.SetNodeState read(SetNodeStateOrder set) throws MalformedEntryException {
        return new Command.SetNodeState(Field.node(set.getNode()), NodeState.valueOf(set.getState()));
    }

    private static void write(Command.PlaceNode place, Operation.Builder to) {
        PlaceNodeOrder.Builder message =
                to.getPlaceNodeBuilder().setNode(place.node().value());
        place.zone().ifPresent(message::setZone);
        place.weight().ifPresent(message::setWeight);
    }

    private static Command.PlaceNode read(PlaceNodeOrder place) throws MalformedEntryException {
        return new Command.PlaceNode(
                Field.node(place.getNode()),
                place.hasZone() ? Optional.of(place.getZone()) : Optional.empty(),
                place.hasWeight() ? Optional.of(place.getWeight()) : Optional.empty());
    }

    private static void write(Command.MarkLost mark, Operation.Builder to) {
        MarkLostOrder.Builder message =
                to.getMarkLostBuilder().setNode(mark.node().value());
        mark.term().ifPresent(message::setTerm);
    }

    private static Command.MarkLost read(MarkLostOrder mark) throws MalformedEntryException {
        return new Command.MarkLost(
                Field.node(mark.getNode()), mark.hasTerm() ? OptionalLong.of(mark.getTerm()) : OptionalLong.empty());
    }

    private static Command.ReturnNode read(ReturnNodeOrder command) throws MalformedEntryException {
        return new Command.ReturnNode(Field.node(command.getNode()), command.getIncarnation(), command.getTerm());
    }
}
