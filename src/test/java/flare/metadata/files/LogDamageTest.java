package flare.metadata.files;

import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import flare.metadata.Command;
import flare.metadata.Query;
import flare.metadata.peer.LedgerState;
import flare.metadata.peer.RaftCluster;
import flare.metadata.peer.RaftMetadata;
import flare.model.BucketId;
import flare.util.io.DurableFiles;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Checks that log corruption is reported and never silently truncated. */
@Tag("slow")
class LogDamageTest {

    private static final String PEER = "a";
    private static final int COMMANDS = 50;
    private static final int SECTOR = 512;

    @TempDir
    Path root;

    private RaftCluster cluster;

    @BeforeEach
    void killAPeerWhoseStateIsInItsLogOnly() throws Exception {
        cluster = new RaftCluster(root, 1);
        create(startReady());
        Objects.requireNonNull(cluster.states.get(PEER)).forget();
        Path saved = root.resolve("saved");
        for (Path file : DurableFiles.files(cluster.directory(PEER))) {
            Path target = saved.resolve(cluster.directory(PEER).relativize(file).toString());
            Files.createDirectories(target.getParent());
            Files.copy(file, target);
        }
        Files.createDirectories(saved.resolve("state"));
        cluster.stop(PEER);
        DurableFiles.deleteTree(cluster.directory(PEER));
        Files.move(saved, cluster.directory(PEER));
    }

    @AfterEach
    void stop() throws IOException {
        cluster.close();
    }

    @Test
    void aFlippedBitInTheMiddleFailsStartupAndLeavesTheLogUnchanged() throws Exception {
        Path log = openLog();
        byte[] bytes = Files.readAllBytes(log);
        byte[] name = "bucket-25".getBytes(StandardCharsets.UTF_8);
        bytes[indexOf(bytes, name)] ^= 1;
        Files.write(log, bytes);

        assertRefusedUntouched(log, bytes);
    }

    @Test
    void aFlippedBitInTheLastEntryIsNotATornWrite() throws Exception {
        Path log = openLog();
        byte[] bytes = Files.readAllBytes(log);
        bytes[endOfEntries(bytes) - 8] ^= 1;
        Files.write(log, bytes);

        assertRefusedUntouched(log, bytes);
    }

    /** Ratis would mistake the rest of the file for a truncated entry and drop it. */
    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aFlippedBitInTheLastLengthIsNotATornWrite(boolean zerosFollow) throws Exception {
        Path log = openLog();
        byte[] bytes = Files.readAllBytes(log);
        List<Integer> bounds = SegmentBytes.bounds(bytes);
        int lengthEnd = bounds.get(bounds.size() - 2);
        while (bytes[lengthEnd] < 0) {
            lengthEnd++;
        }
        // Increase the length, so that the entry extends into the following bytes.
        bytes[lengthEnd] |= (byte) Integer.highestOneBit(~bytes[lengthEnd] & 0x7f);
        byte[] damaged = zerosFollow ? bytes : Arrays.copyOf(bytes, bounds.getLast());
        Files.write(log, damaged);

        assertRefusedUntouched(log, damaged);
    }

    private void assertRefusedUntouched(Path log, byte[] bytes) throws IOException {
        assertThatThrownBy(() -> cluster.start(PEER))
                .isInstanceOf(IOException.class)
                .hasMessageContaining("(the files were left unchanged)")
                .hasMessageContaining("checksum");
        assertThat(Files.readAllBytes(log)).isEqualTo(bytes);
    }

    @Test
    void discardsOnlyTheTornLastEntry() throws Exception {
        Path log = openLog();
        byte[] bytes = Files.readAllBytes(log);
        List<Integer> bounds = SegmentBytes.bounds(bytes);
        int end = bounds.getLast();
        byte[] data = new byte[3 * SECTOR];
        Arrays.fill(data, (byte) 'x');
        byte[] entry = SegmentBytes.entry(bounds.size() - 1, data);
        byte[] torn = Arrays.copyOf(bytes, Math.max(bytes.length, end + entry.length));
        System.arraycopy(entry, 0, torn, end, entry.length);
        // Zero a sector in the middle of the entry.
        int missing = (end / SECTOR + 2) * SECTOR;
        Arrays.fill(torn, missing, missing + SECTOR, (byte) 0);
        Files.write(log, torn);

        RaftMetadata again = startReady();
        assertThat(again.read(new Query.FindBucket(LedgerState.name(COMMANDS)))
                        .toCompletableFuture()
                        .get(10, SECONDS)
                        .map(BucketId::value))
                .contains((long) COMMANDS);
        assertThat(Objects.requireNonNull(cluster.states.get(PEER)).ledger()).hasSize(COMMANDS);
    }

