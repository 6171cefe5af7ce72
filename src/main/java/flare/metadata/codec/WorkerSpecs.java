package flare.metadata.codec;

import flare.metadata.Command;
import flare.metadata.WorkerCursor;
import flare.metadata.wire.Operation;
import java.util.List;

/** Specs of the commands for background workers. */
final class WorkerSpecs {

    static final List<CommandSpec<?, ?>> ALL = List.of(
            CommandSpec.of(Command.SaveCursor.class, Operation::getSaveCursor)
                    .checked(WorkerSpecs::check)
                    .neededByStart(),
            CommandSpec.of(Command.ControlWorker.class, Operation::getControlWorker)
                    .checked(message -> CommandCheck.worker(message.worker()))
                    .neededByStart(),
            CommandSpec.of(Command.CountSpace.class, Operation::getCountSpace)
                    .checked(count -> CommandCheck.limit(count.limit())));

    private WorkerSpecs() {}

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
}
