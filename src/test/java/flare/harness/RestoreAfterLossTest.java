package flare.harness;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import flare.cli.FlareCommand;
import flare.util.Json;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests history and fsck on a server whose metadata was imported, and whose large objects have lost their data. */
@Tag("slow")
class RestoreAfterLossTest {
    private static final int LARGE_BYTES = 345_678;
    private static final int LOST_OBJECTS = 101;
    private static final int FORKS = 9;

    private static EmbeddedServer server;

    @BeforeAll
    static void loseDataAndImportMetadata(@TempDir Path directory) throws IOException {
        Path data = directory.resolve("data");
        String backup = directory.resolve("backup.tar").toString();
        server = new EmbeddedServer(data, "");
        for (String bucket : new String[] {"points", "lost", "many"}) {
            send("PUT", bucket, "");
            run(0, "history enable " + bucket + " --keep 1d");
        }
        send("PUT", "lost/replaced", "x".repeat(LARGE_BYTES));
        send("PUT", "lost/deleted", "x".repeat(LARGE_BYTES));
        send("PUT", "lost/inline", "original");
        for (int i = 0; i < LOST_OBJECTS; i++) {
            send("PUT", "many/" + i, "x".repeat(LARGE_BYTES));
        }
        run(0, "metadata export " + backup);
        server.close();

        try (Stream<Path> files = Files.walk(data)) {
            for (Path file : files.filter(RestoreAfterLossTest::isLargeChunk).toList()) {
                Files.delete(file);
            }
        }
        assertThat(FlareCommand.create().execute("metadata", "import", backup, "--replace", "--dir", data.toString()))
                .isZero();
        server = new EmbeddedServer(data, "");
    }

    @AfterAll
    static void stop() {
        server.close();
    }

    @Test
    void acceptsItsOwnPointsAndWritesThemExactlyInJson() throws IOException {
        send("PUT", "points/key", "text");
        send("DELETE", "points/key", "");
        JsonNode point = json("history list points --json").at("/changes/0/pointBefore");
        assertThat(point.asText()).hasSize(19);

        String output = run(0, "history restore points --point " + point.asText());
        assertThat(send("GET", "points/key", "")).isEqualTo("text");
        run(0, output.substring(output.lastIndexOf("history restore")).strip());
        assertThat(send("GET", "points/key", "")).contains("NoSuchKey");
        run(0, "bucket fork points points-fork --point " + point.asText());
        assertThat(send("GET", "points-fork/key", "")).isEqualTo("text");
        assertThat(run(1, "history restore points --point " + Long.MAX_VALUE)).contains("outside the history");
        assertThat(server.admin("/admin/history/preview?bucket=points&point=9223372036854775808")
                        .body())
                .contains("Invalid point");

        // JavaScript and jq would round a number of this size.
        for (String command : new String[] {
            "history list points",
            "history jobs points",
            "history restore points --dry-run --point " + point.asText(),
            "object locate key --bucket points-fork"
        }) {
            assertThat(run(0, command + " --json")).containsPattern("\\d{19}").doesNotContainPattern(": \\d{17}");
        }
    }

    @Test
    void restoreSkipsAndNamesObjectsWhoseDataIsLost() throws IOException {
        send("PUT", "lost/replaced", "uploaded again");
        send("DELETE", "lost/deleted", "");
        send("PUT", "lost/inline", "mistake");
        JsonNode changes = json("history list lost --group none --json").get("changes");
        String restore = "history restore lost --point "
                + changes.get(2).get("pointBefore").asText();

        assertThat(server.command((restore + " --dry-run").split(" ")).output())
                .contains("1 object reverted, 2 objects rejected")
                .containsPattern("reject .* replaced");
        assertThat(run(1, restore)).contains("Not restored: replaced: ", "Not restored: deleted: ", "cannot be read");

        assertThat(send("GET", "lost/replaced", "")).isEqualTo("uploaded again");
        assertThat(send("GET", "lost/deleted", "")).contains("NoSuchKey");
        assertThat(send("GET", "lost/inline", "")).isEqualTo("original");
    }

    @Test
    void fsckListsEveryDamagedObject() {
        for (int i = 0; i < FORKS; i++) {
            run(0, "bucket fork many many-" + i);
        }

        assertThat(run(1, "fsck --disks").lines().filter(line -> line.startsWith("damaged: many")))
                .hasSize(LOST_OBJECTS * (FORKS + 1));
    }

    /** A chunk file adds a header and checksums to its data. */
    private static boolean isLargeChunk(Path file) {
        long overhead = file.toFile().length() - LARGE_BYTES;
        return overhead >= 0 && overhead < 1024;
    }

    private static String send(String method, String target, String body) throws IOException {
        return server.objects
                .send(method, "/" + target, body.getBytes(StandardCharsets.UTF_8))
                .body();
    }

    private static JsonNode json(String command) throws IOException {
        return Json.mapper().readTree(run(0, command));
    }

    private static String run(int status, String command) {
        EmbeddedServer.Result result = server.command(command.split(" "));
        assertThat(result.status()).as(result.output()).isEqualTo(status);
        return result.output();
    }
}
