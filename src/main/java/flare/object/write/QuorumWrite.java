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
 * The copies of one chunk: begun on the nodes that were placed, dropped where they fail, differ, or are too late ({@link
 * StragglerPolicy}), and begun anew on another node as long as the first bytes are at hand. All others are waited for; fewer than the
 * quorum fail the chunk at once.
 *
 * <p>How the bytes get to the nodes is the {@link Sender}'s business. It calls this, and is called, by one thread at a time.
 */
final class QuorumWrite {

    /** Nodes tried beyond those that were placed. */
    private static final int MAX_REPLACEMENTS = 2;

    private static final int TICKS_PER_LAG_TIME = 8;
    private static final Duration SLOWEST_TICK = Duration.ofMillis(250);

    private final ObjectEnvironment environment;
    private final ChunkWritePlan order;
    private final AttemptedCopies trace;
    private final Sender sender;
    private final StragglerPolicy race;
    private final CopyLosses losses;
    /** By the number of their copy. */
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

    /** Who has the chunk's bytes. */
    interface Sender {

        /** Begins to send them to a node. */
        CompletionStage<CopyReceipt> send(int copy, DataNode node);

        /** Sends nothing more to a copy, which is lost. */
        void stop(int copy, Throwable failure);

        /** Whether a copy could still begin from the first byte. */
        boolean isReplayable();

        /** What a node stored other than what was sent, if anything. */
        Optional<String> difference(CopyReceipt receipt);

        /** When the chunk's last byte was there; empty as long as there may be more. */
        OptionalLong endedNanos();

        /** Has news act when it is its turn, and {@link #decide} afterwards. */
        void inTurn(Runnable news);

        void stored(List<NodeId> good, List<NodeId> failed);

        void failed(FlareException failure);
    }

    /** How often {@link #dropLate} is to be called. */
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
            lose(copy, new DataNodeException(Kind.UNREACHABLE, "node " + node + " is not known"));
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

    /** Whether a copy may yet begin that needs the chunk's first bytes. */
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
            // Two were asked for at once, and the other one went there.
            replace();
        } else {
            node.ifPresent(this::begin);
        }
    }

    /** Whether enough copies can still be had, and whether all are through. */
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

    /** @param lagLimitBytes how far behind the others a copy may be from now on */
    void dropLate(long lagLimitBytes) {
        race.limitLag(lagLimitBytes);
        for (int late : race.tooLate(environment.nanos().getAsLong(), this::isSilent)) {
            environment.writePace().transferred(nodes.get(late), true);
            drop(late, isSilent(late) ? "does not answer" : "too far behind the other copies");
        }
    }

    private boolean isSilent(int copy) {
        return environment.silent().test(nodes.get(copy));
    }

    void drop(int copy, String reason) {
        lose(copy, new DataNodeException(Kind.UNREACHABLE, reason));
    }
}
