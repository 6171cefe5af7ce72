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
import flare.model.CiphertextSize;
import flare.model.Fault;
import flare.model.FlareException;
import flare.model.NodeId;
import flare.model.NodeInfo;
import flare.model.NodeState;
import flare.model.ObjectInfo;
import flare.model.ObjectKey;
import flare.model.VersionId;
import flare.model.layout.ChunkRecord;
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
 * Lists an object's chunks and all of their copies that are recorded in the metadata. Results are paged, because the
 * chunk list of a large object does not fit in memory. Data nodes are contacted only if verification is requested.
 */
public final class ObjectLocator {

    public static final int MAX_PAGE = 256;

    /** Number of chunks whose copies are verified concurrently. Each check reads a whole copy from disk. */
    private static final int VERIFY_BATCH_CHUNKS = 8;
    /** Timeout for verifying one copy. Verification holds a pin, which delays the reclaim of newly deleted data. */
    static final Duration CHECK_TIMEOUT = Duration.ofMinutes(1);

    private final Metadata metadata;
    private final DataNodes dataNodes;
    private final Buckets buckets;
    private final DamageReport damage;
    private final Duration checkTimeout;

    ObjectLocator(Metadata metadata, DataNodes dataNodes, Buckets buckets, DamageReport damage, Duration checkTimeout) {
        this.metadata = metadata;
        this.dataNodes = dataNodes;
        this.buckets = buckets;
        this.damage = damage;
        this.checkTimeout = checkTimeout;
    }

