package flare.object;

import static flare.object.ObjectFixture.BUCKET;
import static flare.object.ObjectFixture.CHUNK_BYTES;
import static flare.object.ObjectFixture.KEY;
import static flare.object.ObjectFixture.fault;
import static flare.object.ObjectFixture.randomBytes;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import flare.model.ByteRange;
import flare.model.Fault;
import flare.model.NodeId;
import flare.model.layout.Coding;
import flare.object.ObjectService.ObjectRead;
import flare.testing.Seed;
import flare.util.memory.MemoryBudget;
import flare.util.memory.MemoryBudget.Reservation;
import java.util.Arrays;
import java.util.Optional;
import java.util.Random;
import org.apache.pekko.stream.javadsl.Sink;
import org.apache.pekko.util.ByteString;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests downloads that decode a stripe in one pass, because they know in advance that shards are unavailable. */
class StripeReadTest extends StripeFixture {

    private static final int STRIPE_BYTES = 4 * CHUNK_BYTES;
    private static final int STRIPE_BLOCKS = 16;

    private static void stop(ObjectFixture flare, int... nodes) {
        flare.unresponsive.clear();
        flare.nodes.forEach(node -> node.down = false);
        for (int node : nodes) {
            flare.node(node).down = true;
            flare.unresponsive.add(new NodeId(node));
        }
    }

    @Test
    void readsEachSourceOnce() {
        ObjectFixture flare = storedInStripes();
        stop(flare, 2, 4);

        assertRange(flare, CONTENT, 0, STRIPE_BYTES);

        assertThat(blocksRead(flare)).isEqualTo(STRIPE_BLOCKS);
        assertThat(reconstructions(flare, "ok")).isEqualTo(2);
    }

    @ParameterizedTest
    @CsvSource({"4, 2, 1672863", "2, 2, 300000", "3, 1, 524289", "5, 3, 2400001"})
    void readsAnyRangeWithAnyNodesDown(int data, int parity, int length) {
        ObjectFixture flare = coded(new Coding(data, parity), NEVER, 0);
        byte[] content = randomBytes(length, length);
        flare.put(content);
        Random random = new Random(Seed.VALUE);

        for (int round = 0; round < 15; round++) {
            stop(flare, random.ints(parity, 1, data + parity + 1).toArray());
            flare.nodes.forEach(node -> node.returnsBuffered = random.nextBoolean());
            int from = random.nextInt(length / 2);
            assertRange(flare, content, 0, length);
            assertRange(flare, content, from, 1 + random.nextInt(length - from));
        }

        assertThat(reconstructions(flare, "mismatch")).isZero();
    }

    @Test
    void computesASourceThatTurnsOutToBeCorrupt() {
        ObjectFixture flare = storedInStripes();
        stop(flare, 2);
        flare.node(3).flip(shard(2).id(), 200_000);

        assertRange(flare, CONTENT, 0, STRIPE_BYTES);

        assertThat(reconstructions(flare, "ok")).isEqualTo(2);
    }

    @Test
    void neverSendsBytesComputedFromWrongParity() {
        firstParity = parity -> ByteString.fromArray(randomBytes(3, parity.size()));
        ObjectFixture flare = storedInStripes();

        stop(flare, 1);
        assertRange(flare, CONTENT, 0, CONTENT.length);

        stop(flare, 1, 2);
        assertThat(fault(flare.service.get(Requests.current(BUCKET, KEY), info -> Optional.empty())))
                .isEqualTo(Fault.UNAVAILABLE);
    }

    @Test
    void readsShardsSeparatelyIfMemoryIsShort() {
        ObjectFixture flare = storedInStripes();
        stop(flare, 2, 4);
        MemoryBudget heap = flare.environment.heap();
        // The first stripe contributes only one byte, so the download opens without a reconstruction of the second.
        ObjectRead read = flare.open(Optional.of(new ByteRange(STRIPE_BYTES - 1, CONTENT.length - STRIPE_BYTES + 1)));
        Reservation others = heap.reserve(heap.available());
        int readsBefore = flare.node(1).readsStarted.get();

        assertThat(ObjectFixture.await(flare.read(read)).toArray())
                .isEqualTo(Arrays.copyOfRange(CONTENT, STRIPE_BYTES - 1, CONTENT.length));

        assertThat(flare.node(1).readsStarted)
                .as("reads for the shard itself and as a source")
                .hasValue(readsBefore + 2);
        others.close();
    }

    @Test
    void releasesMemoryWhereverTheClientCancels() {
        ObjectFixture flare = storedInStripes();
        stop(flare, 1, 3);

        for (int pieces = 0; pieces < 7; pieces++) {
            ObjectFixture.await(
                    flare.open(Optional.empty()).bytes().take(pieces).runWith(Sink.ignore(), flare.system));
        }

        await().untilAsserted(
                        () -> assertThat(flare.environment.heap().reserved()).isZero());
    }
}
