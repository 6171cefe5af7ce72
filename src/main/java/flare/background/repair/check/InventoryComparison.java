package flare.background.repair.check;

import flare.background.repair.copies.CopyVerifier;
import flare.background.repair.copies.CopyVerifier.Verdict;
import flare.metadata.CopyStatus;
import flare.metadata.Query;
import flare.model.ChunkId;
import flare.model.NodeId;
import flare.model.layout.ChunkRecord;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Function;

/**
 * Compares pages of chunk records with the inventories of the nodes, for {@link DiskFsck}. {@link DiskReport} explains
 * the totals.
 *
 * <p>An inventory and the records are never read at the same instant, so a discrepancy is reported only if a second
 * check confirms it. An apparently missing copy is requested from its node, and then its record is read again. An
 * apparently unrecorded copy is looked up with a linearizable read, and then requested from its node. Only ids are
 * compared; verifying the contents of all copies is the job of scrub.
 */
final class InventoryComparison {

    private final Function<Query.ExplainCopies, List<CopyStatus>> explainCopies;
    private final CopyVerifier verifier;
    private final DiskFindings findings;

    long onDisks;
    long inFlight;
    long orphans;
    long unlocated;
    long foreign;
    long unanswered;

    InventoryComparison(
            Function<Query.ExplainCopies, List<CopyStatus>> explainCopies,
            CopyVerifier verifier,
            DiskFindings findings) {
        this.explainCopies = explainCopies;
        this.verifier = verifier;
        this.findings = findings;
    }

    /** Compares the page with the inventory up to {@code last}, or up to its end if that is empty. */
    void compare(InventoryWalk walk, Map<ChunkId, SeenChunk> page, Optional<ChunkId> last) {
        Map<ChunkId, SeenChunk> recordedHere = new HashMap<>();
        page.forEach((id, observed) -> {
            if (observed.chunk.nodes().contains(walk.id())) {
                recordedHere.put(id, observed);
            }
        });
        for (List<ChunkId> listed = walk.next(last); !listed.isEmpty(); listed = walk.next(last)) {
            onDisks += listed.size();
            List<ChunkId> unrecorded = new ArrayList<>();
            for (ChunkId chunk : listed) {
                SeenChunk observed = recordedHere.remove(chunk);
                if (observed == null) {
                    unrecorded.add(chunk);
                } else {
                    observed.seen++;
                }
            }
            explain(walk.id(), unrecorded, page);
        }
        if (walk.failure().isEmpty() && !recordedHere.isEmpty()) {
            recheckMissing(walk.id(), recordedHere);
        }
    }

    Map<ChunkId, CopyStatus> statuses(NodeId node, Collection<ChunkId> chunks) {
        List<ChunkId> ids = List.copyOf(chunks);
        List<CopyStatus> results = explainCopies.apply(new Query.ExplainCopies(node, ids));
        Map<ChunkId, CopyStatus> statuses = new LinkedHashMap<>();
        for (int i = 0; i < ids.size(); i++) {
            statuses.put(ids.get(i), results.get(i));
        }
        return statuses;
    }

    /** Rechecks copies that are absent from the node's inventory, because the inventory may be out of date. */
    private void recheckMissing(NodeId node, Map<ChunkId, SeenChunk> unseen) {
        Map<ChunkId, Verdict> verdicts = verify(
                node,
                unseen.values().stream()
                        .map(observed -> new ChunkRecord(
                                observed.chunk.id(), observed.chunk.length(), observed.chunk.crc32c(), List.of(node)))
                        .toList());
        List<SeenChunk> gone = new ArrayList<>();
        verdicts.forEach((chunk, verdict) -> {
            SeenChunk observed = Objects.requireNonNull(unseen.get(chunk));
            switch (verdict) {
                case GOOD -> {
                    observed.seen++;
                    onDisks++;
                }
                case MISSING, CORRUPT -> gone.add(observed);
                case UNREADABLE, UNKNOWN, NO_RESPONSE -> unanswered++;
            }
        });
        if (gone.isEmpty()) {
            return;
        }
        Map<ChunkId, CopyStatus> statuses = statuses(
                node, gone.stream().map(observed -> observed.chunk.id()).toList());
        for (SeenChunk observed : gone) {
            if (statuses.get(observed.chunk.id()) == CopyStatus.LOCATED) {
                observed.gone.add(node);
            } else {
                // The copy was deleted or moved after its record was read.
                observed.seen++;
                findings.copies--;
            }
        }
    }

    private void explain(NodeId node, List<ChunkId> unrecorded, Map<ChunkId, SeenChunk> page) {
        if (unrecorded.isEmpty()) {
            return;
        }
        Map<ChunkId, CopyStatus> statuses = statuses(node, unrecorded);
        inFlight += statuses.values().stream()
                .filter(status -> status == CopyStatus.IN_FLIGHT)
                .count();
        statuses.values().removeIf(InventoryComparison::isExplained);
        // Ignore copies that were deleted after the inventory was read, but keep those whose node does not respond.
        // Only existence matters here, so the length and checksum are dummy values.
        Map<ChunkId, Verdict> there = verify(
                node,
                statuses.keySet().stream()
                        .map(chunk -> new ChunkRecord(chunk, 1, 0, List.of(node)))
                        .toList());
        statuses.keySet().removeIf(chunk -> there.get(chunk) == Verdict.MISSING);
        statuses.forEach((chunk, status) -> {
            switch (status) {
                case ORPHAN -> {
                    orphans++;
                    findings.add("chunk " + chunk + ": orphan copy on node " + node + " (nothing refers to the chunk)");
                }
                case UNLOCATED -> {
                    unlocated++;
                    Optional.ofNullable(page.get(chunk)).ifPresent(observed -> observed.spare.add(node));
                    findings.add("chunk " + chunk + ": node " + node + " has a copy that is not in the chunk's record");
                }
                case UNKNOWN_SESSION -> {
                    foreign++;
                    findings.add("chunk " + chunk + ": node " + node
                            + " has a copy from an unknown session; the disk belongs to another cluster, or "
                            + "metadata was lost");
                }
                case LOCATED, PENDING, FREED, IN_FLIGHT ->
                    throw new IllegalStateException("Unexpected copy status " + status);
            }
        });
    }

    private Map<ChunkId, Verdict> verify(NodeId node, List<ChunkRecord> copies) {
        Map<ChunkId, Verdict> verdicts = new LinkedHashMap<>();
        verifier.verify(copies)
                .forEach((chunk, byNode) -> verdicts.put(chunk, Objects.requireNonNull(byNode.get(node))));
        return verdicts;
    }

    private static boolean isExplained(CopyStatus status) {
        return switch (status) {
            case LOCATED, PENDING, FREED, IN_FLIGHT -> true;
            case UNLOCATED, ORPHAN, UNKNOWN_SESSION -> false;
        };
    }
}
