package flare.metadata.fsck;

import static org.assertj.core.api.Assertions.assertThat;

import flare.metadata.Command;
import flare.metadata.FsckRepair;
import flare.metadata.FsckReport;
import flare.metadata.Query;
import flare.metadata.codec.CommandCheck;
import flare.metadata.codec.Envelope;
import flare.metadata.codec.LogTime;
import flare.metadata.rows.EntryBatch;
import flare.metadata.rows.Family;
import flare.metadata.rows.Keys;
import flare.metadata.rows.Replica;
import flare.metadata.rows.SpaceTally;
import flare.metadata.state.ModelState;
import flare.metadata.state.RandomCommands;
import flare.metadata.state.ReplicatedState.Position;
import flare.metadata.wire.BlobRow;
import flare.metadata.wire.BucketRow;
import flare.metadata.wire.ChunkRow;
import flare.metadata.wire.CountersRow;
import flare.metadata.wire.ExtentsRow;
import flare.metadata.wire.UsageRow;
import flare.model.BlobId;
import flare.model.ChunkId;
import flare.model.layout.ChunkRecord;
import flare.testing.Rounds;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests that a repair restores damaged rows to their original values and changes nothing else. */
@Tag("slow")
class FsckRepairTest {

    private static final int ENTRIES = 60;
    private static final int TRIES = Rounds.of(2, 8);
    /** Small, so that most repairs need several writes. */
    private static final int REPAIR_BATCH_SIZE = 3;

    @TempDir
    private Path directory;

    @ParameterizedTest
    @EnumSource(names = {"BUCKET_NAME", "NULL_VERSION", "VERSION_ID", "REPAIR", "USAGE", "DEAD"})
    void restoresALostDerivedRow(Family family) throws Exception {
        try (Replica replica = new Replica(directory.resolve("replica"))) {
            int lost = 0;
            for (long seed = 1; lost < TRIES; seed++) {
                fill(replica, seed);
                List<byte[]> keys = family == Family.USAGE ? usedNodes(replica) : damageable(replica, family);
                if (keys.isEmpty()) {
                    continue;
                }
                Map<String, String> before = rows(replica);
                replica.lose(family, keys.get(new Random(seed).nextInt(keys.size())));
                FsckReport found = repair(replica, FsckRepair.KEEP_REFERENCES);
                assertThat(found.problems()).as("seed %d", seed).isPositive();
                assertThat(replica.fsck(100).first()).as("seed %d", seed).isEmpty();
                assertThat(rows(replica)).as("seed %d", seed).isEqualTo(before);
                lost++;
            }
        }
    }

    @Test
    void restoresCounts() throws Exception {
        try (Replica replica = new Replica(directory.resolve("replica"))) {
            for (long seed = 1; seed <= TRIES; seed++) {
                fill(replica, seed);
                if (seed % 2 == 0) {
                    Envelope count = new Envelope(0, 0, 0, new Command.CountSpace(CommandCheck.MAX_ROWS, 1));
                    replica.state().apply(new Position(1, ENTRIES + 1), LogTime.of(2_000_000L), List.of(count));
                }
                Map<String, String> before = rows(replica);
                CountersRow counters =
                        EntryBatch.parse(Family.META, replica.row(Family.META, Keys.COUNTERS), CountersRow.parser());
                replica.change(
                        Family.META,
                        Keys.COUNTERS,
                        counters.toBuilder()
                                .setObjects(-1)
                                .setBlobs(77)
                                .setChunks(-5)
                                .setDeadBlobs(9)
                                .setFreed(-2)
                                .setPending(3)
                                .setRepairs(99)
                                .setUsers(-1)
                                .build()
                                .toByteArray());
                for (byte[] key : replica.keys(Family.BUCKET)) {
                    BucketRow bucket =
                            EntryBatch.parse(Family.BUCKET, replica.row(Family.BUCKET, key), BucketRow.parser());
                    replica.change(
                            Family.BUCKET,
                            key,
                            bucket.toBuilder()
                                    .setObjects(bucket.getObjects() + 1)
                                    .setVersions(-1)
                                    .setUploads(40)
                                    .build()
                                    .toByteArray());
                }
                for (byte[] key : replica.keys(Family.BLOB)) {
                    BlobRow blob = blob(replica, key);
                    // Avoid 0, because a blob without references is dead and its copies may be freed.
                    replica.change(
                            Family.BLOB,
                            key,
                            blob.toBuilder()
                                    .setTraces(blob.getTraces() + 1)
                                    .setReferences(Math.min(blob.getReferences(), 1))
                                    .build()
                                    .toByteArray());
                }
                repair(replica, FsckRepair.KEEP_REFERENCES);
                assertThat(replica.fsck(100).first()).as("seed %d", seed).isEmpty();
                assertThat(rows(replica)).as("seed %d", seed).isEqualTo(before);
            }
        }
    }

