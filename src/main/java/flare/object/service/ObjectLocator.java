package flare.object.service;

import flare.data.DataNode;
import flare.data.DataNode.CopyReceipt;
import flare.data.DataNodeException;
import flare.data.DataNodeException.Kind;
import flare.data.DataNodes;
import flare.metadata.CopyStatus;
import flare.metadata.Extent;
import flare.metadata.Metadata;
import flare.metadata.Query;
import flare.metadata.Query.OpenedObject;
import flare.metadata.Session.Pin;
import flare.metadata.StoredContent;
import flare.model.BucketName;
import flare.model.BucketRef;
import flare.model.ByteRange;
import flare.model.ChunkId;
import flare.model.ChunkRecord;
import flare.model.CiphertextSize;
import flare.model.Fault;
import flare.model.FlareException;
import flare.model.NodeId;
import flare.model.NodeInfo;
import flare.model.NodeState;
import flare.model.ObjectInfo;
import flare.model.ObjectKey;
import flare.model.VersionId;
import flare.object.common.Buckets;
import flare.object.common.Failures;
import flare.object.read.ChunkPages;
import flare.object.read.ChunkRange;
import flare.object.read.DamageReport;
import flare.object.read.Segment;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;

/**
 * Lists an object's chunks with every copy that the metadata knows. Results are paged, because the chunk list of a
 * large object does not fit in memory. Data nodes are contacted only if verification is requested.
 */
public final class ObjectLocator {

    /** Maximum number of chunks per page. */
    public static final int MAX_PAGE = 256;

    /** Number of chunks whose copies are verified concurrently. Each check reads a whole copy from disk. */
    private static final int VERIFIED_AT_ONCE = 8;
    /** Timeout for one check. The object is pinned meanwhile, and a long-lived pin blocks all reclaim. */
    static final Duration CHECK_LIMIT = Duration.ofMinutes(1);

    private final Metadata metadata;
    private final DataNodes dataNodes;
    private final Buckets buckets;
    private final DamageReport damage;
    private final Duration checkLimit;

    ObjectLocator(Metadata metadata, DataNodes dataNodes, Buckets buckets, DamageReport damage, Duration checkLimit) {
        this.metadata = metadata;
        this.dataNodes = dataNodes;
        this.buckets = buckets;
        this.damage = damage;
        this.checkLimit = checkLimit;
    }

    /**
     * A request for one page.
     *
     * @param version the version id, or empty for the latest version
     * @param from the object offset at which the page starts
     * @param limit the number of pieces, from 1 to {@link #MAX_PAGE}
     * @param verify true to have the data nodes read and verify their copies
     */
    public record Question(
            BucketName bucket, ObjectKey key, Optional<VersionId> version, long from, int limit, boolean verify) {

        public Question {
            if (from < 0) {
                throw new FlareException(
                        Fault.INVALID_ARGUMENT, "Invalid from = " + from + ": expected a byte offset of 0 or more");
            }
            if (limit < 1 || limit > MAX_PAGE) {
                throw new FlareException(
                        Fault.INVALID_ARGUMENT, "Invalid limit = " + limit + ": expected 1 to " + MAX_PAGE);
            }
        }
    }

    /** One page of pieces. {@code next} is the offset of the next page, or empty on the last page. */
    public record Page(ObjectInfo info, List<Piece> pieces, OptionalLong next) {
        public Page {
            pieces = List.copyOf(pieces);
        }
    }

    /** A range of the object, with the chunk that holds it and that chunk's copies. Inline data has no chunk. */
    public record Piece(long offset, long length, Optional<ChunkRecord> chunk, List<Copy> copies) {
        public Piece {
            copies = List.copyOf(copies);
        }

        Piece with(List<Copy> others) {
            return new Piece(offset, length, chunk, others);
        }
    }

    /** A copy that is LOCATED, PENDING or FREED. {@code check} is empty if the copy was not verified. */
    public record Copy(NodeInfo node, CopyStatus standing, Optional<Check> check) {}

    /** The result of verifying a copy. The note gives the reason, and is empty for a good copy. */
    public record Check(Verdict verdict, String note) {}

