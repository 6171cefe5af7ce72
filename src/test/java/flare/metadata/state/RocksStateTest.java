package flare.metadata.state;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import flare.metadata.ClusterSettings;
import flare.metadata.Command;
import flare.metadata.codec.Envelope;
import flare.metadata.codec.LogTime;
import flare.metadata.codec.Outcome;
import flare.metadata.state.ReplicatedState.Position;
import java.io.IOException;
import java.nio.file.Path;
import java.util.AbstractList;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class RocksStateTest {

    private static final Envelope FOUND = new Envelope(
            0, 0, 0, new Command.InitCluster(new UUID(1, 1), new ClusterSettings(1, 1 << 20, "round-robin")));

    @TempDir
    Path directory;

    /** Closing RocksDB during a write would crash the JVM. */
    @Test
    void closingWaitsForTheEntryThatIsBeingApplied() throws Exception {
        RocksState state = States.open(directory);
        HeldCommands commands = new HeldCommands();
        CompletableFuture<List<Outcome>> applied =
                CompletableFuture.supplyAsync(() -> apply(state, new Position(1, 1), commands));
        assertThat(commands.begun.await(10, TimeUnit.SECONDS)).isTrue();

        CompletableFuture<Void> closed = CompletableFuture.runAsync(state::close);
        assertThatThrownBy(() -> closed.get(300, TimeUnit.MILLISECONDS)).isInstanceOf(TimeoutException.class);
        commands.proceed.countDown();

        assertThat(applied.get(10, TimeUnit.SECONDS)).hasSize(1).allMatch(Outcome.Accepted.class::isInstance);
        closed.get(10, TimeUnit.SECONDS);
    }

    @Test
    void appliesNothingOnceItIsClosed() throws Exception {
        RocksState state = States.open(directory);
        state.close();
        assertThatThrownBy(() -> state.apply(new Position(1, 1), LogTime.of(1), List.of(FOUND)))
                .isInstanceOf(IOException.class)
                .hasMessage("The metadata store is closed");
        assertThatThrownBy(() -> state.skip(new Position(1, 1)))
                .isInstanceOf(IOException.class)
                .hasMessage("The metadata store is closed");
    }

    private static List<Outcome> apply(RocksState state, Position position, List<Envelope> commands) {
        try {
            return state.apply(position, LogTime.of(1), commands);
        } catch (IOException e) {
            throw new AssertionError(e);
        }
    }

    /** A list with one command, which blocks the reader until the test releases it. */
    private static final class HeldCommands extends AbstractList<Envelope> {
        private final CountDownLatch begun = new CountDownLatch(1);
        private final CountDownLatch proceed = new CountDownLatch(1);

        @Override
        public Envelope get(int place) {
            begun.countDown();
            try {
                proceed.await();
            } catch (InterruptedException e) {
                throw new AssertionError(e);
            }
            return FOUND;
        }

        @Override
        public int size() {
            return 1;
        }
    }
}
