package flare.background.repair.check;

import flare.background.repair.copies.BadCopyHandler;
import flare.background.repair.copies.ScrubPass;
import flare.background.worker.BlockingMetadata;
import flare.background.worker.SavedScan;
import flare.background.worker.Worker;
import flare.data.DataNode;
import flare.data.DataNodeException;
import flare.metadata.Query;
import flare.model.ChunkId;
import flare.model.FlareException;
import flare.model.NodeId;
import flare.model.layout.ChunkRecord;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Collections;
import java.util.Comparator;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One scan that compares all chunk records with the inventories of restarted nodes. Recorded copies that an inventory
 * lacks are then verified individually.
 */
final class RestartScan {

    private static final Logger LOG = LoggerFactory.getLogger(RestartScan.class);

    private static final int BATCH_SIZE = 8;

    static final class Visit {

        private final DataNode node;
        /** Identifies the current run of the node that is being checked. It changes on every restart. */
        final String start;

        /** Copies in the current page of records that have not appeared in the node's inventory yet. */
        private final NavigableSet<ChunkId> unlisted = new TreeSet<>();

        /**
         * The latest page of the node's inventory. It is kept for the next pages of records, because in a large cluster
         * each of them refers to only a few of the node's copies.
         */
        private List<ChunkId> listed = List.of();

        private Optional<ChunkId> readTo = Optional.empty();
        private final Deque<ChunkRecord> unseen = new ArrayDeque<>();
        private int timeouts;

        private boolean abandoned;

        /** True if some copies could not be checked, or if bad copies were kept because no good copy is known. */
        boolean incomplete;

        /** Number of chunks with a missing or corrupt copy on any node. */
        long bad;

        /** Number of chunks in {@link #bad} that have no good copy. Each chunk is counted for only one node. */
        long damaged;

        /** True if some copy could not be checked. In that case, {@link #damaged} may be too low. */
        boolean doubtful;

        Visit(DataNode node, String start) {
            this.node = node;
            this.start = start;
        }

        private boolean hasReadTo(ChunkId chunk) {
            return readTo.filter(last -> last.compareTo(chunk) >= 0).isPresent();
        }

        private void abandon() {
            abandoned = true;
            incomplete = true;
            doubtful = true;
            unlisted.clear();
        }
    }

    private final BlockingMetadata metadata;
    private final BadCopyHandler badCopies;
    private final Map<NodeId, Visit> visits;
    private final int batch;

    private final SavedScan saved;
    private Optional<ChunkId> after;
    private boolean atEnd;
    private List<ChunkRecord> page = List.of();

    RestartScan(
            BlockingMetadata metadata,
            BadCopyHandler badCopies,
            Map<NodeId, Visit> visits,
            SavedScan saved,
            int batch) {
        this.metadata = metadata;
        this.badCopies = badCopies;
        this.visits = new TreeMap<>(visits);
        this.batch = batch;
        this.saved = saved;
        this.after = saved.begin(this.visits.entrySet().stream()
                        .map(visit -> visit.getKey() + "=" + visit.getValue().start)
                        .collect(Collectors.joining(" ")))
                .map(SavedScan.Position::after);
    }

    Map<NodeId, Visit> visits() {
        return visits;
    }

    boolean hasEnded() {
        return page.isEmpty()
                && visits.values().stream().allMatch(visit -> visit.unseen.isEmpty())
                && (atEnd || visits.values().stream().allMatch(visit -> visit.abandoned));
    }

    /** Runs one step. A step that throws can be retried. */
    Worker.Step step(Duration retry) {
        for (Map.Entry<NodeId, Visit> visit : visits.entrySet()) {
            if (!visit.getValue().unseen.isEmpty()) {
                return new Worker.Step.Busy(verifySome(visit.getKey(), visit.getValue()));
            }
        }
        if (page.isEmpty()) {
            readPage();
        }
        boolean complete = true;
        for (Visit visit : visits.values()) {
            complete &= readInventory(visit);
        }
        if (!complete) {
            return new Worker.Step.Paced(retry);
        }
        for (Visit visit : visits.values()) {
            page.stream().filter(chunk -> visit.unlisted.contains(chunk.id())).forEach(visit.unseen::add);
            visit.unlisted.clear();
        }
        page = List.of();
        return new Worker.Step.Busy(0);
    }

    private void readPage() {
        // Findings are not saved, so the next leader must repeat the scan from before the first one.
        if (visits.values().stream().noneMatch(visit -> visit.incomplete || visit.damaged > 0)) {
            saved.reached(after, Map.of());
        }
        page = metadata.read(new Query.ScanChunks(after, batch));
        visits.forEach((id, visit) -> {
            if (after.isPresent() && !visit.hasReadTo(after.get())) {
                visit.readTo = after;
            }
            page.stream()
                    .filter(chunk -> !visit.abandoned && chunk.nodes().contains(id))
                    .map(ChunkRecord::id)
                    .filter(chunk -> Collections.binarySearch(visit.listed, chunk) < 0)
                    .forEach(visit.unlisted::add);
        });
        atEnd = page.size() < batch;
        after = atEnd ? after : Optional.of(page.getLast().id());
    }

    /** Reads the node's inventory up to the end of the page. Returns false if the call must be retried. */
    private boolean readInventory(Visit visit) {
        try {
            while (!visit.unlisted.isEmpty() && !visit.hasReadTo(visit.unlisted.last())) {
                visit.listed = metadata.await(visit.node.inventory(visit.readTo, batch));
                visit.timeouts = 0;
                visit.listed.forEach(visit.unlisted::remove);
                if (visit.listed.size() < batch) {
                    return true;
                }
                visit.readTo = Optional.of(visit.listed.getLast());
            }
            return true;
        } catch (DataNodeException e) {
            LOG.debug("A restarted node failed to list its copies", e);
            visit.abandon();
            return true;
        } catch (FlareException e) {
            LOG.debug("A restarted node has not listed its copies yet", e);
            visit.timeouts++;
            if (visit.timeouts == OrphanSweep.MAX_TIMEOUTS) {
                visit.abandon();
            }
            return visit.abandoned;
        }
    }

    /** Verifies a few of the copies that the inventory lacks, and returns the bytes read. */
    private long verifySome(NodeId id, Visit visit) {
        List<ChunkRecord> some = visit.unseen.stream().limit(BATCH_SIZE).toList();
        // Ask the node first. Its inventory may be stale, so these copies may simply be too new to be listed.
        List<ChunkRecord> lacking = badCopies.withoutGoodCopy(id, some);
        Set<NodeId> lost = badCopies.lostNodes();
        long bytes = 0;
        for (BadCopyHandler.Result result : badCopies.check(lacking, lost)) {
            ScrubPass found = result.found();
            bytes += found.bytes();
            visit.bad += found.corrupt() + found.missing() > 0 ? 1 : 0;
            visit.damaged += isFirstVisited(id, lacking, result.chunk()) ? found.damaged() : 0;
            visit.doubtful |= found.unanswered() > 0;
            visit.incomplete |= found.isIncomplete();
        }
        // The check above skips LOST nodes. Mark this node's check as incomplete, so that it is repeated later.
        visit.incomplete |= lost.contains(id);
        some.forEach(chunk -> visit.unseen.remove());
        return bytes;
    }

    private boolean isFirstVisited(NodeId id, List<ChunkRecord> chunks, ChunkId chunk) {
        return chunks.stream()
                .filter(one -> one.id().equals(chunk))
                .flatMap(one -> one.nodes().stream())
                .filter(visits::containsKey)
                .min(Comparator.naturalOrder())
                .equals(Optional.of(id));
    }
}
