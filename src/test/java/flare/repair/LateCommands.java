package flare.repair;

import static org.assertj.core.api.Assertions.assertThat;

import flare.metadata.Command;
import flare.model.ChunkId;
import flare.model.Fault;
import flare.model.FlareException;
import flare.worker.BlockingMetadata;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.stream.Collectors;

/** Commands that take effect long after what they rest on was seen, and may be refused then. */
final class LateCommands {

    private final Random random;
    private final BlockingMetadata ask;
    /** Of bad copies, by readers that met them. */
    private final List<Command.DropCopy> reports = new ArrayList<>();
    /** Waited for in vain. */
    private final Deque<Command<?>> unanswered = new ArrayDeque<>();

    LateCommands(Random random, BlockingMetadata ask) {
        this.random = random;
        this.ask = ask;
    }

    void report(Command.DropCopy report) {
        reports.add(report);
    }

    void giveUp(Command<?> command) {
        unanswered.add(command);
    }

    /** Of a reader's process: at once, or after others have made the copy anew. */
    void reportOne() {
        if (!reports.isEmpty()) {
            submit(reports.remove(random.nextInt(reports.size())));
        }
    }

    void landOne() {
        if (!unanswered.isEmpty()) {
            submit(unanswered.remove());
        }
    }

    void landAll() {
        reports.forEach(this::submit);
        unanswered.forEach(this::submit);
    }

    void submit(Command<?> command) {
        try {
            ask.submit(command);
        } catch (FlareException refused) {
            assertThat(refused.fault()).isEqualTo(Fault.CONFLICT);
        }
    }

    /** Chunks of which a copy is to go because others were verified just before. */
    Set<ChunkId> resting() {
        return unanswered.stream()
                .filter(Command.RetireCopy.class::isInstance)
                .map(command -> ((Command.RetireCopy) command).chunk())
                .collect(Collectors.toSet());
    }
}
