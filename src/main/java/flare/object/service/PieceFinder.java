package flare.object.service;

import flare.metadata.Extent;
import flare.metadata.Metadata;
import flare.metadata.Query.OpenedObject;
import flare.metadata.StoredContent;
import flare.model.ByteRange;
import flare.model.CiphertextSize;
import flare.model.layout.ChunkRecord;
import flare.object.read.ChunkPages;
import flare.object.read.ChunkRange;
import flare.object.read.Segment;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.stream.Stream;

/** Maps consecutive ranges of an object to the chunks that store them, for one page of {@link ObjectLocator}. */
final class PieceFinder {

    /** A plaintext range of the object. {@code stored} is empty for inline data. */
    record Span(long offset, long length, Optional<ChunkRange> stored) {}

    /** Converts a number of stored bytes, from the start of a segment to the end of a chunk, to object bytes. */
    private interface PlainLength {
        long of(long storedBytes);
    }

    private final Metadata metadata;
    private final List<ChunkRecord> known;
    private final int limit;
    private final List<Span> found = new ArrayList<>();
    private long offset;

    private PieceFinder(Metadata metadata, List<ChunkRecord> known, long from, int limit) {
        this.metadata = metadata;
        this.known = known;
        this.offset = from;
        this.limit = limit;
    }

    /** Returns up to {@code limit} spans, starting at the object offset {@code from}. */
    static CompletionStage<List<Span>> find(Metadata metadata, OpenedObject object, long from, int limit) {
        long length = object.info().size() - from;
        if (length == 0) {
            return CompletableFuture.completedFuture(List.of());
        }
        if (!(object.content() instanceof StoredContent.Extents content)) {
            return CompletableFuture.completedFuture(List.of(new Span(from, length, Optional.empty())));
        }
        PieceFinder finder = new PieceFinder(metadata, content.firstChunks(), from, limit);
        List<Segment> segments = Segment.of(content.extents(), new ByteRange(from, length)).stream()
                .flatMap(PieceFinder::splitEncrypted)
                .limit(limit)
                .toList();
        CompletionStage<Void> all = CompletableFuture.completedFuture(null);
        for (Segment segment : segments) {
            all = all.thenCompose(previous -> finder.add(segment));
        }
        return all.thenApply(done -> finder.found);
    }

    /** Gives each encrypted slice its own segment, because each needs its own mapping to plaintext offsets. */
    private static Stream<Segment> splitEncrypted(Segment segment) {
        return segment instanceof Segment.Inline || segment.encrypted().isEmpty()
                ? Stream.of(segment)
                : segment.encrypted().stream().map(slice -> Segment.Chunks.ofEncrypted(List.of(slice)));
    }

    private CompletionStage<Void> add(Segment segment) {
        if (segment instanceof Segment.Inline inline) {
            add(inline.plainLength(), Optional.empty());
            return CompletableFuture.completedFuture(null);
        }
        List<Extent.Slice> slices = ((Segment.Chunks) segment).slices();
        PlainLength plain = segment.encrypted().isEmpty()
                ? storedBytes -> storedBytes
                : decrypted(segment.encrypted().get(0), slices.get(0).offset());
        return addChunks(ChunkPages.of(metadata, slices, known), ChunkPages.start(), 0, plain);
    }

    /** Returns the mapping for an encrypted slice. A chunk holds whole frames, so its plaintext is contiguous. */
    private static PlainLength decrypted(Extent.EncryptedSlice slice, long firstFrameOffset) {
        return storedBytes -> {
            long end = firstFrameOffset + storedBytes;
            long plainEnd = end % CiphertextSize.FRAME_BYTES == 0 ? CiphertextSize.plainBefore(end) : slice.size();
            return storedBytes == 0 ? 0 : Math.min(slice.length(), plainEnd - slice.offset());
        };
    }

    private CompletionStage<Void> addChunks(
            ChunkPages pages, ChunkPages.Position at, long storedBefore, PlainLength plain) {
        if (pages.isEnd(at) || found.size() == limit) {
            return CompletableFuture.completedFuture(null);
        }
        return pages.page(at).thenCompose(page -> {
            long stored = storedBefore;
            for (ChunkRange range : page.ranges()) {
                long end = stored + range.wanted().length();
                add(plain.of(end) - plain.of(stored), Optional.of(range));
                stored = end;
            }
            return addChunks(pages, page.next(), stored, plain);
        });
    }

    private void add(long length, Optional<ChunkRange> stored) {
        if (found.size() < limit) {
            found.add(new Span(offset, length, stored));
            offset += length;
        }
    }
}
