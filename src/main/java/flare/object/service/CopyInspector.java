package flare.object.service;

import flare.data.DataNode;
import flare.data.DataNode.CopyReceipt;
import flare.data.DataNodeException;
import flare.data.DataNodeException.Kind;
import flare.data.DataNodes;
import flare.metadata.CopyStatus;
import flare.metadata.Metadata;
import flare.metadata.Query;
import flare.model.ChunkId;
import flare.model.FlareException;
import flare.model.NodeId;
import flare.model.NodeInfo;
import flare.model.NodeState;
import flare.model.layout.ChunkRecord;
import flare.model.layout.Stripe;
import flare.object.read.ChunkRange;
import flare.object.read.DamageReport;
import flare.object.service.ObjectLocator.Check;
import flare.object.service.ObjectLocator.Copy;
import flare.object.service.ObjectLocator.LocatedStripe;
import flare.object.service.ObjectLocator.Piece;
import flare.object.service.ObjectLocator.Verdict;
import flare.object.service.PieceFinder.Span;
import flare.util.Futures;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeoutException;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Looks up the copies of chunks for {@link ObjectLocator}, optionally verifies them, and reports the bad ones. A shard
 * is always inspected together with its whole stripe.
 */
final class CopyInspector {

    /** Number of spans whose copies are verified concurrently. Each check reads a whole copy from disk. */
    private static final int VERIFY_BATCH_SPANS = 8;

    private final Metadata metadata;
    private final DataNodes dataNodes;
    private final DamageReport damage;
    private final Duration checkTimeout;

    CopyInspector(Metadata metadata, DataNodes dataNodes, DamageReport damage, Duration checkTimeout) {
        this.metadata = metadata;
        this.dataNodes = dataNodes;
        this.damage = damage;
        this.checkTimeout = checkTimeout;
    }

    CompletionStage<List<Piece>> inspect(List<Span> spans, boolean verify) {
        return lookUp(chunksOf(spans).map(ChunkRecord::id).distinct().toList())
                .thenCompose(copies -> verify ? verify(spans, copies) : done(copies))
                .thenApply(copies ->
                        spans.stream().map(span -> piece(span, copies)).toList());
    }

    /** Returns the spans' chunks and all other shards of their stripes. */
    private static Stream<ChunkRecord> chunksOf(List<Span> spans) {
        return spans.stream()
                .flatMap(span -> span.stored().stream())
                .flatMap(range -> range.stripe().map(Stripe::shards).orElse(List.of(range.chunk())).stream());
    }

    private static Piece piece(Span span, Map<ChunkId, List<Copy>> copies) {
        Optional<ChunkRecord> chunk = span.stored().map(ChunkRange::chunk);
        return new Piece(
                span.offset(),
                span.length(),
                chunk,
                chunk.map(stored -> copiesOf(stored, copies)).orElse(List.of()),
                span.stored()
                        .flatMap(ChunkRange::stripe)
                        .map(stripe -> new LocatedStripe(
                                stripe,
                                stripe.shards().stream()
                                        .collect(
                                                Collectors.toMap(ChunkRecord::id, shard -> copiesOf(shard, copies))))));
    }

    private static List<Copy> copiesOf(ChunkRecord chunk, Map<ChunkId, List<Copy>> copies) {
        return copies.getOrDefault(chunk.id(), List.of());
    }

    /** Queries the metadata for each node, because a chunk's record does not list pending or freed copies. */
    private CompletionStage<Map<ChunkId, List<Copy>>> lookUp(List<ChunkId> chunks) {
        if (chunks.isEmpty()) {
            return done(Map.of());
        }
        return metadata.read(new Query.ListNodes()).thenCompose(usages -> {
            CompletionStage<Map<ChunkId, List<Copy>>> copies = done(new HashMap<>());
            for (Query.NodeUsage usage : usages) {
                if (usage.node().state() != NodeState.REMOVED) {
                    for (List<ChunkId> batch : batches(chunks, ObjectLocator.MAX_PAGE)) {
                        copies = copies.thenCombine(
                                metadata.read(
                                        new Query.ExplainCopies(usage.node().id(), batch)),
                                (soFar, statuses) -> addCopies(soFar, usage.node(), batch, statuses));
                    }
                }
            }
            return copies;
        });
    }

