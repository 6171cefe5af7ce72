package flare.harness;

import static flare.testing.DiskFailures.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import flare.cli.FlareCommand;
import flare.util.io.DurableFiles;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.SplittableRandom;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.awaitility.core.ConditionFactory;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Loses metadata peers of a server with {@code flare.disks}, up to the majority of its voters. */
@Tag("full")
class RecoverDisksTest {

    private static final Duration LIMIT = Duration.ofMinutes(2);
    private static final byte[] SMALL = {1, 2, 3};

    @TempDir
    private Path root;

    private int disks = 6;
    private String output = "";

    @Test
    void theVotersShrinkToThreeAndReturnToFive() throws IOException {
        try (EmbeddedServer server = start()) {
            awaitMembers(server, 5, 0);
            assertThat(server.command("raft", "remove", "api-1").output()).contains("assigns their votes by itself");
            List<Path> failed = withPeers().subList(0, 2);
            for (Path disk : failed) {
                Files.move(disk, aside(disk));
                Files.createFile(disk);
            }
            awaitMembers(server, 3, 1);
            put(server, "small", SMALL);

            for (Path disk : failed) {
                Files.delete(disk);
                Files.createDirectory(disk);
            }
            awaitMembers(server, 5, 0);
            assertThat(server.objects.get("small")).hasValue(SMALL);
        }
    }

    @Test
    void recoversAfterThreeDisksAreLostAndIgnoresTheirPeersWhenTheyReturn() throws IOException {
        byte[] large = new byte[3_000_000];
        new SplittableRandom(1).nextBytes(large);
        try (EmbeddedServer server = start()) {
            awaitMembers(server, 5, 0);
            put(server, "large", large);
            put(server, "before", SMALL);
            assertThat(recover()).isEqualTo(1);
            assertThat(output).contains("in use by a running server");
        }
        assertThat(recover()).isEqualTo(1);
        assertThat(output).contains("no recovery is needed");

        List<Path> lost = withPeers().subList(0, 3);
        for (Path disk : lost) {
            Files.move(disk, aside(disk));
            Files.createDirectory(disk);
        }
        assertThat(recover()).as(output).isZero();
        assertThat(withPeers()).hasSize(1).doesNotContainAnyElementsOf(lost);
        try (EmbeddedServer server = start()) {
            awaitMembers(server, 5, 0);
            assertThat(server.objects.get("before")).hasValue(SMALL);
            eventually()
                    .untilAsserted(
                            () -> assertThat(server.command("fsck", "--disks").output())
                                    .contains("large"));
            put(server, "after", SMALL);
        }

        // Two old disks return in place of their replacements.
        for (Path disk : lost.subList(0, 2)) {
            DurableFiles.deleteTree(disk);
            Files.move(aside(disk), disk);
        }
        try (EmbeddedServer server = start()) {
            awaitMembers(server, 5, 0);
            assertThat(server.objects.get("after")).hasValue(SMALL);
            eventually().until(() -> hasRetiredPeer(lost.get(0)) && hasRetiredPeer(lost.get(1)));
        }
    }

    @Test
    void doesNotReviveTheOldMetadataFromTheLostDisks() throws IOException {
        disks = 3;
        byte[] large = new byte[3_000_000];
        new SplittableRandom(1).nextBytes(large);
        try (EmbeddedServer server = start()) {
            awaitMembers(server, 3, 0);
            put(server, "large", large);
            put(server, "before", SMALL);
        }
        List<Path> all = withPeers();
        List<Path> lost = all.subList(0, 2);
        for (Path disk : lost) {
            Files.move(disk, aside(disk));
            Files.createDirectory(disk);
        }
        System.setProperty("flare.data-dir", root.resolve("data").toString());
        try {
            assertThat(recover()).as(output).isZero();
        } finally {
            System.clearProperty("flare.data-dir");
        }
        assertThat(output).doesNotContain("Cannot record");
        assertThat(restoreRecords(all.get(2))).hasSize(1);

        // The server writes the record itself if the command does not know flare.data-dir.
        Path record = restoreRecords(root.resolve("data")).get(0);
        Files.delete(record);
        try (EmbeddedServer server = start()) {
            put(server, "after", SMALL);
            eventually().until(() -> Files.exists(record));
        }

        Path restored = all.get(2);
        Files.move(restored, aside(restored));
        for (Path disk : lost) {
            DurableFiles.deleteTree(disk);
            Files.move(aside(disk), disk);
        }
        assertThatThrownBy(() -> start().close())
                .hasMessageContainingAll("on the present disks was replaced by a restore", record.toString());

        Files.delete(record);
        try (EmbeddedServer server = start()) {
            assertThat(server.objects.get("before")).hasValue(SMALL);
            assertThat(server.objects.get("after")).isEmpty();
        }

        // The documented way to keep the old metadata, and the shards on the disk with the restored metadata.
        DurableFiles.deleteTree(restored);
        Files.move(aside(restored), restored);
        Files.move(restored.resolve("meta"), restored.resolve("meta.old"));
        Files.delete(restoreRecords(restored).get(0));
        try (EmbeddedServer server = start()) {
            awaitMembers(server, 3, 0);
            assertThat(server.objects.get("after")).isEmpty();
            eventually()
                    .untilAsserted(
                            () -> assertThat(server.command("fsck", "--disks").status())
                                    .isZero());
        }
        DurableFiles.deleteTree(lost.get(0));
        try (EmbeddedServer server = start()) {
            eventually()
                    .ignoreExceptions()
                    .untilAsserted(() -> assertThat(server.objects.get("large")).hasValue(large));
        }
    }

