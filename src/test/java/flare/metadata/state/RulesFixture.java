package flare.metadata.state;

import static org.assertj.core.api.Assertions.assertThat;

import flare.metadata.ClusterSettings;
import flare.metadata.Command;
import flare.metadata.codec.Envelope;
import flare.metadata.codec.LogTime;
import flare.metadata.codec.Outcome;
import flare.metadata.state.ReplicatedState.Position;
import flare.model.BucketId;
import flare.model.Fault;
import flare.model.ObjectKey;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.io.TempDir;

/** A cluster state with helpers that apply one command per entry and expect it to be accepted or rejected. */
abstract class RulesFixture {

    static final long TERM = 4;
    static final BucketId BUCKET = new BucketId(1);
    static final ObjectKey KEY = ObjectKey.of("key");
    static final URI URL = URI.create("http://127.0.0.1:20001");

    RocksState state;
    long index = 100;
    long session;
    private long passedMillis;

    private final int nodes;

    /** Creates a cluster in which both the number of nodes and the wanted copies are {@code nodes}. */
    RulesFixture(int nodes) {
        this.nodes = nodes;
    }

    @BeforeEach
    void start(@TempDir Path directory) throws Exception {
        start(directory, new UUID(1, 1));
    }

    final void start(Path directory, UUID cluster) throws Exception {
        state = States.open(directory.resolve("state"));
        accept(new Command.InitCluster(cluster, new ClusterSettings(nodes, 1 << 20, "round-robin")));
        for (int node = 1; node <= nodes; node++) {
            accept(new Command.AddNode(new UUID(2, node), URL, "z" + node, 1));
        }
        session = accept(new Command.OpenSession(new UUID(3, 1), Optional.empty()));
    }

    @AfterEach
    void stop() {
        state.close();
    }

    /** Advances the log time. */
    void pass(Duration time) {
        passedMillis += time.toMillis();
    }

    Instant now() {
        return Instant.ofEpochMilli(index + passedMillis);
    }

    Outcome apply(Envelope envelope) throws Exception {
        index++;
        return state.apply(new Position(TERM, index), LogTime.of(index + passedMillis), List.of(envelope))
                .get(0);
    }

    @SuppressWarnings("unchecked")
    <R> R accept(Command<R> command) throws Exception {
        Outcome outcome = apply(new Envelope(0, 0, 0, command));
        assertThat(outcome).as("%s", command).isInstanceOf(Outcome.Accepted.class);
        return (R) ((Outcome.Accepted) outcome).value();
    }

    void reject(Fault fault, Command<?> command) throws Exception {
        assertThat(apply(new Envelope(0, 0, 0, command)))
                .as("%s", command)
                .isInstanceOfSatisfying(
                        Outcome.Rejected.class,
                        rejected -> assertThat(rejected.fault()).isEqualTo(fault));
    }
}