    /** The state of a copy according to its data node. */
    public enum Verdict {
        /** The whole copy was read, and its length and checksum match the record. */
        SOUND,
        CORRUPT,
        MISSING,
        /** The node is unreachable or could not check the copy. */
        UNKNOWN
    }

    /** Returns one page. Fails like {@link Query.OpenObject}, or with INVALID_ARGUMENT for an offset past the end. */
    public CompletionStage<Page> page(Question question) {
        return CompletableFuture.completedFuture(question)
                .thenCompose(asked -> {
                    Pin pin = metadata.session().pin();
                    return opened(asked, pin)
                            .thenCompose(object -> cut(object, asked))
                            .thenCompose(this::withCopies)
                            .thenCompose(page -> asked.verify() ? verified(page) : done(page))
                            .whenComplete((page, failure) -> pin.close());
                })
                .exceptionallyCompose(failure -> CompletableFuture.failedFuture(explained(Failures.named(failure))));
    }

    private CompletionStage<OpenedObject> opened(Question asked, Pin pin) {
        return buckets.with(
                BucketRef.named(asked.bucket()),
                id -> metadata.read(
                        new Query.OpenObject(id, asked.key(), asked.version(), Optional.empty(), pin.session())));
    }

    private static FlareException explained(FlareException failure) {
        return failure.deleteMarker()
                .map(marker -> FlareException.ofDeleteMarker(
                        failure.fault(),
                        failure.getMessage() + ": the version is the delete marker " + marker
                                + ", which has no data. To locate an older version, specify its version id.",
                        marker))
                .orElse(failure);
    }

    private CompletionStage<Page> cut(OpenedObject object, Question asked) {
        long size = object.info().size();
        if (asked.from() > 0 && asked.from() >= size) {
            throw new FlareException(
                    Fault.INVALID_ARGUMENT, "Invalid from = " + asked.from() + ": the object has " + size + " bytes");
        }
        if (object.content() instanceof StoredContent.Extents content && size > 0) {
            List<Segment> segments = Segment.of(content.extents(), new ByteRange(asked.from(), size - asked.from()));
            return pieces(new Cut(object.info(), asked, content.firstChunks()), segments, new ArrayList<>());
        }
        List<Piece> whole = size == 0 ? List.of() : List.of(here(asked.from(), size - asked.from()));
        return done(new Page(object.info(), whole, OptionalLong.empty()));
    }

    private record Cut(ObjectInfo info, Question asked, List<ChunkRecord> known) {

        Page page(List<Piece> found) {
            List<Piece> wanted = found.subList(0, Math.min(found.size(), asked.limit()));
            long end = end(wanted);
            return new Page(info, wanted, end < info.size() ? OptionalLong.of(end) : OptionalLong.empty());
        }

        long end(List<Piece> found) {
            return found.isEmpty()
                    ? asked.from()
                    : found.get(found.size() - 1).offset()
                            + found.get(found.size() - 1).length();
        }
    }

    private CompletionStage<Page> pieces(Cut cut, List<Segment> segments, List<Piece> found) {
        if (segments.isEmpty() || found.size() >= cut.asked().limit()) {
            return done(cut.page(found));
        }
        List<Segment> rest = segments.subList(1, segments.size());
        Segment segment = segments.get(0);
        if (segment instanceof Segment.Inline inline) {
            found.add(here(cut.end(found), inline.plainLength()));
            return pieces(cut, rest, found);
        }
        if (!segment.encrypted().isEmpty()) {
            return sealed(cut, segment.encrypted(), found).thenCompose(all -> pieces(cut, rest, all));
        }
        ChunkPages pages = ChunkPages.of(metadata, ((Segment.Chunks) segment).slices(), cut.known());
        return chunks(cut, pages, ChunkPages.start(), found).thenCompose(all -> pieces(cut, rest, all));
    }

