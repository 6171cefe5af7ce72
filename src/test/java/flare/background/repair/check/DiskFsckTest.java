package flare.background.repair.check;

import static org.assertj.core.api.Assertions.assertThat;

import flare.admin.DiskCheckLines;
import flare.background.repair.MemoryNode;
import flare.background.repair.World;
import flare.metadata.Command;
import flare.metadata.ForwardingMetadata;
import flare.metadata.Metadata;
import flare.metadata.Query;
import flare.metadata.Referent;
import flare.model.BlobId;
import flare.model.BucketId;
import flare.model.BucketName;
import flare.model.ChunkId;
import flare.model.Fault;
import flare.model.FlareException;
import flare.model.NodeId;
import flare.model.NodeState;
import flare.model.ObjectKey;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.OptionalLong;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.junit.jupiter.api.Test;

class DiskFsckTest {

    private static final int BATCH = 3;

    private final World world = new World(3, 2);

    private static DiskReport run(DiskFsck check) {
        while (check.step()) {
            assertThat(check.report().chunks()).isLessThan(10_000);
        }
        return check.report();
    }

    private DiskReport compare() {
        return run(world.diskCheck(BATCH));
    }

    @Test
    void findsNothingIfTheDisksMatchTheRecords() {
        world.put("a", 7, 2, 1, 2);
        world.put("b", 5, 2, 3, 1);
        world.write(world.metadata.session().newBlob(), 2, 3);
        DiskReport report = compare();
        assertThat(report)
                .usingRecursiveComparison()
                .isEqualTo(new DiskReport(
                        true, null, 12, 12, 24, 26, 2, 0, 0, 0, 0, 0, 0, 0, List.of(), List.of(), List.of()));
    }

    @Test
    void findsNothingInAnEmptyCluster() {
        assertThat(compare().chunks()).isZero();
    }

    @Test
    void reportsMissingCopiesAndLostChunks() {
        BlobId blob = world.put("a", 7, 2, 1, 2);
        world.node(1).copies.remove(new ChunkId(blob, 2));
        world.node(1).copies.remove(new ChunkId(blob, 6));
        world.node(2).copies.remove(new ChunkId(blob, 6));
        DiskReport report = compare();
        assertThat(report.missing()).isEqualTo(3);
        assertThat(report.lost()).isEqualTo(1);
        assertThat(report.first())
                .containsExactly(
                        "chunk " + new ChunkId(blob, 2) + ": the copy on node 1 is missing",
                        "chunk " + new ChunkId(blob, 6) + ": lost, missing on all of its nodes [1, 2]");
    }

    @Test
    void reportsAPlaceholderAsLostUnlessItsObjectIsDeleted() {
        ChunkId placeholder = new ChunkId(world.put("a", 1, 2, 1, 2), 0);
        world.put("deleted", 1, 2, 1, 2);
        world.delete("deleted");
        world.metadata.renew();
        Referent object = new Referent.InHistory(
                new BucketName("bucket"), ObjectKey.of("a"), new Referent.Content(new BucketId(1), 1));
        world.referents = (chunks, limit) ->
                CompletableFuture.completedStage(chunks.equals(Set.of(placeholder)) ? List.of(object) : List.of());
        Metadata withoutLocations = new ForwardingMetadata(() -> world.metadata) {
            @Override
            @SuppressWarnings("unchecked")
            public <R> CompletionStage<R> read(Query<R> query) {
                return query instanceof Query.ScanChunks scan
                        ? super.read(scan).thenApply(chunks -> (R) chunks.stream()
                                .map(chunk -> chunk.withNodes(List.of()))
                                .toList())
                        : super.read(query);
            }
        };

        DiskReport report = run(world.diskCheck(withoutLocations, BATCH));

        assertThat(report.lost()).isOne();
        assertThat(report.damaged()).containsExactly(DiskReport.Damaged.of(object));
    }

    @Test
    void rebuildsMissingCopiesIfAnotherCopyIsGood() {
        BlobId blob = world.put("a", 7, 2, 1, 2);
        ChunkId lost = new ChunkId(blob, 6);
        world.node(1).copies.remove(new ChunkId(blob, 2));
        world.node(1).copies.remove(lost);
        world.node(2).copies.remove(lost);
        DiskReport report = run(world.repairingCheck(BATCH));
        assertThat(report.missing()).isEqualTo(3);
        assertThat(report.repaired()).isEqualTo(1);

        World.untilIdle(world.heal(world.metadata, world.placement()));
        DiskReport healed = compare();
        assertThat(healed.missing()).as("the copies of the lost chunk").isEqualTo(2);
        assertThat(healed.copies()).isEqualTo(14);
    }

