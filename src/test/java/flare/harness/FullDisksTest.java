package flare.harness;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.fasterxml.jackson.databind.JsonNode;
import flare.testing.Results;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.NavigableSet;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Fills the data nodes' disks to the last byte, with objects and foreign files, while the store is writing. New objects
 * must be rejected atomically, other operations must keep working, and deletes must free space. Needs root and loop
 * devices.
 */
@Tag("full")
class FullDisksTest {

    private static final int DISKS = 3;
    private static final int MEBIBYTES = 128;
    private static final int CHUNK_BYTES = 256 * 1024;
    private static final int OBJECT_BYTES = 4 * CHUNK_BYTES + 1;
    private static final int WRITERS = 4;
    /** The disks count as full after this many consecutive rejections of one writer. */
    private static final int REFUSALS = 5;

    private static final Set<Integer> NO_SPACE = Set.of(503, 507);
    private static final double SPACE_BACK = 0.95;
    private static final Duration LIMIT = Duration.ofMinutes(1);
    private static final Pattern KEY = Pattern.compile("<Key>([^<]*)</Key>");

    @TempDir
    Path directory;

    private final HttpClient http = HttpClient.newHttpClient();
    private final List<LoopImage> images = new ArrayList<>();
    private final List<Path> ballast = new ArrayList<>();
    private final NavigableMap<String, Body> stored = new ConcurrentSkipListMap<>();
    private final Map<String, Integer> refused = new ConcurrentSkipListMap<>();

    @BeforeEach
    void mount() {
        try {
            for (int i = 1; i <= DISKS; i++) {
                images.add(LoopImage.small(directory, "data-" + i, MEBIBYTES));
            }
        } catch (IOException e) {
            System.out.println("A8 full disks: SKIPPED, this host does not support loop images: " + e.getMessage());
            assumeTrue(false, "this host does not support loop images: " + e.getMessage());
        }
    }

    @AfterEach
    void unmount() {
        images.forEach(LoopImage::close);
    }

    @Test
    void rejectsNewObjectsAndServesExistingOnesWhenDisksAreFull() throws Exception {
        try (Topology topology = new Topology(directory, 1, DISKS, 2)) {
            topology.set("flare.chunk-size", CHUNK_BYTES)
                    .set("flare.health.interval", "500ms")
                    .set("flare.repair.interval", "500ms")
                    .start();
            ServerProcess api = topology.api(1);
            ObjectClient client = new ObjectClient(() -> api.object("/"));
            // Wait for the reserve file for deletions, which is the last file that a node creates for itself.
            await().atMost(LIMIT)
                    .until(() -> images.stream()
                            .allMatch(image -> Files.exists(image.mountPoint().resolve("data-1/packs/spare"))));
            long before = usedBytes();

            fillWhileWriting(client);
            long full = usedBytes() - ballastBytes();
            assertThat(refused.values()).isNotEmpty().isSubsetOf(NO_SPACE);
            assertHoldsExactlyWhatWasStored(api, client);

            for (LoopImage image : images.subList(1, DISKS)) {
                ballast.add(image.fill("ballast"));
            }
            await().atMost(LIMIT)
                    .untilAsserted(() -> assertThat(Admin.status(api).path("nodes"))
                            .hasSize(DISKS)
                            .allSatisfy(FullDisksTest::assertFull));
            for (int i = 0; i < REFUSALS; i++) {
                put(client, "late/" + i, i);
            }
            assertThat(refused.values()).isSubsetOf(NO_SPACE);
            assertHoldsExactlyWhatWasStored(api, client);
            int objects = stored.size();
            for (String key : stored.keySet()) {
                assertThat(client.delete(key)).as("DELETE %s", key).isEqualTo(204);
            }
            stored.clear();
            assertHoldsExactlyWhatWasStored(api, client);
            JsonNode reclaim = Admin.reclaim(api);
            assertThat(reclaim.path("complete").asBoolean()).as("%s", reclaim).isTrue();
            for (Path file : ballast) {
                Files.delete(file);
            }
            double back = (double) (full - usedBytes()) / (full - before);
            Results.of("A8 full data disks")
                    .with("objects stored", objects)
                    .with("refused", refused.size())
                    .with("with status", new TreeSet<>(refused.values()))
                    .with("space back after deletes (%)", 100 * back)
                    .record();
            assertThat(back).isGreaterThanOrEqualTo(SPACE_BACK);

            await().atMost(LIMIT).until(() -> put(client, "again", 1));
            assertHoldsExactlyWhatWasStored(api, client);
            await().atMost(LIMIT).untilAsserted(() -> DiskCensus.assertExact(api, directory));
        }
    }