    /** Locates encrypted slices one at a time, because plaintext offsets must be computed separately for each. */
    private CompletionStage<List<Piece>> sealed(Cut cut, List<Extent.EncryptedSlice> runs, List<Piece> found) {
        if (runs.isEmpty() || found.size() >= cut.asked().limit()) {
            return done(found);
        }
        Extent.EncryptedSlice run = runs.get(0);
        ChunkPages pages =
                ChunkPages.of(metadata, Segment.Chunks.ofEncrypted(List.of(run)).slices(), cut.known());
        return sealed(cut, run, pages, ChunkPages.start(), found)
                .thenCompose(all -> sealed(cut, runs.subList(1, runs.size()), all));
    }

    /** Locates one encrypted slice. Chunks consist of whole frames, so each maps to a contiguous plaintext range. */
    private CompletionStage<List<Piece>> sealed(
            Cut cut, Extent.EncryptedSlice run, ChunkPages pages, ChunkPages.Position at, List<Piece> found) {
        if (pages.isEnd(at) || found.size() >= cut.asked().limit()) {
            return done(found);
        }
        long begin = CiphertextSize.framesOf(new ByteRange(run.offset(), run.length()), run.size())
                .offset();
        return pages.page(at).thenCompose(page -> {
            long offset = begin + at.doneBytes();
            for (ChunkRange part : page.parts()) {
                long from = Math.max(run.offset(), CiphertextSize.plainBefore(offset));
                offset += part.wanted().length();
                long until = Math.min(
                        run.offset() + run.length(),
                        offset % CiphertextSize.FRAME_BYTES == 0 ? CiphertextSize.plainBefore(offset) : run.size());
                found.add(new Piece(cut.end(found), until - from, Optional.of(part.chunk()), List.of()));
            }
            return sealed(cut, run, pages, page.next(), found);
        });
    }

    private static Piece here(long offset, long length) {
        return new Piece(offset, length, Optional.empty(), List.of());
    }

    private CompletionStage<List<Piece>> chunks(Cut cut, ChunkPages pages, ChunkPages.Position at, List<Piece> found) {
        if (pages.isEnd(at) || found.size() >= cut.asked().limit()) {
            return done(found);
        }
        return pages.page(at).thenCompose(page -> {
            for (ChunkRange part : page.parts()) {
                found.add(new Piece(cut.end(found), part.wanted().length(), Optional.of(part.chunk()), List.of()));
            }
            return chunks(cut, pages, page.next(), found);
        });
    }

    /** Adds the copies. Queries all nodes, because pending and freed copies are not in the chunk's record. */
    private CompletionStage<Page> withCopies(Page page) {
        List<ChunkId> chunks = page.pieces().stream()
                .flatMap(piece -> piece.chunk().stream())
                .map(ChunkRecord::id)
                .distinct()
                .toList();
        if (chunks.isEmpty()) {
            return done(page);
        }
        return metadata.read(new Query.ListNodes()).thenCompose(usages -> {
            CompletionStage<Map<ChunkId, List<Copy>>> copies = done(new HashMap<>());
            for (Query.NodeUsage usage : usages) {
                if (usage.node().state() != NodeState.REMOVED) {
                    copies = copies.thenCombine(
                            metadata.read(new Query.ExplainCopies(usage.node().id(), chunks)),
                            (so, standings) -> added(so, usage.node(), chunks, standings));
                }
            }
            return copies.thenApply(all -> new Page(
                    page.info(),
                    page.pieces().stream()
                            .map(piece -> piece.with(piece.chunk()
                                    .map(chunk -> all.getOrDefault(chunk.id(), List.of()))
                                    .orElse(List.of())))
                            .toList(),
                    page.next()));
        });
    }

    private static Map<ChunkId, List<Copy>> added(
            Map<ChunkId, List<Copy>> copies, NodeInfo node, List<ChunkId> chunks, List<CopyStatus> standings) {
        for (int i = 0; i < chunks.size(); i++) {
            CopyStatus standing = standings.get(i);
            if (standing == CopyStatus.LOCATED || standing == CopyStatus.PENDING || standing == CopyStatus.FREED) {
                copies.computeIfAbsent(chunks.get(i), chunk -> new ArrayList<>())
                        .add(new Copy(node, standing, Optional.empty()));
            }
        }
        return copies;
    }

