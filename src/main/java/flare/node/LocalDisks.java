package flare.node;

import flare.admin.json.DiskStatus;
import flare.data.DataNode;
import flare.data.store.LocalDataNode;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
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

    private final List<Disk> disks = new ArrayList<>();

    void add(LocalDataNode node) {
        disks.add(new Disk(node));
    }

    /**
     * Returns a reason for each disk that cannot serve requests. A full disk is not listed, because it still serves
     * reads and deletes. The returned stage never completes exceptionally.
     */
    CompletionStage<List<String>> notReadyReasons() {
        CompletionStage<List<String>> all = CompletableFuture.completedStage(packsNotReady());
        for (Disk disk : disks) {
            all = all.thenCombine(disk.notReadyReason(), (before, next) -> appended(before, next.stream()));
        }
        return all;
    }

    List<String> packsNotReady() {
        return disks.stream()
                .filter(disk -> disk.node.store().isWaitingForPacks())
                .map(disk ->
                        "data node " + disk.node.uuid() + " cannot read small chunks until its pack index is loaded;"
                                + " if this lasts, see the server's log")
                .toList();
    }

    /** Returns the status of each disk. Never fails. */
    CompletionStage<List<DiskStatus>> status() {
        CompletionStage<List<DiskStatus>> all = CompletableFuture.completedStage(List.of());
        for (Disk disk : disks) {
            all = all.thenCombine(disk.status(), (before, next) -> appended(before, Stream.of(next)));
        }
        return all;
    }

    private static <T> List<T> appended(List<T> before, Stream<T> next) {
        return Stream.concat(before.stream(), next).toList();
    }

    private static final class Disk {
        private final LocalDataNode node;
        private long chunks = -1;
        private long countedNanos;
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
                            chunks(health.disk() != DataNode.DiskState.FAILED)));
        }

        /** Returns the latest chunk count, and starts a recount in the background if it is out of date. */
        private synchronized long chunks(boolean countable) {
            boolean stale = chunks < 0 || System.nanoTime() - countedNanos > COUNT_EVERY.toNanos();
            if (countable && stale && !counting) {
                counting = true;
                node.store().count().whenComplete(this::counted);
            }
            return chunks;
        }

        private synchronized void counted(Long count, Throwable failure) {
            counting = false;
            countedNanos = System.nanoTime();
            if (failure == null) {
                chunks = count;
            } else {
                LOG.warn("Cannot count the chunks of data node {}: {}", node.uuid(), failure.getMessage());
            }
        }
    }
}
