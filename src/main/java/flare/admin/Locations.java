package flare.admin;

import flare.admin.json.LocatedObject;
import flare.admin.json.NodeHealth;
import flare.model.BucketName;
import flare.model.NodeId;
import flare.model.NodeState;
import flare.model.layout.ChunkRecord;
import flare.object.service.ObjectLocator;
import flare.object.service.ObjectLocator.Check;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/** Reports where the bytes of an object are stored. */
public final class Locations {

    private final Function<ObjectLocator.Request, CompletionStage<ObjectLocator.Page>> locator;
    private final Supplier<List<NodeHealth>> health;

    public Locations(
            Function<ObjectLocator.Request, CompletionStage<ObjectLocator.Page>> locator,
            Supplier<List<NodeHealth>> health) {
        this.locator = locator;
        this.health = health;
    }

    /** Returns one page of an object's chunks, with the locations of their copies. */
    public CompletionStage<LocatedObject> locate(ObjectLocator.Request question) {
        Map<NodeId, String> unreadable = health.get().stream()
                .filter(node -> !node.readable())
                .collect(Collectors.toMap(NodeHealth::node, NodeHealth::reason));
        return locator.apply(question).thenApply(page -> of(question.bucket(), page, unreadable));
    }

    /** Converts a page to its JSON record. {@code unreadable} maps each unreadable node to the reason. */
    public static LocatedObject of(BucketName bucket, ObjectLocator.Page page, Map<NodeId, String> unreadable) {
        return new LocatedObject(
                bucket.value(),
                page.info().key().text(),
                page.info().versionId().toString(),
                page.info().version(),
                page.info().etag(),
                page.info().size(),
                page.info().lastModified().toString(),
                page.pieces().stream().map(piece -> piece(piece, unreadable)).toList(),
                page.next().isPresent() ? page.next().getAsLong() : null);
    }

    private static LocatedObject.Piece piece(ObjectLocator.Piece piece, Map<NodeId, String> unreadable) {
        ChunkRecord chunk = piece.chunk().orElse(null);
        return new LocatedObject.Piece(
                piece.offset(),
                piece.length(),
                chunk == null ? null : chunk.id().toString(),
                chunk == null ? null : chunk.length(),
                chunk == null ? null : crc32c(chunk),
                copies(piece.copies(), unreadable),
                piece.stripe().map(stripe -> stripe(stripe, unreadable)).orElse(null));
    }

    private static LocatedObject.Stripe stripe(ObjectLocator.LocatedStripe located, Map<NodeId, String> unreadable) {
        List<String> missing = ids(located.missingShards());
        List<String> unavailable = ids(located.unavailableShards(unreadable.keySet()));
        int spare = located.spareShards() - unavailable.size();
        String state;
        if (located.spareShards() < 0) {
            state = "damaged";
        } else if (spare < 0) {
            state = "unavailable";
        } else {
            state = missing.isEmpty() && unavailable.isEmpty() ? "healthy" : "degraded";
        }
        return new LocatedObject.Stripe(
                located.stripe().id().toString(),
                located.stripe().coding().toString(),
                state,
                spare,
                missing,
                unavailable,
                located.stripe().shards().stream()
                        .filter(ChunkRecord::isParity)
                        .map(shard -> new LocatedObject.Parity(
                                shard.id().toString(),
                                shard.length(),
                                crc32c(shard),
                                copies(located.copiesOf(shard), unreadable)))
                        .toList());
    }

    private static List<String> ids(List<ChunkRecord> shards) {
        return shards.stream().map(shard -> shard.id().toString()).toList();
    }

    private static String crc32c(ChunkRecord chunk) {
        return String.format("%08x", chunk.crc32c());
    }

    private static List<LocatedObject.Copy> copies(List<ObjectLocator.Copy> copies, Map<NodeId, String> unreadable) {
        return copies.stream().map(copy -> copy(copy, unreadable)).toList();
    }

    private static LocatedObject.Copy copy(ObjectLocator.Copy copy, Map<NodeId, String> unreadable) {
        Check check = copy.check().orElse(null);
        boolean isLost = copy.node().state() == NodeState.LOST;
        String note = check != null
                ? check.note()
                : isLost ? "" : unreadable.getOrDefault(copy.node().id(), "");
        return new LocatedObject.Copy(
                copy.node().id().value(),
                copy.node().url().toString(),
                copy.node().zone(),
                lower(copy.node().state()),
                lower(copy.status()),
                check == null ? null : lower(check.verdict()),
                note.isEmpty() ? null : note);
    }

    private static String lower(Enum<?> value) {
        return value.name().toLowerCase(Locale.ROOT);
    }
}
