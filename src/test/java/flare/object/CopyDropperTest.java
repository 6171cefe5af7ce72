package flare.object;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import flare.data.DataNodeException;
import flare.metadata.Query;
import flare.model.NodeId;
import flare.model.layout.ChunkRecord;
import flare.object.common.ObjectMetrics;
import flare.object.read.CopyDropper;
import java.time.Duration;
import java.util.Arrays;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class CopyDropperTest extends ReadFixture {

    /** A reader that reports a copy may have read only a part of the other copy. */
    @ParameterizedTest
    @CsvSource({
        "CORRUPT, true, dropped",
        "CORRUPT CORRUPT CORRUPT, false, kept",
        "UNREADABLE, true, sound",
        "UNREADABLE CORRUPT, true, dropped",
        "UNREADABLE CORRUPT CORRUPT, false, kept",
        "UNREADABLE UNREADABLE UNREADABLE, true, kept"
    })
    void dropsACopyOnlyIfItStaysBadAndAnotherIsIntact(String errors, boolean otherIsIntact, String outcome) {
        ObjectFixture flare = stored(2, 2, Arrays.copyOf(BYTES, ObjectFixture.CHUNK_BYTES));
        ChunkRecord chunk = ObjectFixture.await(flare.metadata.read(new Query.ScanChunks(Optional.empty(), 1)))
                .get(0);
        Stream.of(errors.split(" ")).map(DataNodeException.Kind::valueOf).forEach(flare.node(1).verifyErrors::add);
        if (!otherIsIntact) {
            flare.node(2).flip(chunk.id(), 0);
        }

        new CopyDropper(flare.environment, new ObjectMetrics(flare.meters), Duration.ofMillis(1))
                .report(chunk, new NodeId(1));

        await().until(() ->
                flare.meters.counter("flare.damaged.copies", "outcome", outcome).count() == 1);
        assertThat(flare.dropped()).hasSize(outcome.equals("dropped") ? 1 : 0);
    }
}
