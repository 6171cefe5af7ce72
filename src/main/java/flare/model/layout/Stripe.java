package flare.model.layout;

import flare.model.ChunkId;
import flare.model.NodeId;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * All shards of one stripe in the order of their ordinals: the data shards, then the parity shards. Any
 * {@link #dataShards} of them are enough to reconstruct the others. A shard's position is its index in this list.
 *
 * <p>All shards have the same length, except that the last data shard may be shorter. It counts as padded with zeros.
 */
public record Stripe(List<ChunkRecord> shards) {

    public Stripe {
        shards = List.copyOf(shards);
        if (shards.isEmpty() || shards.get(0).shard().isEmpty()) {
            throw new IllegalArgumentException("A stripe must consist of shards, but has " + shards);
        }
        ChunkRecord first = shards.get(0);
        Coding coding = first.shard().orElseThrow().coding();
        int data = shards.size() - coding.parity();
        if (data < 1 || data > coding.data() || first.id().ordinal() % coding.width() != 0) {
            throw new IllegalArgumentException(
                    "The " + shards.size() + " chunks from " + first.id() + " are not a whole " + coding + " stripe");
        }
        for (int position = 0; position < shards.size(); position++) {
            requireShard(shards.get(position), first, position, data);
        }
    }

    private static void requireShard(ChunkRecord chunk, ChunkRecord first, int position, int data) {
        ChunkId id = new ChunkId(first.id().blob(), first.id().ordinal() + position);
        Shard role = new Shard(first.shard().orElseThrow().coding(), Math.max(0, position - data + 1));
        boolean validLength =
                position == data - 1 ? chunk.length() <= first.length() : chunk.length() == first.length();
        if (!chunk.id().equals(id) || chunk.shard().filter(role::equals).isEmpty() || !validLength) {
            throw new IllegalArgumentException(
                    "Chunk " + chunk + " cannot be at position " + position + " of the stripe at " + first.id());
        }
    }

    /** Groups the shards among the chunks into stripes, and skips replicated chunks. No stripe may be incomplete. */
    public static List<Stripe> allOf(List<ChunkRecord> chunks) {
        List<Stripe> stripes = new ArrayList<>();
        int start = 0;
        for (int index = 0; index < chunks.size(); index++) {
            Shard shard = chunks.get(index).shard().orElse(null);
            if (shard == null && start < index) {
                break;
            } else if (shard == null) {
                start = index + 1;
            } else if (shard.parity() == shard.coding().parity()) {
                stripes.add(new Stripe(chunks.subList(start, index + 1)));
                start = index + 1;
            }
        }
        if (start < chunks.size()) {
            throw new IllegalArgumentException(
                    "The stripe at " + chunks.get(start).id() + " is incomplete");
        }
        return stripes;
    }

    /** Returns the id of the first shard, which identifies the stripe. */
    public ChunkId id() {
        return shards.get(0).id();
    }

    public Coding coding() {
        return shards.get(0).shard().orElseThrow().coding();
    }

    /** Returns the number of data shards, which is below that of the scheme only in a blob's last stripe. */
    public int dataShards() {
        return shards.size() - coding().parity();
    }

    public int positionOf(ChunkId shard) {
        int position = shard.ordinal() - id().ordinal();
        if (!shard.blob().equals(id().blob()) || position < 0 || position >= shards.size()) {
            throw new IllegalArgumentException("Chunk " + shard + " is not in the stripe at " + id());
        }
        return position;
    }

    /** Returns the nodes that hold any shard of this stripe. */
    public Set<NodeId> nodes() {
        return shards.stream().flatMap(shard -> shard.nodes().stream()).collect(Collectors.toUnmodifiableSet());
    }
}
