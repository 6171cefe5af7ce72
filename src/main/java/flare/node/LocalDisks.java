package flare.node;

import flare.admin.json.DiskStatus;
import flare.admin.json.NodeStatus;
import flare.data.DataNode;
import flare.data.store.LocalDataNode;
import flare.node.disks.DiskState;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Reports the state of this process's disks for health checks and metrics. */
final class LocalDisks {

    private static final Logger LOG = LoggerFactory.getLogger(LocalDisks.class);
    private static final Duration HEALTH_TIMEOUT = Duration.ofSeconds(2);
    /** The interval between chunk counts. Counting is expensive, because it lists every chunk. */
    private static final Duration COUNT_EVERY = Duration.ofMinutes(5);

    /** On a large disk, the interval is at least this multiple of the duration of the last count. */
    private static final int COUNT_PAUSE_FACTOR = 200;

    private volatile List<Disk> disks = List.of();
    /** The directories in {@code flare.disks}; empty without that setting. */
    private volatile List<DiskState> listed = List.of();

    void add(LocalDataNode node) {
        disks = appended(disks, Stream.of(new Disk(node)));
    }

    /** Switches to the current state of the listed directories, and to the nodes that are in service there. */
    void follow(List<DiskState> states, Map<UUID, LocalDataNode> online) {
        disks = online.values().stream()
                .filter(node -> states.stream()
                        .flatMap(state -> state.online().stream())
                        .anyMatch(disk -> disk.store().equals(node.store())))
                .map(node -> disks.stream()
                        .filter(disk -> disk.node.equals(node))
                        .findFirst()
                        .orElseGet(() -> new Disk(node)))
                .toList();
        listed = states;
    }

    /**
     * Returns a reason for each disk that cannot serve requests. A full disk is not listed, because it still serves
     * reads and deletes. A process with {@code flare.disks} is ready while any disk is in service. The returned stage never completes exceptionally.
     */
    CompletionStage<List<String>> notReadyReasons() {
        if (!listed.isEmpty()) {
            return CompletableFuture.completedStage(disks.isEmpty() ? failures() : packsNotReady());
        }
        CompletionStage<List<String>> all = CompletableFuture.completedStage(packsNotReady());
        for (Disk disk : disks) {
            all = all.thenCombine(disk.notReadyReason(), (before, next) -> appended(before, next.stream()));
        }
        return all;
    }

    /** Returns a warning for each listed disk that is read-only, or whose data node is unknown or was removed. */
    List<String> warnings(List<NodeStatus> nodes) {
        List<String> warnings = new ArrayList<>();
        for (DiskState state : listed) {
            Optional<NodeStatus> node = state.node()
                    .flatMap(uuid -> nodes.stream()
                            .filter(known -> known.uuid().equals(uuid.toString()))
                            .findFirst());
            boolean removed = node.filter(NodeStatus::wasRemoved).isPresent();
            if (state.online().isEmpty()
                    && (node.isEmpty() || removed || state.readOnly().isPresent())) {
                warnings.add(state.describeFailure());
            } else if (removed) {
                warnings.add(state.path() + " is not used, because its data node was removed from the cluster. Empty"
                        + " the directory to add it as a new node, or take it off flare.disks");
            }
        }
        return warnings;
    }

    private List<String> failures() {
        return listed.stream()
                .filter(state -> state.online().isEmpty())
                .map(DiskState::describeFailure)
                .toList();
    }

    /** With {@code flare.disks}, a minority of disks without a pack index is tolerated like any other disk failure. */
    List<String> packsNotReady() {
        List<String> reasons = disks.stream()
                .filter(disk -> disk.node.store().isWaitingForPacks())
                .map(disk ->
                        "data node " + disk.node.uuid() + " cannot read small chunks until its pack index is loaded;"
                                + " if this lasts, see the server's log")
                .toList();
        return listed.isEmpty() || 2 * reasons.size() >= disks.size() ? reasons : List.of();
    }

    /** Returns the status of each disk. Never fails. */
    CompletionStage<List<DiskStatus>> status() {
        CompletionStage<List<DiskStatus>> all = CompletableFuture.completedStage(List.of());
        List<CompletionStage<DiskStatus>> each = listed.isEmpty()
                ? disks.stream().map(Disk::status).toList()
                : listed.stream().map(this::status).toList();
        for (CompletionStage<DiskStatus> status : each) {
            all = all.thenCombine(status, (before, next) -> appended(before, Stream.of(next)));
        }
        return all;
    }

    private CompletionStage<DiskStatus> status(DiskState state) {
        DiskStatus failed = new DiskStatus(state.node().map(UUID::toString).orElse(""), "failed", -1, -1, -1);
        return state.online()
                .flatMap(online -> disks.stream()
                        .filter(disk -> disk.node.store().equals(online.store()))
                        .findFirst())
                .map(Disk::status)
                .orElse(CompletableFuture.completedStage(failed))
                .thenApply(status -> new DiskStatus(
                        status.uuid(),
                        status.state(),
                        status.freeBytes(),
                        status.totalBytes(),
                        status.chunks(),
                        state.path().toString(),
                        state.since().truncatedTo(ChronoUnit.SECONDS).toString(),
                        state.reason().isEmpty() ? null : state.reason(),
                        status.freeInodes()));
    }

    private static <T> List<T> appended(List<T> before, Stream<T> next) {
        return Stream.concat(before.stream(), next).toList();
    }

    private static final class Disk {
        private final LocalDataNode node;
        private long chunks = -1;
        private long countStartedNanos;
        private long nextCountNanos;
        private boolean counting;

        Disk(LocalDataNode node) {
            this.node = node;
        }

        private CompletableFuture<DataNode.NodeHealth> health() {
            return node.health().toCompletableFuture().orTimeout(HEALTH_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS);
        }

        CompletionStage<Optional<String>> notReadyReason() {
            return health().handle((health, failure) -> {
                if (failure != null) {
                    return Optional.of("the disk of data node " + node.uuid() + " is not responding: " + failure);
                }
                return health.disk() == DataNode.DiskState.FAILED
                        ? Optional.of("the disk of data node " + node.uuid() + " failed")
                        : Optional.empty();
            });
        }

        CompletionStage<DiskStatus> status() {
            String uuid = node.uuid().toString();
            return health().handle((health, failure) -> failure != null
                    ? new DiskStatus(uuid, "unknown", -1, -1, chunks(false))
                    : new DiskStatus(
                            uuid,
                            health.disk().name().toLowerCase(Locale.ROOT),
                            health.freeBytes(),
                            health.totalBytes(),
                            chunks(health.disk() != DataNode.DiskState.FAILED),
                            null,
                            null,
                            null,
                            node.store().freeInodes()));
        }

        /** Returns the latest chunk count, and starts a recount in the background if it is out of date. */
        private synchronized long chunks(boolean countable) {
            boolean stale = chunks < 0 || System.nanoTime() - nextCountNanos > 0;
            if (countable && stale && !counting) {
                counting = true;
                countStartedNanos = System.nanoTime();
                node.store().count().whenComplete(this::counted);
            }
            return chunks;
        }

        private synchronized void counted(Long count, Throwable failure) {
            counting = false;
            long now = System.nanoTime();
            nextCountNanos = now + Math.max(COUNT_EVERY.toNanos(), COUNT_PAUSE_FACTOR * (now - countStartedNanos));
            if (failure == null) {
                chunks = count;
            } else {
                LOG.warn("Cannot count the chunks of data node {}: {}", node.uuid(), failure.getMessage());
            }
        }
    }
}
