package flare.harness;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.abort;

import com.fasterxml.jackson.databind.JsonNode;
import flare.cli.FlareCommand;
import flare.data.store.StoreIdentity;
import flare.harness.SwappableDisk.Loss;
import flare.testing.Results;
import flare.testing.Seed;
import flare.util.io.DurableFiles;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.stream.Stream;
import org.awaitility.core.ThrowingRunnable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Invariant E8: a server with six disks loses each pair of them under load, once while it runs and once after it was
 * killed, and fills the replacements without a command. Needs root and loop devices.
 */
@Tag("full")
class AnyDiskTest {

    private static final int DISKS = 6;
    private static final int PAIRS = Integer.getInteger("storm.pairs", 15);
    private static final int WRITE_CYCLES = 2;
    private static final Duration LIMIT = Duration.ofMinutes(2);

    private final List<SwappableDisk> disks = new ArrayList<>();
    private final Ledger ledger = new Ledger();
    private final Random random = new Random(Seed.VALUE);
    private final List<MixedLoad> loadsWithoutRestart = new ArrayList<>();

    @TempDir
    Path root;

    private ServerProcess server;
    private ObjectClient client;

    @BeforeEach
    void createDisks() throws IOException {
        server = new ServerProcess("server", root.resolve("data-dir"))
                .withPortsForDisks(DISKS)
                .set("flare.min-part-size", MixedLoad.PART_BYTES)
                .set("flare.repair.interval", "200ms")
                // New peers replay the log in the first rounds, and receive a snapshot in the later ones.
                .set("flare.raft.snapshot-entries", 2000)
                .set("flare.cluster-secret-reload-interval", "500ms")
                .set("flare.data.trash-ttl", "5s")
                .set("flare.data.disk-check-interval", "500ms")
                .jvm("-Xmx512m");
        client = new ObjectClient(() -> server.object("/"));
        Path mounts = Files.createDirectory(root.resolve("mnt"));
        try {
            for (int number = 1; number <= DISKS; number++) {
                disks.add(new SwappableDisk(mounts, "disk" + number));
            }
        } catch (IOException e) {
            System.out.println("AnyDiskTest: SKIPPED, this host does not support loop images: " + e.getMessage());
            abort("this host does not support loop images: " + e.getMessage());
        }
        server.arguments(directories());
    }

    @AfterEach
    void removeDisks() throws IOException {
        // A process cannot exit while it waits for a frozen disk, so the disks go first.
        try {
            for (SwappableDisk disk : disks) {
                disk.close();
            }
        } finally {
            server.kill();
            if (Files.exists(root.resolve("data-dir.log"))) {
                Files.writeString(Path.of("target", "AnyDiskTest-server.log"), server.log());
            }
        }
    }

    @Test
    void survivesTheLossOfAnyTwoDisksAndNamesTheDamageOfThree() throws IOException {
        server.start().awaitReady();
        assertThat(new MixedLoad(client, ledger).writeUnchangingObjects()).isTrue();
        awaitFullRedundancy();
        assertThat(server.libraryMappings())
                .isNotEmpty()
                .noneMatch(mapping -> directories().stream().anyMatch(mapping::contains));

        List<List<SwappableDisk>> pairs = pairs();
        Loss[] kinds = Loss.values();
        for (int number = 0; number < pairs.size(); number++) {
            // The first two pairs cover every kind of loss, and the others cover the remaining combinations.
            List<Loss> losses = List.of(
                    kinds[(2 * number + number / 8) % kinds.length],
                    kinds[(2 * number + 1 + number / 2) % kinds.length]);
            round(pairs.get(number), losses, false);
            round(pairs.get(number), losses, true);
        }
        Results.of("E8 any two of six disks are lost")
                .with("rounds", 2 * pairs.size())
                .with("acknowledged writes", ledger.acknowledged())
                .with(
                        "longest write pause without a restart (ms)",
                        loadsWithoutRestart.stream()
                                .mapToLong(MixedLoad::longestPauseMillis)
                                .max()
                                .orElse(0))
                .with(
                        "reads",
                        loadsWithoutRestart.stream().mapToInt(MixedLoad::reads).sum())
                .with(
                        "failed reads",
                        loadsWithoutRestart.stream()
                                .mapToInt(load -> load.failedReads().size())
                                .sum())
                .record();

        eventually(() -> assertThat(Admin.status(server).path("nodes").findValuesAsText("state"))
                .doesNotContain("lost"));
        loseThreeDisks();
    }

    private List<List<SwappableDisk>> pairs() {
        List<List<SwappableDisk>> pairs = new ArrayList<>();
        for (int first = 0; first < DISKS; first++) {
            for (int second = first + 1; second < DISKS; second++) {
                pairs.add(List.of(disks.get(first), disks.get(second)));
            }
        }
        Collections.shuffle(pairs, random);
        return pairs.subList(0, Math.min(PAIRS, pairs.size()));
    }

    private void round(List<SwappableDisk> pair, List<Loss> losses, boolean stopped) throws IOException {
        System.out.println("AnyDiskTest: "
                + pair.stream().map(disk -> disk.directory().getFileName()).toList() + " " + losses
                + (stopped ? " while stopped" : " while running"));
        long began = System.nanoTime();
        underLoad(stopped, () -> {
            if (stopped) {
                server.kill();
                DurableFiles.deleteTree(server.directory());
            }
            pair.get(0).lose(losses.get(0));
            pair.get(1).lose(losses.get(1));
            if (stopped) {
                // The voters of missing disks stay members until the replacement, because a disk may be mounted late.
                server.start().awaitReady();
                return;
            }
            for (int disk = 0; disk < pair.size(); disk++) {
                if (losses.get(disk) != Loss.WIPED) {
                    awaitNoPeerOn(pair.get(disk));
                }
            }
        });
        underLoad(false, () -> {
            for (SwappableDisk disk : pair) {
                disk.remove();
            }
            for (SwappableDisk disk : pair) {
                eventually(
                        () -> assertThat(disk.directory()).as("the mount point").isEmptyDirectory());
                disk.insertEmpty();
            }
            awaitFullRedundancy();
        });
        System.out.println(
                "  took " + Duration.ofNanos(System.nanoTime() - began).toSeconds() + " s");
    }

