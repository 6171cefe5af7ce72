package flare.metadata.state;

import flare.metadata.ClusterSettings;
import flare.metadata.Command;
import flare.metadata.Commands;
import flare.metadata.FeatureLevel;
import flare.metadata.Query;
import flare.metadata.codec.Envelope;
import flare.metadata.codec.LogTime;
import flare.metadata.codec.Outcome;
import flare.metadata.rows.StoreMemory;
import flare.metadata.state.ReplicatedState.Position;
import flare.model.BlobId;
import flare.model.BucketId;
import flare.model.ChunkId;
import flare.model.NodeId;
import flare.model.ObjectAttributes;
import flare.model.ObjectKey;
import flare.model.WriteCondition;
import flare.model.layout.ChunkRecord;
import flare.testing.Seed;
import flare.util.io.DurableFiles;
import flare.util.rocksdb.RocksLibrary;
import java.io.File;
import java.io.IOException;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.UUID;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Fills and measures a state for {@link MetadataScaleTest}, in a JVM of its own. The arguments are {@code fill} or
 * {@code measure}, a directory, and a number of objects. Each object follows from its number, so the count in the state
 * is all that a resumed fill needs.
 */
@SuppressWarnings("SystemOut") // benchmark output
public final class MetadataScale {

    static final String RESULT = "result: ";

    /** The defaults of a server. */
    private static final StoreMemory MEMORY = new StoreMemory(64 << 20, 64 << 20);

    /** A larger cache shortens the fill, and does not change the tables that it writes. */
    private static final StoreMemory FILL_MEMORY = new StoreMemory(MEMORY.writeBufferBytes(), 1 << 30);

    private static final BucketId BUCKET = new BucketId(1);
    private static final List<NodeId> NODES =
            IntStream.rangeClosed(1, 3).mapToObj(NodeId::new).toList();
    private static final HexFormat HEX = HexFormat.of();
    private static final byte[] NONE = {};
    private static final int READ_ROUNDS = 5;
    private static final int WRITE_ROUNDS = 2;
    private static final int ENTRY_COMMANDS = 64;
    private static final int OBJECT_BYTES = 16 * 1024;
    private static final long REPORT_OBJECTS = 1 << 20;

    private final RocksState state;
    private final SplittableRandom random = new SplittableRandom(Seed.VALUE);
    private long session;
    private long sequence;
    private long objects;
    private long maintainedNanos = System.nanoTime();

    private interface Operation {
        void run() throws IOException;
    }

    private MetadataScale(RocksState state) throws IOException {
        this.state = state;
        if (state.query(new Query.GetCluster()).isEmpty()) {
            execute(new Command.InitCluster(new UUID(1, 1), new ClusterSettings(3, 8 << 20, "round-robin")));
        }
        session = (Long) execute(new Command.OpenSession(new UUID(1, 2), Optional.empty()));
        int level = state.query(new Query.GetCluster()).orElseThrow().featureLevel();
        while (level < FeatureLevel.SUPPORTED) {
            execute(new Command.RaiseFeatureLevel(++level));
        }
        for (int node = state.query(new Query.ListNodes()).size(); node < NODES.size(); node++) {
            execute(new Command.AddNode(new UUID(2, node), URI.create("http://127.0.0.1:" + (9000 + node)), "", 1));
        }
        objects = state.query(new Query.GetCounts()).objects();
    }

    public static void main(String[] arguments) throws IOException {
        Path directory = Files.createDirectories(Path.of(arguments[1]));
        RocksLibrary.load(directory);
        RocksState.preload();
        boolean fills = arguments[0].equals("fill");
        long startNanos = System.nanoTime();
        try (RocksState state = RocksState.open(directory.resolve("state"), fills ? FILL_MEMORY : MEMORY)) {
            long openNanos = System.nanoTime() - startNanos;
            MetadataScale scale = new MetadataScale(state);
            if (fills) {
                scale.fill(Long.parseLong(arguments[2]));
            } else {
                print("objects", scale.objects);
                print("opening after a stop (ms)", openNanos / 1e6);
                scale.measure(directory, Long.parseLong(arguments[2]));
            }
        }
    }

    private void fill(long target) throws IOException {
        System.out.println("Filling from " + objects + " to " + target + " objects");
        while (objects < target) {
            long before = objects;
            long startNanos = System.nanoTime();
            while (objects < Math.min(target, before + REPORT_OBJECTS)) {
                put((int) Math.min(ENTRY_COMMANDS, target - objects));
            }
            System.out.println(objects + " objects, "
                    + Math.round((objects - before) * 1e9 / (System.nanoTime() - startNanos)) + " per second");
        }
    }