    /** The copies became FREED when the count fell to 0. They must not be deleted after the count is repaired. */
    @Test
    void restoresTheLocationsOfABlobThatIsStillReferenced() throws Exception {
        try (Replica replica = new Replica(directory.resolve("replica"))) {
            int freed = 0;
            for (long seed = 1; freed < TRIES; seed++) {
                fill(replica, seed);
                if (isBeingCounted(replica)) {
                    // Partial totals cannot be recomputed from the rows.
                    continue;
                }
                Map<String, String> before = rows(replica);
                for (byte[] key : replica.keys(Family.BLOB)) {
                    BlobRow blob = blob(replica, key);
                    // Freeing a blob also unlinks its successor. A repair does not restore that link, which holds no
                    // data.
                    if (blob.getReferences() > 0 && isLocated(replica, key) && !blob.hasSuccessor()) {
                        free(replica, key, blob);
                        freed++;
                    }
                }
                repair(replica, FsckRepair.KEEP_REFERENCES);
                assertThat(replica.fsck(100).first()).as("seed %d", seed).isEmpty();
                assertThat(withoutPosition(rows(replica))).as("seed %d", seed).isEqualTo(withoutPosition(before));
            }
        }
    }

    @Test
    void reportsChunksInUseWithoutAnyCopy() throws Exception {
        try (Replica replica = new Replica(directory.resolve("replica"))) {
            byte[] key = fillUntilABlobIsCountedOn(replica);
            byte[] chunk = Keys.chunk(Keys.blobOf(key), 0);
            ChunkRow row = chunk(replica, chunk);
            replica.change(
                    Family.CHUNK, chunk, row.toBuilder().clearNodes().build().toByteArray());
            repair(replica, FsckRepair.ALL);
            assertThat(replica.fsck(100).first())
                    .singleElement()
                    .asString()
                    .isEqualTo("chunk " + Keys.chunkOf(chunk) + " is in use, but no node is known to have a copy");
        }
    }

    @Test
    void repairsANullVersionIndexThatPointsToAnotherVersion() throws Exception {
        try (Replica replica = new Replica(directory.resolve("replica"))) {
            int changed = 0;
            for (long seed = 1; changed < TRIES; seed++) {
                fill(replica, seed);
                Map<String, String> before = rows(replica);
                for (byte[] key : replica.keys(Family.NULL_VERSION)) {
                    replica.change(Family.NULL_VERSION, key, Keys.number(1));
                    changed++;
                }
                repair(replica, FsckRepair.KEEP_REFERENCES);
                assertThat(rows(replica)).as("seed %d", seed).isEqualTo(before);
            }
        }
    }

    @Test
    void repairsWrongAndStaleRowsOfTheVersionIdIndex() throws Exception {
        try (Replica replica = new Replica(directory.resolve("replica"))) {
            int changed = 0;
            for (long seed = 1; changed < 3; seed++) {
                fill(replica, seed);
                Map<String, String> before = rows(replica);
                for (byte[] key : replica.keys(Family.VERSION_ID)) {
                    replica.change(Family.VERSION_ID, Keys.after(key), replica.row(Family.VERSION_ID, key));
                    replica.change(Family.VERSION_ID, key, Keys.number(1));
                    changed++;
                }
                repair(replica, FsckRepair.KEEP_REFERENCES);
                assertThat(rows(replica)).as("seed %d", seed).isEqualTo(before);
            }
        }
    }

    @Test
    void chunkIsInTheRepairQueueOnlyOnce() throws Exception {
        try (Replica replica = new Replica(directory.resolve("replica"))) {
            int moved = 0;
            for (long seed = 1; moved < TRIES; seed++) {
                fill(replica, seed);
                Map<String, String> before = rows(replica);
                for (byte[] key : replica.keys(Family.REPAIR)) {
                    byte[] other = key.clone();
                    other[Integer.BYTES - 1] = (byte) (other[Integer.BYTES - 1] + 5);
                    replica.change(Family.REPAIR, other, replica.row(Family.REPAIR, key));
                    replica.lose(Family.REPAIR, key);
                    moved++;
                }
                repair(replica, FsckRepair.KEEP_REFERENCES);
                assertThat(rows(replica)).as("seed %d", seed).isEqualTo(before);
            }
        }
    }