    /**
     * A request for one page.
     *
     * @param version the version id, or empty for the latest version
     * @param from the object offset at which the page starts
     * @param limit the maximum number of {@link Piece}s, from 1 to {@link #MAX_PAGE}
     * @param verify true to have the data nodes read and verify their copies
     */
    public record Request(
            BucketName bucket, ObjectKey key, Optional<VersionId> version, long from, int limit, boolean verify) {

        public Request {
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

    /** One copy of a chunk, with status LOCATED, PENDING or FREED. {@code check} is empty if it was not verified. */
    public record Copy(NodeInfo node, CopyStatus status, Optional<Check> check) {}

    /** The result of verifying a copy. The note gives the reason, and is empty for a good copy. */
    public record Check(Verdict verdict, String note) {}

    public enum Verdict {
        /** The whole copy was read, and its length and checksum match the record. */
        SOUND,
        CORRUPT,
        MISSING,
        /** The node is unreachable or could not check the copy. */
        UNKNOWN
    }

    /**
     * Returns one page. Fails with INVALID_ARGUMENT if the offset is past the end of the object, and with the errors of
     * {@link Query.OpenObject} if the object cannot be opened.
     */
    public CompletionStage<Page> page(Request pageRequest) {
        return CompletableFuture.completedFuture(pageRequest)
                .thenCompose(request -> {
                    Pin pin = metadata.session().pin();
                    return open(request, pin)
                            .thenCompose(object -> locate(object, request))
                            .thenCompose(this::withCopies)
                            .thenCompose(page -> request.verify() ? verify(page) : done(page))
                            .whenComplete((page, failure) -> pin.close());
                })
                .exceptionallyCompose(
                        failure -> CompletableFuture.failedFuture(explainDeleteMarker(Failures.convert(failure))));
    }

    private CompletionStage<OpenedObject> open(Request request, Pin pin) {
        return buckets.with(
                BucketRef.named(request.bucket()),
                id -> metadata.read(
                        new Query.OpenObject(id, request.key(), request.version(), Optional.empty(), pin.session())));
    }

    private static FlareException explainDeleteMarker(FlareException failure) {
        return failure.deleteMarker()
                .map(marker -> FlareException.ofDeleteMarker(
                        failure.fault(),
                        failure.getMessage() + ": the version is the delete marker " + marker
                                + ", which has no data. To locate an older version, specify its version id.",
                        marker))
                .orElse(failure);
    }

    private CompletionStage<Page> locate(OpenedObject object, Request request) {
        long size = object.info().size();
        if (request.from() > 0 && request.from() >= size) {
            throw new FlareException(
                    Fault.INVALID_ARGUMENT, "Invalid from = " + request.from() + ": the object has " + size + " bytes");
        }
        if (object.content() instanceof StoredContent.Extents content && size > 0) {
            List<Segment> segments =
                    Segment.of(content.extents(), new ByteRange(request.from(), size - request.from()));
            return pieces(new PageContext(object.info(), request, content.firstChunks()), segments, new ArrayList<>());
        }
        List<Piece> whole = size == 0 ? List.of() : List.of(inline(request.from(), size - request.from()));
        return done(new Page(object.info(), whole, OptionalLong.empty()));
    }

    private record PageContext(ObjectInfo info, Request request, List<ChunkRecord> known) {

        Page page(List<Piece> found) {
            List<Piece> wanted = found.subList(0, Math.min(found.size(), request.limit()));
            long end = end(wanted);
            return new Page(info, wanted, end < info.size() ? OptionalLong.of(end) : OptionalLong.empty());
        }

        long end(List<Piece> found) {
            return found.isEmpty()
                    ? request.from()
                    : found.get(found.size() - 1).offset()
                            + found.get(found.size() - 1).length();
        }
    }

    private CompletionStage<Page> pieces(PageContext context, List<Segment> segments, List<Piece> found) {
        if (segments.isEmpty() || found.size() >= context.request().limit()) {
            return done(context.page(found));
        }
        List<Segment> rest = segments.subList(1, segments.size());
        Segment segment = segments.get(0);
        if (segment instanceof Segment.Inline inline) {
            found.add(inline(context.end(found), inline.plainLength()));
            return pieces(context, rest, found);
        }
        if (!segment.encrypted().isEmpty()) {
            return locateEncrypted(context, segment.encrypted(), found).thenCompose(all -> pieces(context, rest, all));
        }
        ChunkPages pages = ChunkPages.of(metadata, ((Segment.Chunks) segment).slices(), context.known());
        return chunks(context, pages, ChunkPages.start(), found).thenCompose(all -> pieces(context, rest, all));
    }

    /** Locates encrypted slices one at a time, because each slice needs its own mapping to plaintext offsets. */
    private CompletionStage<List<Piece>> locateEncrypted(
            PageContext context, List<Extent.EncryptedSlice> slices, List<Piece> found) {
        if (slices.isEmpty() || found.size() >= context.request().limit()) {
            return done(found);
        }
        Extent.EncryptedSlice slice = slices.get(0);
        ChunkPages pages = ChunkPages.of(
                metadata, Segment.Chunks.ofEncrypted(List.of(slice)).slices(), context.known());
        return locateEncrypted(context, slice, pages, ChunkPages.start(), found)
                .thenCompose(all -> locateEncrypted(context, slices.subList(1, slices.size()), all));
    }

    /** Locates one encrypted slice. A chunk holds whole frames, so it maps to a contiguous plaintext range. */
    private CompletionStage<List<Piece>> locateEncrypted(
            PageContext context,
            Extent.EncryptedSlice slice,
            ChunkPages pages,
            ChunkPages.Position at,
            List<Piece> found) {
        if (pages.isEnd(at) || found.size() >= context.request().limit()) {
            return done(found);
        }
        long begin = CiphertextSize.framesOf(new ByteRange(slice.offset(), slice.length()), slice.size())
                .offset();
        return pages.page(at).thenCompose(page -> {
            long offset = begin + at.doneBytes();
            for (ChunkRange part : page.ranges()) {
                long from = Math.max(slice.offset(), CiphertextSize.plainBefore(offset));
                offset += part.wanted().length();
                long until = Math.min(
                        slice.offset() + slice.length(),
                        offset % CiphertextSize.FRAME_BYTES == 0 ? CiphertextSize.plainBefore(offset) : slice.size());
                found.add(new Piece(context.end(found), until - from, Optional.of(part.chunk()), List.of()));
            }
            return locateEncrypted(context, slice, pages, page.next(), found);
        });
    }

    private static Piece inline(long offset, long length) {
        return new Piece(offset, length, Optional.empty(), List.of());
    }

    private CompletionStage<List<Piece>> chunks(
            PageContext context, ChunkPages pages, ChunkPages.Position at, List<Piece> found) {
        if (pages.isEnd(at) || found.size() >= context.request().limit()) {
            return done(found);
        }
        return pages.page(at).thenCompose(page -> {
            for (ChunkRange part : page.ranges()) {
                found.add(new Piece(context.end(found), part.wanted().length(), Optional.of(part.chunk()), List.of()));
            }
            return chunks(context, pages, page.next(), found);
        });
    }

    /**
     * Adds each chunk's copies to the page. This takes one metadata query per node, because the chunk's record does not
     * list pending or freed copies.
     */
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
                            (soFar, statuses) -> addCopies(soFar, usage.node(), chunks, statuses));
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

    private CompletionStage<Page> verify(Page page) {
        CompletionStage<List<Piece>> checked = done(new ArrayList<>());
        for (int begin = 0; begin < page.pieces().size(); begin += VERIFY_BATCH_CHUNKS) {
            List<Piece> batch = page.pieces()
                    .subList(
                            begin,
                            Math.min(begin + VERIFY_BATCH_CHUNKS, page.pieces().size()));
            checked = checked.thenCompose(before -> {
                CompletionStage<List<Piece>> all = done(before);
                for (Piece piece : batch) {
                    all = all.thenCombine(check(piece), (list, one) -> {
                        list.add(one);
                        return list;
                    });
                }
                return all;
            });
        }
        return checked.thenApply(pieces -> new Page(page.info(), pieces, page.next()));
    }

    private CompletionStage<Piece> check(Piece piece) {
        CompletionStage<List<Copy>> all = done(new ArrayList<>());
        for (Copy copy : piece.copies()) {
            all = all.thenCombine(check(piece.chunk().orElseThrow(), copy), (list, one) -> {
                list.add(one);
                return list;
            });
        }
        return all.thenApply(copies -> {
            piece.chunk().ifPresent(chunk -> reportBadCopies(chunk, copies));
            return piece.with(copies);
        });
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
                : node.get()
                        .verify(chunk.id())
                        .toCompletableFuture()
                        .copy()
                        .orTimeout(checkTimeout.toMillis(), TimeUnit.MILLISECONDS)
                        .handle((receipt, failure) -> evaluate(chunk, receipt, failure));
        return check.thenApply(result -> new Copy(copy.node(), copy.status(), Optional.of(result)));
    }

    /** Reports bad copies for removal, but only if a good copy exists. Otherwise they are the only remaining data. */
    private void reportBadCopies(ChunkRecord chunk, List<Copy> copies) {
        if (copies.stream().anyMatch(copy -> hasVerdict(copy, Verdict.SOUND))) {
            copies.stream()
                    .filter(copy -> hasVerdict(copy, Verdict.CORRUPT) || hasVerdict(copy, Verdict.MISSING))
                    .forEach(copy -> damage.report(chunk, copy.node().id()));
        }
    }

    private static boolean hasVerdict(Copy copy, Verdict verdict) {
        return copy.check().filter(check -> check.verdict() == verdict).isPresent();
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

    private static <T> CompletionStage<T> done(T value) {
        return CompletableFuture.completedFuture(value);
    }
}