    /** @param operations the number of lookups and of writes per round. The written objects stay in the state. */
    private void measure(Path directory, long operations) throws IOException {
        time("lookups", READ_ROUNDS, operations, 1, this::lookUp);
        time("listings of 1,000 keys", READ_ROUNDS, operations / 200, 1, this::list);
        time("writes", WRITE_ROUNDS, operations / ENTRY_COMMANDS, ENTRY_COMMANDS, () -> put(ENTRY_COMMANDS));
        Path checkpoint = directory.resolve("checkpoint");
        DurableFiles.deleteTree(checkpoint);
        long startNanos = System.nanoTime();
        state.checkpoint(checkpoint);
        print("checkpoint for a snapshot (ms)", (System.nanoTime() - startNanos) / 1e6);
        List<File> files =
                DurableFiles.files(checkpoint).stream().map(Path::toFile).toList();
        print("size (MiB)", files.stream().mapToLong(File::length).sum() / 1048576.0);
        print(
                "tables",
                files.stream().filter(file -> file.getName().endsWith(".sst")).count());
        print(
                "MANIFEST (KiB)",
                files.stream()
                                .filter(file -> file.getName().startsWith("MANIFEST"))
                                .mapToLong(File::length)
                                .sum()
                        / 1024.0);
        DurableFiles.deleteTree(checkpoint);
        try (Stream<Path> open = Files.list(Path.of("/proc/self/fd"))) {
            print("open files", open.count());
        }
        String peak = Files.readString(Path.of("/proc/self/status")).replaceFirst("(?s).*VmHWM:\\s*(\\d+).*", "$1");
        print("peak memory of the process (MiB)", Long.parseLong(peak) / 1024.0);
    }

    /** Reports the best round, because the first ones warm up. The CPU time includes RocksDB's own threads. */
    private void time(String name, int rounds, long runs, int itemsPerRun, Operation operation) throws IOException {
        long nanos = Long.MAX_VALUE;
        long cpuNanos = Long.MAX_VALUE;
        for (int round = 0; round < rounds; round++) {
            long startNanos = System.nanoTime();
            Duration startCpu = cpuTime();
            for (long run = 0; run < runs; run++) {
                operation.run();
            }
            nanos = Math.min(nanos, System.nanoTime() - startNanos);
            cpuNanos = Math.min(cpuNanos, cpuTime().minus(startCpu).toNanos());
        }
        print(name + " per second", runs * itemsPerRun * 1e9 / nanos);
        print(name + " per CPU second", runs * itemsPerRun * 1e9 / Math.max(1, cpuNanos));
    }

    private static Duration cpuTime() {
        return ProcessHandle.current().info().totalCpuDuration().orElseThrow();
    }

    /** Reads what a GET needs: the version, its blob and its chunk. A missing object throws. */
    private void lookUp() {
        ObjectKey key = ObjectKey.of(key(random.nextLong(objects)));
        state.query(new Query.OpenObject(BUCKET, key, Optional.empty(), Optional.empty(), session));
    }

    private void list() {
        byte[] after = key(random.nextLong(objects)).getBytes(StandardCharsets.UTF_8);
        state.query(new Query.ListObjects(BUCKET, NONE, NONE, after, 1000));
    }

    /** Returns a key of 24 characters. The order of the keys is random, which is the worst case for compactions. */
    private static String key(long number) {
        String digits = HEX.toHexDigits(new SplittableRandom(number).nextLong());
        return digits.substring(0, 3) + "/" + digits + ".bin";
    }

    private void put(int count) throws IOException {
        List<Command<?>> commands = new ArrayList<>();
        for (int index = 0; index < count; index++, objects++) {
            BlobId blob = new BlobId(session, objects);
            ChunkRecord chunk = new ChunkRecord(new ChunkId(blob, 0), OBJECT_BYTES, random.nextInt(), NODES);
            commands.add(Commands.putObject(
                    BUCKET,
                    ObjectKey.of(key(objects)),
                    OBJECT_BYTES,
                    HEX.toHexDigits(random.nextLong()) + HEX.toHexDigits(random.nextLong()),
                    ObjectAttributes.NONE,
                    new Command.NewContent.Blob(blob, NODES.size(), List.of(chunk)),
                    WriteCondition.NONE));
        }
        apply(commands);
        if (System.nanoTime() - maintainedNanos > Duration.ofSeconds(1).toNanos()) {
            maintainedNanos = System.nanoTime();
            maintain();
        }
    }

    /** Does what a peer with plenty of free space does every second. */
    private void maintain() {
        try {
            state.compact(Long.MAX_VALUE, Long.MAX_VALUE);
        } catch (IOException e) {
            System.out.println("Skipped a merge: " + e.getMessage());
        }
    }

    private Object execute(Command<?> command) throws IOException {
        return ((Outcome.Accepted) apply(List.of(command)).getFirst()).value();
    }

    private List<Outcome> apply(List<Command<?>> commands) throws IOException {
        long lowest = sequence;
        List<Envelope> entry = commands.stream()
                .map(command -> session == 0
                        ? new Envelope(0, 0, 0, command)
                        : new Envelope(session, sequence++, lowest, command))
                .toList();
        Position next = new Position(1, Math.max(0, state.applied().index()) + 1);
        List<Outcome> outcomes = state.apply(next, LogTime.of(System.currentTimeMillis()), entry);
        if (!outcomes.stream().allMatch(Outcome.Accepted.class::isInstance)) {
            throw new IllegalStateException("A command was rejected: " + outcomes);
        }
        return outcomes;
    }

    private static void print(String name, long value) {
        System.out.println(RESULT + name + "=" + value);
    }

    private static void print(String name, double value) {
        print(name, Math.round(value));
    }
}
