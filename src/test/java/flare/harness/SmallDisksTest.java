package flare.harness;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Overwrites a few objects until they have used the space of six small disks several times. Needs root. */
@Tag("long")
class SmallDisksTest {

    private static final int MEBIBYTES = 160;
    private static final int INLINE_BYTES = 4_000;
    private static final int NO_SPACE = 507;
    private static final Duration LIMIT = Duration.ofMinutes(1);

    private HardDisks disks;
    private ServerProcess server;
    private ObjectClient client;

    @BeforeEach
    void start(@TempDir Path directory) throws IOException {
        disks = new HardDisks(directory, 6, MEBIBYTES);
        server = disks.server.jvm("-Xmx256m", "-XX:TieredStopAtLevel=1").start().awaitReady();
        client = new ObjectClient(() -> server.object("/"));
    }

    @AfterEach
    void stop() throws IOException {
        if (disks != null) {
            disks.close();
        }
    }

    @Test
    @Tag("full")
    void raftLogDoesNotFillTheDisks() throws IOException {
        assertThat(overwrite(32, 100, INLINE_BYTES, 45_000)).containsOnlyKeys(200);

        assertThat(raftLogBytes()).isPositive();
        Admin.reclaim(server);
        // Each of the five voters keeps its open segment.
        await().atMost(LIMIT).until(this::raftLogBytes, bytes -> bytes <= 5 * (2 << 20));
    }

    @Test
    @Tag("full")
    void overwritesAreNotRefusedWhileDeletedDataFillsTheDisks() {
        assertThat(overwrite(4, 5, 8 << 20, 200)).doesNotContainKey(NO_SPACE);
        assertThat(overwrite(16, 100, 200_000, 4_000)).doesNotContainKey(NO_SPACE);
    }

    @Test
    @Tag("full")
    void emptiedStoreAcceptsWritesAgain() throws IOException {
        fillAndEmpty(30);
    }

    @Test
    void emptiedStoreAcceptsWritesAgainOnNearlyFullDisks() throws IOException {
        fillAndEmpty(8);
    }

    /** Stores inline objects until a write is rejected, with the given space above the reserve, and deletes them. */
    private void fillAndEmpty(int availableMebibytes) throws IOException {
        for (Path disk : server.disks()) {
            long keptBytes = (MEBIBYTES / 20L + availableMebibytes) << 20;
            Files.write(disk.resolve("ballast"), new byte[(int) (disk.toFile().getUsableSpace() - keptBytes)]);
        }
        AtomicInteger keys = new AtomicInteger();
        // A snapshot may free the log after the first rejection, so continue until the tables alone fill the disks.
        await().atMost(LIMIT).during(Duration.ofSeconds(4)).until(() -> putUntilRejected(keys) == 0);
        inParallel(32, () -> {
            int key = keys.decrementAndGet();
            assertThat(client.delete("k" + key)).isEqualTo(204);
            return key > 0;
        });

        // Half of the space must come back, not just the few blocks that a purged log frees.
        long wantedBytes = (MEBIBYTES / 20L + availableMebibytes / 2) << 20;
        await().atMost(LIMIT)
                .untilAsserted(() -> assertThat(server.disks())
                        .allSatisfy(disk -> assertThat(disk.toFile().getUsableSpace())
                                .as(() -> largeFiles(disk))
                                .isGreaterThan(wantedBytes)));
        await().atMost(LIMIT).until(() -> client.put("again", new Body(0, INLINE_BYTES).bytes()) == 200);
        assertThat(server.log()).doesNotContain("No space left");
    }

    /** Includes mapped files, which keep their space after they are deleted. Snapshots share tables through hard links. */
    private String largeFiles(Path disk) {
        try {
            String format = "%k KiB, inode %i: %p\\n";
            return Programs.run("find", disk.toString(), "-ignore_readdir_race", "-size", "+64k", "-printf", format)
                    + String.join("\n", server.mappings(disk.toString()));
        } catch (IOException e) {
            return e.toString();
        }
    }

    /** Returns the number of keys used, which is zero if the first write is rejected. */
    private int putUntilRejected(AtomicInteger keys) throws IOException {
        if (client.put("k" + keys.get(), new Body(0, INLINE_BYTES).bytes()) != 200) {
            return 0;
        }
        int before = keys.getAndIncrement();
        inParallel(32, () -> {
            int key = keys.getAndIncrement();
            return client.put("k" + key, new Body(key, INLINE_BYTES).bytes()) == 200;
        });
        return keys.get() - before;
    }

    private long raftLogBytes() throws IOException {
        return Admin.get(server, "/admin/space").path("raftLogBytes").asLong();
    }

    /** Repeats each rejected write until it is stored or gets 507. Returns the number of responses by status. */
    private Map<Integer, Integer> overwrite(int clients, int keys, int bytes, int writes) {
        Map<Integer, Integer> statuses = new ConcurrentSkipListMap<>();
        AtomicInteger stored = new AtomicInteger();
        inParallel(clients, () -> {
            int number = stored.get();
            int status = client.put("k" + number % keys, new Body(number, bytes).bytes());
            statuses.merge(status, 1, Integer::sum);
            if (status != 200) {
                Sleep.millis(100);
            }
            return !statuses.containsKey(NO_SPACE) && stored.addAndGet(status == 200 ? 1 : 0) < writes;
        });
        return statuses;
    }

    private interface Step {
        /** Returns true to continue. */
        boolean run() throws IOException;
    }

    private static void inParallel(int clients, Step step) {
        ExecutorService threads = Executors.newFixedThreadPool(clients);
        try {
            CompletableFuture.allOf(IntStream.range(0, clients)
                            .mapToObj(client -> CompletableFuture.runAsync(() -> repeat(step), threads))
                            .toArray(CompletableFuture[]::new))
                    .orTimeout(LIMIT.multipliedBy(2).toSeconds(), TimeUnit.SECONDS)
                    .join();
        } finally {
            threads.shutdownNow();
        }
    }

    private static void repeat(Step step) {
        try {
            while (step.run()) {
                // The condition does the work.
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
