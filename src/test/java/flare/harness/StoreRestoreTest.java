package flare.harness;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Base64;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests the restore and the repair of a single server from its whole-store backups. */
@Tag("slow")
class StoreRestoreTest extends BackupFixture {

    StoreRestoreTest(@TempDir Path root) throws IOException {
        super(root);
    }

    @Test
    void aStoreThatWasPutBackFromAnImageDoesNotMistakeNewDataForOld() throws Exception {
        put("before", LARGE);
        server.close();
        assertThat(new ProcessBuilder("cp", "-a", "store", "image")
                        .directory(root.toFile())
                        .start()
                        .waitFor())
                .isZero();
        server = new EmbeddedServer(root.resolve("store"), SETTINGS);
        put("abandoned", LARGE);
        backUp("");
        server.close();

        objects.remove("abandoned");
        server = new EmbeddedServer(root.resolve("image"), SETTINGS);
        put("with-the-same-blob-id", LARGE);
        backUp("");

        restoreAndStart();
        assertAllObjects();
    }

    @Test
    void includesTheFileKeyUntilAStaticKeyHasReplacedIt() throws Exception {
        objects.put("encrypted", new byte[LARGE]);
        server.objects.send("PUT", "/object/encrypted", new byte[LARGE], "x-amz-server-side-encryption", "AES256");
        server.close();
        String staticKey =
                "\nflare.encryption.static-key = \"main:" + Base64.getEncoder().encodeToString(new byte[32]) + '"';
        server = new EmbeddedServer(root.resolve("store"), SETTINGS + staticKey);
        backUp("");
        assertThat(destination.verify(0)).doesNotContain("static key");
        run(0, "encryption rotate-key --new-file-key");
        assertThat(run(0, "backup run")).contains("static key");
        assertThat(destination.verify(0)).contains("static key");
        server.close();

        destination.restore(0, root.resolve("restored"), ONE_NODE, "--backup", "1");

        server = new EmbeddedServer(root.resolve("restored"), SETTINGS);
        assertAllObjects();
    }

    @Test
    void repairsOnlyWhatIsLostAlsoUnderANewBlobId() throws IOException {
        put("lost", LARGE);
        put("intact", 300_000);
        server.objects.send("PUT", "/object/copy", new byte[0], "x-amz-copy-source", "/object/lost");
        objects.put("copy", objects.get("lost"));
        backUp("");
        String repair = "fsck --disks --repair --from " + destination.directory() + " --key " + destination.key();
        run(0, "recode cancel");

        // The second round finds the blob under a new id, and corrupt instead of missing.
        for (int round = 0; round < 2; round++) {
            for (Path file : chunkFiles(LARGE)) {
                if (round == 0) {
                    Files.delete(file);
                } else {
                    flipMiddleBit(file);
                    run(1, "scrub start --wait");
                }
            }
            assertThat(run(1, "fsck --disks --repair")).contains("damaged: object/lost");
            assertThat(run(0, repair)).contains("Fetched 1 of 1 unreadable blob");
            assertAllObjects();
        }

        put("newer", 400_000);
        chunkFiles(400_000).forEach(file -> assertThat(file.toFile().delete()).isTrue());
        assertThat(run(1, repair)).contains("Fetched 0 of 1", "damaged: object/newer");
        run(0, "fsck");
    }

    @Test
    void aDamagedBackupOpensNoStoreUntilTheOperatorAcceptsTheLoss() throws Exception {
        put("a", LARGE);
        put("b", LARGE);
        put("c", LARGE);
        backUp("");
        server.close();
        Path file = largest(destination.directory());
        flipMiddleBit(file);
        Path restored = root.resolve("restored");

        assertThat(destination.restore(1, restored, ONE_NODE)).contains(file.getFileName() + " is damaged", "1 blob");
        assertThat(destination.restore(0, restored, ONE_NODE, "--skip-damaged")).contains("--remove-unreadable");

        server = new EmbeddedServer(restored, SETTINGS);
        assertThat(server.objects.send("GET", "/object", new byte[0]).statusCode())
                .isEqualTo(409);
        assertThat(run(0, "fsck --disks --remove-unreadable --confirm")).contains("removed: object/b");
        run(0, "repair resume --orphans");
        objects.remove("b");
        assertAllObjects();
        eventually(() -> run(0, "status"));
        run(0, "fsck");
    }

    @Test
    void aRehearsalTouchesNoDestinationUntilItIsResumed() throws Exception {
        try (EventReceiver hook = new EventReceiver()) {
            hook.register(server.flare.admin(), "hook", "object");
            assertThat(EventReceiver.subscribe(server.objects, "object", "arn:minio:sqs::hook:webhook")
                            .statusCode())
                    .isEqualTo(200);
            backUp("");
            assertThat(run(0, "backup schedule " + destination.directory())).contains("backup 1 at");
            run(0, "backup run --keep 9");
            restoreAndStart();
            hook.requests.set(0);

            put("expired", 10);
            String rules = "<LifecycleConfiguration><Rule><Status>Enabled</Status><Filter/><Expiration>"
                    + "<Date>2020-01-01T00:00:00Z</Date></Expiration></Rule></LifecycleConfiguration>";
            assertThat(server.objects
                            .send("PUT", "/object?lifecycle", rules.getBytes(StandardCharsets.UTF_8))
                            .statusCode())
                    .isEqualTo(200);
            assertThat(run(1, "backup run")).contains("flare backup resume");
            await().during(Duration.ofSeconds(3)).atMost(Duration.ofMinutes(1)).untilAsserted(() -> {
                assertThat(hook.requests).hasValue(0);
                assertThat(destination.list()).hasSize(2);
                assertAllObjects();
            });
            assertThat(run(0, "status")).containsPattern("replication .* paused since the restore");

            run(0, "backup resume");
            eventually(() -> assertThat(hook.accepted).isNotEmpty());
            eventually(() -> assertThat(server.objects.exists("expired")).isFalse());
            eventually(() -> assertThat(destination.list()).hasSize(3));
        }
        server.close();
        server = new EmbeddedServer(root.resolve("store"), SETTINGS);
        assertThat(run(1, "backup run")).contains("another copy of this store");
    }
}
