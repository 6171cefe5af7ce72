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
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/**
 * Coordinates the copies of one chunk. It starts a copy on each planned node, and drops a copy that fails, has the
 * wrong checksum or is too slow ({@link StragglerPolicy}). A dropped copy restarts on another node if the start of the
 * chunk is still buffered. The write succeeds when all remaining copies are durable, and fails as soon as the quorum
 * can no longer be reached.
 *
 * <p>A shard has a single copy, so its {@link StripeWrite} decides whether it is too slow and where it restarts.
 *
 * <p>A {@link Sender} transfers the bytes. This class is not thread-safe, so the sender must call it serially.
 */
final class QuorumWrite {

    private static final int MAX_REPLACEMENTS = 2;

    private static final int CHECKS_PER_LAG_TIME = 8;
    private static final Duration MAX_CHECK_INTERVAL = Duration.ofMillis(250);

    private final ObjectEnvironment environment;
    private final ChunkWritePlan plan;
    private final AttemptedCopies attempts;
    private final Sender sender;
    private final StragglerPolicy stragglers;
    private final CopyFailures failures;
    /** The node of each copy, indexed by copy number. */
    private final List<NodeId> nodes = new ArrayList<>();
    /** The time at which each copy was first found to be late, by copy number. */
    private final Map<Integer, Long> lateSinceNanos = new HashMap<>();

    private int awaitedReplacements;

    QuorumWrite(
            ObjectEnvironment environment,
            ObjectMetrics metrics,
            ChunkWritePlan plan,
            AttemptedCopies attempts,
            Sender sender) {
        this.environment = environment;
        this.plan = plan;
        this.attempts = attempts;
        this.sender = sender;
        this.stragglers = new StragglerPolicy(
                plan.quorum(),
                environment.settings().copyLagLimit().bytes(),
                environment.settings().copyLagTime().toNanos());
        this.failures = new CopyFailures(metrics);
    }

    interface Sender {

        CompletionStage<CopyReceipt> send(int copy, DataNode node);

        void stop(int copy, Throwable failure);

        /** Returns true if a new copy could still start from the first byte. */
        boolean isReplayable();

        /** Returns true if the copy's node accepts no more bytes, although the chunk has not been sent completely. */
        default boolean isBlocked(int copy) {
            return false;
        }

        /** Describes how the node's receipt differs from the bytes sent. Empty if they match. */
        Optional<String> findMismatch(CopyReceipt receipt);

        /** Returns the time at which the chunk's input ended, or empty if more bytes may follow. */
        OptionalLong endedNanos();

        /** Runs the event serially with all other events, and then calls {@link #decide}. */
        void runSerially(Runnable event);

        void onStored(List<NodeId> good, List<NodeId> failed);

        void onFailed(FlareException failure);
    }

    static Duration checkInterval(Duration lagTime) {
        Duration tick = lagTime.dividedBy(CHECKS_PER_LAG_TIME);
        return tick.compareTo(MAX_CHECK_INTERVAL) < 0 ? tick : MAX_CHECK_INTERVAL;
    }

    void start() {
        plan.nodes().forEach(this::start);
        decide();
    }

    private void start(NodeId node) {
        int copy = stragglers.addCopy(environment.nanos().getAsLong());
        nodes.add(node);
        Optional<DataNode> found = environment.dataNodes().find(node);
        if (found.isEmpty()) {
            failCopy(copy, new DataNodeException(Kind.UNREACHABLE, "node " + node + " is unknown"));
            return;
        }
        environment.slowWriteNodes().beginsTrial(node);
        CompletionStage<CopyReceipt> receipt = sender.send(copy, found.get());
        attempts.addCopy(plan.chunk(), node, receipt);
        receipt.whenComplete((stored, failure) -> sender.runSerially(() -> onResponse(copy, stored, failure)));
    }

    boolean isRunning(int copy) {
        return stragglers.isRunning(copy);
    }

    void addProgress(int copy, long bytes) {
        stragglers.addProgress(copy, bytes);
    }

    /** Returns true while a replacement node is being chosen. The start of the chunk must be kept for that node. */
    boolean awaitsReplacement() {
        return awaitedReplacements > 0;
    }