    @Test
    void countsACopyFromTheTrashAsFound() {
        ChunkId chunk = new ChunkId(world.put("a", 2, 2, 1, 2), 1);
        world.node(1).discarded.put(chunk, world.node(1).copies.remove(chunk));
        world.node(2).copies.remove(chunk);
        DiskReport report = run(world.repairingCheck(BATCH));
        assertThat(List.of(report.copies(), report.onDisks(), report.missing())).containsExactly(4L, 3L, 1L);
    }

    @Test
    void aRepairReportsAChunkAsLostIfItsOtherCopyIsCorrupt() {
        BlobId blob = world.put("a", 2, 2, 1, 2);
        ChunkId chunk = new ChunkId(blob, 1);
        world.node(1).copies.remove(chunk);
        world.node(2).copies.put(chunk, new MemoryNode.Copy(0, World.CHUNK_BYTES, 0));
        assertThat(compare().lost()).as("ids are compared, not contents").isZero();
        DiskReport report = run(world.repairingCheck(BATCH));
        assertThat(report.missing()).isEqualTo(1);
        assertThat(report.repaired()).isZero();
        assertThat(report.lost()).isEqualTo(1);
        assertThat(report.first()).anyMatch(line -> line.contains(chunk + ": lost, no copy is good"));
    }

    @Test
    void reportsAnUnrecordedCopyOfALostChunk() {
        BlobId blob = world.put("a", 1, 2, 1, 2);
        world.metadata.renew();
        ChunkId chunk = new ChunkId(blob, 0);
        world.node(3).copies.put(chunk, world.node(1).copies.remove(chunk));
        world.node(2).copies.remove(chunk);
        DiskReport report = compare();
        assertThat(report.lost()).isEqualTo(1);
        assertThat(report.unlocated()).isEqualTo(1);
        assertThat(report.first()).anyMatch(line -> line.contains("but nodes [3] have an unrecorded copy"));
    }

    @Test
    void reportsLostChunksEvenIfTheirObjectsCannotBeLookedUp() {
        BlobId blob = world.put("a", 1, 1, 1);
        world.node(1).copies.remove(new ChunkId(blob, 0));
        world.referents = (chunks, limit) ->
                CompletableFuture.failedStage(new FlareException(Fault.SLOW_DOWN, "a check is already running"));
        DiskReport report = compare();
        assertThat(report.lost()).isEqualTo(1);
        assertThat(report.notAsked())
                .containsExactly("cannot determine which objects use the lost chunks: a check is already running");
    }

    @Test
    void looksUpFewerChunksAtATimeIfTooManyObjectsUseThem() {
        BlobId blob = world.put("a", 5, 1, 1);
        world.node(1).copies.clear();
        world.referents = (chunks, limit) -> CompletableFuture.completedStage(
                chunks.size() > 2
                        ? Collections.nCopies(limit, userOf(new ChunkId(blob, 0)))
                        : chunks.stream().map(DiskFsckTest::userOf).toList());
        DiskCheckLines lines = new DiskCheckLines(world.diskCheck(BATCH));
        List<DiskReport> all = new ArrayList<>();

        lines.forEachRemaining(all::add);

        assertThat(all.stream().flatMap(line -> line.damaged().stream()).map(DiskReport.Damaged::key))
                .containsExactlyInAnyOrder("0", "1", "2", "3", "4");
        assertThat(all.getLast().coversAll()).isTrue();
        assertThat(all.removeLast())
                .matches(last -> last.finished() && !last.first().isEmpty());
        assertThat(all)
                .isNotEmpty()
                .noneMatch(line -> line.finished() || !line.first().isEmpty());
    }

    @Test
    void saysSoIfItCannotListAllObjectsOrFindings() {
        BlobId blob = world.put("a", 1003, 2, 1, 2);
        world.node(1).copies.clear();
        world.node(2).copies.remove(new ChunkId(blob, 0));
        world.referents = (chunks, limit) ->
                CompletableFuture.completedStage(Collections.nCopies(limit, userOf(new ChunkId(blob, 0))));

        DiskReport report = run(world.diskCheck(500));

        assertThat(report.first()).hasSize(1001).endsWith("... and 3 more chunk findings");
        assertThat(report.notAsked()).singleElement().asString().contains("of the objects that share chunk");
    }

    private static Referent userOf(ChunkId chunk) {
        return new Referent.InHistory(
                new BucketName("bucket"),
                ObjectKey.of(Integer.toString(chunk.ordinal())),
                new Referent.Content(new BucketId(1), 1));
    }