    @FunctionalInterface
    private interface Event {
        void happen() throws IOException;
    }

    /** Runs an event between writes of every kind, and then reads back everything that was ever acknowledged. */
    private void underLoad(boolean restarts, Event event) throws IOException {
        MixedLoad load = new MixedLoad(client, ledger);
        try (load) {
            load.start(random.nextLong());
            awaitWrites(load);
            event.happen();
            for (int cycle = 0; cycle < WRITE_CYCLES; cycle++) {
                awaitWrites(load);
            }
        }
        if (!restarts) {
            loadsWithoutRestart.add(load);
            System.out.println(
                    "  longest write pause " + load.longestPauseMillis() + " ms, failed reads " + load.failedReads());
        }
        assertThat(load.wrongReads()).isEmpty();
        for (String key : ledger.keys()) {
            assertThat(ledger.verify(key, client.get(key))).isEmpty();
        }
    }

    private void awaitWrites(MixedLoad load) {
        long now = System.nanoTime();
        eventually(() -> assertThat(load.unwrittenSince(now))
                .as("kinds of objects that could not be written")
                .isEmpty());
    }

    /** Waits until the server has reacted to a loss, because the reaction must not stop the writes either. */
    private void awaitNoPeerOn(SwappableDisk disk) {
        eventually(() -> {
            List<JsonNode> directories = Admin.get(server, "/admin/raft").findValues("directory");
            assertThat(directories)
                    .isNotEmpty()
                    .allMatch(JsonNode::isTextual)
                    .noneMatch(directory -> Path.of(directory.asText()).startsWith(disk.directory()));
        });
    }

    /** Waits until the status describes the disks that are mounted now, and says that two of them may fail. */
    private void awaitFullRedundancy() {
        eventually(() -> {
            JsonNode status = Admin.status(server);
            List<JsonNode> nodes = new ArrayList<>();
            status.path("nodes").forEach(nodes::add);
            // After a kill, a replaced node stays lost until the previous session has expired.
            nodes.removeIf(node ->
                    List.of("lost", "removed").contains(node.path("state").asText()));
            assertThat(nodes).as("%s", status).hasSize(DISKS);
            for (JsonNode node : nodes) {
                Path directory = Path.of(node.path("directory").asText());
                assertThat(StoreIdentity.file(directory))
                        .content()
                        .contains(node.path("uuid").asText());
            }
            assertThat(status.path("survives").path("disks").asInt())
                    .as("%s", status.path("survives"))
                    .isEqualTo(2);
            for (SwappableDisk disk : disks) {
                assertThat(disk.directory().resolve("encryption-key.share")).isNotEmptyFile();
                assertThat(disk.directory().resolve("encryption-key")).doesNotExist();
                assertThat(disk.directory().resolve("cluster-secret")).isNotEmptyFile();
            }
        });
    }

    /** Loses three disks that hold voters, which is the majority of the five voters. */
    private void loseThreeDisks() throws IOException {
        assertThat(server.stop()).isZero();
        List<SwappableDisk> lost = disks.stream()
                .filter(disk -> Files.isDirectory(disk.directory().resolve("meta")))
                .limit(3)
                .toList();
        for (SwappableDisk disk : lost) {
            disk.remove();
            disk.insertEmpty();
        }
        StringWriter output = new StringWriter();
        int status = FlareCommand.create()
                .setOut(new PrintWriter(output, true))
                .setErr(new PrintWriter(output, true))
                .execute(Stream.concat(Stream.of("metadata", "recover", "--accept-data-loss"), directories().stream())
                        .toArray(String[]::new));
        assertThat(status).as("%s", output).isZero();
        server.start().awaitReady();

        List<String> unreadable = new ArrayList<>();
        int readable = 0;
        for (String key : ledger.keys()) {
            try {
                assertThat(ledger.verify(key, client.get(key))).isEmpty();
                readable++;
            } catch (IOException e) {
                unreadable.add(key);
            }
        }
        Results.of("E8 three of six disks are lost")
                .with("readable objects", readable)
                .with("unreadable objects", unreadable.size())
                .record();
        assertThat(unreadable).isNotEmpty().noneMatch(key -> key.contains("INLINE"));
        eventually(() -> assertThat(damagedObjects()).containsExactlyInAnyOrderElementsOf(unreadable));
    }

    private List<String> damagedObjects() throws IOException {
        List<String> keys = new ArrayList<>();
        for (JsonNode damaged : Admin.compareDisks(server.admin("/")).path("damaged")) {
            if (!damaged.hasNonNull("upload")) {
                keys.add(damaged.path("key").asText());
            }
        }
        return keys.stream().distinct().toList();
    }

    private void eventually(ThrowingRunnable assertion) {
        await().atMost(LIMIT)
                .pollInterval(Duration.ofMillis(200))
                .failFast("the server has exited", () -> !server.isAlive())
                .ignoreExceptionsInstanceOf(IOException.class)
                .untilAsserted(assertion);
    }

    private List<String> directories() {
        return disks.stream().map(disk -> disk.directory().toString()).toList();
    }
}
