package flare.background.repair;

import static org.assertj.core.api.Assertions.assertThat;

import flare.background.repair.check.DiskFsck;
import flare.background.repair.check.OrphanSweep;
import flare.config.Settings;
import flare.data.DataNode;
import flare.data.store.EmptyChunks;
import flare.data.store.FileChunkStore;
import flare.data.store.LocalDataNode;
import flare.metadata.fsck.Fsck;
import flare.metadata.rows.StoreMemory;
import flare.metadata.state.RocksState;
import flare.model.ChunkId;
import flare.model.NodeId;
import flare.testing.Results;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Clock;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.stream.DoubleStream;
import org.apache.pekko.actor.testkit.typed.javadsl.ActorTestKit;
import org.apache.pekko.stream.Materializer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Records how the scans of a disk grow with its chunk files, with a real chunk store and RocksDB. */
@Tag("full")
@Timeout(value = 30, unit = TimeUnit.MINUTES)
class ScanTimesTest {

    private static final int SMALL = 200_000;
    private static final int CHUNKS_PER_OBJECT = 10;
    private static final int ROUNDS = 5;

    private final Settings settings = Settings.load("");
    private final ActorTestKit actors = ActorTestKit.create();

    @TempDir
    Path root;

    @AfterEach
    void stop() {
        actors.shutdownTestKit();
    }

    @Test
    void recordsTheGrowthForTenTimesAsManyFiles() throws IOException {
        try (Filled small = new Filled(SMALL);
                Filled large = new Filled(10 * SMALL)) {
            Map<String, Consumer<Filled>> scans = Map.of(
                    "listing",
                    Filled::list,
                    "orphan sweep",
                    Filled::sweep,
                    "fsck --disks",
                    Filled::compare,
                    "fsck",
                    Filled::fsck);
            scans.forEach((name, scan) -> {
                scan.accept(small);
                double[] ratios = DoubleStream.generate(() -> nanos(scan, large) / nanos(scan, small))
                        .limit(ROUNDS)
                        .sorted()
                        .toArray();
                Results.of("growth of " + name)
                        .with("median", ratios[ROUNDS / 2])
                        .with("lowest", ratios[0])
                        .with("highest", ratios[ROUNDS - 1])
                        .record();
            });
        }
    }

    private static double nanos(Consumer<Filled> scan, Filled store) {
        long began = System.nanoTime();
        scan.accept(store);
        return (double) (System.nanoTime() - began);
    }

    private final class Filled implements AutoCloseable {
        private final int files;
        private final RocksState state;
        private final FileChunkStore store;
        private final DataNode node;
        private final World world;

        Filled(int files) throws IOException {
            this.files = files;
            Path disk = root.resolve("disk-" + files);
            state = RocksState.open(root.resolve("state-" + files), new StoreMemory(64 << 20, 64 << 20));
            store = FileChunkStore.open(disk, Optional.empty(), Optional.empty(), settings.data(), Clock.systemUTC());
            node = new LocalDataNode(
                    store,
                    request -> {
                        throw new AssertionError("nothing is copied");
                    },
                    Materializer.matFromSystem(actors.system()));
            world = new World(1, 1, MemoryNode.NO_HOOKS, state, settings.repair());
            world.realNodes.put(new NodeId(1), node);
            for (int object = 0; object < files / CHUNKS_PER_OBJECT; object++) {
                world.put("key-" + object, CHUNKS_PER_OBJECT, 1, 1);
                for (ChunkId chunk : world.node(1).copies.keySet()) {
                    EmptyChunks.create(disk, chunk);
                }
                world.node(1).copies.clear();
            }
            // Both sizes must read table files.
            state.checkpoint(root.resolve("flushed-" + files));
        }

        void list() {
            Optional<ChunkId> after = Optional.empty();
            for (int listed = 0; listed < files; ) {
                List<ChunkId> page = node.inventory(after, settings.repair().batch())
                        .toCompletableFuture()
                        .join();
                assertThat(page).isNotEmpty();
                listed += page.size();
                after = Optional.of(page.getLast());
            }
        }

        void sweep() {
            OrphanSweep sweep = world.sweep(world.metadata);
            // The sweep also pauses after a timeout, which the first page of a large inventory can cause.
            do {
                World.untilIdle(sweep);
            } while (sweep.stats().left() > 0);
            assertThat(sweep.stats().note().replace(",", "")).contains("0 orphans among " + files);
        }

        void compare() {
            DiskFsck check = world.diskCheck(settings.repair().batch());
            while (check.step()) {
                // The condition does the work.
            }
            assertThat(check.report().onDisks()).isEqualTo(files);
        }

        void fsck() {
            assertThat(Fsck.run(state, Fsck.BLOBS_PER_PASS).problems()).isZero();
        }

        @Override
        public void close() {
            store.close();
            state.close();
        }
    }
}
