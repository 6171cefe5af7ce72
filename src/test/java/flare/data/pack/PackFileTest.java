package flare.data.pack;

import static flare.data.pack.PackFixture.bytes;
import static flare.data.pack.PackFixture.chunk;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import flare.data.DataNodeException;
import flare.data.DataNodeException.Kind;
import flare.data.disk.Disk;
import flare.data.disk.FailStopDisk;
import flare.data.disk.ForgetfulDisk;
import flare.data.disk.ReadFaults;
import flare.data.pack.PackRecord.Located;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import org.apache.pekko.util.ByteString;
import org.junit.jupiter.api.Test;

class PackFileTest {

    private static final Path ROOT = Path.of("/");
    private static final int GROUP = 3;
    private static final int LENGTH = 40;

    private final ForgetfulDisk disk = new ForgetfulDisk(new Random(1));
    private final Path path = ROOT.resolve("0000000000000007.pack");
    private final PackFile format = new PackFile(PackFixture.CLUSTER, PackFixture.SALT, 7);

    private final FailStopDisk latched =
            new FailStopDisk(disk, ROOT, new ReadFaults(1, Duration.ofMinutes(1), System::nanoTime));
    private final ReserveFile spare = new ReserveFile(latched, ROOT, 16 * 1024);

    private OpenPack create() throws IOException {
        return OpenPack.create(latched, new PackFolder(disk, ROOT, PackFixture.CLUSTER, PackFixture.SALT, 6), spare);
    }

    private static PackWriter.PendingAppend order(int number, int length) {
        PackedChunk chunk = PackedChunk.of(chunk(number), 2, List.of(ByteString.fromArray(bytes(number, length))));
        Optional<PackLocation> ends = number == 5 ? Optional.of(new PackLocation(3, 64)) : Optional.empty();
        return new PackWriter.PendingAppend(chunk.record(ends), chunk.body(), new CompletableFuture<>());
    }

    /** Writes two groups of three copies. The last copy replaces one in another pack. */
    private void write(boolean closed) throws IOException {
        OpenPack pack = create();
        ByteBuffer buffer = ByteBuffer.allocate(200);
        for (int group = 0; group < 2; group++) {
            List<PackWriter.PendingAppend> orders = new ArrayList<>();
            for (int i = 0; i < GROUP; i++) {
                orders.add(order(group * GROUP + i, LENGTH));
            }
            pack.append(orders, buffer);
        }
        if (closed) {
            assertThat(pack.finish()).isTrue();
        } else {
            pack.abandon();
        }
    }

    /** Returns the numbers of the chunks that are live and readable. */
    private List<Integer> readable() throws IOException {
        List<Integer> numbers = new ArrayList<>();
        try (Disk.DiskFile file = disk.open(path)) {
            for (Located located :
                    PackContents.read(format, file, PackFile.HEADER_BYTES).records()) {
                PackedCopy copy = PackReader.read(
                                format,
                                file,
                                located.location(),
                                located.record().length())
                        .copy();
                if (copy != null) {
                    int number = (int) copy.chunk().blob().counter();
                    assertThat(copy.bytes(0, 1).toArray()).isEqualTo(bytes(number, LENGTH));
                    numbers.add(number);
                }
            }
        }
        return numbers;
    }

    @Test
    void aFlippedBitCostsOneCopyAtMost() throws IOException {
        for (boolean closed : new boolean[] {true, false}) {
            write(closed);
            byte[] whole = disk.bytes(path);
            assertThat(readable()).containsExactly(0, 1, 2, 3, 4, 5);
            for (int bit = 0; bit < whole.length * Byte.SIZE; bit++) {
                byte[] bad = whole.clone();
                bad[bit / Byte.SIZE] ^= (byte) (1 << (bit % Byte.SIZE));
                disk.replace(path, bad);
                List<Integer> left = readable();
                assertThat(left)
                        .as("bit %d flipped", bit)
                        .hasSizeGreaterThanOrEqualTo(5)
                        .doesNotHaveDuplicates();
            }
            disk.delete(path);
        }
    }

    @Test
    void aTruncatedPackKeepsTheRecordsBeforeTheCut() throws IOException {
        write(false);
        byte[] whole = disk.bytes(path);
        int record = PackFile.copyBytes(LENGTH);
        for (int length = 0; length <= whole.length; length++) {
            disk.replace(path, Arrays.copyOf(whole, length));
            assertThat(readable()).hasSize(Math.max(0, (length - PackFile.HEADER_BYTES) / record));
        }
    }

