package flare.repair.check;

import flare.data.DataNode;
import flare.data.DataNodeException;
import flare.metadata.Query;
import flare.model.ChunkId;
import flare.model.ChunkRecord;
import flare.model.FlareException;
import flare.model.NodeId;
import flare.repair.copies.BadCopyHandler;
import flare.repair.copies.ScrubPass;
import flare.worker.BlockingMetadata;
import flare.worker.Worker;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Comparator;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** One comparison of all records with the names of the copies that some nodes have. What looks missing is read. */
final class StartWalk {

    private static final Logger LOG = LoggerFactory.getLogger(StartWalk.class);

    /** Chunks whose copies are read in one step. */
    private static final int AT_ONCE = 8;

    /** What is known of one node. */
    static final class Visit {

        private final DataNode node;
        /** The process that was asked. */
        final String start;

        /** Of the page at hand, the copies recorded there that the node has not named yet. */
        private final NavigableSet<ChunkId> unmet = new TreeSet<>();

        private Optional<ChunkId> readTo = Optional.empty();
        private final Deque<ChunkRecord> unseen = new ArrayDeque<>();
        /** Times in a row that it gave no answer. */
        private int unanswered;

        private boolean givenUp;

        /** Whether some of its copies could not be judged, or are the last of their chunks and bad. */
        boolean open;

        /** Chunks of which a copy was missing or corrupt, there or elsewhere. */
        long bad;

        /** Chunks of these that have no good copy; each counts for one node. */
        long damaged;

        /** Whether some node did not answer for a copy: one more chunk may have none. */
        boolean doubtful;

        Visit(DataNode node, String start) {
            this.node = node;
            this.start = start;
        }

        private void giveUp() {
            givenUp = true;
            open = true;
            doubtful = true;
            unmet.clear();
        }
    }

    private final BlockingMetadata ask;
    private final BadCopyHandler judge;
    private final Map<NodeId, Visit> visits;
    private final int batch;

    private Optional<ChunkId> after = Optional.empty();
    private boolean atEnd;
    private List<ChunkRecord> page = List.of();

    /** @param batch chunks a page */
    StartWalk(BlockingMetadata ask, BadCopyHandler judge, Map<NodeId, Visit> visits, int batch) {
        this.ask = ask;
        this.judge = judge;
        this.visits = new TreeMap<>(visits);
        this.batch = batch;
    }

    Map<NodeId, Visit> visits() {
        return visits;
    }

    boolean hasEnded() {
        return page.isEmpty()
                && visits.values().stream().allMatch(visit -> visit.unseen.isEmpty())
                && (atEnd || visits.values().stream().allMatch(visit -> visit.givenUp));
    }

    /** One that throws is done again. */
    Worker.Step step(Duration retry) {
        for (Map.Entry<NodeId, Visit> visit : visits.entrySet()) {
            if (!visit.getValue().unseen.isEmpty()) {
                return new Worker.Step.Busy(judgeSome(visit.getKey(), visit.getValue()));
            }
        }
        if (page.isEmpty()) {
            readPage();
        }
        boolean met = true;
        for (Visit visit : visits.values()) {
            met &= meet(visit);
        }
        if (!met) {
            return new Worker.Step.Paced(retry);
        }
        for (Visit visit : visits.values()) {
            page.stream().filter(chunk -> visit.unmet.contains(chunk.id())).forEach(visit.unseen::add);
            visit.unmet.clear();
        }
        page = List.of();
        return new Worker.Step.Busy(0);
    }

    private void readPage() {
        page = ask.read(new Query.ScanChunks(after, batch));
        visits.forEach((id, visit) -> {
            visit.readTo = after;
            page.stream()
                    .filter(chunk -> !visit.givenUp && chunk.nodes().contains(id))
                    .forEach(chunk -> visit.unmet.add(chunk.id()));
        });
        atEnd = page.size() < batch;
        after = atEnd ? after : Optional.of(page.get(page.size() - 1).id());
    }

    /** Reads the node's names as far as the page goes; false if it has to be asked again. */
    private boolean meet(Visit visit) {
        try {
            while (!visit.unmet.isEmpty()) {
                List<ChunkId> names = ask.await(visit.node.inventory(visit.readTo, batch));
                visit.unanswered = 0;
                ChunkId wanted = visit.unmet.last();
                names.forEach(visit.unmet::remove);
                if (names.size() < batch || names.get(names.size() - 1).compareTo(wanted) >= 0) {
                    return true;
                }
                visit.readTo = Optional.of(names.get(names.size() - 1));
            }
            return true;
        } catch (DataNodeException e) {
            LOG.debug("A node names no copies", e);
            visit.giveUp();
            return true;
        } catch (FlareException e) {
            LOG.debug("A node has not named its copies yet", e);
            visit.unanswered++;
            if (visit.unanswered == OrphanSweep.MAX_UNANSWERED) {
                visit.giveUp();
            }
            return visit.givenUp;
        }
    }

    /** Answers the bytes read. */
    private long judgeSome(NodeId id, Visit visit) {
        List<ChunkRecord> some = visit.unseen.stream().limit(AT_ONCE).toList();
        // A node may name what it had some time ago: most of these are new then, and there.
        List<ChunkRecord> lacking = judge.lacking(id, some);
        Set<NodeId> lost = ask.lostNodes();
        long bytes = 0;
        for (BadCopyHandler.Judged judged : judge.judge(lacking, lost)) {
            ScrubPass found = judged.found();
            bytes += found.bytes();
            visit.bad += found.corrupt() + found.missing() > 0 ? 1 : 0;
            visit.damaged += isFirstVisited(id, lacking, judged.chunk()) ? found.damaged() : 0;
            visit.doubtful |= found.unanswered() > 0;
            visit.open |= found.isIncomplete();
        }
        // What it lacks was left out then, and counts again when it returns.
        visit.open |= lost.contains(id);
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
