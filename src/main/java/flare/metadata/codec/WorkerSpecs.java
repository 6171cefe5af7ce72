package flare.metadata.codec;

import flare.metadata.Command;
import flare.metadata.WorkerCursor;
import flare.metadata.wire.Operation.CommandCase;
import flare.metadata.wire.OrderWorkerOrder;
import flare.metadata.wire.SaveCursorOrder;
import java.util.List;

/** Specs of the commands for background workers. */
final class WorkerSpecs {

    static final List<CommandSpec<?, ?>> ALL = List.of(
            CommandSpec.of(
                            Command.SaveCursor.class,
                            CommandCase.SAVE_CURSOR,
                            (save, to) -> to.getSaveCursorBuilder()
                                    .setWorker(save.worker())
                                    .setCursor(ValueCodec.encode(save.cursor()))
                                    .setTerm(save.term()),
                            from -> read(from.getSaveCursor()))
                    .checked(WorkerSpecs::check),
            CommandSpec.of(
                            Command.ControlWorker.class,
                            CommandCase.ORDER_WORKER,
                            (message, to) -> to.getOrderWorkerBuilder()
                                    .setWorker(message.worker())
                                    .setOrder(message.action().name()),
                            from -> read(from.getOrderWorker()))
                    .checked(message -> CommandCheck.worker(message.worker())),
            CommandSpec.of(
                            Command.CountSpace.class,
                            CommandCase.COUNT_SPACE,
                            (count, to) -> to.getCountSpaceBuilder()
                                    .setLimit(count.limit())
                                    .setTerm(count.term()),
                            from -> new Command.CountSpace(
                                    from.getCountSpace().getLimit(),
                                    from.getCountSpace().getTerm()))
                    .checked(count -> CommandCheck.limit(count.limit())));

    private WorkerSpecs() {}

    private static Command.SaveCursor read(SaveCursorOrder save) {
        return new Command.SaveCursor(save.getWorker(), ValueCodec.decode(save.getCursor()), save.getTerm());
    }

    private static void check(Command.SaveCursor save) {
        CommandCheck.worker(save.worker());
        WorkerCursor cursor = save.cursor();
        CommandCheck.require(
                cursor.position().length() <= CommandCheck.MAX_POSITION_LENGTH,
                "cursor position length",
                cursor.position().length());
        CommandCheck.require(
                cursor.numbers().size() <= CommandCheck.MAX_NUMBERS,
                "number of cursor values",
                cursor.numbers().size());
        cursor.numbers().keySet().forEach(CommandCheck::worker);
    }

    private static Command.ControlWorker read(OrderWorkerOrder message) {
        return new Command.ControlWorker(message.getWorker(), Command.WorkerAction.valueOf(message.getOrder()));
    }
}
