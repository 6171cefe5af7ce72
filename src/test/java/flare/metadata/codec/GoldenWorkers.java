package flare.metadata.codec;

import flare.metadata.Command;
import flare.metadata.WorkerCursor;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/** A golden entry with the commands for workers. It follows {@link GoldenEntry}. */
final class GoldenWorkers {

    private GoldenWorkers() {}

    static EntryCodec.Entry entry() {
        List<Command<?>> commands = List.of(
                new Command.ControlWorker("scrub", Command.WorkerAction.START),
                new Command.SaveCursor("scrub", new WorkerCursor("1/7/1", Map.of("started", 7L, "bad", 1L)), 3),
                new Command.SaveCursor("rebalance", WorkerCursor.NONE, 3),
                new Command.ControlWorker("rebalance", Command.WorkerAction.PAUSE),
                new Command.ControlWorker("heal", Command.WorkerAction.RESUME));
        List<Envelope> envelopes = new ArrayList<>();
        for (int i = 0; i < commands.size(); i++) {
            envelopes.add(new Envelope(1, 300 + i, 300, commands.get(i)));
        }
        return new EntryCodec.Entry(LogTime.of(GoldenEntry.STAMP_MILLIS + 1), envelopes);
    }
}
