package flare.metadata.rows;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import flare.metadata.ClusterSettings;
import flare.metadata.Command;
import flare.metadata.Commands;
import flare.metadata.FeatureLevel;
import flare.metadata.codec.Envelope;
import flare.metadata.codec.LogTime;
import flare.metadata.codec.Outcome;
import flare.metadata.state.ReplicatedState.Position;
import flare.metadata.state.RocksState;
import flare.model.BucketId;
import flare.model.Deletion;
import flare.model.ObjectAttributes;
import flare.model.ObjectInfo;
import flare.model.ObjectKey;
import flare.model.VersionId;
import flare.model.WriteCondition;
import flare.model.lifecycle.LifecycleRule;
import flare.model.lifecycle.LifecycleRules;
import flare.model.lifecycle.Lifecycles;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.function.IntFunction;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.rocksdb.ColumnFamilyDescriptor;
import org.rocksdb.ColumnFamilyHandle;
import org.rocksdb.DBOptions;
import org.rocksdb.PerfLevel;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;

/** Tests that the tombstones of deleted keys are compacted automatically, so that they do not slow down listings. */
@Tag("slow")
class DeletedRowsTest {

    private static final BucketId BUCKET = new BucketId(1);
    private static final int KEYS = 100_000;
    private static final int ENTRY_COMMANDS = 500;
    /** Allows for tombstones in the memtable, and for files that have too few tombstones to trigger a compaction. */
    private static final long BOUND = 2 * Store.MAX_DELETES_IN_MEMORY;

    private static final LifecycleRules RULES = Lifecycles.of(List.of(new LifecycleRule(
            "all",
            true,
            Lifecycles.prefix(""),
            Optional.of(Lifecycles.afterDays(1)),
            Optional.empty(),
            Optional.empty(),
            false,
            List.of())));

    @TempDir
    Path directory;

    private long index;

    @Test
    void tombstonesDoNotAccumulate() throws Exception {
        Store store = Store.open(directory, new StoreMemory(64 << 20, 8 << 20));
        try (RocksState state = RocksState.open(store)) {
            apply(state, List.of(new Command.InitCluster(new UUID(1, 1), new ClusterSettings(1, 1 << 20, "x"))));
            each(state, store, DeletedRowsTest::put);
            each(state, store, i -> Commands.deleteObject(BUCKET, key(i), WriteCondition.NONE));
            // Inspecting the store from outside can fail if a compaction deletes a file at the same time.
            await().atMost(Duration.ofSeconds(30))
                    .ignoreException(RocksDBException.class)
                    .until(() -> store.deletesInMemory(Family.OBJECT) + deletesInFiles() <= BOUND);
        }
    }

    @Test
    void removingTheAgeIndexDoesNotAccumulateTombstones() throws Exception {
        Store store = Store.open(directory, new StoreMemory(64 << 20, 8 << 20));
        try (RocksState state = RocksState.open(store)) {
            initialize(state);
            apply(state, new Command.SetLifecycle(BUCKET, Optional.of(RULES)));
            each(state, store, DeletedRowsTest::put);
            apply(state, new Command.SetLifecycle(BUCKET, Optional.empty()));

            while ((Boolean) apply(state, new Command.IndexAges(BUCKET, ENTRY_COMMANDS, 1))) {
                assertThat(store.deletesInMemory(Family.AGE)).isLessThanOrEqualTo(Store.MAX_DELETES_IN_MEMORY);
            }
        }
    }

