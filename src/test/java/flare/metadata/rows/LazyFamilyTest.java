package flare.metadata.rows;

import static org.assertj.core.api.Assertions.assertThat;

import flare.metadata.state.States;
import flare.metadata.wire.PositionRow;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests that a new column family is created only for its first row, so that older releases can open the store. */
class LazyFamilyTest {

    private static final byte[] KEY = Keys.number(7);
    private static final byte[] ROW = {1};

    @TempDir
    private Path directory;

    @Test
    void familyIsCreatedWithItsFirstRowAndThenPersists() throws Exception {
        Path place = directory.resolve("state");
        try (Store store = Store.open(place, States.MEMORY)) {
            assertThat(Store.familiesIn(place)).contains("object").doesNotContain("age");
            try (SnapshotReader before = new SnapshotReader(store)) {
                assertThat(before.get(Family.AGE, KEY)).isNull();
                put(store);
                assertThat(before.get(Family.AGE, KEY)).isNull();
            }
            store.checkpoint(directory.resolve("checkpoint"));
        }
        assertThat(Store.familiesIn(place)).contains("age");
        try (Store store = Store.open(place, States.MEMORY);
                SnapshotReader rows = new SnapshotReader(store)) {
            assertThat(rows.get(Family.AGE, KEY)).isEqualTo(ROW);
        }
        try (CheckpointRows rows = CheckpointRows.open(directory.resolve("checkpoint"))) {
            assertThat(rows.get(Family.AGE, KEY)).isEqualTo(ROW);
        }
    }

    @Test
    void checkpointWithoutTheFamilyReadsItAsEmpty() throws Exception {
        try (Store store = Store.open(directory.resolve("state"), States.MEMORY)) {
            store.checkpoint(directory.resolve("checkpoint"));
        }
        try (CheckpointRows rows = CheckpointRows.open(directory.resolve("checkpoint"));
                RowScan scan = rows.scan(Family.AGE, Keys.FIRST, Keys.LAST)) {
            assertThat(scan.next()).isFalse();
        }
    }

    private static void put(Store store) throws Exception {
        try (EntryBatch batch = new EntryBatch(store)) {
            try (RowScan scan = batch.scan(Family.AGE, Keys.FIRST, Keys.LAST)) {
                assertThat(scan.next()).isFalse();
            }
            batch.put(Family.AGE, KEY, ROW);
            try (RowScan scan = batch.scan(Family.AGE, Keys.FIRST, Keys.LAST)) {
                assertThat(scan.next()).isTrue();
            }
            batch.write(PositionRow.getDefaultInstance());
        }
    }
}
