package flare.harness;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import flare.cli.FlareCommand;
import flare.util.Json;
import flare.util.io.DurableFiles;
import java.io.IOException;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests the listings of a store that was imported without its data, and the removal of its unreadable objects. */
@Tag("slow")
class RemoveUnreadableTest {

    private static final String LARGE = "x".repeat(345_678);
    private static final String PACKED = "x".repeat(5_000);
    private static final String LIST = "fsck --disks --remove-unreadable";
    private static final String REMOVE = LIST + " --confirm";
    private static final int MANY = 120;

    private Path data;
    private Path backup;
    private EmbeddedServer server;

    @BeforeEach
    void createStore(@TempDir Path directory) throws IOException {
        data = directory.resolve("data");
        backup = directory.resolve("backup.tar");
        start();
        send("PUT", "team", "");
        run(0, "history enable team --keep 1d");
    }

    @AfterEach
    void stop() {
        server.close();
    }

    @Test
    void wipedStoreFailsListingsUntilItsUnreadableObjectsAreRemoved() throws IOException {
        for (int i = 0; i < MANY; i++) {
            send("PUT", "team/" + i, PACKED);
        }
        send("PUT", "team/inline", "text");
        send("PUT", "team/deleted", LARGE);
        send("DELETE", "team/deleted", "");
        send("PUT", "team/refilled", LARGE);
        String upload = send("POST", "team/open?uploads", "").replaceAll("(?s).*<UploadId>(.*)</UploadId>.*", "$1");
        send("PUT", "team/open?partNumber=1&uploadId=" + upload, LARGE);
        send("PUT", "versioned", "");
        send(
                "PUT",
                "versioned?versioning",
                "<VersioningConfiguration><Status>Enabled</Status></VersioningConfiguration>");
        for (String body : List.of("older", LARGE, LARGE)) {
            send("PUT", "versioned/key", body);
        }
        exportAndStop();
        DurableFiles.deleteTree(data);
        importAndStart();

        for (String listing : List.of("team", "team?list-type=2", "versioned?versions")) {
            assertListingFails(listing);
        }
        assertThat(run(1, REMOVE)).contains("Nothing was removed", "data nodes [1]", "flare node lost");
        run(0, "node lost --force 1");
        assertListingFails("team");
        send("PUT", "team/refilled", PACKED);
        assertThat(run(1, LIST)).contains("unreadable: team/0 ", "Nothing was removed");
        assertListingFails("team");

        JsonNode removed = Json.mapper().readTree(run(0, REMOVE + " --json")).get("objects");
        assertThat(removed.findValuesAsText("key")).hasSize(MANY + 5).contains("0", "deleted", "refilled", "open");
        assertThat(removed.findValuesAsText("outcome")).containsOnlyOnce("reverted");
        assertThat(send("GET", "team", "").split("<Key>", -1)).hasSize(3);
        assertThat(send("GET", "team/inline", "")).isEqualTo("text");
        assertThat(send("GET", "team/refilled", "")).isEqualTo(PACKED);
        assertThat(send("GET", "versioned/key", "")).isEqualTo("older");
        assertThat(send("GET", "team/open?uploadId=" + upload, "")).doesNotContain("<Part>");
        assertThat(run(0, REMOVE)).contains("No object is unreadable");

        run(0, "repair resume --orphans");
        eventually(() -> run(0, "node remove 1"));
        eventually(() -> assertThat(run(0, "status")).startsWith("HEALTHY"));
        run(0, "fsck");
        run(0, "fsck --disks");
    }

    @Test
    void lockedVersionsRemainAndAreNamed() throws IOException {
        server.objects.send("PUT", "/locked", new byte[0], "x-amz-bucket-object-lock-enabled", "true");
        send("PUT", "locked/held", LARGE);
        send("PUT", "locked/held?legal-hold", "<LegalHold><Status>ON</Status></LegalHold>");
        send("PUT", "locked/free", LARGE);
        send("PUT", "team/intact", PACKED);
        exportAndStop();
        for (Path file : largeChunks()) {
            Files.delete(file);
        }
        importAndStart();

        assertThat(send("GET", "team", "")).contains("intact");
        eventually(() -> assertThat(run(1, "status")).contains("no good copy after a node restart"));
        assertThat(run(1, REMOVE))
                .contains("locked: locked/held", "removed: locked/free")
                .doesNotContain("intact");
        assertListingFails("locked");

        run(0, "repair resume --orphans");
        assertThat(send("GET", "locked", "")).contains("held").doesNotContain("free");

        send("PUT", "locked/held?legal-hold", "<LegalHold><Status>OFF</Status></LegalHold>");
        assertThat(run(0, REMOVE)).contains("removed: locked/held");
        eventually(() -> run(0, "scrub start --wait"));
        await().atMost(Duration.ofSeconds(25)).untilAsserted(() -> run(0, "status"));
    }

    @Test
    void recoversChunksBeforeItRemovesAnything() throws IOException {
        send("PUT", "object/key", LARGE);
        run(0, "metadata export " + backup);
        List<Path> stored = largeChunks();
        send("DELETE", "object/key", "");
        eventually(() -> assertThat(stored).isNotEmpty().noneMatch(Files::exists));
        server.close();
        importAndStart();
        eventually(() -> assertThat(stored).allMatch(Files::exists));
        // The start has recovered the chunk from the trash. Only the command can recover it a second time.
        Files.move(stored.getFirst(), Path.of(stored.getFirst() + ".corrupt"));
        eventually(() -> assertThat(run(1, LIST)).contains("unreadable: object/key"));

        assertThat(run(0, REMOVE)).contains("No object is unreadable");
        assertThat(send("GET", "object/key", "")).isEqualTo(LARGE);
        assertThat(send("GET", "object?list-type=2", "")).contains("key");

        assertThat(run(2, "fsck --remove-unreadable --confirm")).contains("requires --disks");
        assertThat(run(2, "fsck --disks --confirm")).contains("requires --remove-unreadable");
    }

    private void start() {
        server = new EmbeddedServer(
                data, "flare { repair.interval = 200ms, health.interval = 200ms, session.renew-every = 200ms }");
    }

    private void exportAndStop() {
        run(0, "metadata export " + backup);
        server.close();
    }

    private void importAndStart() {
        assertThat(FlareCommand.create()
                        .execute("metadata", "import", backup.toString(), "--replace", "--dir", data.toString()))
                .isZero();
        start();
    }

    /** A chunk file adds a header and checksums to its data. */
    private List<Path> largeChunks() throws IOException {
        try (Stream<Path> files = Files.walk(data)) {
            return files.filter(file -> Math.abs(file.toFile().length() - LARGE.length()) < 1024)
                    .toList();
        }
    }

    private void assertListingFails(String target) throws IOException {
        HttpResponse<String> response = server.objects.send("GET", "/" + target, new byte[0]);
        assertThat(response.body()).contains("the metadata was restored", "--remove-unreadable");
        assertThat(response.statusCode()).isEqualTo(409);
    }

    private String send(String method, String target, String body) throws IOException {
        HttpResponse<String> response =
                server.objects.send(method, "/" + target, body.getBytes(StandardCharsets.UTF_8));
        assertThat(response.statusCode()).as(response.body()).isLessThan(300);
        return response.body();
    }

    private String run(int status, String command) {
        EmbeddedServer.Result result = server.command(command.split(" "));
        assertThat(result.status()).as(result.output()).isEqualTo(status);
        return result.output();
    }

    private static void eventually(Runnable assertion) {
        await().atMost(Duration.ofMinutes(2)).untilAsserted(assertion::run);
    }
}
