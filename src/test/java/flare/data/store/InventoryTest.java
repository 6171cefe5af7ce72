package flare.data.store;

import static org.assertj.core.api.Assertions.assertThat;

import flare.data.disk.ForgetfulDisk;
import flare.data.disk.LocalDisk;
import flare.model.BlobId;
import flare.model.ChunkId;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.TreeSet;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class InventoryTest {

    private static final StoreLayout LAYOUT = new StoreLayout(Path.of("/inventory"));

    @Test
    void listsInIdOrderForAnyPageAndWindowSize() throws IOException {
        for (long seed = 1; seed <= 30; seed++) {
            Random random = new Random(seed);
            ForgetfulDisk disk = formatted();
            TreeSet<ChunkId> chunks = new TreeSet<>();
            for (int i = random.nextInt(60); i > 0; i--) {
                ChunkId chunk = new ChunkId(
                        new BlobId(random.nextInt(3), random.nextLong() >>> random.nextInt(1, 60)), random.nextInt(4));
                if (chunks.add(chunk)) {
                    disk.create(LAYOUT.file(chunk)).close();
                }
            }
            Inventory inventory = new Inventory(disk, LAYOUT, 1 + random.nextInt(20), setAside -> {});
            int limit = 1 + random.nextInt(25);
            assertThat(all(inventory, limit)).as("seed " + seed).isEqualTo(List.copyOf(chunks));
            assertThat(all(inventory, limit)).as("again, seed " + seed).isEqualTo(List.copyOf(chunks));
            assertThat(inventory.count()).as("seed " + seed).isEqualTo(chunks.size());
        }
    }

    @Test
    void scansAWritableDiskOnlyOncePerListing(@TempDir Path directory) throws IOException {
        StoreLayout layout = new StoreLayout(directory);
        Files.createDirectory(layout.temporary());
        for (Path fanOut : layout.fanOut()) {
            Files.createDirectories(fanOut);
        }
        Random random = new Random(1);
        TreeSet<ChunkId> chunks = new TreeSet<>();
        while (chunks.size() < 900) {
            ChunkId chunk = new ChunkId(new BlobId(random.nextInt(3), random.nextLong() >>> 1), random.nextInt(4));
            chunks.add(chunk);
            Files.createFile(layout.file(chunk));
        }

        for (int window : List.of(17, 256, 300, 899, 900)) {
            AtomicLong scans = new AtomicLong();
            Inventory inventory =
                    new Inventory(new LocalDisk(), layout, window, quarantined -> scans.incrementAndGet());

            assertThat(all(inventory, 50)).as("window " + window).isEqualTo(List.copyOf(chunks));
            assertThat(scans).as("window " + window).hasValue(1);
        }
        assertThat(layout.temporary()).isEmptyDirectory();
    }

    @Test
    void seesNewChunksAndStartsAtAnyId() throws IOException {
        ForgetfulDisk disk = formatted();
        Inventory inventory = new Inventory(disk, LAYOUT, 3, setAside -> {});
        ChunkId one = StoreFixture.chunk(1);
        ChunkId two = StoreFixture.chunk(2);
        disk.create(LAYOUT.file(one)).close();
        assertThat(inventory.page(Optional.empty(), 1, List::of)).containsExactly(one);
        disk.create(LAYOUT.file(two)).close();
        assertThat(inventory.page(Optional.empty(), 2, List::of)).containsExactly(one, two);
        assertThat(inventory.page(Optional.of(one), 2, List::of)).containsExactly(two);
        assertThat(inventory.page(Optional.of(two), 2, List::of)).isEmpty();
    }

    @Test
    void interleavedListingsCauseNoExtraScans() throws IOException {
        ForgetfulDisk disk = formatted();
        int chunks = 100;
        for (int i = 1; i <= chunks; i++) {
            disk.create(LAYOUT.file(StoreFixture.chunk(i))).close();
        }
        AtomicLong looks = new AtomicLong();
        Inventory inventory = new Inventory(disk, LAYOUT, 10, setAside -> looks.incrementAndGet());
        assertThat(all(inventory, 1)).hasSize(chunks);
        long alone = looks.getAndSet(0);

        int ahead = 35;
        List<ChunkId> first = new ArrayList<>();
        List<ChunkId> second = new ArrayList<>();
        boolean firstGoesOn = true;
        while (second.size() < chunks) {
            firstGoesOn = firstGoesOn && readOn(inventory, first);
            if (first.size() > ahead) {
                readOn(inventory, second);
            }
        }
        assertThat(first).isEqualTo(second).hasSize(chunks);
        // Windows are cleared when the second listing starts and when the first ends, which costs one scan each.
        assertThat(looks.get()).isLessThanOrEqualTo(2 * alone + 2);
    }

    @Test
    void scansTheDirectoriesOnceIfManyPackedChunksFollowTheLastFile() throws IOException {
        ForgetfulDisk disk = formatted();
        List<ChunkId> chunks =
                LongStream.rangeClosed(1, 100).mapToObj(StoreFixture::chunk).toList();
        TreeSet<ChunkId> packed = new TreeSet<>(chunks);
        for (ChunkId file : List.of(chunks.get(0), chunks.get(7))) {
            packed.remove(file);
            disk.create(LAYOUT.file(file)).close();
        }
        AtomicLong scans = new AtomicLong();
        Inventory inventory = new Inventory(disk, LAYOUT, 10, quarantined -> scans.incrementAndGet());

        List<ChunkId> listed = new ArrayList<>(inventory.page(Optional.empty(), 5, () -> List.copyOf(packed)));
        while (listed.size() < chunks.size()) {
            ChunkId last = listed.getLast();
            assertThat(listed.addAll(
                            inventory.page(Optional.of(last), 5, () -> List.copyOf(packed.tailSet(last, false)))))
                    .isTrue();
        }

        assertThat(listed).isEqualTo(chunks);
        assertThat(scans).hasValue(1);
    }

    /** Reads the next page, and returns false at the end. */
    private static boolean readOn(Inventory inventory, List<ChunkId> read) throws IOException {
        Optional<ChunkId> last = read.isEmpty() ? Optional.empty() : Optional.of(read.getLast());
        return read.addAll(inventory.page(last, 1, List::of));
    }

    @Test
    void skipsQuarantinedAndUnrelatedFiles() throws IOException {
        ForgetfulDisk disk = formatted();
        Path directory = LAYOUT.directory(0);
        String name = StoreLayout.name(StoreFixture.chunk(1));
        for (String stranger : List.of(name + ".1-1.corrupt", "lost+found", "x" + name.substring(1))) {
            disk.create(directory.resolve(stranger)).close();
        }
        disk.create(directory.resolve("ffffffffffffffff0000000000000001-00000001"))
                .close();
        disk.create(directory.resolve("00000000000000010000000000000001-ffffffff"))
                .close();
        AtomicLong setAside = new AtomicLong();
        Inventory inventory = new Inventory(disk, LAYOUT, 10, setAside::set);
        assertThat(inventory.page(Optional.empty(), 10, List::of)).isEmpty();
        assertThat(setAside).hasValue(1);
    }

    private static List<ChunkId> all(Inventory inventory, int limit) throws IOException {
        List<ChunkId> all = new ArrayList<>();
        Optional<ChunkId> after = Optional.empty();
        List<ChunkId> page;
        do {
            page = inventory.page(after, limit, List::of);
            assertThat(page.size()).isLessThanOrEqualTo(limit);
            all.addAll(page);
            after = page.isEmpty() ? after : Optional.of(page.getLast());
        } while (page.size() == limit);
        return all;
    }

    private static ForgetfulDisk formatted() throws IOException {
        ForgetfulDisk disk = new ForgetfulDisk(new Random(1));
        disk.createDirectory(LAYOUT.root());
        disk.createDirectory(LAYOUT.chunks());
        for (Path directory : LAYOUT.fanOut()) {
            disk.createDirectory(directory);
        }
        return disk;
    }
}
