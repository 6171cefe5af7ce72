package flare.background.repair.check;

import flare.background.repair.copies.CopyVerifier;
import flare.background.worker.BlockingMetadata;
import flare.data.DataNodes;
import flare.metadata.CopyStatus;
import flare.metadata.Query;
import flare.metadata.Referent;
import flare.model.ChunkId;
import flare.model.Fault;
import flare.model.FlareException;
import flare.model.NodeId;
import flare.model.NodeState;
import flare.model.layout.ChunkRecord;
import flare.model.layout.Stripe;
import flare.model.text.Plurals;
import flare.util.Interrupts;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Compares the chunk records with the disks in both directions, finding recorded copies that are missing and stored
 * copies that are not recorded. The records and each node's inventory are sorted the same way, so they are merged page
 * by page while the cluster keeps serving clients ({@link InventoryComparison}).
 *
 * <p>In repair mode, a missing copy is rebuilt if another copy of the chunk is verified to be good. A missing
 * shard is rebuilt if enough other shards are. Chunks that cannot be rebuilt are restored from the trash or from
 * quarantine if possible.
 */
public final class DiskFsck {

    private static final int MAX_ATTEMPTS = 30;
    private static final Duration PAUSE = Duration.ofSeconds(1);

    /** An id that no row refers to. */
    private static final NodeId NO_NODE = new NodeId(Integer.MAX_VALUE);

    private final BlockingMetadata metadata;
    private final DataNodes dataNodes;
    private final InventoryComparison comparison;
    private final Optional<DiskRepair> repair;
    private final LostChunks.ReferentSearch referents;
    private final int batch;

    private final List<InventoryWalk> walks = new ArrayList<>();
    private Optional<ChunkId> after = Optional.empty();
    private boolean begun;
    private boolean compared;
    private boolean finished;
    private List<Referent> damaged = List.of();

    private long ofChunks;
    private long repaired;
    private final DiskFindings findings = new DiskFindings();
    private final Set<NodeId> lostNodes = new HashSet<>();

    /** Creates a check that reads {@code batch} chunks per page. If {@code repair} is empty, it only reports. */
    public DiskFsck(
            BlockingMetadata metadata,
            DataNodes dataNodes,
            CopyVerifier verifier,
            Optional<DiskRepair> repair,
            LostChunks.ReferentSearch referents,
            int batch) {
        this.metadata = metadata;
        this.dataNodes = dataNodes;
        this.comparison = new InventoryComparison(this::read, verifier, findings);
        this.repair = repair;
        this.referents = referents;
        this.batch = batch;
    }

    /**
     * Checks the next page of chunks, or finds the objects that use a batch of lost chunks. This method blocks, and throws
     * UNAVAILABLE after a long metadata outage.
     *
     * @return false if the check has finished
     */
    public boolean step() {
        LostChunks lost = findings.lostChunks;
        damaged = List.of();
        if (!begun) {
            begin();
        } else if (!compared && !lost.isFull()) {
            comparePage();
        } else {
            if (!lost.isEmpty()) {
                damaged = lost.findNextReferents(metadata, referents);
            }
            finished = compared && lost.isEmpty();
        }
        return !finished;
    }

    public DiskReport report() {
        return report(null);
    }

    /** Returns the results so far. With an {@code error}, they are the final results of a check that has failed. */
    public DiskReport report(@Nullable String error) {
        boolean isLast = finished || error != null;
        return new DiskReport(
                finished,
                error,
                findings.chunks,
                ofChunks,
                findings.copies,
                comparison.onDisks,
                comparison.inFlight,
                findings.missing,
                repaired,
                findings.lost,
                findings.doubtful,
                comparison.orphans,
                comparison.unlocated,
                comparison.foreign,
                isLast ? notAsked() : List.of(),
                isLast ? findings.describe() : List.of(),
                damaged.stream().map(DiskReport.Damaged::of).toList());
    }

    /** Returns the objects that the latest step has found. */
    public List<Referent> damaged() {
        return damaged;
    }

    /** Returns the nodes that could not be checked so far, and that are not declared lost. */
    public List<NodeId> absentNodes() {
        return walks.stream()
                .filter(walk -> walk.failure().isPresent() && !walk.isDeclaredLost())
                .map(InventoryWalk::id)
                .toList();
    }

    /** Returns the reason why {@link #damaged} may have left out some objects. */
    public Optional<String> omission() {
        return comparison.unanswered > 0
                ? Optional.of("a data node could not check some of its copies")
                : findings.lostChunks.failure();
    }

    private List<String> notAsked() {
        List<String> notAsked = new ArrayList<>();
        walks.forEach(walk -> walk.failure().ifPresent(notAsked::add));
        if (comparison.unanswered > 0) {
            notAsked.add(Plurals.count(comparison.unanswered, "copy is", "copies are")
                    + " missing from the inventory of a node that did not respond to a " + "second check");
        }
        findings.lostChunks.failure().ifPresent(notAsked::add);
        return notAsked;
    }

    private void begin() {
        ofChunks = read(new Query.GetCounts()).chunks();
        for (Query.NodeUsage usage : read(new Query.ListNodes())) {
            if (usage.node().state() == NodeState.LOST) {
                lostNodes.add(usage.node().id());
            }
            if (usage.node().state() != NodeState.REMOVED) {
                walks.add(new InventoryWalk(
                        metadata, usage, dataNodes.find(usage.node().id()), batch));
            }
        }
        begun = true;
    }