    /** A failing disk can return a zeroed sector, which looks like a torn write of an unacknowledged entry. */
    @Test
    void anAppliedEntryWithAMissingSectorIsNotATornWrite() throws Exception {
        create(startReady());
        cluster.stop(PEER);
        Path log = openLog();
        byte[] bytes = Files.readAllBytes(log);
        List<Integer> bounds = SegmentBytes.bounds(bytes);
        // Find an entry that spans two sectors.
        int entry = bounds.size() - 2;
        while (bounds.get(entry) / SECTOR == (bounds.get(entry + 1) - 1) / SECTOR || bounds.get(entry) % SECTOR == 0) {
            entry--;
        }
        int missing = (bounds.get(entry) / SECTOR + 1) * SECTOR;
        Arrays.fill(bytes, missing, Math.min(bytes.length, missing + SECTOR), (byte) 0);
        Files.write(log, bytes);

        assertRefusedUntouched(log, bytes);
        int first = Integer.parseInt(log.getFileName().toString().substring("log_inprogress_".length()));
        assertThatThrownBy(() -> cluster.start(PEER))
                .hasMessageContaining("entry " + (first + entry) + " at byte " + bounds.get(entry) + " of " + log)
                .hasMessageContaining("import a backup");
    }

    /** Ratis first truncates the entries that a new leader lacks from a closed segment, and then renames it. */
    @Test
    void completesATruncationThatACrashInterrupted() throws Exception {
        Path log = openLog();
        byte[] bytes = Files.readAllBytes(log);
        int last = SegmentBytes.bounds(bytes).size() - 2;
        Files.write(log.resolveSibling("log_0-" + (last + 20)), entries(bytes, 0, last + 1));
        Files.delete(log);

        startReady();
        assertThat(log.resolveSibling("log_0-" + last)).exists();
        assertThat(log.resolveSibling("log_0-" + (last + 20))).doesNotExist();
        assertThat(Objects.requireNonNull(cluster.states.get(PEER)).ledger()).hasSize(COMMANDS);
    }

    @Test
    void reportsEntriesMissingBetweenTwoSegments() throws Exception {
        Path log = openLog();
        byte[] bytes = Files.readAllBytes(log);
        Path head = Files.write(log.resolveSibling("log_0-19"), entries(bytes, 0, 20));
        Path tail = Files.write(log.resolveSibling("log_inprogress_30"), entries(bytes, 30, 40));
        Files.delete(log);

        assertThatThrownBy(() -> cluster.start(PEER))
                .isInstanceOf(IOException.class)
                .hasMessageContaining("entries 20 to 29 are missing between " + head + " and " + tail)
                .hasMessageContaining("replace it with a peer that has a new id");
        assertThat(head).hasBinaryContent(entries(bytes, 0, 20));
        assertThat(tail).hasBinaryContent(entries(bytes, 30, 40));

        Files.write(log.resolveSibling("log_15-29"), entries(bytes, 15, 30));
        assertThatThrownBy(() -> cluster.start(PEER)).hasMessageContaining("both contain entry 15");
    }

    @Test
    void deletesSegmentsBeforeAGapThatTheSnapshotCovers() throws Exception {
        byte[] bytes = Files.readAllBytes(openLog());
        create(startReady());
        cluster.stop(PEER);
        Path log = openLog();
        for (LogFiles.Segment segment : LogFiles.segments(Objects.requireNonNull(log.getParent()))) {
            if (segment.last().isPresent()) {
                Files.delete(segment.file());
            }
        }
        // This segment was left behind because the purge used the name that it should have had.
        Path left = Files.write(log.resolveSibling("log_0-19"), entries(bytes, 0, 10));

        startReady();
        assertThat(left).doesNotExist();
        assertThat(Objects.requireNonNull(cluster.states.get(PEER)).ledger()).hasSize(2 * COMMANDS);
    }

    private static byte[] entries(byte[] segment, int from, int to) throws IOException {
        List<Integer> bounds = SegmentBytes.bounds(segment);
        ByteArrayOutputStream part = new ByteArrayOutputStream();
        part.write(SegmentBytes.HEADER);
        part.write(segment, bounds.get(from), bounds.get(to) - bounds.get(from));
        return part.toByteArray();
    }

    private static void create(RaftMetadata metadata) throws Exception {
        for (int i = 1; i <= COMMANDS; i++) {
            metadata.submit(new Command.CreateBucket(LedgerState.name(i)))
                    .toCompletableFuture()
                    .get(10, SECONDS);
        }
    }

    private static int endOfEntries(byte[] bytes) {
        int end = bytes.length;
        while (bytes[end - 1] == 0) {
            end--;
        }
        return end;
    }

    private Path openLog() throws IOException {
        return DurableFiles.files(cluster.directory(PEER)).stream()
                .filter(file -> file.getFileName().toString().startsWith("log_inprogress"))
                .findFirst()
                .orElseThrow();
    }

    private static int indexOf(byte[] bytes, byte[] part) {
        for (int at = 0; at + part.length <= bytes.length; at++) {
            if (Arrays.equals(bytes, at, at + part.length, part, 0, part.length)) {
                return at;
            }
        }
        throw new AssertionError("the log does not hold it");
    }

    private RaftMetadata startReady() throws IOException {
        RaftMetadata metadata = cluster.start(PEER);
        await().atMost(Duration.ofSeconds(20))
                .pollInterval(Duration.ofMillis(5))
                .until(() -> metadata.status().sessionLive());
        return metadata;
    }
}
