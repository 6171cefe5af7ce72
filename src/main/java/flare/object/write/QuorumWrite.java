package flare.object.write;

import flare.data.DataNode;
import flare.data.DataNode.CopyReceipt;
import flare.data.DataNodeException;
import flare.data.DataNodeException.Kind;
import flare.model.FlareException;
import flare.model.NodeId;
import flare.object.common.ObjectEnvironment;
import flare.object.common.ObjectMetrics;
import flare.telemetry.CrashPoint;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/**
 * Coordinates the copies of one chunk. It starts a copy on each planned node, and drops a copy that fails, has the
 * wrong checksum or is too slow ({@link StragglerPolicy}). A dropped copy restarts on another node if the start of the
 * chunk is still buffered. The write succeeds when all remaining copies are durable, and fails as soon as the quorum is
 * out of reach.
 *
 * <p>A {@link Sender} transfers the bytes. Not thread-safe: the sender serializes all calls in both directions.
 */
final class QuorumWrite {

    /** Maximum number of nodes to try in addition to the planned ones. */
    private static final int MAX_REPLACEMENTS = 2;

    private static final int TICKS_PER_LAG_TIME = 8;
    private static final Duration SLOWEST_TICK = Duration.ofMillis(250);

    private final ObjectEnvironment environment;
    private final ChunkWritePlan order;
    private final AttemptedCopies trace;
    private final Sender sender;
    private final StragglerPolicy race;
    private final CopyLosses losses;
    /** The node of each copy, indexed by copy number. */
    private final List<NodeId> nodes = new ArrayList<>();

    private int awaitedReplacements;

    QuorumWrite(
            ObjectEnvironment environment,
            ObjectMetrics metrics,
            ChunkWritePlan order,
            AttemptedCopies trace,
            Sender sender) {
        this.environment = environment;
        this.order = order;
        this.trace = trace;
        this.sender = sender;
        this.race = new StragglerPolicy(
                order.quorum(),
                environment.settings().copyLagLimit().bytes(),
                environment.settings().copyLagTime().toNanos());
        this.losses = new CopyLosses(metrics);
    }

    /** Holds the chunk's bytes and transfers them to data nodes. */
    interface Sender {

        /** Starts sending the chunk to a node. */
        CompletionStage<CopyReceipt> send(int copy, DataNode node);

        /** Stops sending to a copy that has been dropped. */
        void stop(int copy, Throwable failure);

        /** Returns true if a new copy could still start from the first byte. */
        boolean isReplayable();

        /** Describes how the node's receipt differs from the bytes sent. Empty if they match. */
        Optional<String> difference(CopyReceipt receipt);

        /** Returns the time at which the chunk's input ended, or empty if more bytes may follow. */
        OptionalLong endedNanos();

        /** Runs the event serially with all other events, and then calls {@link #decide}. */
        void inTurn(Runnable news);

        void stored(List<NodeId> good, List<NodeId> failed);

        void failed(FlareException failure);
    }

    /** Returns the interval at which {@link #dropLate} must be called. */
    static Duration tick(Duration lagTime) {
        Duration tick = lagTime.dividedBy(TICKS_PER_LAG_TIME);
        return tick.compareTo(SLOWEST_TICK) < 0 ? tick : SLOWEST_TICK;
    }

    void begin() {
        order.nodes().forEach(this::begin);
        decide();
    }

    private void begin(NodeId node) {
        int copy = race.join(environment.nanos().getAsLong());
        nodes.add(node);
        Optional<DataNode> found = environment.dataNodes().find(node);
        if (found.isEmpty()) {
            lose(copy, new DataNodeException(Kind.UNREACHABLE, "node " + node + " is unknown"));
            return;
        }
        environment.writePace().beginsTrial(node);
        CompletionStage<CopyReceipt> receipt = sender.send(copy, found.get());
        trace.begin(order.chunk(), node, receipt);
        receipt.whenComplete((stored, failure) -> sender.inTurn(() -> answered(copy, stored, failure)));
    }

    boolean isRunning(int copy) {
        return race.isRunning(copy);
    }

    void took(int copy, long bytes) {
        race.took(copy, bytes);
    }

    /** Returns true while a replacement node is being chosen. Its copy will need the start of the chunk. */
    boolean awaitsReplacement() {
        return awaitedReplacements > 0;
    }

    private void answered(int copy, @Nullable CopyReceipt receipt, @Nullable Throwable failure) {
        if (!race.isRunning(copy)) {
            return;
        }
        if (receipt == null) {
            lose(copy, failure == null ? new NullPointerException("no receipt") : failure);
            return;
        }
        Optional<String> difference = sender.difference(receipt);
        if (difference.isPresent()) {
            lose(
                    copy,
                    new DataNodeException(
                            Kind.CHECKSUM_MISMATCH,
                            "chunk " + order.chunk() + " on node " + nodes.get(copy) + ": " + difference.get()));
        } else {
            CrashPoint.COPY_ACKNOWLEDGED.reached();
            race.good(copy, environment.nanos().getAsLong());
        }
    }

    private void lose(int copy, Throwable wrapped) {
        Throwable failure = FlareException.unwrap(wrapped);
        race.out(copy);
        sender.stop(copy, failure);
        losses.add(nodes.get(copy), failure);
        if (sender.isReplayable() && nodes.size() < order.nodes().size() + MAX_REPLACEMENTS) {
            replace();
        }
    }

    private void replace() {
        awaitedReplacements++;
        order.replacement(environment.placement(), List.copyOf(nodes), losses.nodes())
                .whenComplete(
                        (node, failure) -> sender.inTurn(() -> replaced(failure != null ? Optional.empty() : node)));
    }

    private void replaced(Optional<NodeId> node) {
        awaitedReplacements--;
        if (node.isPresent() && nodes.contains(node.get())) {
            // A concurrent replacement already chose this node, so ask again.
            replace();
        } else {
            node.ifPresent(this::begin);
        }
    }

    /** Fails the write if the quorum is out of reach, and completes it if all copies have finished. */
    void decide() {
        int reachable = race.goodCopies() + race.runningCopies() + awaitedReplacements;
        OptionalLong ended = sender.endedNanos();
        if (reachable < order.quorum()) {
            sender.failed(losses.tooMany(order, race.goodCopies() + race.runningCopies()));
        } else if (ended.isPresent() && race.runningCopies() == 0 && awaitedReplacements == 0) {
            race.paces(ended.getAsLong())
                    .forEach((copy, late) -> environment.writePace().transferred(nodes.get(copy), late));
            sender.stored(nodes(true), nodes(false));
        }
    }

    private List<NodeId> nodes(boolean good) {
        List<NodeId> such = new ArrayList<>();
        for (int copy = 0; copy < nodes.size(); copy++) {
            if (race.isGood(copy) == good) {
                such.add(nodes.get(copy));
            }
        }
        return such;
    }

    /** Drops the copies that are too slow, given how many bytes a copy may be behind the others. */
    void dropLate(long lagLimitBytes) {
        race.limitLag(lagLimitBytes);
        for (int late : race.tooLate(environment.nanos().getAsLong(), this::isSilent)) {
            environment.writePace().transferred(nodes.get(late), true);
            drop(late, isSilent(late) ? "the node does not respond" : "too far behind the other copies");
        }
    }

    private boolean isSilent(int copy) {
        return environment.silent().test(nodes.get(copy));
    }

    void drop(int copy, String reason) {
        lose(copy, new DataNodeException(Kind.UNREACHABLE, reason));
    }
}
