package flare.metadata.files;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests which kinds of damage at the end of the log are attributed to a power loss. */
class TornTailTest {

    private static final int SECTOR = 512;
    private static final int ALLOCATED = 16 * SECTOR;
    private static final int FIRST = 7;
    private static final int NOTHING = -1;

    private final Random random = new Random(5);

    @TempDir
    Path directory;

    /** Covers entries that start at any offset in a sector and end four sectors later. */
    @Test
    void discardsAnEntryWithAnyMissingSector() throws Exception {
        for (int before = 1; before < SECTOR; before += 51) {
            byte[] synced = segment(random(before), random(30));
            byte[] whole = append(synced, random(4 * SECTOR));
            int first = synced.length / SECTOR;
            int sectors = (whole.length - 1) / SECTOR - first + 1;
            for (int missing = 1; missing < 1 << sectors; missing++) {
                byte[] torn = whole.clone();
                for (int sector = 0; sector < sectors; sector++) {
                    if ((missing & 1 << sector) != 0) {
                        int from = Math.max(synced.length, (first + sector) * SECTOR);
                        Arrays.fill(torn, from, Math.min(whole.length, (first + sector + 1) * SECTOR), (byte) 0);
                    }
                }
                Files.write(open(), Arrays.copyOf(torn, ALLOCATED));
                clear();
                assertThat(Files.readAllBytes(open()))
                        .as("%d bytes before it, sectors %s missing", before, Integer.toBinaryString(missing))
                        .isEqualTo(Arrays.copyOf(synced, ALLOCATED));
            }
        }
    }

    /** After a short write and an error, Ratis writes the same bytes again when it closes the segment. */
    @Test
    void discardsAShortWriteAndItsRepetition() throws Exception {
        byte[] whole = segment(random(40), random(150), random(30), random(60));
        List<Integer> bounds = SegmentBytes.bounds(whole);
        int start = bounds.get(1);
        for (int cut = start + 1; cut < whole.length; cut++) {
            int end = new TreeSet<>(bounds).headSet(cut, true).last();
            for (int repeated : new int[] {cut - start, Math.min(cut - start, 20), 0}) {
                byte[] written = Arrays.copyOf(whole, cut + repeated);
                System.arraycopy(whole, start, written, cut, repeated);
                Files.write(open(), written);

                CheckedSegment checked = TornTail.check(directory, FIRST).get(0);

                assertThat(checked.last())
                        .as("cut at %d, %d bytes repeated", cut, repeated)
                        .isEqualTo(FIRST + bounds.indexOf(end) - 1);
                assertThat(checked.end()).isEqualTo(end);
            }
        }
    }

    @Test
    void aRepeatedWriteDoesNotExplainDamageBeforeIt() throws Exception {
        byte[] whole = segment(random(40), random(300));
        int start = SegmentBytes.bounds(whole).get(1);
        byte[] written = Arrays.copyOf(whole, start + 400);
        System.arraycopy(whole, start, written, start + 200, 200);
        written[30] ^= 0x11;

        refuses(open(), written);
    }

    @Test
    void discardsAnEntryThatExtendsPastTheEndOfTheFile() throws Exception {
        byte[] synced = segment(random(100));
        byte[] torn = Arrays.copyOf(append(synced, random(3 * SECTOR)), 2 * SECTOR);
        Files.write(open(), torn);
        clear();
        assertThat(Files.readAllBytes(open())).isEqualTo(Arrays.copyOf(synced, torn.length));
    }

    /** The last entry contains a sector of zeros, like a torn entry. */
    @Test
    void aFlippedBitInAnyEntryIsDamage() throws Exception {
        byte[] zeros = Arrays.copyOf(random(20), 3 * SECTOR);
        byte[] sound = segment(random(40), random(300), zeros);
        int checked = 0;
        for (int start : SegmentBytes.bounds(sound).subList(0, 3)) {
            // Flip every bit of the length and the first fields, and a sample of the rest.
            for (int bit = start * 8; bit < sound.length * 8; bit += bit < (start + 12) * 8 ? 1 : 41) {
                byte[] flipped = sound.clone();
                flipped[bit / 8] ^= (byte) (1 << bit % 8);
                refuses(open(), Arrays.copyOf(flipped, ALLOCATED));
                // Also check without trailing zeros, because Ratis truncates the file to its entries at startup.
                refuses(open(), flipped);
                checked++;
            }
        }
        assertThat(checked).isGreaterThan(500);
    }

    /** An applied entry must have been synced. */
    @Test
    void anAppliedEntryThatLacksASectorIsDamage() throws Exception {
        byte[] damaged = segment(random(40), random(3 * SECTOR));
        Arrays.fill(damaged, SECTOR, 2 * SECTOR, (byte) 0);
        Files.write(open(), damaged);
        assertThatThrownBy(() -> TornTail.check(directory, FIRST + 1))
                .isInstanceOf(IOException.class)
                .hasMessageContaining("entry " + (FIRST + 1) + " at byte ")
                .hasMessageContaining("already applied");
        assertThat(TornTail.check(directory, FIRST).get(0).last()).isEqualTo(FIRST);
    }

