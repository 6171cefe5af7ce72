package flare.object;

import static flare.object.ObjectFixture.BUCKET;
import static flare.object.ObjectFixture.CHUNK_BYTES;
import static flare.object.ObjectFixture.KEY;
import static org.assertj.core.api.Assertions.assertThat;

import flare.model.ByteRange;
import flare.model.NodeId;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.stream.IntStream;
import org.apache.pekko.util.ByteString;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Reads bypass the two disks of a frozen machine without a stall timeout, even if no hedge tokens are left. */
@Tag("slow")
class FrozenMachineTest extends StripeFixture {

    @ParameterizedTest
    @CsvSource({"false, false", "true, false", "false, true", "true, true"})
    void readsInFlightBypassAFrozenMachine(boolean whileSending, boolean probesNotice) {
        ObjectFixture flare = storedInStripes(Duration.ofSeconds(probesNotice ? 3600 : 10), 1);
        CompletableFuture<Void> thawed = new CompletableFuture<>();
        for (int node = 1; node <= 2; node++) {
            if (whileSending) {
                flare.node(node).stallReadAt = 100_000;
            } else {
                flare.node(node).opensAfter = thawed;
            }
        }
        List<CompletionStage<ByteString>> reads = IntStream.range(0, 6)
                .mapToObj(read -> flare.service
                        .get(Requests.current(BUCKET, KEY), info -> Optional.of(new ByteRange(0, CHUNK_BYTES)))
                        .thenCompose(flare::read))
                .toList();
        if (probesNotice) {
            Awaitility.await()
                    .until(() -> flare.meters
                                    .counter("flare.read.hedges", "outcome", "asked")
                                    .count()
                            > 0);
            flare.unresponsive.addAll(List.of(new NodeId(1), new NodeId(2)));
        }

        for (CompletionStage<ByteString> read : reads) {
            assertThat(ObjectFixture.await(read).toArray()).isEqualTo(Arrays.copyOf(CONTENT, CHUNK_BYTES));
        }
        assertThat(flare.meters
                        .counter("flare.read.failovers", "reason", "UNREACHABLE")
                        .count())
                .as("stall timeouts")
                .isZero();
        thawed.complete(null);
    }
}
