package flare.metadata.peer;

import static org.assertj.core.api.Assertions.assertThat;

import flare.config.Settings;
import flare.metadata.ChangeSignal;
import flare.metadata.Query;
import flare.metadata.group.RaftTransport;
import flare.metadata.raft.BarePeer;
import flare.metadata.raft.RatisNode;
import flare.metadata.rows.StoreMemory;
import flare.metadata.state.RocksState;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Clock;
import java.util.List;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("slow")
class LinearizableReadsTest {

    private final ActorSystem<Void> system = ActorSystem.create(Behaviors.empty(), "reads");

    @TempDir
    Path root;

    @AfterEach
    void stop() {
        system.terminate();
    }

    /** The serving peer changes to one that is behind, just after another peer has confirmed the read. */
    @Test
    void thePeerThatConfirmsAReadAlsoRunsIt() throws Exception {
        Path initialized;
        try (DiskProcess process = new DiskProcess(root, 0, "port = 0")) {
            process.startWithoutDisks();
            initialized = process.formerDirectory();
        }
        try (OpenPeer current = open(initialized);
                OpenPeer behind = open(root.resolve("behind"))) {
            // A failed peer confirms nothing, but its state can still be read.
            behind.node().fail(new IOException("cut off"));
            LinearizableReads reads =
                    new LinearizableReads(system, "reads", new Changing(current, behind), DiskProcess.LIMIT);

            assertThat(DiskProcess.get(reads.read(new Query.GetCluster()))).isPresent();
        }
    }

    private static OpenPeer open(Path directory) throws IOException {
        RatisNode.Replicated replicated = new RatisNode.Replicated(
                state -> RocksState.open(state, new StoreMemory(1 << 20, 1 << 20)),
                Clock.systemUTC(),
                RaftTransport.plain(),
                new ChangeSignal(System::nanoTime));
        return new OpenPeer(
                BarePeer.start(
                        Settings.load("flare.raft.port = 0").raft(), directory, "127.0.0.1", replicated, failure -> {}),
                false);
    }

    private record Changing(OpenPeer choose, OpenPeer serving) implements Peers {

        @Override
        public boolean hasSettled() {
            return true;
        }

        @Override
        public String process() {
            return "a";
        }

        @Override
        public long appliedIndex() {
            return 0;
        }

        @Override
        public double freeShare() {
            return 1;
        }

        @Override
        public boolean hasStopped() {
            return false;
        }

        @Override
        public List<String> notReadyReasons() {
            return List.of();
        }

        @Override
        public void close() {}
    }
}