    private CompletionStage<Page> verified(Page page) {
        CompletionStage<List<Piece>> checked = done(new ArrayList<>());
        for (int begin = 0; begin < page.pieces().size(); begin += VERIFIED_AT_ONCE) {
            List<Piece> batch = page.pieces()
                    .subList(
                            begin,
                            Math.min(begin + VERIFIED_AT_ONCE, page.pieces().size()));
            checked = checked.thenCompose(before -> {
                CompletionStage<List<Piece>> all = done(before);
                for (Piece piece : batch) {
                    all = all.thenCombine(checked(piece), (list, one) -> {
                        list.add(one);
                        return list;
                    });
                }
                return all;
            });
        }
        return checked.thenApply(pieces -> new Page(page.info(), pieces, page.next()));
    }

    private CompletionStage<Piece> checked(Piece piece) {
        CompletionStage<List<Copy>> all = done(new ArrayList<>());
        for (Copy copy : piece.copies()) {
            all = all.thenCombine(checked(piece.chunk().orElseThrow(), copy), (list, one) -> {
                list.add(one);
                return list;
            });
        }
        return all.thenApply(copies -> {
            piece.chunk().ifPresent(chunk -> suspectBad(chunk, copies));
            return piece.with(copies);
        });
    }

    private CompletionStage<Copy> checked(ChunkRecord chunk, Copy copy) {
        if (copy.standing() != CopyStatus.LOCATED) {
            return done(copy);
        }
        NodeId id = copy.node().id();
        Optional<DataNode> node = dataNodes.find(id);
        CompletionStage<Check> check = node.isEmpty()
                ? done(new Check(
                        Verdict.UNKNOWN, "node " + id + " is " + copy.node().state() + " and was not contacted"))
                : node.get()
                        .verify(chunk.id())
                        .toCompletableFuture()
                        .copy()
                        .orTimeout(checkLimit.toMillis(), TimeUnit.MILLISECONDS)
                        .handle((receipt, failure) -> judged(chunk, receipt, failure));
        return check.thenApply(judged -> new Copy(copy.node(), copy.standing(), Optional.of(judged)));
    }

    /** Reports bad copies only if a good one exists. Otherwise the damaged copies are all that is left of the data. */
    private void suspectBad(ChunkRecord chunk, List<Copy> copies) {
        if (copies.stream().anyMatch(copy -> isJudged(copy, Verdict.SOUND))) {
            copies.stream()
                    .filter(copy -> isJudged(copy, Verdict.CORRUPT) || isJudged(copy, Verdict.MISSING))
                    .forEach(copy -> damage.suspect(chunk, copy.node().id()));
        }
    }

    private static boolean isJudged(Copy copy, Verdict verdict) {
        return copy.check().filter(check -> check.verdict() == verdict).isPresent();
    }

    private static Check judged(ChunkRecord chunk, @Nullable CopyReceipt receipt, @Nullable Throwable failure) {
        if (receipt == null) {
            Throwable bare =
                    FlareException.unwrap(failure == null ? new IllegalStateException("no response") : failure);
            if (bare instanceof TimeoutException) {
                return new Check(Verdict.UNKNOWN, "the check timed out");
            }
            Kind kind = bare instanceof DataNodeException named ? named.kind() : Kind.UNREACHABLE;
            Verdict verdict = switch (kind) {
                case CORRUPT -> Verdict.CORRUPT;
                case NOT_FOUND -> Verdict.MISSING;
                default -> Verdict.UNKNOWN;
            };
            return new Check(verdict, String.valueOf(bare.getMessage()));
        }
        return receipt.isOf(chunk)
                ? new Check(Verdict.SOUND, "")
                : new Check(
                        Verdict.CORRUPT,
                        String.format(
                                "expected %d bytes with CRC32C %08x, but the node has %d bytes with CRC32C %08x",
                                chunk.length(), chunk.crc32c(), receipt.length(), receipt.crc32c()));
    }

    private static <T> CompletionStage<T> done(T value) {
        return CompletableFuture.completedFuture(value);
    }
}
