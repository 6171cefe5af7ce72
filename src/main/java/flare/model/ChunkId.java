package flare.model;

import java.util.Comparator;

/** A chunk's id: the blob id and the chunk's zero-based index in the blob, written as {@code {blob}/{ordinal}}. */
public record ChunkId(BlobId blob, int ordinal) implements Comparable<ChunkId> {

    private static final Comparator<ChunkId> ORDER =
            Comparator.comparing(ChunkId::blob).thenComparingInt(ChunkId::ordinal);

    public ChunkId {
        if (ordinal < 0) {
            throw new IllegalArgumentException("Chunk ordinal must not be negative: " + ordinal);
        }
    }

    /** Parses the result of {@link #toString}. */
    public static ChunkId parse(String text) {
        int slash = text.indexOf('/');
        return new ChunkId(BlobId.parse(text.substring(0, slash)), Integer.parseInt(text.substring(slash + 1)));
    }

    @Override
    public int compareTo(ChunkId other) {
        return ORDER.compare(this, other);
    }

    @Override
    public String toString() {
        return blob + "/" + ordinal;
    }
}