    private void onResponse(int copy, @Nullable CopyReceipt receipt, @Nullable Throwable failure) {
        if (!stragglers.isRunning(copy)) {
            return;
        }
        if (receipt == null) {
            failCopy(copy, failure == null ? new NullPointerException("no receipt") : failure);
            return;
        }
        Optional<String> difference = sender.findMismatch(receipt);
        if (difference.isPresent()) {
            failCopy(
                    copy,
                    new DataNodeException(
                            Kind.CHECKSUM_MISMATCH,
                            "chunk " + plan.chunk() + " on node " + nodes.get(copy) + ": " + difference.get()));
        } else {
            CrashPoint.COPY_ACKNOWLEDGED.reached();
            stragglers.markDurable(copy, environment.nanos().getAsLong());
        }
    }

    private void failCopy(int copy, Throwable wrapped) {
        Throwable failure = FlareException.unwrap(wrapped);
        stragglers.markDropped(copy);
        sender.stop(copy, failure);
        failures.add(nodes.get(copy), failure);
        if (sender.isReplayable() && nodes.size() < plan.nodes().size() + MAX_REPLACEMENTS) {
            replace();
        }
    }

    private void replace() {
        awaitedReplacements++;
        plan.replacement(environment.placement(), List.copyOf(nodes), failures.nodes())
                .whenComplete((node, failure) ->
                        sender.runSerially(() -> onReplacement(failure != null ? Optional.empty() : node)));
    }

    private void onReplacement(Optional<NodeId> node) {
        awaitedReplacements--;
        if (node.isPresent() && nodes.contains(node.get())) {
            // A concurrent replacement already chose this node, so ask for another node.
            replace();
        } else {
            node.ifPresent(this::start);
        }
    }

    /** Fails the write if the quorum is out of reach, and completes it if all copies have finished. */
    void decide() {
        int reachable = stragglers.durableCopies() + stragglers.runningCopies() + awaitedReplacements;
        OptionalLong ended = sender.endedNanos();
        if (reachable < plan.quorum()) {
            sender.onFailed(failures.quorumFailure(plan, stragglers.durableCopies() + stragglers.runningCopies()));
        } else if (ended.isPresent() && stragglers.runningCopies() == 0 && awaitedReplacements == 0) {
            if (plan.stripe().isEmpty()) {
                stragglers
                        .slowCopies(ended.getAsLong())
                        .forEach((copy, late) -> environment.slowWriteNodes().recordTransfer(nodes.get(copy), late));
            }
            sender.onStored(nodes(true), nodes(false));
        }
    }

    private List<NodeId> nodes(boolean good) {
        List<NodeId> matching = new ArrayList<>();
        for (int copy = 0; copy < nodes.size(); copy++) {
            if (stragglers.isDurable(copy) == good) {
                matching.add(nodes.get(copy));
            }
        }
        return matching;
    }

    /** Drops the copies that are too slow. A copy may be up to {@code lagLimitBytes} behind the quorum. */
    void dropLate(long lagLimitBytes) {
        stragglers.setLagLimit(lagLimitBytes);
        for (int late : stragglers.findStragglers(environment.nanos().getAsLong(), this::isUnresponsive)) {
            if (isStillAwaited(late)) {
                continue;
            }
            environment.slowWriteNodes().recordTransfer(nodes.get(late), true);
            drop(late, isUnresponsive(late) ? "the node does not respond" : "too far behind the other copies");
        }
        plan.stripe().ifPresent(this::dropStalledShard);
    }

    private void dropStalledShard(StripeWrite stripe) {
        int copy = nodes.size() - 1;
        boolean waitsForNode = sender.isBlocked(copy) || sender.endedNanos().isPresent();
        if (waitsForNode
                && stragglers.isStalled(copy, environment.nanos().getAsLong())
                && !isStillAwaited(copy)
                && stripe.tryGiveUp(plan.chunk(), sender.isBlocked(copy))) {
            environment.slowWriteNodes().recordTransfer(nodes.get(copy), true);
            drop(copy, "the node made no progress within copy-lag-time");
        }
    }

    /** Returns true if a late copy's node is responsive and {@code slow-disk-wait} has not passed yet. */
    private boolean isStillAwaited(int copy) {
        long nowNanos = environment.nanos().getAsLong();
        long waitedNanos = nowNanos - lateSinceNanos.computeIfAbsent(copy, late -> nowNanos);
        return waitedNanos < environment.settings().slowDiskWait().toNanos() && !isUnresponsive(copy);
    }

    private boolean isUnresponsive(int copy) {
        return environment.unresponsive().test(nodes.get(copy));
    }

    void drop(int copy, String reason) {
        failCopy(copy, new DataNodeException(Kind.UNREACHABLE, reason));
    }
}
