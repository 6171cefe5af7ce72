package flare.object.read;

import flare.metadata.Query;
import flare.metadata.Query.Slice;
import flare.model.ByteRange;
import flare.model.CiphertextSize;
import java.util.ArrayList;
import java.util.List;
import org.apache.pekko.util.ByteString;

/** A run of an object's bytes that is read in one way: from chunks, or here already; as it is, or to be decrypted. */
public sealed interface Segment {

    record Chunks(List<Slice> slices) implements Segment {}

    record Inline(ByteString bytes) implements Segment {}

    /** Encrypted bytes of blobs. */
    record SealedChunks(List<Query.EncryptedSlice> runs) implements Segment {

        /** The whole pieces that hold the bytes. */
        public List<Slice> slices() {
            return runs.stream()
                    .map(run -> {
                        ByteRange pieces = pieces(run);
                        return new Slice(((Slice) run.stored()).blob(), pieces.offset(), pieces.length());
                    })
                    .toList();
        }
    }

    /** Encrypted bytes that are here. */
    record SealedHere(Query.EncryptedSlice run) implements Segment {

        ByteString pieces() {
            ByteRange pieces = Segment.pieces(run);
            return ByteString.fromArrayUnsafe(((Query.InlineBytes) run.stored()).bytes())
                    .slice((int) pieces.offset(), (int) pieces.end());
        }
    }

    private static ByteRange pieces(Query.EncryptedSlice run) {
        return CiphertextSize.framesOf(new ByteRange(run.offset(), run.length()), run.size());
    }

    /** What a range covers of extents laid end to end. */
    static List<Segment> of(List<? extends Query.Extent> extents, ByteRange range) {
        List<Segment> segments = new ArrayList<>();
        List<Slice> slices = new ArrayList<>();
        List<Query.EncryptedSlice> sealed = new ArrayList<>();
        long start = 0;
        for (Query.Extent extent : extents) {
            long from = Math.max(range.offset(), start) - start;
            long until = Math.min(range.end() - start, extent.length());
            if (from < until) {
                if (extent instanceof Slice slice) {
                    close(List.of(), sealed, segments);
                    slices.add(new Slice(slice.blob(), slice.offset() + from, until - from));
                } else if (extent instanceof Query.InlineBytes run) {
                    close(slices, sealed, segments);
                    segments.add(
                            new Inline(ByteString.fromArrayUnsafe(run.bytes()).slice((int) from, (int) until)));
                } else if (extent instanceof Query.EncryptedSlice run) {
                    Query.EncryptedSlice wanted = cut(run, from, until);
                    close(slices, wanted.stored() instanceof Slice ? List.of() : sealed, segments);
                    if (wanted.stored() instanceof Slice) {
                        sealed.add(wanted);
                    } else {
                        segments.add(new SealedHere(wanted));
                    }
                }
            }
            start += extent.length();
        }
        close(slices, sealed, segments);
        if (range.end() > start) {
            throw new IllegalArgumentException(range + " of extents of " + start + " bytes");
        }
        return segments;
    }

    private static Query.EncryptedSlice cut(Query.EncryptedSlice run, long from, long until) {
        return new Query.EncryptedSlice(
                run.stored(), run.key(), run.salt(), run.size(), run.offset() + from, until - from);
    }

    /** At most one of the two has anything. */
    private static void close(List<Slice> slices, List<Query.EncryptedSlice> sealed, List<Segment> segments) {
        if (!slices.isEmpty()) {
            segments.add(new Chunks(List.copyOf(slices)));
            slices.clear();
        }
        if (!sealed.isEmpty()) {
            segments.add(new SealedChunks(List.copyOf(sealed)));
            sealed.clear();
        }
    }
}
