package flare.data.store;

import static flare.data.store.StoreFixture.await;
import static flare.data.store.StoreFixture.bytes;
import static flare.data.store.StoreFixture.chunk;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeFalse;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import flare.data.DataNode.CopyContent;
import flare.data.DataNode.CopyReceipt;
import flare.data.DataNode.DiskState;
import flare.data.DataNodeException;
import flare.data.DataNodeException.Kind;
import flare.data.disk.CachedPages;
import flare.data.disk.Disk;
import flare.data.disk.LocalDisk;
import flare.data.disk.UnprivilegedDisk;
import flare.model.ChunkId;
import flare.telemetry.SyncTimes;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Clock;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Random;
import java.util.UUID;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import org.apache.pekko.NotUsed;
import org.apache.pekko.stream.Materializer;
import org.apache.pekko.stream.javadsl.FileIO;
import org.apache.pekko.stream.javadsl.Sink;
import org.apache.pekko.stream.javadsl.Source;
import org.apache.pekko.util.ByteString;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Tests the chunk store on the real file system, for behavior that a fake cannot show. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Timeout(60)
class LocalDiskStoreTest {

    private static final ChunkId CHUNK = chunk(1);

    private final StoreFixture fixture = new StoreFixture();

    @TempDir
    Path temporary;

    private Path root;
    private StoreLayout layout;
    private FileChunkStore store;
    private int directories;

    @BeforeEach
    void open() {
        root = temporary.resolve("node-" + directories++);
        layout = new StoreLayout(root);
        store = StoreFixture.open(new LocalDisk(), root);
    }

    @Test
    void runsOneSyncMeasurementAtATimeAndLeavesNoFiles() throws Exception {
        CompletionStage<SyncTimes> first = store.measureSyncs();
        CompletionStage<SyncTimes> second = store.measureSyncs();

        SyncTimes times = first.toCompletableFuture().get(20, TimeUnit.SECONDS);
        assertThat(times.syncs()).isPositive();
        assertThat(times.maxNanos()).isGreaterThanOrEqualTo(times.medianNanos());
        assertThat(second.handle((more, failure) -> failure == null ? "" : failure.getMessage())
                        .toCompletableFuture()
                        .get(20, TimeUnit.SECONDS))
                .matches("|.* is already measuring fsync latency");
        try (var left = Files.list(layout.temporary())) {
            assertThat(left).isEmpty();
        }
    }

    @AfterEach
    void closeStore() {
        store.close();
    }

    @AfterAll
    void closeFixture() {
        fixture.close();
    }

    @Test
    void readsACachedChunkAndStopsAtItsFirstCorruptBlock() throws IOException {
        byte[] content = bytes(new Random(3), 3 * 1024 * 1024 + 17);
        await(StoreFixture.source(content, 100_000)
                .runWith(store.write(CHUNK, WriteSpec.upload(content.length)), fixture.system));
        List<ByteString> received = new CopyOnWriteArrayList<>();
        Runnable read = () ->
                await(await(store.read(CHUNK, 0, Integer.MAX_VALUE)).bytes().runForeach(received::add, fixture.system));
        read.run();
        assertThat(received.stream().reduce(ByteString::concat).orElseThrow().toArray())
                .isEqualTo(content);

        int corruptOffset = 2 * 1024 * 1024;
        byte[] stored = Files.readAllBytes(layout.file(CHUNK));
        stored[ChunkFile.HEADER_BYTES + corruptOffset] ^= 1;
        Files.write(layout.file(CHUNK), stored);
        received.clear();

        assertThatThrownBy(read::run)
                .isInstanceOfSatisfying(
                        DataNodeException.class, e -> assertThat(e.kind()).isEqualTo(Kind.CORRUPT));
        assertThat(received.stream().mapToInt(ByteString::size).sum()).isLessThanOrEqualTo(corruptOffset);
        assertThat(layout.file(CHUNK)).exists();
    }

    @Test
    void loadsAChunkIntoThePageCacheAsSoonAsItIsOpened() throws IOException {
        byte[] content = bytes(new Random(4), 4 * 1024 * 1024);
        await(StoreFixture.source(content, 100_000)
                .runWith(store.write(CHUNK, WriteSpec.upload(content.length)), fixture.system));
        try (Disk.DiskFile file = new LocalDisk().open(layout.file(CHUNK))) {
            assumeTrue(isCached(file, file.size() - 1), "needs mincore and a local Linux file system");
            assumeFalse(isCached(file, 0), "needs direct I/O");

            CopyContent unread = await(store.read(CHUNK, 0, Integer.MAX_VALUE));

            Awaitility.await().atMost(Duration.ofSeconds(30)).until(() -> isCached(file, 0));
            unread.bytes().runWith(Sink.cancelled(), fixture.system);
        }
    }

