package flare.background.repair;

import flare.background.repair.copies.CopyVerifier;
import flare.background.repair.copies.CopyVerifier.Verdict;
import flare.background.worker.BlockingMetadata;
import flare.data.DataNodes;
import flare.data.health.NodeMap;
import flare.data.health.NodeView;
import flare.metadata.HistoryQuery.BlobRange;
import flare.metadata.HistoryQuery.EarlierData;
import flare.metadata.Metadata;
import flare.metadata.Query;
import flare.model.ChunkId;
import flare.model.NodeId;
import flare.model.NodeState;
import flare.model.layout.ChunkRecord;
import flare.model.layout.Stripe;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.apache.pekko.stream.Materializer;

/**
 * Finds the earlier objects whose data cannot be read, so that a restore does not write them. It asks the data nodes, because
 * the metadata still lists the copies that a failed disk or a metadata import has lost. Its methods block.
 */
public final class ReadabilityCheck {
    private static final int PAGE_SIZE = 1000;
    private static final int PROBES_PER_NODE = 8;

    /** Asks the nodes of the chunks for their copies. */
    public interface Probe {
        Map<ChunkId, Map<NodeId, Verdict>> run(List<ChunkRecord> chunks);
    }

    /**
     * @param awaited the nodes that have not responded, are not marked as lost, and could change the result
     * @param responded the nodes that have checked every copy that they were asked for
     */
    public record Result(Set<Long> unreadableVersions, Set<NodeId> awaited, Set<NodeId> responded) {}

    /** A replicated chunk or a stripe. It is readable with its {@code needed} chunks, or with {@code enough} of all chunks. */
    private record Unit(long version, List<ChunkRecord> needed, List<ChunkRecord> all, int enough) {
        boolean isReadable(Predicate<ChunkRecord> available) {
            return needed.stream().allMatch(available)
                    || all.stream().filter(available).count() >= enough;
        }
    }

    private final BlockingMetadata metadata;
    private final Probe probe;

    public ReadabilityCheck(BlockingMetadata metadata, Probe probe) {
        this.metadata = metadata;
        this.probe = probe;
    }

    /** Returns a check that does not wait for the nodes that are known to be down. */
    public static ReadabilityCheck of(
            Metadata metadata, DataNodes dataNodes, NodeMap nodes, Duration timeout, Materializer materializer) {
        CopyVerifier verifier = new CopyVerifier(
                dataNodes,
                node -> nodes.find(node)
                        .filter(view -> view.health() == NodeView.Health.UNHEALTHY)
                        .isEmpty(),
                PROBES_PER_NODE,
                timeout);
        return new ReadabilityCheck(
                new BlockingMetadata(metadata, timeout), chunks -> verifier.probe(chunks, materializer));
    }

    public Result check(List<EarlierData> objects) {
        Run run = new Run();
        for (EarlierData object : objects) {
            object.ranges().forEach(range -> run.add(object.version(), range));
        }
        run.flush();
        run.responded.removeAll(run.silent);
        return new Result(run.unreadable, run.awaited, run.responded);
    }

    private final class Run {
        private final List<Unit> units = new ArrayList<>();
        private final Set<Long> unreadable = new HashSet<>();
        private final Set<NodeId> awaited = new HashSet<>();
        private final Set<NodeId> responded = new HashSet<>();
        private final Set<NodeId> silent = new HashSet<>();

        void add(long version, BlobRange range) {
            long offset = 0;
            for (int ordinal = 0; offset < range.end() && !unreadable.contains(version); ) {
                List<ChunkRecord> page = metadata.readLocal(new Query.ListChunks(range.blob(), ordinal, PAGE_SIZE));
                if (page.isEmpty()) {
                    unreadable.add(version);
                    return;
                }
                List<Stripe> stripes = Stripe.allOf(page);
                for (List<ChunkRecord> all : stripes.isEmpty()
                        ? page.stream().map(List::of).toList()
                        : stripes.stream().map(Stripe::shards).toList()) {
                    List<ChunkRecord> data =
                            all.stream().filter(chunk -> !chunk.isParity()).toList();
                    List<ChunkRecord> needed = new ArrayList<>();
                    for (ChunkRecord chunk : data) {
                        if (offset < range.end() && offset + chunk.length() > range.offset()) {
                            needed.add(chunk);
                        }
                        offset += chunk.length();
                    }
                    units.add(new Unit(version, needed, all, data.size()));
                }
                ordinal = page.getLast().id().ordinal() + 1;
                if (units.size() >= PAGE_SIZE) {
                    flush();
                }
            }
        }

        /** Asks for one copy of each needed chunk first, which is enough in a healthy store. */
        void flush() {
            removeReadable(units.stream()
                    .flatMap(unit -> unit.needed().stream())
                    .map(chunk ->
                            chunk.withNodes(chunk.nodes().stream().limit(1).toList()))
                    .toList());
            if (units.isEmpty()) {
                return;
            }
            var verdicts = removeReadable(
                    units.stream().flatMap(unit -> unit.all().stream()).toList());
            Set<NodeId> lostNodes = metadata.readLocal(new Query.ListNodes()).stream()
                    .filter(usage -> usage.node().state() == NodeState.LOST)
                    .map(usage -> usage.node().id())
                    .collect(Collectors.toSet());
            Function<ChunkRecord, List<NodeId>> unchecked =
                    chunk -> verdicts.getOrDefault(chunk.id(), Map.of()).entrySet().stream()
                            .filter(copy -> !copy.getValue().isKnown() && !lostNodes.contains(copy.getKey()))
                            .map(Map.Entry::getKey)
                            .toList();
            for (Unit unit : units) {
                unreadable.add(unit.version());
                if (unit.isReadable(chunk ->
                        hasGoodCopy(verdicts, chunk) || !unchecked.apply(chunk).isEmpty())) {
                    unit.all().stream().map(unchecked).forEach(awaited::addAll);
                }
            }
            units.clear();
        }

        private Map<ChunkId, Map<NodeId, Verdict>> removeReadable(List<ChunkRecord> chunks) {
            var verdicts = probe.run(chunks.stream().distinct().toList());
            verdicts.values()
                    .forEach(copies ->
                            copies.forEach((node, verdict) -> (verdict.isKnown() ? responded : silent).add(node)));
            units.removeIf(unit -> unit.isReadable(chunk -> hasGoodCopy(verdicts, chunk)));
            return verdicts;
        }
    }

    private static boolean hasGoodCopy(Map<ChunkId, Map<NodeId, Verdict>> verdicts, ChunkRecord chunk) {
        return verdicts.getOrDefault(chunk.id(), Map.of()).containsValue(Verdict.GOOD);
    }
}
