package flare.object.read;

import flare.metadata.Extent;
import flare.metadata.Extent.EncryptedSlice;
import flare.metadata.Extent.Slice;
import flare.model.ByteRange;
import flare.model.CiphertextSize;
import java.util.ArrayList;
import java.util.List;
import org.apache.pekko.util.ByteString;

/**
 * A contiguous part of an object whose bytes are all stored in the same way. The subtype says where the bytes are
 * stored, and {@link #encrypted} says whether they must be decrypted.
 */
public sealed interface Segment {

    /** Returns the plaintext ranges to decrypt from the stored bytes, or an empty list for unencrypted data. */
    List<EncryptedSlice> encrypted();

    record Chunks(List<Slice> slices, List<EncryptedSlice> encrypted) implements Segment {

        public static Chunks ofEncrypted(List<EncryptedSlice> encrypted) {
            List<Slice> slices = new ArrayList<>();
            for (EncryptedSlice slice : encrypted) {
                ByteRange frames = frames(slice);
                slices.add(new Slice(((Slice) slice.stored()).blob(), frames.offset(), frames.length()));
            }
            return new Chunks(slices, List.copyOf(encrypted));
        }
    }

    /** Bytes that are stored in the metadata, and are therefore already in memory. */
    record Inline(ByteString bytes, List<EncryptedSlice> encrypted) implements Segment {

        private static Inline of(Extent.InlineBytes stored, ByteRange range, List<EncryptedSlice> encrypted) {
            ByteString all = ByteString.fromArrayUnsafe(stored.bytes());
            return new Inline(all.slice((int) range.offset(), (int) range.end()), encrypted);
        }

        public long plainLength() {
            return encrypted.isEmpty() ? bytes.size() : encrypted.get(0).length();
        }
    }

    /** Splits a range of the concatenated extents into segments. Adjacent slices of the same kind form one segment. */
    static List<Segment> of(List<? extends Extent> extents, ByteRange range) {
        List<Segment> segments = new ArrayList<>();
        List<Slice> plain = new ArrayList<>();
        List<EncryptedSlice> encrypted = new ArrayList<>();
        long start = 0;
        for (Extent extent : extents) {
            long from = Math.max(range.offset(), start) - start;
            long until = Math.min(range.end() - start, extent.length());
            if (from < until) {
                if (extent instanceof Slice slice) {
                    flush(List.of(), encrypted, segments);
                    plain.add(new Slice(slice.blob(), slice.offset() + from, until - from));
                } else if (extent instanceof Extent.InlineBytes inline) {
                    flush(plain, encrypted, segments);
                    segments.add(Inline.of(inline, new ByteRange(from, until - from), List.of()));
                } else if (extent instanceof EncryptedSlice whole) {
                    EncryptedSlice slice = cut(whole, from, until);
                    if (slice.stored() instanceof Extent.InlineBytes inline) {
                        flush(plain, encrypted, segments);
                        segments.add(Inline.of(inline, frames(slice), List.of(slice)));
                    } else {
                        flush(plain, List.of(), segments);
                        encrypted.add(slice);
                    }
                }
            }
            start += extent.length();
        }
        flush(plain, encrypted, segments);
        if (range.end() > start) {
            throw new IllegalArgumentException("Range " + range + " exceeds the " + start + " bytes of the extents");
        }
        return segments;
    }

    private static ByteRange frames(EncryptedSlice slice) {
        return CiphertextSize.framesOf(new ByteRange(slice.offset(), slice.length()), slice.size());
    }

    private static EncryptedSlice cut(EncryptedSlice slice, long from, long until) {
        return new EncryptedSlice(
                slice.stored(), slice.key(), slice.salt(), slice.size(), slice.offset() + from, until - from);
    }

    /** Turns the collected slices into a segment. At most one of the two lists is non-empty. */
    private static void flush(List<Slice> plain, List<EncryptedSlice> encrypted, List<Segment> segments) {
        if (!plain.isEmpty()) {
            segments.add(new Chunks(List.copyOf(plain), List.of()));
            plain.clear();
        }
        if (!encrypted.isEmpty()) {
            segments.add(Chunks.ofEncrypted(encrypted));
            encrypted.clear();
        }
    }
}