    @Test
    void discardsEntriesFromTheSameSyncAsATornEntry() throws Exception {
        byte[] synced = segment(random(40));
        byte[] torn = append(synced, random(3 * SECTOR));
        for (int i = 0; i < TornTail.MAX_ENTRIES_PER_SYNC; i++) {
            Arrays.fill(torn, SECTOR, 2 * SECTOR, (byte) 0);
            Files.write(open(), Arrays.copyOf(torn, 8 * ALLOCATED));
            clear();
            assertThat(Files.readAllBytes(open())).isEqualTo(Arrays.copyOf(synced, 8 * ALLOCATED));
            torn = follow(torn, 2 + i);
        }
        refuses(open(), torn);
    }

    @Test
    void damageIsNotMistakenForATornWriteIfALaterEntryContainsZeros() throws Exception {
        byte[] bytes = segment(random(40), random(SECTOR), new byte[3 * SECTOR]);
        bytes[100] ^= 0x11;
        refuses(open(), Arrays.copyOf(bytes, ALLOCATED));
    }

    /** The last entry ends where the data ends, however many bits of its length are wrong. */
    @Test
    void aCompletelyWrongLengthIsDamage() throws Exception {
        byte[] sound = segment(random(40), random(300), Arrays.copyOf(random(20), 3 * SECTOR));
        for (int start : SegmentBytes.bounds(sound).subList(0, 3)) {
            for (int length = 1; length < 1 << 14; length += 97) {
                byte[] damaged = sound.clone();
                damaged[start] = (byte) (length | 0x80);
                damaged[start + 1] = (byte) (length >>> 7);
                if (!Arrays.equals(damaged, sound)) {
                    refuses(open(), Arrays.copyOf(damaged, 2 * ALLOCATED));
                }
            }
        }
    }

    /** The entry is large, contains zeros like a torn entry, and is followed by acknowledged entries. */
    @Test
    void aFlippedBitInALargeEntryThatOthersFollowIsDamage() throws Exception {
        byte[] large = Arrays.copyOf(random(60 * SECTOR), 200 * SECTOR);
        byte[] bytes = segment(random(40), large, random(30));
        bytes[30 * SECTOR] ^= 4;
        refuses(open(), Arrays.copyOf(bytes, bytes.length + ALLOCATED));
    }

    @Test
    void aNewSegmentWithoutWritesHasNoEntries() throws Exception {
        Files.write(open(), new byte[0]);
        clear();
        assertThat(TornTail.check(directory, NOTHING).get(0).last()).isEqualTo(FIRST - 1);
    }

    private byte[] follow(byte[] segment, int position) throws IOException {
        ByteArrayOutputStream longer = new ByteArrayOutputStream();
        longer.write(segment);
        longer.write(SegmentBytes.entry(FIRST + position, random(50)));
        return longer.toByteArray();
    }

    @Test
    void aClosedSegmentIsNeverTorn() throws Exception {
        byte[] sound = segment(random(40), random(3 * SECTOR));
        Path closed = directory.resolve("log_" + FIRST + "-" + (FIRST + 1));
        int last = SegmentBytes.bounds(sound).get(1);
        byte[] torn = sound.clone();
        Arrays.fill(torn, 2 * SECTOR, torn.length, (byte) 0);
        refuses(closed, torn);
        byte[] flipped = sound.clone();
        flipped[last + 1] |= 0x40;
        refuses(closed, flipped);

        // Zero everything from the start of an entry.
        refuses(closed, Arrays.copyOf(Arrays.copyOf(sound, last), sound.length));
        refuses(closed, SegmentBytes.HEADER);

        // Simulate a kill between truncating the segment for a new leader and renaming it.
        Files.write(closed, Arrays.copyOf(sound, last));
        clear();
        assertThat(closed).hasSize(last);
    }

    private void clear() throws IOException {
        for (CheckedSegment segment : TornTail.check(directory, NOTHING)) {
            segment.clearTorn();
        }
    }

    private void refuses(Path file, byte[] bytes) throws IOException {
        Files.write(file, bytes);
        assertThatThrownBy(this::clear)
                .isInstanceOf(IOException.class)
                .hasMessageContaining("was left unchanged")
                .hasMessageContaining(file.toString());
        assertThat(Files.readAllBytes(file)).isEqualTo(bytes);
    }

    private Path open() {
        return directory.resolve("log_inprogress_" + FIRST);
    }

    private byte[] random(int size) {
        byte[] data = new byte[size];
        random.nextBytes(data);
        return data;
    }

    private static byte[] segment(byte[]... entries) throws IOException {
        byte[] segment = SegmentBytes.HEADER;
        for (byte[] data : entries) {
            segment = append(segment, data);
        }
        return segment;
    }

    private static byte[] append(byte[] segment, byte[] data) throws IOException {
        ByteArrayOutputStream longer = new ByteArrayOutputStream();
        longer.write(segment);
        longer.write(SegmentBytes.entry(FIRST + SegmentBytes.bounds(segment).size() - 1, data));
        return longer.toByteArray();
    }
}