    @Test
    void countsThatAreTooHighAreLoweredOnlyOnRequest() throws Exception {
        try (Replica replica = new Replica(directory.resolve("replica"))) {
            byte[] key = fillUntilABlobIsCountedOn(replica);
            Map<String, String> before = rows(replica);
            BlobRow blob = blob(replica, key);
            byte[] tooHigh = blob.toBuilder()
                    .setReferences(blob.getReferences() + 1)
                    .build()
                    .toByteArray();
            replica.change(Family.BLOB, key, tooHigh);

            repair(replica, FsckRepair.KEEP_REFERENCES);
            assertThat(replica.row(Family.BLOB, key)).isEqualTo(tooHigh);
            assertThat(replica.fsck(100).first()).singleElement().asString().startsWith("references to blob");

            repair(replica, FsckRepair.ALL);
            assertThat(replica.fsck(100).first()).isEmpty();
            assertThat(rows(replica)).isEqualTo(before);
        }
    }

    /** Without a placeholder, a command that needs the row would stop every peer, again after each restart. */
    @ParameterizedTest
    @EnumSource(names = {"EXTENTS", "BLOB", "CHUNK"})
    void commandsStillWorkAfterLostRowsAreRepaired(Family family) throws Exception {
        try (Replica replica = new Replica(directory.resolve("replica"))) {
            for (long seed = 1; seed <= 5L * TRIES; seed++) {
                replica.clear();
                ModelState model = new ModelState();
                RandomCommands commands = new RandomCommands(new Random(seed), model);
                for (int index = 1; index <= 3 * ENTRIES; index++) {
                    if (index == ENTRIES) {
                        for (byte[] key : replica.keys(family)) {
                            replica.lose(family, key);
                        }
                        repair(replica, FsckRepair.ALL);
                    }
                    List<Envelope> entry = index == 1 ? commands.firstEntry() : commands.entry(1);
                    model.apply(new Position(1, index), LogTime.of(1_000_000L + index), entry);
                    replica.state().apply(new Position(1, index), LogTime.of(1_000_000L + index), entry);
                }
            }
        }
    }

    @Test
    void noCountIsLoweredIfContentIsMissing() throws Exception {
        try (Replica replica = new Replica(directory.resolve("replica"))) {
            byte[] key = fillUntilABlobIsCountedOn(replica);
            BlobId id = Keys.blobOf(key);
            BlobRow blob = blob(replica, key);
            for (byte[] version : replica.keys(Family.EXTENTS)) {
                replica.lose(Family.EXTENTS, version);
            }
            FsckReport found = repair(replica, FsckRepair.ALL);
            assertThat(found.first())
                    .anyMatch(problem -> problem.endsWith(" has no content"))
                    .anyMatch(problem -> problem.startsWith("references to blob " + id));
            assertThat(blob(replica, key).getReferences()).isEqualTo(blob.getReferences());
            assertThat(replica.keys(Family.DEAD))
                    .noneMatch(dead -> Keys.blobOf(dead).equals(id));
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"EXTENTS", "BLOB CHUNK"})
    void aVersionWithoutAnyChunkRowGetsAPlaceholderChunk(String families) throws Exception {
        try (Replica replica = new Replica(directory.resolve("replica"))) {
            fillUntilABlobIsCountedOn(replica);
            for (String family : families.split(" ", -1)) {
                for (byte[] key : replica.keys(Family.valueOf(family))) {
                    replica.lose(Family.valueOf(family), key);
                }
            }
            repair(replica, FsckRepair.ALL);

            Set<ChunkId> unlocated = replica.state().query(new Query.ScanChunks(Optional.empty(), 1_000)).stream()
                    .filter(chunk -> chunk.nodes().isEmpty())
                    .map(ChunkRecord::id)
                    .collect(Collectors.toSet());
            List<?> damaged = replica.state().read(rows -> new ChunkUsers(rows, 1_000).of(unlocated));
            assertThat(damaged).isNotEmpty();
        }
    }

    /** Fills the replica with the rows that a sequence of {@link RandomCommands} produces. */
    private static void fill(Replica replica, long seed) throws Exception {
        replica.clear();
        ModelState model = new ModelState();
        RandomCommands commands = new RandomCommands(new Random(seed), model);
        for (int index = 1; index <= ENTRIES; index++) {
            List<Envelope> entry = index == 1 ? commands.firstEntry() : commands.entry(1);
            model.apply(new Position(1, index), LogTime.of(1_000_000L + index), entry);
            replica.state().apply(new Position(1, index), LogTime.of(1_000_000L + index), entry);
        }
        // Finish counting, because partial totals are not repaired.
        Envelope count = new Envelope(0, 0, 0, new Command.CountSpace(CommandCheck.MAX_ROWS, 1));
        replica.state().apply(new Position(1, ENTRIES + 1), LogTime.of(2_000_000L), List.of(count));
    }