    private static List<Path> restoreRecords(Path directory) throws IOException {
        try (Stream<Path> children = Files.list(directory)) {
            return children.filter(child -> String.valueOf(child.getFileName()).startsWith("meta.restored-"))
                    .toList();
        }
    }

    @Test
    void theLatestImportWinsOverAReturningPeerWithAHigherEpoch() throws IOException {
        disks = 3;
        String first = root.resolve("first.tar").toString();
        String second = root.resolve("second.tar").toString();
        try (EmbeddedServer server = start()) {
            put(server, "before", SMALL);
            assertThat(server.command("metadata", "export", first).status()).isZero();
        }
        assertThat(metadata("import", "--replace", first, pattern())).as(output).isZero();
        assertThat(metadata("export", "--dir", withPeers().get(0).toString(), second))
                .as(output)
                .isZero();
        assertThat(metadata("import", "--replace", second, pattern()))
                .as(output)
                .isZero();
        assertThat(output).contains("epoch 2");
        Files.move(withPeers().get(0).resolve("meta"), root.resolve("old-meta"));

        assertThat(metadata("import", "--replace", first, pattern())).as(output).isZero();
        assertThat(output).contains("epoch 1");
        try (EmbeddedServer server = start()) {
            awaitMembers(server, 3, 0);
            put(server, "after", SMALL);
        }
        DurableFiles.deleteTree(root.resolve("disk3/meta"));
        Files.move(root.resolve("old-meta"), root.resolve("disk3/meta"));
        try (EmbeddedServer server = start()) {
            awaitMembers(server, 3, 0);
            assertThat(server.objects.get("before")).hasValue(SMALL);
            assertThat(server.objects.get("after")).hasValue(SMALL);
        }
    }

    private EmbeddedServer start() {
        return new EmbeddedServer(root.resolve("data"), """
                flare.disks = "%s"
                flare { data.disk-check-interval = 100ms, data.disk-check-timeout = 1m, repair.interval = 200ms }
                flare { health.interval = 200ms, health.timeout = 30s, session.renew-every = 200ms }
                """.formatted(pattern()));
    }

    private static ConditionFactory eventually() {
        return await().atMost(LIMIT);
    }

    private String pattern() {
        return root + "/disk{1..." + disks + "}";
    }

    private int recover() {
        return metadata("recover", "--accept-data-loss", pattern());
    }

    private int metadata(String... arguments) {
        StringWriter text = new StringWriter();
        PrintWriter both = new PrintWriter(text, true);
        int status = FlareCommand.create()
                .setOut(both)
                .setErr(both)
                .execute(Stream.concat(Stream.of("metadata"), Stream.of(arguments))
                        .toArray(String[]::new));
        output = text.toString();
        return status;
    }

    private static void put(EmbeddedServer server, String key, byte[] bytes) {
        eventually().until(() -> server.objects.put(key, bytes) == 200);
    }

    /** A member counts only if it responds, which its directory in the table shows. */
    private static void awaitMembers(EmbeddedServer server, int voters, int listeners) {
        eventually().pollInterval(Duration.ofMillis(500)).untilAsserted(() -> {
            List<String> rows =
                    server.command("raft", "status").output().lines().skip(1).toList();
            assertThat(rows)
                    .hasSize(voters + listeners)
                    .allMatch(row -> row.strip().endsWith("/meta"));
            assertThat(rows).filteredOn(row -> row.contains(" yes ")).hasSize(voters);
        });
    }

    private List<Path> withPeers() {
        return IntStream.rangeClosed(1, disks)
                .mapToObj(number -> root.resolve("disk" + number))
                .filter(disk -> Files.exists(disk.resolve("meta/identity")))
                .toList();
    }

    private static Path aside(Path disk) {
        return Path.of(disk + "-aside");
    }

    private static boolean hasRetiredPeer(Path disk) throws IOException {
        try (Stream<Path> children = Files.list(disk)) {
            return children.anyMatch(
                    child -> String.valueOf(child.getFileName()).startsWith("meta.retired-"));
        }
    }
}