    /** Fills one disk completely with a foreign file, and the other disks with objects. */
    private void fillWhileWriting(ObjectClient client) throws Exception {
        AtomicInteger numbers = new AtomicInteger();
        List<Thread> writers = new ArrayList<>();
        List<Throwable> failures = new ArrayList<>();
        for (int i = 0; i < WRITERS; i++) {
            Thread writer = new Thread(() -> writeUntilRefused(client, numbers), "writer-" + i);
            writer.setUncaughtExceptionHandler((thread, failure) -> {
                synchronized (failures) {
                    failures.add(failure);
                }
            });
            writer.setDaemon(true);
            writers.add(writer);
            writer.start();
        }
        await().atMost(LIMIT).until(() -> stored.size() >= 2 * WRITERS);
        ballast.add(images.get(0).fill("ballast"));
        int then = stored.size();
        for (Thread writer : writers) {
            writer.join();
        }
        assertThat(failures).isEmpty();
        assertThat(stored).as("writes continue on the disks with free space").hasSizeGreaterThan(then);
    }

    private void writeUntilRefused(ObjectClient client, AtomicInteger numbers) {
        int refusals = 0;
        while (refusals < REFUSALS) {
            int number = numbers.incrementAndGet();
            refusals = put(client, "object/" + number, number) ? 0 : refusals + 1;
        }
    }

    /** Returns true if the object was stored. Records the status, and fails the test if there is no response. */
    private boolean put(ObjectClient client, String key, int seed) {
        Body body = new Body(seed, OBJECT_BYTES);
        try {
            int status = client.put(key, body.bytes());
            if (status == 200) {
                stored.put(key, body);
                return true;
            }
            refused.put(key, status);
            return false;
        } catch (IOException e) {
            throw new IllegalStateException("PUT " + key, e);
        }
    }

    private void assertHoldsExactlyWhatWasStored(ServerProcess api, ObjectClient client) throws Exception {
        for (Map.Entry<String, Body> entry : stored.entrySet()) {
            assertThat(entry.getValue().is(client.get(entry.getKey()).orElseThrow()))
                    .as(entry.getKey())
                    .isTrue();
        }
        for (String key : refused.keySet()) {
            if (!stored.containsKey(key)) {
                assertThat(client.get(key)).as(key).isEmpty();
            }
        }
        assertThat(listed(api)).isEqualTo(stored.navigableKeySet());
    }

    private NavigableSet<String> listed(ServerProcess api) throws Exception {
        URI list = api.object("/object?list-type=2");
        HttpResponse<String> response =
                http.send(HttpRequest.newBuilder(list).timeout(LIMIT).build(), HttpResponse.BodyHandlers.ofString());
        assertThat(response.statusCode()).isEqualTo(200);
        assertThat(response.body()).contains("<IsTruncated>false</IsTruncated>");
        NavigableSet<String> keys = new TreeSet<>();
        Matcher matcher = KEY.matcher(response.body());
        while (matcher.find()) {
            keys.add(matcher.group(1));
        }
        return keys;
    }

    private static void assertFull(JsonNode node) {
        assertThat(node.path("state").asText()).isEqualTo("active");
        assertThat(node.path("reason").asText()).isEqualTo("full");
    }

    private long usedBytes() throws IOException {
        long bytes = 0;
        for (LoopImage image : images) {
            bytes += image.usedBytes();
        }
        return bytes;
    }

    private long ballastBytes() throws IOException {
        long bytes = 0;
        for (Path file : ballast) {
            bytes += Files.size(file);
        }
        return bytes;
    }
}
