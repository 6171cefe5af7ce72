package flare.data.store;

import flare.config.DataSettings;
import flare.config.Settings;
import flare.data.DataNode.CopyContent;
import flare.data.DataNode.CopyReceipt;
import flare.data.disk.Disk;
import flare.data.disk.ReadFaults;
import flare.data.pack.ForgetfulRows;
import flare.data.pack.PackLimits;
import flare.data.store.FileChunkStore.Packing;
import flare.data.store.FileChunkStore.Platform;
import flare.data.store.StoreIdentity.Expected;
import flare.model.BlobId;
import flare.model.ChunkId;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.UUID;
import java.util.WeakHashMap;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.zip.CRC32C;
import org.apache.pekko.actor.ActorSystem;
import org.apache.pekko.stream.javadsl.Sink;
import org.apache.pekko.stream.javadsl.Source;
import org.apache.pekko.util.ByteString;

/** Opens stores and runs streams for the chunk store tests. */
public final class StoreFixture implements AutoCloseable {

    static final UUID CLUSTER = UUID.fromString("00112233-4455-6677-8899-aabbccddeeff");

    final ActorSystem system = ActorSystem.create("store");

    private static final PackLimits SMALL_PACKS = new PackLimits(600_000, 30, 1L << 40);
    private static final Map<Disk, ForgetfulRows> ROWS = Collections.synchronizedMap(new WeakHashMap<>());
    private static final Map<String, DataSettings> SETTINGS = new ConcurrentHashMap<>();

    static DataSettings settings(String overrides) {
        return SETTINGS.computeIfAbsent(overrides, StoreFixture::read);
    }

    private static DataSettings read(String overrides) {
        return Settings.load("flare.data { reserve = 0.0, io-threads = 4 }\n" + overrides)
                .data();
    }

    public static ReadFaults anyNumberOfReadFaults() {
        return new ReadFaults(Integer.MAX_VALUE, Duration.ofMinutes(1), System::nanoTime);
    }

    /** Opens a store that has joined the cluster. */
    static FileChunkStore open(Disk disk, Path root) {
        return open(disk, root, "");
    }

    static FileChunkStore open(Disk disk, Path root, String overrides) {
        FileChunkStore store = FileChunkStore.open(platform(disk), root, Expected.ANYTHING, settings(overrides));
        store.adoptCluster(CLUSTER);
        return store;
    }

    /**
     * Returns a platform with this disk and an in-memory pack index, which may roll back whenever a store is opened.
     */
    static Platform platform(Disk disk) {
        ForgetfulRows rows = ROWS.computeIfAbsent(disk, fresh -> new ForgetfulRows(new Random(1)));
        return new Platform(disk, Clock.systemUTC(), new Packing(layout -> rows, reserve -> SMALL_PACKS));
    }

    static ChunkId chunk(long counter) {
        return new ChunkId(new BlobId(7, counter), (int) (counter % 3));
    }

    static byte[] bytes(Random random, int length) {
        byte[] bytes = new byte[length];
        random.nextBytes(bytes);
        return bytes;
    }

    static int crc32c(byte[] bytes) {
        CRC32C crc = new CRC32C();
        crc.update(bytes);
        return (int) crc.getValue();
    }

    CopyReceipt put(FileChunkStore store, ChunkId chunk, byte[] bytes) {
        return put(store, chunk, bytes, WriteSpec.upload(bytes.length));
    }

    CopyReceipt put(FileChunkStore store, ChunkId chunk, byte[] bytes, WriteSpec order) {
        // Write half of the chunks without a stream, as small objects are written.
        return await(
                bytes.length % 2 == 0
                        ? store.write(chunk, order, ByteString.fromArray(bytes))
                        : source(bytes, 70_001).runWith(store.write(chunk, order), system));
    }

    static Source<ByteString, ?> source(byte[] bytes, int pieceBytes) {
        List<ByteString> pieces = new ArrayList<>();
        for (int from = 0; from < bytes.length; from += pieceBytes) {
            pieces.add(ByteString.fromArray(bytes, from, Math.min(pieceBytes, bytes.length - from)));
        }
        return Source.from(pieces);
    }

    byte[] get(FileChunkStore store, ChunkId chunk) {
        return get(store, chunk, 0, Integer.MAX_VALUE);
    }

    byte[] get(FileChunkStore store, ChunkId chunk, int firstBlock, int blocks) {
        return drain(await(store.read(chunk, firstBlock, blocks)));
    }

    byte[] drain(CopyContent content) {
        return await(content.bytes().runWith(Sink.fold(ByteString.emptyByteString(), ByteString::concat), system))
                .toArray();
    }

    /** Returns the stage's result, or throws its failure unwrapped. */
    static <T> T await(CompletionStage<T> stage) {
        try {
            return stage.toCompletableFuture().get(20, TimeUnit.SECONDS);
        } catch (ExecutionException | CompletionException e) {
            if (e.getCause() instanceof RuntimeException cause) {
                throw cause;
            }
            throw new IllegalStateException(e.getCause());
        } catch (InterruptedException | TimeoutException e) {
            throw new IllegalStateException(e);
        }
    }

    @Override
    public void close() {
        system.terminate();
    }
}
