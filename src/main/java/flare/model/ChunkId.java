package flare.model;

import java.util.Comparator;

/** The id of a chunk: its blob and its zero-based position in it. The text form is {@code {blob}/{ordinal}}. */
public record ChunkId(BlobId blob, int ordinal) implements Comparable<ChunkId> {

    private static final Comparator<ChunkId> ORDER =
            Comparator.comparing(ChunkId::blob).thenComparingInt(ChunkId::ordinal);

    public ChunkId {
        if (ordinal < 0) {
            throw new IllegalArgumentException("Chunk ordinal must not be negative: " + ordinal);
        }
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
