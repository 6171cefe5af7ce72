package flare.object.read;

import flare.metadata.Extent.Slice;
import flare.metadata.Metadata;
import flare.metadata.Query;
import flare.model.BlobId;
import flare.model.ByteRange;
import flare.model.Fault;
import flare.model.FlareException;
import flare.model.layout.ChunkRecord;
import flare.model.layout.Stripe;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.apache.pekko.japi.Pair;

/**
 * Maps slices of blobs to chunk ranges, one page at a time, because the full chunk list may not fit in memory.
 *
 * <p>All data chunks of a blob except the last have the same length, so the chunk for an offset can be found without
 * listing the preceding ones. Parity shards have ordinals but no offsets, and are never part of a page (E5).
 */
public final class ChunkPages {

    private static final int PAGE_CHUNKS = 256;
    /** Enough for a typical part of a multipart upload, which then needs only one query. */
    private static final int FIRST_CHUNKS = 24;

    private final Metadata metadata;
    private final List<Slice> slices;
    private final List<ChunkRecord> known;

    private ChunkPages(Metadata metadata, List<Slice> slices, List<ChunkRecord> known) {
        this.metadata = metadata;
        this.slices = slices;
        this.known = known;
    }

    /** Maps the slices to their chunks. {@code known} holds a blob's first chunks, if they are already loaded. */
    public static ChunkPages of(Metadata metadata, List<Slice> slices, List<ChunkRecord> known) {
        return new ChunkPages(metadata, slices, known);
    }

    /** A position in the slices: a slice's index, and the number of its bytes that earlier pages have covered. */
    public record Position(int slice, long doneBytes) {}

    public record Page(List<ChunkRange> ranges, Position next) {}

    public static Position start() {
        return new Position(0, 0);
    }

    public boolean isEnd(Position position) {
        return position.slice() == slices.size();
    }

    /** Returns the page that starts at the position, with at least one range. Must not be called at the end. */
    public CompletionStage<Page> page(Position at) {
        Slice slice = slices.get(at.slice());
        long offset = slice.offset() + at.doneBytes();
        return firstChunks(slice.blob()).thenCompose(first -> {
            long chunkBytes = first.get(0).length();
            int ordinal = ordinalAt(offset, first.get(0));
            return ordinal < first.size()
                    ? CompletableFuture.completedFuture(page(at, first, chunkBytes))
                    : metadata.read(new Query.ListChunks(slice.blob(), ordinal, PAGE_CHUNKS))
                            .thenApply(chunks -> page(at, chunks, chunkBytes));
        });
    }

    private CompletionStage<List<ChunkRecord>> firstChunks(BlobId blob) {
        if (!known.isEmpty()
                && known.get(0).id().blob().equals(blob)
                && known.get(0).id().ordinal() == 0) {
            return CompletableFuture.completedFuture(known);
        }
        return metadata.read(new Query.ListChunks(blob, 0, FIRST_CHUNKS)).thenApply(first -> {
            if (first.isEmpty()) {
                throw inconsistent("Blob " + blob + " has no chunk 0");
            }
            return first;
        });
    }

    /** Builds a page from chunk records. Each data chunk starts at its index times {@code chunkBytes}. */
    private Page page(Position at, List<ChunkRecord> chunks, long chunkBytes) {
        Slice slice = slices.get(at.slice());
        long end = slice.offset() + slice.length();
        long offset = slice.offset() + at.doneBytes();
        List<ChunkRange> ranges = new ArrayList<>();
        List<Stripe> stripes = Stripe.allOf(chunks);
        for (ChunkRecord chunk : chunks) {
            if (chunk.isParity()) {
                continue;
            }
            long start = dataIndex(chunk) * chunkBytes;
            if (start + chunk.length() <= offset && chunk.length() == chunkBytes) {
                continue;
            }
            if (offset == end) {
                break;
            }
            long until = Math.min(end, start + chunk.length());
            if (start > offset || until <= offset) {
                throw inconsistent(
                        "Chunk " + chunk.id() + " of " + chunk.length() + " bytes does not contain offset " + offset);
            }
            ranges.add(new ChunkRange(chunk, new ByteRange(offset - start, until - offset), stripeOf(chunk, stripes)));
            offset = until;
        }
        if (ranges.isEmpty()) {
            throw inconsistent("Blob " + slice.blob() + " has no chunk at offset " + offset);
        }
        Position next =
                offset == end ? new Position(at.slice() + 1, 0) : new Position(at.slice(), offset - slice.offset());
        return new Page(ranges, next);
    }

    /** Returns the ordinal of the data chunk that contains an offset of the blob whose first chunk is given. */
    private static int ordinalAt(long offset, ChunkRecord first) {
        int index = Math.toIntExact(offset / first.length());
        return first.shard().isEmpty() ? index : first.shard().get().coding().ordinalOfData(index);
    }

    private static int dataIndex(ChunkRecord chunk) {
        int ordinal = chunk.id().ordinal();
        return chunk.shard().isEmpty() ? ordinal : chunk.shard().get().coding().dataIndex(ordinal);
    }

    /** Finds a chunk's stripe among consecutive stripes. The list is empty for a replicated blob. */
    private static Optional<Stripe> stripeOf(ChunkRecord chunk, List<Stripe> stripes) {
        if (stripes.isEmpty()) {
            return Optional.empty();
        }
        Stripe first = stripes.get(0);
        return Optional.of(stripes.get(
                (chunk.id().ordinal() - first.id().ordinal()) / first.coding().width()));
    }

    private static FlareException inconsistent(String message) {
        return new FlareException(Fault.INTERNAL, message);
    }

    /** Returns the next position and the current page for {@code Source.unfoldAsync}, or empty at the end. */
    CompletionStage<Optional<Pair<Position, List<ChunkRange>>>> unfold(Position at) {
        if (isEnd(at)) {
            return CompletableFuture.completedFuture(Optional.empty());
        }
        return page(at).thenApply(page -> Optional.of(Pair.create(page.next(), page.ranges())));
    }
}
