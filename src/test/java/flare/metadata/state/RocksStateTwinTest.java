package flare.metadata.state;

import static org.assertj.core.api.Assertions.assertThat;

import flare.metadata.CommandTypes;
import flare.metadata.HistoryCommand;
import flare.metadata.state.SequenceTwin.Shape;
import flare.testing.Rounds;
import flare.testing.Seed;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Applies random commands to both the store and the model. {@link SequenceTwin} describes the comparison. */
@Tag("slow")
final class RocksStateTwinTest {

    private static final Shape SHORT = new Shape(8, 120, 30);
    private static final Shape LONG = new Shape(600, 150, 50);

    @TempDir
    Path directory;

    @Test
    void agreesWithTheModelInShortSequences() throws Exception {
        run(1, Rounds.of(100, 500), SHORT, Rounds.isAll());
    }

    @Test
    void agreesWithTheModelInLongSequences() throws Exception {
        run(1, Rounds.of(2, 8), LONG, Rounds.isAll());
    }

    @Test
    @Tag("full")
    void agreesWithTheModelInThousandsOfSequences() throws Exception {
        run(Seed.VALUE + 1_000_000, Integer.getInteger("storm.sequences", 3_000), SHORT, true);
        run(Seed.VALUE + 2_000_000, 30, LONG, true);
    }

    private void run(long firstSeed, int sequences, Shape shape, boolean coversEveryCommand) throws Exception {
        try (SequenceTwin twin = new SequenceTwin(directory)) {
            for (long seed = firstSeed; seed < firstSeed + sequences; seed++) {
                twin.run(seed, shape);
            }
            if (coversEveryCommand) {
                // The model has no history. HistoryModelTest covers those commands.
                assertThat(CommandTypes.all())
                        .filteredOn(type -> !HistoryCommand.class.isAssignableFrom(type))
                        .filteredOn(type -> !twin.accepted.contains(type))
                        .as("commands that were never accepted")
                        .isEmpty();
            }
            assertThat(twin.restarts).isGreaterThan(sequences / 5);
        }
    }
}