    private static boolean isCached(Disk.DiskFile file, long from) {
        Optional<CachedPages> pages = file.cachedPages(from);
        pages.ifPresent(CachedPages::close);
        return pages.isPresent();
    }

    @Test
    void storesLargeChunksWithDirectIoAtAnyAlignment() throws IOException {
        Random random = new Random(2);
        int least = 4 * 1024 * 1024 + 1;
        int[] lengths = {
            least, least + 1, least - 1 + Disk.BLOCK_BYTES - ChunkFile.HEADER_BYTES, least + random.nextInt(least)
        };
        int[] pieces = {Disk.BLOCK_BYTES, 2_000_000, 272 * 1024, 1 + random.nextInt(200_000)};
        for (int i = 0; i < lengths.length; i++) {
            byte[] content = bytes(random, lengths[i]);
            await(StoreFixture.source(content, pieces[i])
                    .runWith(store.write(chunk(i), WriteSpec.upload(content.length)), fixture.system));

            byte[] file = Files.readAllBytes(layout.file(chunk(i)));
            assertThat(Arrays.copyOfRange(file, ChunkFile.HEADER_BYTES, ChunkFile.HEADER_BYTES + content.length))
                    .isEqualTo(content);
            assertThat(await(store.verify(chunk(i))).crc32c()).isEqualTo(StoreFixture.crc32c(content));
        }
    }

    @Test
    void storesTheSameBytesAsFileIO() throws IOException {
        Random random = new Random(1);
        for (int i = 0; i < 6; i++) {
            byte[] content = bytes(random, random.nextInt(1_500_000));
            int pieceBytes = 1 + random.nextInt(200_000);
            await(StoreFixture.source(content, pieceBytes)
                    .runWith(store.write(chunk(i), WriteSpec.upload(-1)), fixture.system));
            Path twin = temporary.resolve("twin");
            await(StoreFixture.source(content, pieceBytes).runWith(FileIO.toPath(twin), fixture.system));
            byte[] file = Files.readAllBytes(layout.file(chunk(i)));
            byte[] data = Arrays.copyOfRange(file, ChunkFile.HEADER_BYTES, ChunkFile.HEADER_BYTES + content.length);
            assertThat(data).isEqualTo(Files.readAllBytes(twin));
            assertThat(file).hasSize((int) ChunkFile.fileBytes(content.length));
            assertThat(fixture.get(store, chunk(i))).isEqualTo(content);
        }
    }

    @Test
    void neverServesOrBlocksOnAnIrregularFile() throws Exception {
        fixture.put(store, CHUNK, bytes(new Random(2), 1000));
        Path file = layout.file(CHUNK);
        Path elsewhere = temporary.resolve("elsewhere");
        Files.move(file, elsewhere);

        Files.createSymbolicLink(file, elsewhere);
        assertCorruptAndSetAside("symbolic link", 1);
        Files.createDirectory(file);
        assertCorruptAndSetAside("directory", 2);
        assertThat(new ProcessBuilder("mkfifo", file.toString()).start().waitFor())
                .isZero();
        assertCorruptAndSetAside("pipe", 3);
        Files.createFile(file);
        assertCorruptAndSetAside("empty file", 4);

        fixture.put(store, CHUNK, bytes(new Random(2), 1000));
    }

    @Test
    void aWriteQuarantinesAnIrregularFile() throws Exception {
        Files.createDirectory(layout.file(CHUNK));
        byte[] content = bytes(new Random(3), 1000);
        fixture.put(store, CHUNK, content);
        assertThat(fixture.get(store, CHUNK)).isEqualTo(content);
    }

    @Test
    void keepsAFileWithoutReadPermission() throws Exception {
        fixture.put(store, CHUNK, bytes(new Random(4), 1000));
        Files.setPosixFilePermissions(layout.file(CHUNK), PosixFilePermissions.fromString("---------"));
        store.close();
        store = StoreFixture.open(UnprivilegedDisk.create(), root);
        assertThatThrownBy(() -> fixture.get(store, CHUNK)).hasMessageContaining("permission denied");
        Files.setPosixFilePermissions(layout.file(CHUNK), PosixFilePermissions.fromString("rw-r--r--"));
        assertThat(fixture.get(store, CHUNK)).hasSize(1000);
        assertThat(await(store.health()).disk()).isEqualTo(DiskState.OK);
    }