    private static Map<ChunkId, List<Copy>> addCopies(
            Map<ChunkId, List<Copy>> copies, NodeInfo node, List<ChunkId> chunks, List<CopyStatus> statuses) {
        for (int i = 0; i < chunks.size(); i++) {
            CopyStatus status = statuses.get(i);
            if (status == CopyStatus.LOCATED || status == CopyStatus.PENDING || status == CopyStatus.FREED) {
                copies.computeIfAbsent(chunks.get(i), chunk -> new ArrayList<>())
                        .add(new Copy(node, status, Optional.empty()));
            }
        }
        return copies;
    }

    /** Returns the copies with the results of their checks. Each chunk is verified once. */
    private CompletionStage<Map<ChunkId, List<Copy>>> verify(List<Span> spans, Map<ChunkId, List<Copy>> copies) {
        CompletionStage<Map<ChunkId, List<Copy>>> checked = done(new HashMap<>());
        for (List<Span> batch : batches(spans, VERIFY_BATCH_SPANS)) {
            checked = checked.thenCompose(before -> {
                List<ChunkRecord> chunks = chunksOf(batch)
                        .filter(chunk -> !before.containsKey(chunk.id()))
                        .distinct()
                        .toList();
                CompletionStage<Map<ChunkId, List<Copy>>> all = done(before);
                for (ChunkRecord chunk : chunks) {
                    all = all.thenCombine(check(chunk, copiesOf(chunk, copies)), (soFar, results) -> {
                        soFar.put(chunk.id(), results);
                        reportBadCopies(chunk, results);
                        return soFar;
                    });
                }
                return all;
            });
        }
        return checked;
    }

    private CompletionStage<List<Copy>> check(ChunkRecord chunk, List<Copy> copies) {
        CompletionStage<List<Copy>> all = done(new ArrayList<>());
        for (Copy copy : copies) {
            all = all.thenCombine(check(chunk, copy), (list, one) -> {
                list.add(one);
                return list;
            });
        }
        return all;
    }

    private CompletionStage<Copy> check(ChunkRecord chunk, Copy copy) {
        if (copy.status() != CopyStatus.LOCATED) {
            return done(copy);
        }
        NodeId id = copy.node().id();
        Optional<DataNode> node = dataNodes.find(id);
        CompletionStage<Check> check = node.isEmpty()
                ? done(new Check(
                        Verdict.UNKNOWN, "node " + id + " is " + copy.node().state() + " and was not contacted"))
                : Futures.withTimeout(node.get().verify(chunk.id()), checkTimeout)
                        .handle((receipt, failure) -> evaluate(chunk, receipt, failure));
        return check.thenApply(result -> new Copy(copy.node(), copy.status(), Optional.of(result)));
    }

    private static Check evaluate(ChunkRecord chunk, @Nullable CopyReceipt receipt, @Nullable Throwable failure) {
        if (receipt == null) {
            Throwable cause =
                    FlareException.unwrap(failure == null ? new IllegalStateException("no response") : failure);
            if (cause instanceof TimeoutException) {
                return new Check(Verdict.UNKNOWN, "the check timed out");
            }
            Kind kind = cause instanceof DataNodeException nodeFailure ? nodeFailure.kind() : Kind.UNREACHABLE;
            Verdict verdict = switch (kind) {
                case CORRUPT -> Verdict.CORRUPT;
                case NOT_FOUND -> Verdict.MISSING;
                default -> Verdict.UNKNOWN;
            };
            return new Check(verdict, String.valueOf(cause.getMessage()));
        }
        return receipt.matches(chunk)
                ? new Check(Verdict.SOUND, "")
                : new Check(
                        Verdict.CORRUPT,
                        String.format(
                                "expected %d bytes with CRC32C %08x, but the node has %d bytes with CRC32C %08x",
                                chunk.length(), chunk.crc32c(), receipt.length(), receipt.crc32c()));
    }

    /** Reports bad copies for removal, unless they are all that remains of a replicated chunk. */
    private void reportBadCopies(ChunkRecord chunk, List<Copy> copies) {
        if (chunk.shard().isPresent() || copies.stream().anyMatch(copy -> copy.hasVerdict(Verdict.SOUND))) {
            copies.stream()
                    .filter(Copy::isDamaged)
                    .forEach(copy -> damage.report(chunk, copy.node().id()));
        }
    }

    private static <T> List<List<T>> batches(List<T> all, int size) {
        List<List<T>> batches = new ArrayList<>();
        for (int from = 0; from < all.size(); from += size) {
            batches.add(all.subList(from, Math.min(from + size, all.size())));
        }
        return batches;
    }

    private static <T> CompletionStage<T> done(T value) {
        return CompletableFuture.completedFuture(value);
    }
}
