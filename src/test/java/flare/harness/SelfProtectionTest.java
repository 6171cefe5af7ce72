package flare.harness;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import flare.cli.FlareCommand;
import flare.util.io.DurableFiles;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A store gets its redundancy and its usable backups without a command. */
@Tag("slow")
class SelfProtectionTest {
    private static final Duration LIMIT = Duration.ofSeconds(60);
    private static final String QUICK = """
            flare.data.nodes = 3, flare.data.require-mounts = false, flare.health.timeout = 30s
            flare.repair.interval = 200ms, flare.session.renew-every = 300ms
            """;

    private final Map<String, Body> objects = new TreeMap<>();

    @TempDir
    Path root;

    @Test
    void aGrownStoreProtectsItselfAndABackupFromBeforeTheMovesStillWorks() throws IOException {
        try (EmbeddedServer server = new EmbeddedServer(disk(1), QUICK)) {
            upload(server, "old");
            run(server, "metadata", "export", root.resolve("before.tar").toString());
        }
        try (EmbeddedServer server = startWithDisks(6, "")) {
            JsonNode settings = server.json("/admin/settings");
            assertThat(settings.path("codingScheme").asText()).isEqualTo("4+2");
            assertThat(settings.path("wantedCopies").asInt()).isEqualTo(3);
            assertThat(server.command("doctor", "--all").output())
                    .contains("scheduled; ")
                    .doesNotContain("--weight");
            await().atMost(LIMIT).untilAsserted(() -> {
                JsonNode status = server.json("/admin/status");
                assertThat(status.at("/survives/directories").asInt()).isEqualTo(2);
                assertThat(status.path("nodes").findValuesAsText("state"))
                        .filteredOn("removed"::equals)
                        .hasSize(3);
            });
            assertThat(run(server, "protect")).contains("survives");
            run(server, "reclaim");
        }
        startWithDisks(6, "").close();
        assertThat(importBackup(root.resolve("before.tar").toString())).doesNotContain("unreadable");
        try (EmbeddedServer server = startWithDisks(6, "")) {
            await().atMost(LIMIT).ignoreExceptions().untilAsserted(() -> assertReadable(server));
        }
    }

    @Test
    void anOperatorsChoiceOutlastsGrowth() throws IOException {
        try (EmbeddedServer server = new EmbeddedServer(disk(1), QUICK)) {
            upload(server, "old");
        }
        try (EmbeddedServer server = startWithDisks(3, "flare.copies = 1")) {
            assertStays(server, 1);
            run(server, "settings", "set", "copies=1");
        }
        try (EmbeddedServer server = startWithDisks(3, "")) {
            assertStays(server, 1);
            assertThat(server.command("protect").output()).contains("flare settings set coding=auto");
        }
    }

    @Test
    void aRecodeLeavesAUsableBackupAndAnImportNamesWhatAnOlderBackupLacks() throws IOException {
        String older = root.resolve("older.tar").toString();
        try (EmbeddedServer server = startWithDisks(3, "flare.coding = off")) {
            upload(server, "old");
            run(server, "metadata", "export", older);
            run(server, "settings", "set", "coding=2+1");
            run(server, "recode", "start", "--wait");
            run(server, "reclaim");
            assertThat(run(server, "status")).doesNotContain("flare metadata export");
        }
        assertThat(importBackup(older)).contains("4 objects are unreadable", "object/old-1");
        assertThat(importBackup("latest")).doesNotContain("unreadable");
        try (EmbeddedServer server = startWithDisks(3, "")) {
            assertReadable(server);
            assertThat(run(server, "fsck", "--disks")).doesNotContain("damaged");
        }
    }

    @Test
    void withoutAutomaticBackupsTheReplacedDataStaysUntilAnExport() throws IOException {
        String older = root.resolve("older.tar").toString();
        try (EmbeddedServer server = startWithDisks(3, "flare.coding = off, flare.backup.schedule = never")) {
            upload(server, "old");
            run(server, "metadata", "export", older);
            run(server, "settings", "set", "coding=2+1");
            run(server, "recode", "start", "--wait");
            Body deleted = new Body(9, 400_000);
            server.objects.put("deleted", deleted.bytes());
            long blobs = server.json("/admin/status").at("/counts/blobs").asLong();
            server.objects.delete("deleted");

            await().atMost(LIMIT)
                    .until(() ->
                            server.json("/admin/status").at("/counts/blobs").asLong() < blobs);
            assertThat(server.json("/admin/status").at("/counts/deadBlobs").asLong())
                    .isEqualTo(4);

            run(server, "metadata", "export", root.resolve("newer.tar").toString());
            run(server, "reclaim");
            assertThat(server.json("/admin/status").at("/counts/deadBlobs").asLong())
                    .isZero();
        }
    }

    private static void assertStays(EmbeddedServer server, int copies) throws IOException {
        await().atMost(LIMIT).until(() -> {
            for (JsonNode worker : server.json("/admin/status").path("workers")) {
                if (worker.path("name").asText().equals("protect")) {
                    return worker.path("left").asInt(-1) == 0;
                }
            }
            return false;
        });
        JsonNode status = server.json("/admin/status");
        assertThat(status.at("/cluster/wantedCopies").asInt()).isEqualTo(copies);
        assertThat(status.at("/cluster/coding").asText()).isEqualTo("off");
        assertThat(status.path("nodes").findValuesAsText("state")).containsOnly("active");
    }

    private Path disk(int number) {
        return root.resolve("d" + number);
    }

    private EmbeddedServer startWithDisks(int count, String more) throws IOException {
        for (int number = 1; number <= count; number++) {
            Files.createDirectories(disk(number));
        }
        return new EmbeddedServer(
                root.resolve("system"), QUICK + "flare.disks = \"%s/d{1...%d}\"\n%s".formatted(root, count, more));
    }

    /** Uploads four objects that are large enough for stripes, and four that are stored in packs. */
    private void upload(EmbeddedServer server, String prefix) throws IOException {
        for (int seed = 0; seed < 8; seed++) {
            Body body = new Body(seed, seed % 2 == 0 ? 20_000 : 400_000);
            assertThat(server.objects.put(prefix + "-" + seed, body.bytes())).isEqualTo(200);
            objects.put(prefix + "-" + seed, body);
        }
    }

    private void assertReadable(EmbeddedServer server) throws IOException {
        for (Map.Entry<String, Body> object : objects.entrySet()) {
            assertThat(server.objects.get(object.getKey()).filter(object.getValue()::is))
                    .as(object.getKey())
                    .isPresent();
        }
    }

    private String importBackup(String file) throws IOException {
        DurableFiles.deleteTree(root.resolve("system"));
        StringWriter output = new StringWriter();
        PrintWriter writer = new PrintWriter(output, true);
        int disks = Files.exists(disk(6)) ? 6 : 3;
        int status = FlareCommand.create()
                .setOut(writer)
                .setErr(writer)
                .execute("metadata", "import", file, "--replace", root + "/d{1..." + disks + "}");
        assertThat(status).as(output.toString()).isZero();
        return output.toString();
    }

    private static String run(EmbeddedServer server, String... arguments) {
        EmbeddedServer.Result result = server.command(arguments);
        assertThat(result.status()).as(result.output()).isZero();
        return result.output();
    }
}