    @Test
    void concurrentWritersAndReadersDoNotInterfere() {
        Random random = new Random(5);
        List<byte[]> contents = new ArrayList<>();
        List<CompletionStage<CopyReceipt>> writes = new ArrayList<>();
        for (int i = 0; i < 20; i++) {
            byte[] content = bytes(random, random.nextInt(400_000));
            contents.add(content);
            writes.add(StoreFixture.source(content, 30_000)
                    .runWith(store.write(chunk(i), WriteSpec.upload(content.length)), fixture.system));
        }
        writes.forEach(StoreFixture::await);
        List<CompletionStage<ByteString>> reads = new ArrayList<>();
        for (int i = 0; i < contents.size(); i++) {
            Source<ByteString, NotUsed> bytes =
                    await(store.read(chunk(i), 0, Integer.MAX_VALUE)).bytes();
            reads.add(bytes.runWith(Sink.fold(ByteString.emptyByteString(), ByteString::concat), fixture.system));
        }
        for (int i = 0; i < contents.size(); i++) {
            assertThat(await(reads.get(i)).toArray()).isEqualTo(contents.get(i));
        }
    }

    @Test
    void aReadThatIsCanceledEarlyOrLateKeepsNoFileOpen() throws Exception {
        fixture.put(store, CHUNK, bytes(new Random(6), 3_000_000));
        // The list keeps the garbage collector from closing the files.
        List<CopyContent> contents = new ArrayList<>();
        for (int i = 0; i < 20; i++) {
            contents.add(await(store.read(CHUNK, 0, Integer.MAX_VALUE)));
        }
        assertThat(openFilesUnder(root.resolve("chunks"))).isEqualTo(20);

        for (int i = 0; i < 20; i += 2) {
            await(contents.get(i).bytes().take(1).runWith(Sink.ignore(), fixture.system));
            contents.get(i + 1).cancel(Materializer.matFromSystem(fixture.system));
        }
        Awaitility.await().until(() -> openFilesUnder(root.resolve("chunks")) == 0);
        assertThatThrownBy(() -> await(contents.getFirst().bytes().run(fixture.system)))
                .hasMessageContaining("only once");
    }

    @Test
    void rejectsASecondStoreOnTheDirectoryFromAnyProcess() throws Exception {
        assertThatThrownBy(() -> StoreFixture.open(new LocalDisk(), root))
                .isInstanceOf(DataNodeException.class)
                .hasMessageContaining("is in use by another data node");
        Process other = new ProcessBuilder(
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "-cp",
                        System.getProperty("java.class.path"),
                        OpenAndTell.class.getName(),
                        root.toString())
                .redirectErrorStream(true)
                .start();
        String output = new String(other.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        assertThat(other.waitFor(20, TimeUnit.SECONDS)).isTrue();
        assertThat(output).contains("is in use by another data node");
    }

    /** Runs in a separate process. */
    static final class OpenAndTell {

        private OpenAndTell() {}

        @SuppressWarnings("SystemOut")
        public static void main(String[] args) {
            try {
                FileChunkStore.open(
                        Path.of(args[0]),
                        Optional.empty(),
                        Optional.empty(),
                        StoreFixture.settings(""),
                        Clock.systemUTC());
                System.out.println("opened");
            } catch (DataNodeException e) {
                System.out.println(e.getMessage());
            }
        }
    }

    @Test
    void rejectsADirectoryOfAnotherClusterAtStart() {
        store.close();
        UUID other = UUID.randomUUID();
        assertThatThrownBy(() -> FileChunkStore.open(
                        root, Optional.empty(), Optional.of(other), StoreFixture.settings(""), Clock.systemUTC()))
                .isInstanceOf(DataNodeException.class)
                .hasMessageContaining("belongs to cluster " + StoreFixture.CLUSTER + ", not to " + other);
    }

    private void assertCorruptAndSetAside(String what, int aside) throws IOException {
        assertThatThrownBy(() -> fixture.get(store, CHUNK))
                .as(what)
                .isInstanceOfSatisfying(
                        DataNodeException.class, e -> assertThat(e.kind()).isEqualTo(Kind.CORRUPT));
        await(store.delete(CHUNK, 1));
        try (var names = Files.list(Objects.requireNonNull(layout.file(CHUNK).getParent()))) {
            assertThat(names.filter(name -> name.toString().endsWith(".corrupt")))
                    .as(what)
                    .hasSize(aside);
        }
    }

    private static long openFilesUnder(Path directory) throws IOException {
        Path descriptors = Path.of("/proc/self/fd");
        if (!Files.isDirectory(descriptors)) {
            return 0;
        }
        try (var links = Files.list(descriptors)) {
            return links.filter(link -> {
                        try {
                            return Files.readSymbolicLink(link).startsWith(directory);
                        } catch (IOException gone) {
                            return false;
                        }
                    })
                    .count();
        }
    }
}
