package flare.data.store;

import static flare.data.store.StoreFixture.await;

import flare.data.DataNode.CopyReceipt;
import flare.data.disk.LocalDisk;
import flare.data.store.FileChunkStore.Packing;
import flare.data.store.FileChunkStore.Platform;
import flare.data.store.StoreIdentity.Expected;
import flare.model.BlobId;
import flare.model.ChunkId;
import java.lang.management.ManagementFactory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Clock;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.apache.pekko.stream.javadsl.Sink;
import org.apache.pekko.stream.javadsl.Source;
import org.apache.pekko.util.ByteString;

/**
 * Compares small chunks in files and in packs on one disk, without a server. Usage:
 * {@code SmallChunkBench DIRECTORY [CHUNKS [KIB …]]}. Prints the median chunks per second and CPU milliseconds per
 * chunk after a warm-up.
 */
final class SmallChunkBench {

    private static final int ROUNDS = 7;
    private static final int WARM_UP = 2;
    private static final List<Integer> KIBIBYTES = List.of(16, 64, 256);
    private static final int[] CONNECTIONS = {1, 32};

    private final StoreFixture fixture = new StoreFixture();
    private final int chunks;
    private final Map<String, List<double[]>> results = new TreeMap<>();
    private long counter;

    private SmallChunkBench(int chunks) {
        this.chunks = chunks;
    }

    @SuppressWarnings("SystemOut")
    public static void main(String[] args) throws Exception {
        Path directory = Files.createTempDirectory(Path.of(args[0]), "small-chunk-bench");
        SmallChunkBench bench = new SmallChunkBench(args.length > 1 ? Integer.parseInt(args[1]) : 2_000);
        List<Integer> lengths = args.length > 2
                ? Arrays.stream(args).skip(2).map(Integer::valueOf).toList()
                : KIBIBYTES;
        try (FileChunkStore files = open(directory.resolve("files"));
                FileChunkStore packs = open(directory.resolve("packs"))) {
            packs.openPacks();
            for (int round = 0; round < ROUNDS; round++) {
                for (int length : lengths) {
                    for (int connections : CONNECTIONS) {
                        bench.run(round, "files", files, length << 10, connections);
                        bench.run(round, "packs", packs, length << 10, connections);
                    }
                }
            }
        } finally {
            bench.fixture.close();
        }
        System.out.printf("%-40s %10s %10s%n", "", "a second", "CPU ms");
        bench.results.forEach(
                (name, all) -> System.out.printf("%-40s %10.0f %10.3f%n", name, median(all, 0), median(all, 1)));
    }

    private static FileChunkStore open(Path directory) {
        FileChunkStore store = FileChunkStore.open(
                new Platform(new LocalDisk(), Clock.systemUTC(), Packing.ON_DISK),
                directory,
                Expected.ANYTHING,
                StoreFixture.settings("flare.data { io-threads = 16, trash-ttl = 1s }"));
        store.adoptCluster(StoreFixture.CLUSTER);
        return store;
    }

    private interface Call {
        CompletionStage<?> on(ChunkId chunk);
    }

    private void run(int round, String kind, FileChunkStore store, int length, int connections) {
        int count = Math.max(connections, chunks * (16 << 10) / length / (connections == 1 ? 8 : 1));
        List<ChunkId> ids = IntStream.range(0, count)
                .mapToObj(i -> new ChunkId(new BlobId(1, ++counter), 0))
                .toList();
        ByteString bytes = ByteString.fromArrayUnsafe(StoreFixture.bytes(new Random(round), length));
        String what = String.format("%3d KiB, %2d at once, %s", length >> 10, connections, kind);
        measure(round, "write " + what, ids, connections, chunk -> write(store, chunk, bytes));
        measure(
                round,
                "read  " + what,
                ids,
                connections,
                chunk -> store.read(chunk, 0, Integer.MAX_VALUE)
                        .thenCompose(content -> content.bytes().runWith(Sink.ignore(), fixture.system)));
        ids.forEach(chunk -> await(store.delete(chunk, 1)));
    }

    private CompletionStage<CopyReceipt> write(FileChunkStore store, ChunkId chunk, ByteString bytes) {
        return Source.single(bytes).runWith(store.write(chunk, WriteSpec.upload(bytes.size())), fixture.system);
    }

    private void measure(int round, String name, List<ChunkId> ids, int connections, Call call) {
        AtomicInteger next = new AtomicInteger();
        long cpu = cpuNanos();
        long start = System.nanoTime();
        List<Thread> threads = new ArrayList<>();
        for (int i = 0; i < connections; i++) {
            Thread thread = new Thread(() -> {
                for (int at = next.getAndIncrement(); at < ids.size(); at = next.getAndIncrement()) {
                    await(call.on(ids.get(at)));
                }
            });
            thread.start();
            threads.add(thread);
        }
        for (Thread thread : threads) {
            try {
                thread.join();
            } catch (InterruptedException e) {
                throw new IllegalStateException(e);
            }
        }
        if (round >= WARM_UP) {
            results.computeIfAbsent(name, key -> new ArrayList<>()).add(new double[] {
                ids.size() * 1e9 / (System.nanoTime() - start), (cpuNanos() - cpu) / 1e6 / ids.size()
            });
        }
    }

    private static long cpuNanos() {
        return ((com.sun.management.OperatingSystemMXBean) ManagementFactory.getOperatingSystemMXBean())
                .getProcessCpuTime();
    }

    private static double median(List<double[]> all, int column) {
        double[] sorted = all.stream().mapToDouble(row -> row[column]).sorted().toArray();
        return sorted[sorted.length / 2];
    }
}
