package flare.object;

import static flare.object.ObjectFixture.CHUNK_BYTES;
import static flare.object.ObjectFixture.randomBytes;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import flare.config.ObjectSettings;
import flare.config.ObjectSettings.Etag;
import java.util.ArrayList;
import java.util.List;
import org.apache.pekko.actor.ActorSystem;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;

/** Base class for read tests. After each test it checks that no read still holds a resource. */
abstract class ReadFixture {

    static final byte[] BYTES = randomBytes(1, 3 * CHUNK_BYTES + 99_999);

    private static ActorSystem system;

    private final List<ObjectFixture> clusters = new ArrayList<>();

    /** The settings of the clusters that {@link #stored} creates. */
    ObjectSettings settings = ObjectFixture.settings(Etag.MD5);

    @BeforeAll
    static void startActors() {
        system = ActorSystem.create("reads");
    }

    @AfterAll
    static void stopActors() {
        system.terminate();
    }

    @AfterEach
    void closeClusters() {
        for (ObjectFixture flare : clusters) {
            assertNothingHeld(flare);
            flare.close();
        }
    }

    /** Returns a cluster that stores {@link #BYTES} with the given number of copies. */
    ObjectFixture stored(int nodes, int copies) {
        return stored(nodes, copies, BYTES);
    }

    ObjectFixture stored(int nodes, int copies, byte[] bytes) {
        ObjectFixture flare = empty(nodes, copies, settings);
        flare.put(bytes);
        return flare;
    }

    ObjectFixture empty(int nodes, int copies, ObjectSettings settings) {
        ObjectFixture flare = new ObjectFixture(system, nodes, copies, settings);
        clusters.add(flare);
        return flare;
    }

    /** Reads several times, because reads rotate through the copies. */
    static void assertReads(ObjectFixture flare, int times, byte[] bytes) {
        for (int i = 0; i < times; i++) {
            assertThat(flare.get()).isEqualTo(bytes);
        }
    }

    static void assertNothingHeld(ObjectFixture flare) {
        await().untilAsserted(() -> {
            assertThat(flare.metadata.openPins.get()).as("pins").isZero();
            assertThat(flare.nodes)
                    .allSatisfy(
                            node -> assertThat(node.readsOpen.get()).as("reads").isZero());
        });
    }
}