    @ParameterizedTest
    @CsvSource({"false, false", "true, false", "false, true", "true, true"})
    void deletingVersionsNewestFirstDoesNotRescanTheDeletedOnes(boolean markers, boolean lifecycle) throws Exception {
        int versions = 500;
        try (RocksState state = RocksState.open(directory.resolve("state"), new StoreMemory(64 << 20, 8 << 20));
                RocksDB counters = RocksDB.open(directory.resolve("counters").toString())) {
            initialize(state);
            apply(state, new Command.SetVersioning(BUCKET, true));
            if (lifecycle) {
                apply(state, new Command.SetLifecycle(BUCKET, Optional.of(RULES)));
            }
            Deque<VersionId> newestFirst = new ArrayDeque<>();
            while (newestFirst.size() < versions) {
                newestFirst.push(((ObjectInfo) apply(state, put(0))).versionId());
                if (markers) {
                    Deletion marker =
                            (Deletion) apply(state, Commands.deleteObject(BUCKET, key(0), WriteCondition.NONE));
                    newestFirst.push(marker.versionId().orElseThrow());
                }
            }

            // The counters belong to the thread, not to one database.
            counters.setPerfLevel(PerfLevel.ENABLE_COUNT);
            counters.getPerfContext().reset();
            for (VersionId version : newestFirst) {
                Deletion deletion = (Deletion) apply(
                        state,
                        new Command.DeleteObject(
                                BUCKET, key(0), Optional.of(version), WriteCondition.NONE, false, Optional.empty()));
                assertThat(deletion.removed()).isTrue();
            }

            assertThat(counters.getPerfContext().getInternalDeleteSkippedCount())
                    .isBetween(1L, 10L * versions);
        }
    }

    private void initialize(RocksState state) throws Exception {
        apply(state, new Command.InitCluster(new UUID(1, 1), new ClusterSettings(1, 1 << 20, "x")));
        apply(state, new Command.OpenSession(new UUID(2, 2), Optional.empty()));
        for (int level = 2; level <= FeatureLevel.SUPPORTED; level++) {
            apply(state, new Command.RaiseFeatureLevel(level));
        }
    }

    private Object apply(RocksState state, Command<?> command) throws Exception {
        List<Outcome> outcomes =
                state.apply(new Position(1, ++index), LogTime.of(1), List.of(new Envelope(0, 0, 0, command)));
        assertThat(outcomes).allMatch(Outcome.Accepted.class::isInstance);
        return ((Outcome.Accepted) outcomes.get(0)).value();
    }

    private void each(RocksState state, Store store, IntFunction<Command<?>> command) throws Exception {
        List<Command<?>> entry = new ArrayList<>();
        for (int i = 0; i < KEYS; i++) {
            entry.add(command.apply(i));
            if (entry.size() == ENTRY_COMMANDS) {
                apply(state, entry);
                entry.clear();
                assertThat(store.deletesInMemory(Family.OBJECT))
                        .isLessThanOrEqualTo(Store.MAX_DELETES_IN_MEMORY + ENTRY_COMMANDS);
            }
        }
    }

    private void apply(RocksState state, List<Command<?>> commands) throws Exception {
        index++;
        List<Envelope> entry = new ArrayList<>();
        for (Command<?> command : commands) {
            entry.add(new Envelope(0, 0, 0, command));
        }
        assertThat(state.apply(new Position(1, index), LogTime.of(1), entry))
                .allMatch(Outcome.Accepted.class::isInstance);
    }

    private static Command<?> put(int number) {
        return Commands.putObject(
                BUCKET,
                key(number),
                0,
                "d41d8cd98f00b204e9800998ecf8427e",
                ObjectAttributes.NONE,
                new Command.NewContent.Inline(new byte[0]),
                WriteCondition.NONE);
    }

    private static ObjectKey key(int number) {
        return ObjectKey.of(String.format("k%07d", number));
    }

    private long deletesInFiles() throws RocksDBException {
        List<ColumnFamilyDescriptor> families = new ArrayList<>();
        families.add(new ColumnFamilyDescriptor(RocksDB.DEFAULT_COLUMN_FAMILY));
        families.add(new ColumnFamilyDescriptor(Family.OBJECT.idBytes()));
        List<ColumnFamilyHandle> handles = new ArrayList<>();
        try (DBOptions options = new DBOptions();
                RocksDB files = RocksDB.openReadOnly(options, directory.toString(), families, handles)) {
            long deletes = files.getPropertiesOfAllTables(handles.get(1)).values().stream()
                    .mapToLong(table -> table.getNumDeletions())
                    .sum();
            handles.forEach(ColumnFamilyHandle::close);
            return deletes;
        }
    }
}
