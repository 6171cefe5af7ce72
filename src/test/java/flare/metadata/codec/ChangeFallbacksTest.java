package flare.metadata.codec;

import static org.assertj.core.api.Assertions.assertThat;

import flare.metadata.Command;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import org.junit.jupiter.api.Test;

class ChangeFallbacksTest {
    @Test
    void dropsRevisionsAndStampsWhileOlderNodesMayRun() {
        List<Command<?>> commands = GoldenChanges.commandsWith(OptionalLong.of(0), Optional.of("5:null"));

        assertThat(commands).map(command -> allowedAt(12, command)).isEqualTo(commands);
        assertThat(commands)
                .map(command -> allowedAt(11, command))
                .isEqualTo(GoldenChanges.commandsWith(OptionalLong.empty(), Optional.empty()));
    }

    private static <R> Object allowedAt(int level, Command<R> command) {
        return CommandSpecs.of(command).allowedAt(level, command);
    }
}
