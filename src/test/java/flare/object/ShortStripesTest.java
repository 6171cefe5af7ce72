package flare.object;

import static flare.object.ObjectFixture.body;
import static flare.object.ObjectFixture.fault;
import static flare.object.ObjectFixture.randomBytes;
import static flare.object.ObjectFixture.request;
import static flare.object.StoredStripes.assertEncodes;
import static flare.object.StoredStripes.missing;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import flare.model.Fault;
import flare.model.layout.Coding;
import flare.object.ObjectService.ObjectRead;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.apache.pekko.actor.ActorSystem;
import org.apache.pekko.stream.javadsl.Sink;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Tests erasure-coded bodies of up to 1 MiB, whose shards are written and read without streams. */
class ShortStripesTest {

    private static final byte[] BYTES = randomBytes(1, 1024 * 1024);
    private static final ActorSystem system = ActorSystem.create("short-stripes");

    private final ObjectFixture flare = ObjectFixture.of(system, 6, 3).withCoding(new Coding(4, 2));

    @AfterAll
    static void stop() {
        system.terminate();
    }

    @AfterEach
    void releasesAllMemory() {
        await().until(() -> flare.environment.heap().reserved() == 0);
        flare.close();
    }

    @Test
    void anyOneShardMayFail() {
        for (MemoryDataNode node : flare.nodes) {
            node.failPutAt = 0;
            flare.put(BYTES);
            node.failPutAt = -1;

            assertThat(missing(flare)).hasSize(1);
            assertEncodes(flare, BYTES);
        }
    }

    @Test
    void rejectsAStripeWithACorruptAndAFailedShard() {
        flare.node(1).corruptsData = true;
        flare.node(4).down = true;

        assertThat(flare.putFault(BYTES)).isEqualTo(Fault.UNAVAILABLE);
        flare.assertAbandoned();
    }

    @Test
    void givesUpAShardThatIsNeverAcknowledged() {
        flare.node(2).neverAcknowledges = true;
        CompletableFuture<?> upload =
                flare.service.put(request(BYTES.length), body(BYTES)).toCompletableFuture();

        await().until(() -> {
            flare.skippedNanos.addAndGet(Duration.ofMinutes(1).toNanos());
            return upload.isDone();
        });

        assertThat(upload).isCompleted();
        assertThat(missing(flare)).hasSize(1);
    }

    @Test
    void anIncompleteBodyReachesNoNode() {
        assertThat(fault(flare.service.put(request(600_001), body(randomBytes(2, 600_000)))))
                .isEqualTo(Fault.INCOMPLETE_BODY);
        assertThat(flare.nodes).allMatch(node -> node.putsStarted.get() == 0);
    }

    @Test
    void readsWithAnyOneNodeDown() {
        flare.put(BYTES);
        flare.nodes.forEach(node -> node.returnsBuffered = true);

        for (MemoryDataNode node : flare.nodes) {
            node.down = true;
            assertThat(flare.get()).isEqualTo(BYTES);
            node.down = false;
        }
    }

    @Test
    void memoryStaysReservedUntilTheClientHasReadTheShards() {
        flare.put(BYTES);
        flare.nodes.forEach(node -> node.returnsBuffered = true);

        ObjectRead read = flare.open(Optional.empty());

        assertThat(read.buffered()).isEmpty();
        assertThat(flare.environment.heap().reserved()).isGreaterThanOrEqualTo(BYTES.length);
        ObjectFixture.await(read.bytes().runWith(Sink.ignore(), system));
    }
}