    /** A torn copy may never have been durable, so it must not delete the copy that it was meant to replace. */
    @Test
    void ignoresATornCopyInTheTailButReportsAnEarlierOneAsCorrupt() throws IOException {
        write(false);
        byte[] whole = disk.bytes(path);
        int record = PackFile.copyBytes(LENGTH);
        for (int number : new int[] {1, 5}) {
            byte[] torn = whole.clone();
            torn[PackFile.HEADER_BYTES + number * record + PackFile.RECORD_HEADER_BYTES]++;
            disk.replace(path, torn);
            try (Disk.DiskFile file = disk.open(path)) {
                PackContents contents = PackContents.read(format, file, PackFile.HEADER_BYTES);
                assertThat(contents.tail()).isEqualTo(PackFile.HEADER_BYTES + GROUP * record);
                assertThat(contents.records()).hasSize(number == 1 ? 6 : 5);
            }
        }
    }

    @Test
    void rejectsARecordAtTheWrongLocation() throws IOException {
        write(false);
        byte[] whole = disk.bytes(path);
        int record = PackFile.copyBytes(LENGTH);
        byte[] moved = whole.clone();
        System.arraycopy(whole, PackFile.HEADER_BYTES, moved, PackFile.HEADER_BYTES + record, record);
        disk.replace(path, moved);
        assertThat(readable()).containsExactly(0, 2, 3, 4, 5);
        PackFile other = new PackFile(PackFixture.CLUSTER, PackFixture.SALT, 8);
        try (Disk.DiskFile file = disk.open(path)) {
            assertThat(PackContents.read(other, file, PackFile.HEADER_BYTES).records())
                    .isEmpty();
        }
    }

    /** Parts of the group may be intact, and recovery would find them even if their chunks were deleted since. */
    @Test
    void erasesAGroupThatFailedOnAFullDisk() throws IOException {
        OpenPack pack = create();
        ByteBuffer buffer = ByteBuffer.allocate(200);
        pack.append(List.of(order(0, LENGTH)), buffer);
        disk.setCapacity(disk.size(path) + 2_000);
        assertThatThrownBy(() -> pack.append(List.of(order(1, LENGTH), order(2, 100_000)), buffer))
                .isInstanceOfSatisfying(
                        DataNodeException.class, e -> assertThat(e.kind()).isEqualTo(Kind.FULL));
        assertThat(disk.size(path)).as("the first of the two fits").isGreaterThan(3L * PackFile.copyBytes(LENGTH));
        assertThat(readable()).containsExactly(0);
    }

    @Test
    void releasesTheReserveToEraseARejectedGroupOnACopyOnWriteDisk() throws IOException {
        disk.useCopyOnWrite();
        spare.ensureCreated();
        OpenPack pack = create();
        ByteBuffer buffer = ByteBuffer.allocate(200);
        pack.append(List.of(order(0, LENGTH)), buffer);
        disk.leaveFree(2_000);
        assertThatThrownBy(() -> pack.append(List.of(order(1, LENGTH), order(2, 100_000)), buffer))
                .isInstanceOfSatisfying(
                        DataNodeException.class, e -> assertThat(e.kind()).isEqualTo(Kind.FULL));
        assertThat(latched.failure()).isEmpty();
        disk.crashAtRandom();
        assertThat(readable()).containsExactly(0);
    }

    /** Every later version must be able to read this format. */
    @Test
    void theFormatIsFixed() {
        ByteBuffer record = ByteBuffer.allocate(PackFile.RECORD_HEADER_BYTES);
        format.encode(
                new PackRecord(chunk(1), true, LENGTH, 2, Optional.of(new PackLocation(3, 64)), 128, 0x01020304),
                192,
                record);
        assertThat(HexFormat.of().formatHex(format.header().array()))
                .isEqualTo("464c41524550414b" + "0000000100000000" + "00000000000000010000000000000002"
                        + "0000000000000007" + "00000000000000030000000000000004" + "00000000" + "52830eb4");
        assertThat(HexFormat.of().formatHex(record.array()))
                .isEqualTo("4652454301000000" + "00000000000000050000000000000001" + "00000001" + "00000028"
                        + "0000000000000002" + "0000000000000003" + "00000040" + "00000080" + "01020304" + "83bc618d");
    }
}