    private void comparePage() {
        List<ChunkRecord> records = read(new Query.ScanChunks(after, batch));
        Optional<ChunkId> last = records.size() < batch
                ? Optional.empty()
                : Optional.of(records.getLast().id());
        Map<ChunkId, SeenChunk> page = new LinkedHashMap<>();
        records.forEach(chunk -> page.put(chunk.id(), new SeenChunk(chunk)));
        walks.forEach(walk -> comparison.compare(walk, page, last));
        List<SeenStripe> stripes = new ArrayList<>();
        for (Stripe stripe : Stripe.allOf(records)) {
            List<SeenChunk> shards = stripe.shards().stream()
                    .map(shard -> Objects.requireNonNull(page.get(shard.id())))
                    .toList();
            stripes.add(new SeenStripe(stripe, shards, lostNodes));
        }
        repair.ifPresent(repairer -> recover(repairer, page, stripes));
        findings.countPage(page.values(), lostNodes);
        reportPlaceholders(page);
        stripes.forEach(this::count);
        repair.ifPresent(repairer -> repair(
                repairer,
                page.values().stream()
                        .filter(observed -> !observed.gone.isEmpty())
                        .toList()));
        after = last;
        compared = last.isEmpty();
    }

    private void recover(DiskRepair repairer, Map<ChunkId, SeenChunk> page, List<SeenStripe> stripes) {
        List<ChunkRecord> lost = Stream.concat(
                        page.values().stream()
                                .filter(observed -> observed.chunk.shard().isEmpty()),
                        stripes.stream().filter(SeenStripe::isLost).flatMap(stripe -> stripe.shards().stream()))
                .filter(observed -> observed.isUnavailable(lostNodes))
                .map(observed -> observed.chunk)
                .toList();
        withRetry(() -> repairer.recover(lost)).forEach((chunk, nodes) -> {
            SeenChunk observed = Objects.requireNonNull(page.get(chunk));
            comparison.onDisks += nodes.stream().filter(observed.gone::contains).count();
            observed.gone.removeAll(nodes);
            observed.seen += nodes.size();
            findings.add("chunk " + chunk + ": recovered on nodes " + nodes);
        });
    }

    private void repair(DiskRepair repairer, List<SeenChunk> lacking) {
        for (int from = 0; from < lacking.size(); from += DiskRepair.BATCH_SIZE) {
            List<SeenChunk> some = lacking.subList(from, Math.min(from + DiskRepair.BATCH_SIZE, lacking.size()));
            Map<ChunkRecord, List<NodeId>> missed = new LinkedHashMap<>();
            some.forEach(observed -> missed.put(observed.chunk, observed.gone));
            DiskRepair.Outcome outcome = withRetry(() -> repairer.repair(missed));
            repaired += outcome.repaired();
            some.stream()
                    .filter(observed -> outcome.damaged().contains(observed.chunk.id()))
                    .forEach(this::reportDamaged);
        }
    }

    /** Reports a loss that only the verification of the remaining copies or shards has revealed. */
    private void reportDamaged(SeenChunk observed) {
        if (observed.chunk.shard().isPresent()) {
            read(new Query.GetStripe(observed.chunk.id())).ifPresent(stripe -> {
                List<ChunkRecord> data = stripe.shards().subList(0, stripe.dataShards());
                findings.reportLost(
                        stripe, data.stream().map(ChunkRecord::id).toList(), "too few of its shards are good");
            });
        } else if (!observed.isUnavailable(lostNodes)) {
            findings.reportLost(observed, "no copy is good; missing on nodes " + observed.gone);
        }
    }

    /**
     * A chunk without a location belongs to a deleted blob, or is a placeholder from a repair of the metadata. A copy of it
     * would be an orphan in the first case, and unlocated in the second.
     */
    private void reportPlaceholders(Map<ChunkId, SeenChunk> page) {
        List<ChunkId> withoutLocation = page.values().stream()
                .filter(observed -> observed.chunk.shard().isEmpty()
                        && observed.chunk.nodes().isEmpty()
                        && observed.seen == 0)
                .map(observed -> observed.chunk.id())
                .toList();
        if (!withoutLocation.isEmpty()) {
            comparison.statuses(NO_NODE, withoutLocation).forEach((chunk, status) -> {
                if (status == CopyStatus.UNLOCATED) {
                    findings.reportLost(
                            Objects.requireNonNull(page.get(chunk)), "the metadata has no record of its copies");
                }
            });
        }
    }

    private void count(SeenStripe observed) {
        // The shards of a deleted blob have no location either, so check that the stripe is still in use.
        if (observed.isComplete()
                || read(new Query.GetStripe(observed.stripe().id())).isEmpty()) {
            return;
        }
        findings.count(observed);
        repaired += repair.isPresent() && !observed.isLost()
                ? observed.withoutLocation().size()
                : 0;
    }

    private <R> R read(Query<R> query) {
        return withRetry(() -> metadata.read(query));
    }

    /** Retries while the metadata is unavailable, so that a leader change does not abort a check that takes hours. */
    private static <R> R withRetry(Supplier<R> work) {
        for (int tries = 1; ; tries++) {
            try {
                return work.get();
            } catch (FlareException e) {
                if (e.fault() != Fault.UNAVAILABLE || tries == MAX_ATTEMPTS) {
                    throw e;
                }
                Interrupts.sleep(PAUSE, interrupt -> e);
            }
        }
    }
}
