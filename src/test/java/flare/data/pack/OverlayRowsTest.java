package flare.data.pack;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;

import java.io.IOException;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class OverlayRowsTest {

    @Test
    void allDisksShareOneLimit() throws IOException {
        AtomicLong freeRows = new AtomicLong(1);
        SortedMap<byte[], byte @Nullable []> batch = new TreeMap<>(IndexRows.ORDER);
        batch.put(new byte[] {1}, new byte[] {2});
        try (OverlayRows second = new OverlayRows(Optional.empty(), freeRows)) {
            try (OverlayRows first = new OverlayRows(Optional.empty(), freeRows)) {
                first.write(batch);
                assertThatIOException().isThrownBy(() -> second.write(batch));
            }
            second.write(batch);
            assertThat(second.get(new byte[] {1})).containsExactly(2);
        }
    }
}
