package flare.metadata.state;

import flare.metadata.ClusterSettings;
import flare.metadata.Command;
import flare.metadata.Commands;
import flare.metadata.FeatureLevel;
import flare.metadata.Query;
import flare.metadata.backup.BackupHeader;
import flare.metadata.backup.BackupSource;
import flare.metadata.codec.Envelope;
import flare.metadata.codec.LogTime;
import flare.metadata.codec.Outcome;
import flare.metadata.fsck.CheckpointHeader;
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
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.UUID;
import java.util.stream.IntStream;

/**
 * Writes objects of one chunk through the state machine, without Raft or chunk files. Each object follows from its number,
 * so the count in the state is all that a resumed fill needs.
 */
public final class SyntheticObjects implements AutoCloseable {

    /** The defaults of a server. */
    private static final StoreMemory MEMORY = new StoreMemory(64 << 20, 0);

    private static final BucketId BUCKET = new BucketId(1);
    private static final List<NodeId> NODES =
            IntStream.rangeClosed(1, 3).mapToObj(NodeId::new).toList();
    private static final HexFormat HEX = HexFormat.of();
    private static final byte[] NONE = {};
    public static final int ENTRY_COMMANDS = 64;
    private static final int OBJECT_BYTES = 16 * 1024;
    private static final long REPORT_OBJECTS = 1 << 20;

    private final RocksState state;
    private final SplittableRandom random = new SplittableRandom(Seed.VALUE);
    private final long target;
    private long session;
    private long sequence;
    private long objects;
    private long maintainedNanos = System.nanoTime();

    /** @param target the number of objects that the filled state has, on which their keys depend */
    public SyntheticObjects(Path directory, long target) throws IOException {
        RocksLibrary.load(Files.createDirectories(directory));
        this.state = RocksState.open(directory.resolve("state"), MEMORY);
        this.target = target;
        if (state.query(new Query.GetCluster()).isEmpty()) {
            execute(new Command.InitCluster(new UUID(1, 1), new ClusterSettings(3, 8 << 20, "round-robin")));
        }
        session = (Long) execute(new Command.OpenSession(new UUID(1, 2), Optional.empty()));
        int level = state.query(new Query.GetCluster()).orElseThrow().featureLevel();
        while (level < FeatureLevel.SUPPORTED) {
            execute(new Command.RaiseFeatureLevel(++level));
        }
        for (int node = state.query(new Query.ListNodes()).size(); node < NODES.size(); node++) {
            execute(new Command.AddNode(new UUID(2, node), URI.create("http://127.0.0.1:" + (1 + node)), "", 1));
        }
        // A new server does this at once. Otherwise, it would count all objects during the measurement.
        while (!state.query(new Query.GetSpace()).counted()) {
            execute(new Command.CountSpace(ENTRY_COMMANDS, 1));
        }
        objects = state.query(new Query.GetCounts()).objects();
    }

    @SuppressWarnings("SystemOut") // A fill can take an hour.
    public void fill() throws IOException {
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

    /** Returns a metadata backup of the state. {@code work} must be a new directory on the same file system. */
    public InputStream export(Path work) throws IOException {
        Path checkpoint = work.resolve("checkpoint");
        Path notes = Files.createDirectories(work.resolve("notes"));
        state.checkpoint(checkpoint);
        BackupHeader header = CheckpointHeader.read(checkpoint, notes, Instant.now());
        return new BackupSource(header, checkpoint, () -> DurableFiles.deleteTree(work)).asStream();
    }

    public long tableBytes() throws IOException {
        return state.tableBytes();
    }

    @Override
    public void close() {
        state.close();
    }

    /** Reads what a GET needs: the version, its blob and its chunk. A missing object throws. */
    public void lookUp() {
        ObjectKey key = ObjectKey.of(key(random.nextLong(objects), target));
        state.query(new Query.OpenObject(BUCKET, key, Optional.empty(), Optional.empty(), session));
    }

    public void list() {
        byte[] after = key(random.nextLong(objects), target).getBytes(StandardCharsets.UTF_8);
        state.query(new Query.ListObjects(BUCKET, NONE, NONE, after, 1000));
    }

    /**
     * Returns a key of 24 characters. Nine tenths of the keys are written in ascending order, which is faster. The others
     * are random, and so fill the upper levels of the database, which hold a tenth of the rows of a real store.
     */
    public static String key(long number, long target) {
        long sortedObjects = sortedObjects(target);
        SplittableRandom own = new SplittableRandom(number);
        long stride = Long.divideUnsigned(-1, sortedObjects);
        String digits =
                HEX.toHexDigits(number < sortedObjects ? number * stride + own.nextLong(stride) : own.nextLong());
        return digits.substring(0, 3) + "/" + digits + ".bin";
    }

    private static long sortedObjects(long target) {
        return target / 10 * 9;
    }

    /** Writes new objects in one log entry. */
    public void put(int count) throws IOException {
        List<Command<?>> commands = new ArrayList<>();
        for (int index = 0; index < count; index++, objects++) {
            BlobId blob = new BlobId(session, objects);
            ChunkRecord chunk = new ChunkRecord(new ChunkId(blob, 0), OBJECT_BYTES, random.nextInt(), NODES);
            commands.add(Commands.putObject(
                    BUCKET,
                    ObjectKey.of(key(objects, target)),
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
    @SuppressWarnings("SystemOut")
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
                .map(command -> session == 0 || isSortedFill(command)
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

    /** Such commands are applied without a session, which saves the storing of their outcomes. */
    private boolean isSortedFill(Command<?> command) {
        return objects < sortedObjects(target) && command instanceof Command.PutObject;
    }
}
