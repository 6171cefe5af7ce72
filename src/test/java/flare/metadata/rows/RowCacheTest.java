package flare.metadata.rows;

import static org.assertj.core.api.Assertions.assertThat;

import flare.metadata.wire.PositionRow;
import flare.testing.Seed;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class RowCacheTest {

    @Test
    void decodedRowsMatchTheStoreAfterWrittenAndAbandonedBatches(@TempDir Path directory) throws IOException {
        Random random = new Random(Seed.VALUE);
        try (Store store = Store.open(directory, new StoreMemory(8 << 20, 8 << 20))) {
            for (int entry = 0; entry < 300; entry++) {
                try (EntryBatch batch = new EntryBatch(store)) {
                    for (int step = 0; step < 6; step++) {
                        changeOrCompare(batch, random);
                    }
                    if (random.nextInt(4) > 0) {
                        batch.write(PositionRow.getDefaultInstance());
                    }
                }
            }
        }
    }

    private static void changeOrCompare(EntryBatch batch, Random random) {
        Family family = random.nextBoolean() ? Family.NODE : Family.USAGE;
        byte[] key = Keys.number(random.nextInt(3));
        PositionRow row =
                PositionRow.newBuilder().setIndex(random.nextInt(1000)).build();
        switch (random.nextInt(6)) {
            case 0 -> batch.put(family, key, row);
            case 1 -> batch.put(family, key, row.toByteArray());
            case 2 -> batch.delete(family, key);
            default -> {
                PositionRow decoded = batch.read(family, key, PositionRow.parser());
                assertThat(decoded == null ? null : decoded.toByteArray()).isEqualTo(batch.get(family, key));
            }
        }
    }
}
