package flare.background.repair;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import flare.background.repair.check.RemovalReport;
import flare.background.worker.BlockingMetadata;
import flare.metadata.Command;
import flare.metadata.ForwardingMetadata;
import flare.metadata.HistoryQuery;
import flare.metadata.Query;
import flare.metadata.Referent;
import flare.metadata.WorkerCursor;
import flare.model.BlobId;
import flare.model.BucketName;
import flare.model.ChunkId;
import flare.model.NodeId;
import flare.model.ObjectInfo;
import flare.model.ObjectKey;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Tests {@link UnreadableRemoval} and {@link ListingGuard} on an object whose two chunks are on nodes 1 and 2. */
class UnreadableObjectsTest {

    private static final ObjectKey KEY = ObjectKey.of("key");

    private final World world = new World(6, 1);
    private BlockingMetadata metadata;
    private ReadabilityCheck readability;
    private ObjectInfo object;
    private Runnable afterSearch = () -> {};

    @BeforeEach
    void putObject() {
        BlobId blob = world.metadata.session().newBlob();
        world.commit(
                "key",
                blob,
                1,
                List.of(world.write(blob, 1, 1).get(0), world.write(blob, 2, 2).get(1)));
        world.node(2).copies.remove(new ChunkId(blob, 0));
        object = current();
        var content = new Referent.Content(World.BUCKET, object.version());
        world.referents = (chunks, limit) -> {
            afterSearch.run();
            return CompletableFuture.completedStage(
                    List.of(new Referent.Version(new BucketName("object"), KEY, object.versionId(), true, content)));
        };
        // The model has no history queries.
        var withData = new ForwardingMetadata(() -> world.metadata) {
            @Override
            @SuppressWarnings("unchecked")
            public <R> CompletionStage<R> read(Query<R> query) {
                return query instanceof HistoryQuery.FindVersionData
                        ? CompletableFuture.completedStage(
                                (R) List.of(new HistoryQuery.BlobRange(blob, 0, object.size())))
                        : super.read(query);
            }

            @Override
            public <R> CompletionStage<R> readStaleBlocking(Query<R> query) {
                return read(query);
            }
        };
        metadata = new BlockingMetadata(withData, Duration.ofSeconds(30));
        readability = new ReadabilityCheck(metadata, world.verifier()::verify);
    }

    @Test
    void removalRefusesWhileANodeIsAbsentOrHasOnlyTimedOut() {
        world.node(1).copies.clear();
        // The metadata records no copy on this node, but its trash may hold one.
        world.node(3).up = false;
        assertThat(remove().getLast().error()).contains("data nodes [3]");
        world.node(3).up = true;

        world.node(1).up = false;
        metadata.submit(new Command.MarkLost(new NodeId(1), OptionalLong.of(world.metadata.term())));
        assertThat(remove().getLast().error()).contains("data nodes [1]");
        assertThat(current()).isEqualTo(object);

        metadata.submit(new Command.MarkLost(new NodeId(1), OptionalLong.empty()));
        assertThat(outcomes()).containsExactly(RemovalReport.REMOVED);
    }

    @Test
    void removalKeepsAnObjectThatHasBecomeReadable() {
        var copies = Map.copyOf(world.node(1).copies);
        world.node(1).copies.clear();
        afterSearch = () -> world.node(1).copies.putAll(copies);

        assertThat(outcomes()).isEmpty();
        assertThat(current()).isEqualTo(object);
    }

    @Test
    void removalStopsIfANodeFailsAfterTheSearch() {
        world.node(1).copies.clear();
        afterSearch = () -> world.node(1).up = false;

        assertThat(remove().getLast().error()).contains("data nodes [1]");
        assertThat(current()).isEqualTo(object);
    }

    @Test
    void removalKeepsAnObjectThatWasOverwritten() {
        world.node(1).copies.clear();
        afterSearch = () -> world.put("key", 1, 1, 3);

        assertThat(outcomes()).isEmpty();
        assertThat(current().version()).isGreaterThan(object.version());
    }

    @Test
    void listingOfARestoredStoreFailsIfALaterChunkIsOnAnAbsentNode() {
        metadata.submit(new Command.ControlWorker(WorkerCursor.RECLAIM, Command.WorkerAction.PAUSE));
        ListingGuard guard = guard();
        list(guard);

        world.node(2).up = false;
        assertThatThrownBy(() -> list(guard)).hasMessageContaining("the data of 'key' is missing");
    }

    @Test
    void listingOfANormalStoreIgnoresOutagesAndReadsTheMetadataOnlyOnce() {
        world.node(1).up = false;
        ListingGuard guard = guard();
        long calls = world.metadata.calls();

        list(guard);
        list(guard);

        assertThat(world.metadata.calls()).isEqualTo(calls + 1);
    }

    private ListingGuard guard() {
        return new ListingGuard(metadata, readability, node -> !world.node(node.value()).up);
    }

    private void list(ListingGuard guard) {
        guard.check(List.of(object)).toCompletableFuture().join();
    }

    private List<RemovalReport> remove() {
        List<RemovalReport> lines = new ArrayList<>();
        new UnreadableRemoval(metadata, world.repairingCheck(10), readability, true).forEachRemaining(lines::add);
        return lines;
    }

    private List<String> outcomes() {
        List<RemovalReport> lines = remove();
        assertThat(lines.getLast().error()).isNull();
        return lines.stream()
                .flatMap(line -> line.objects().stream())
                .map(RemovalReport.Item::outcome)
                .toList();
    }

    private ObjectInfo current() {
        return world.blockingMetadata.read(new Query.StatObject(World.BUCKET, KEY, Optional.empty()));
    }
}