    @Test
    void reportsOrphanAndForeignCopies() {
        world.put("a", 4, 2, 1, 2);
        BlobId cutOff = world.metadata.session().newBlob();
        world.write(cutOff, 5, 2);
        world.metadata.session().settle(cutOff);
        world.metadata.renew();
        ChunkId foreign = new ChunkId(new BlobId(99_999, 1), 0);
        world.node(3).copies.put(foreign, new MemoryNode.Copy(0, World.CHUNK_BYTES, 1));
        DiskReport report = compare();
        assertThat(report.orphans()).isEqualTo(5);
        assertThat(report.foreign()).isEqualTo(1);
        assertThat(report.missing()).isZero();
        assertThat(report.first())
                .hasSize(6)
                .contains("chunk " + new ChunkId(cutOff, 4) + ": orphan copy on node 2 (nothing refers to the chunk)")
                .anyMatch(line -> line.startsWith("chunk " + foreign + ": node 3") && line.contains("unknown session"));
    }

    @Test
    void isCompleteWithoutALostNodeThatHasNoCopies() {
        world.put("a", 1, 1, 1);
        for (int node = 1; node <= 2; node++) {
            world.node(node).up = false;
            world.blockingMetadata.submit(new Command.SetNodeState(new NodeId(node), NodeState.LOST));
        }
        assertThat(compare().notAsked()).singleElement().asString().startsWith("node 1 ");
    }

    @Test
    void reportsAChunkAsLostIfItsLastCopiesAreOnLostNodes() {
        ChunkId onLostNode = new ChunkId(world.put("a", 1, 1, 1), 0);
        ChunkId alsoMissing = new ChunkId(world.put("b", 2, 2, 1, 2), 0);
        world.node(2).copies.remove(alsoMissing);
        world.blockingMetadata.submit(new Command.SetNodeState(new NodeId(1), NodeState.LOST));
        assertThat(compare().lost()).as("while the node responds").isZero();
        world.node(1).up = false;

        DiskReport report = compare();

        assertThat(report.lost()).isEqualTo(2);
        assertThat(report.doubtful()).isZero();
        assertThat(report.first())
                .containsExactly(
                        "chunk " + onLostNode + ": lost, all of its nodes [1] are lost or lack their copy",
                        "chunk " + alsoMissing + ": lost, all of its nodes [1, 2] are lost or lack their copy");
    }

    @Test
    void reportsNodesThatItCouldNotCheck() {
        world.put("a", 4, 2, 1, 2);
        world.put("b", 2, 1, 2);
        world.node(2).up = false;
        DiskReport report = compare();
        assertThat(report.notAsked()).singleElement().asString().startsWith("node 2 with 6 recorded copies: ");
        assertThat(report.missing()).isZero();
        assertThat(report.lost()).isZero();
        assertThat(report.doubtful()).isEqualTo(2);

        world.node(2).up = true;
        world.blockingMetadata.submit(new Command.MarkLost(new NodeId(2), OptionalLong.empty()));
        assertThat(compare().onDisks())
                .as("a LOST node is still checked if it is reachable")
                .isEqualTo(10);
    }

    /** Copies are created, moved and deleted between the calls that the check makes. */
    @Test
    void reportsNoFalsePositivesDuringConcurrentChanges() {
        for (long seed = 1; seed <= 60; seed++) {
            Changes changes = new Changes(seed);
            World changing = new World(4, 2, changes);
            changes.begin(changing);
            for (int i = 0; i < 20; i++) {
                changes.change();
            }
            DiskReport report = run(changing.diskCheck(BATCH));
            assertThat(report.first()).as("seed %d", seed).isEmpty();
            assertThat(report.notAsked()).as("seed %d", seed).isEmpty();
            assertThat(report.onDisks()).as("seed %d", seed).isGreaterThanOrEqualTo(report.copies());
            assertThat(changes.made).isGreaterThan(20);
        }
    }

    private static final class Changes implements MemoryNode.Hooks {

        private final SplittableRandom random;
        private final List<String> keys = new ArrayList<>();
        private World world = new World(1, 1);
        private boolean changing = true;
        private int made;

        private Changes(long seed) {
            this.random = new SplittableRandom(seed);
        }

        private void begin(World changed) {
            world = changed;
            changing = false;
        }

        @Override
        public void before(String call) {
            if (!changing && random.nextInt(2) == 0) {
                change();
            }
        }

        private void change() {
            changing = true;
            made++;
            switch (random.nextInt(5)) {
                case 0 -> delete();
                case 1 -> World.untilIdle(world.heal(world.metadata, world.placement()));
                case 2 -> {
                    world.metadata.renew();
                    World.untilIdle(world.reclaim(world.metadata));
                }
                default -> put();
            }
            changing = false;
        }

        private void put() {
            String key = "k" + made;
            int node = 1 + random.nextInt(4);
            if (random.nextBoolean()) {
                world.put(key, 1 + random.nextInt(4), 2, node, node % 4 + 1);
            } else {
                world.put(key, 1 + random.nextInt(4), 2, node);
            }
            keys.add(key);
        }

        private void delete() {
            if (!keys.isEmpty()) {
                world.delete(keys.remove(random.nextInt(keys.size())));
            }
        }
    }
}
