package flare.data.pack;

import flare.data.CorruptChunkException;
import flare.data.DataNodeException;
import flare.data.disk.Disk;
import flare.data.disk.DiskThreads;
import flare.data.disk.FailStopDisk;
import flare.data.disk.ForgetfulDisk;
import flare.data.disk.ReadFaults;
import flare.data.pack.Packs.LiveRecord;
import flare.model.BlobId;
import flare.model.ChunkId;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.function.UnaryOperator;
import org.apache.pekko.util.ByteString;

/** Packs on a {@link ForgetfulDisk}, without the chunk store. */
final class PackFixture implements AutoCloseable {

    static final UUID CLUSTER = new UUID(1, 2);
    static final UUID SALT = new UUID(3, 4);
    private static final Path ROOT = Path.of("/packs-test");
    static final Path PACKS = ROOT.resolve("packs");
    static final Path TRASH = ROOT.resolve("trash");

    final ForgetfulDisk disk;
    final ForgetfulRows rows;
    private final IndexRows.Source index;
    private final PackLimits limits;
    private final ChunkLocks claims = new ChunkLocks();
    private int life;
    FailStopDisk latched;
    private DiskThreads threads;
    Packs packs;
    volatile boolean tight = true;
    volatile Runnable afterDiscard = () -> {};

    PackFixture(long seed, PackLimits limits) {
        this(seed, limits, rows -> rows);
    }

    /** @param index chooses the index, given the fake one */
    PackFixture(long seed, PackLimits limits, UnaryOperator<IndexRows.Source> index) {
        this.disk = new ForgetfulDisk(new Random(seed));
        this.rows = new ForgetfulRows(new Random(seed));
        this.index = index.apply(rows);
        this.limits = limits;
        try {
            for (Path directory : List.of(ROOT, PACKS, TRASH)) {
                disk.createDirectory(directory);
            }
            disk.syncDirectory(ROOT);
            disk.syncDirectory(Path.of("/"));
        } catch (IOException e) {
            throw new AssertionError(e);
        }
        open();
    }

    void open() {
        life++;
        latched = new FailStopDisk(
                disk, ROOT, new ReadFaults(Integer.MAX_VALUE, Duration.ofMinutes(1), System::nanoTime));
        threads = new DiskThreads("packs-test", 2);
        try {
            packs = Packs.open(
                    new Packs.Config(PACKS, CLUSTER, SALT, (long) life << 32, limits, index, Clock.systemUTC()),
                    latched,
                    claims,
                    threads,
                    new Store());
        } catch (IOException e) {
            throw new AssertionError(e);
        }
    }

    private final class Store implements Packs.Store {

        @Override
        public void discard(Path pack) {
            latched.rename(pack, TRASH.resolve(pack.getFileName() + "-" + life));
            latched.syncDirectory(TRASH);
            afterDiscard.run();
        }

        @Override
        public boolean isCompactionPaused() {
            return false;
        }

        @Override
        public void checkDirectoryExists() {}

        @Override
        public boolean isLowOnSpace() {
            return tight;
        }

        @Override
        public boolean isFull() {
            return true;
        }
    }

    static ChunkId chunk(int number) {
        return new ChunkId(new BlobId(5, number), number % 2);
    }

    /** Returns data that is unique to the given number. */
    static byte[] bytes(int number, int length) {
        byte[] bytes = new byte[length];
        new Random(number).nextBytes(bytes);
        return bytes;
    }

    CompletionStage<Void> write(ChunkId chunk, byte[] bytes) {
        return claims.withLock(chunk, threads, () -> {
            Optional<LiveRecord> live = packs.find(chunk);
            long generation = live.map(copy -> copy.generation() + 1).orElse(0L);
            return packs.write(PackedChunk.of(chunk, generation, List.of(ByteString.fromArrayUnsafe(bytes))), live);
        });
    }

    void put(ChunkId chunk, byte[] bytes) {
        await(write(chunk, bytes));
    }

    void delete(ChunkId chunk) {
        await(claims.withLock(
                chunk,
                threads,
                () -> packs.find(chunk)
                        .map(live -> packs.delete(live, live.generation() + 1))
                        .orElse(CompletableFuture.completedStage(null))));
    }

    Optional<byte[]> get(ChunkId chunk) {
        try {
            return packs.read(chunk)
                    .map(copy -> copy.bytes(0, copy.crcs().size()).toArray());
        } catch (CorruptChunkException e) {
            throw new AssertionError(chunk + " is corrupt", e);
        }
    }

    void compact() {
        await(packs.compact());
    }

    static <T> T await(CompletionStage<T> stage) {
        try {
            return stage.toCompletableFuture().join();
        } catch (CompletionException e) {
            if (e.getCause() instanceof DataNodeException refusal) {
                throw refusal;
            }
            throw e;
        }
    }

    void restart() {
        stop();
        open();
    }

    void stop() {
        threads.close();
        packs.close();
    }

    /** Returns the file names of the packs. */
    List<String> names() {
        try {
            return disk.names(PACKS).stream()
                    .filter(name -> !name.equals("spare"))
                    .toList();
        } catch (IOException e) {
            throw new AssertionError(e);
        }
    }

    Disk.DiskFile open(String name) throws IOException {
        return disk.open(PACKS.resolve(name));
    }

    @Override
    public void close() {
        stop();
    }
}
