package flare.harness;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import flare.testing.Seed;
import flare.util.io.DurableFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import org.awaitility.core.ThrowingRunnable;
import org.junit.jupiter.api.AfterEach;

/** A single server with a directory for its whole-store backups. It remembers the objects that a test has stored. */
abstract class BackupFixture {

    static final String SETTINGS =
            "flare { repair.interval = 200ms, health.interval = 200ms, session.renew-every = 200ms, data.trash-ttl = 1ms,"
                    + " lifecycle.day = 1s }";
    static final Map<String, String> ONE_NODE = Map.of("flare.data.nodes", "1");
    static final int LARGE = 600_000;

    final Path root;
    final BackupDirectory destination;
    final Map<String, byte[]> objects = new TreeMap<>();
    EmbeddedServer server;

    BackupFixture(Path root) throws IOException {
        this.root = root;
        this.destination = BackupDirectory.create(root);
        this.server = new EmbeddedServer(root.resolve("store"), SETTINGS);
    }

    @AfterEach
    void stop() {
        server.close();
    }

    void restoreAndStart() throws Exception {
        server.close();
        destination.restore(0, root.resolve("restored"), ONE_NODE);
        server = new EmbeddedServer(root.resolve("restored"), SETTINGS);
    }

    void awaitRunning() {
        eventually(() -> assertThat(
                        server.json("/admin/backup").at("/running/sentBytes").asLong())
                .isPositive());
    }

    void assertAllObjects() throws IOException {
        assertThat(server.objects.list("", 1000)).containsExactlyElementsOf(objects.keySet());
        for (Map.Entry<String, byte[]> object : objects.entrySet()) {
            assertThat(Arrays.equals(server.objects.get(object.getKey()).orElseThrow(), object.getValue()))
                    .as(object.getKey())
                    .isTrue();
        }
    }

    void put(String key, int size) throws IOException {
        byte[] bytes = new byte[size];
        new Random(Seed.VALUE + key.hashCode() + objects.size()).nextBytes(bytes);
        assertThat(server.objects.put(key, bytes)).isEqualTo(200);
        objects.put(key, bytes);
    }

    List<Path> chunkFiles(int size) throws IOException {
        return DurableFiles.files(root.resolve("store/data-1")).stream()
                .filter(file -> Math.abs(file.toFile().length() - size) < 1024)
                .toList();
    }

    static void flipMiddleBit(Path file) throws IOException {
        byte[] bytes = Files.readAllBytes(file);
        bytes[bytes.length / 2] ^= 1;
        Files.write(file, bytes);
    }

    static Path largest(Path directory) throws IOException {
        return Collections.max(
                DurableFiles.files(directory),
                Comparator.comparingLong(file -> file.toFile().length()));
    }

    void backUp(String options) {
        run(0, "backup run " + destination.directory() + " --key " + destination.key() + ".pub " + options);
    }

    String run(int status, String command) {
        EmbeddedServer.Result result = server.command(command.split(" "));
        assertThat(result.status()).as(result.output()).isEqualTo(status);
        return result.output();
    }

    static void eventually(ThrowingRunnable check) {
        await().atMost(Duration.ofMinutes(1)).untilAsserted(check);
    }
}