    private static byte[] fillUntilABlobIsCountedOn(Replica replica) throws Exception {
        for (long seed = 1; true; seed++) {
            fill(replica, seed);
            for (byte[] key : replica.keys(Family.BLOB)) {
                if (blob(replica, key).getReferences() > 0
                        && !blob(replica, key).hasCoding()
                        && isUsedByAVersion(replica, Keys.blobOf(key))
                        && replica.keys(Family.PART).isEmpty()) {
                    return key;
                }
            }
        }
    }

    /** Returns false for a blob that is referenced only as the successor of another blob. */
    private static boolean isUsedByAVersion(Replica replica, BlobId blob) {
        return replica.keys(Family.EXTENTS).stream()
                .map(key -> EntryBatch.parse(Family.EXTENTS, replica.row(Family.EXTENTS, key), ExtentsRow.parser()))
                .flatMap(extents -> extents.getSlicesList().stream())
                .anyMatch(
                        slice -> !slice.hasInline() && blob.equals(new BlobId(slice.getSession(), slice.getCounter())));
    }

    private static FsckReport repair(Replica replica, FsckRepair repair) throws IOException {
        FsckReport found = replica.fsck(2);
        Fsck.repair(replica.state(), repair, 2, REPAIR_BATCH_SIZE);
        return found;
    }

    private static ChunkRow chunk(Replica replica, byte[] key) {
        return EntryBatch.parse(Family.CHUNK, replica.row(Family.CHUNK, key), ChunkRow.parser());
    }

    private static boolean isLocated(Replica replica, byte[] blob) {
        return replica.keys(Family.CHUNK).stream()
                .filter(key -> Keys.chunkOf(key).blob().equals(Keys.blobOf(blob)))
                .allMatch(key -> chunk(replica, key).getNodesCount() > 0
                        && chunk(replica, key).getFreedNodesCount() == 0);
    }

    /** Makes the blob look unreferenced, with its copies scheduled for deletion. */
    private static void free(Replica replica, byte[] key, BlobRow blob) throws Exception {
        byte[] dead = blob.toBuilder().setReferences(0).build().toByteArray();
        replica.change(Family.BLOB, key, dead);
        replica.change(Family.DEAD, key, new byte[0]);
        Command<?> free = new Command.FreeBlob(Keys.blobOf(key), CommandCheck.MAX_ROWS, 1);
        Position next = new Position(1, replica.state().applied().index() + 1);
        replica.state().apply(next, LogTime.of(2_000_000L), List.of(new Envelope(0, 0, 0, free)));
    }

    private static boolean isBeingCounted(Replica replica) {
        CountersRow counters =
                EntryBatch.parse(Family.META, replica.row(Family.META, Keys.COUNTERS), CountersRow.parser());
        return counters.getSpacePhase() > 0 && !SpaceTally.isComplete(counters);
    }

    private static BlobRow blob(Replica replica, byte[] key) {
        return EntryBatch.parse(Family.BLOB, replica.row(Family.BLOB, key), BlobRow.parser());
    }

    /**
     * Returns the rows whose loss can be repaired exactly. A DEAD row qualifies only if none of its copies is freed
     * yet.
     */
    private static List<byte[]> damageable(Replica replica, Family family) {
        List<byte[]> keys = new ArrayList<>();
        for (byte[] key : replica.keys(family)) {
            boolean untouched = family != Family.DEAD || replica.row(family, key).length == 0;
            if (untouched && (family != Family.DEAD || blob(replica, key).getTraces() > 0)) {
                keys.add(key);
            }
        }
        return keys;
    }

    /** Excludes nodes that were LOST with copies, because the number left behind cannot be recomputed. */
    private static List<byte[]> usedNodes(Replica replica) {
        return replica.keys(Family.FREED).stream()
                .map(key -> Keys.node(Keys.nodeOf(key)))
                .filter(node -> usage(replica, node).getLeftBehind() == 0)
                .toList();
    }

    private static UsageRow usage(Replica replica, byte[] node) {
        return EntryBatch.parse(Family.USAGE, replica.row(Family.USAGE, node), UsageRow.parser());
    }

    private static Map<String, String> withoutPosition(Map<String, String> rows) {
        rows.remove(Family.META + " " + HexFormat.of().formatHex(Keys.POSITION));
        return rows;
    }

    private static Map<String, String> rows(Replica replica) {
        HexFormat hex = HexFormat.of();
        Map<String, String> rows = new TreeMap<>();
        for (Family family : Family.values()) {
            for (byte[] key : replica.keys(family)) {
                rows.put(family + " " + hex.formatHex(key), hex.formatHex(replica.row(family, key)));
            }
        }
        return rows;
    }
}
