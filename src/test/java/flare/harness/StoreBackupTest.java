package flare.harness;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import flare.metadata.FeatureLevel;
import flare.sync.backup.Meter;
import flare.sync.backup.Verification;
import flare.sync.backup.files.BackupKey;
import flare.sync.backup.files.Location;
import flare.sync.backup.files.Manifest;
import flare.sync.backup.files.Name;
import flare.sync.backup.files.Repository;
import flare.testing.Seed;
import flare.util.Json;
import flare.util.io.DurableFiles;
import java.io.IOException;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.Base64;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.TreeMap;
import org.awaitility.core.ThrowingRunnable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests whole-store backups of a single server, with the mistakes and faults that an operator meets. */
@Tag("slow")
class StoreBackupTest {

    private static final String SETTINGS =
            "flare { repair.interval = 200ms, health.interval = 200ms, session.renew-every = 200ms, data.trash-ttl = 1ms,"
                    + " lifecycle.day = 1s }";
    private static final Map<String, String> ONE_NODE = Map.of("flare.data.nodes", "1");
    private static final int LARGE = 600_000;

    private final Path root;
    private final BackupDirectory destination;
    private final Map<String, byte[]> objects = new TreeMap<>();
    private EmbeddedServer server;

    StoreBackupTest(@TempDir Path root) throws IOException {
        this.root = root;
        this.destination = BackupDirectory.create(root);
        this.server = new EmbeddedServer(root.resolve("store"), SETTINGS);
    }

    @AfterEach
    void stop() {
        server.close();
    }

    @Test
    void sendsOnlyNewDataStoresSharedDataOnceAndFreesWhatIsPruned() throws IOException {
        for (int i = 0; i < 100; i++) {
            put("inline/" + i, 4000);
            put("packed/" + i, 10_000);
        }
        put("large", LARGE);
        server.objects.send("PUT", "/object/copy", new byte[0], "x-amz-copy-source", "/object/large");
        backUp("--keep 2");
        long full = destination.bytes();
        assertThat(full).isBetween(2_000_000L, 2_100_000L);

        put("inline/50", 4000);
        put("packed/50", 10_000);
        backUp("");
        assertThat(destination.bytes() - full).isBetween(14_000L, 30_000L);

        for (String key : objects.keySet().stream()
                .filter(key -> key.startsWith("packed"))
                .toList()) {
            server.objects.delete(key);
        }
        // The first run finds the bundle mostly unused, and the second moves the rest out of it.
        for (int run = 0; run < 3; run++) {
            backUp("");
        }
        assertThat(destination.list().findValuesAsText("number")).containsExactly("4", "5");
        assertThat(destination.bytes()).isBetween(1_000_000L, 1_100_000L);
        assertThat(destination.verify(0)).contains("intact backups: 4, 5");
    }

    @Test
    void verifyFindsAFlippedBitInAnyFileAndAnyMissingFile() throws IOException {
        put("large", LARGE);
        backUp("");
        put("packed", 10_000);
        backUp("");
        Random random = new Random(Seed.VALUE);

        List<Path> files = DurableFiles.files(destination.directory());
        assertThat(files).hasSize(11);
        for (Path file : files) {
            String name = destination.directory().relativize(file).toString();
            byte[] intact = Files.readAllBytes(file);
            for (int at : List.of(0, random.nextInt(intact.length), intact.length - 1)) {
                byte[] damaged = intact.clone();
                damaged[at] ^= (byte) (1 << random.nextInt(Byte.SIZE));
                Files.write(file, damaged);
                assertThat(destination.verify(1)).contains("damaged: " + name);
            }
            Files.delete(file);
            if (!name.startsWith("backups/")) {
                assertThat(destination.verify(1)).contains(name + " is missing");
            }
            Files.write(file, intact);
        }
        destination.verify(0);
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
    @Tag("full")
    void aRunFailsIfAnObjectIsUnreadable() throws IOException {
        put("lost", LARGE);
        Files.delete(chunkFiles(LARGE).getFirst());

        assertThat(run(1, "backup run " + destination.directory() + " --key " + destination.key()))
                .contains("No backup was made", "flare fsck");
        assertThat(destination.list()).isEmpty();
    }

    @Test
    void aRunSendsAgainWhatTheDestinationHasLost() throws IOException {
        put("large", LARGE);
        backUp("");
        Files.delete(largest(destination.directory()));

        backUp("");

        assertThat(destination.verify(1)).contains("intact backups: 2. Damaged: 1");

        backUp("");
        Files.delete(
                DurableFiles.files(destination.directory().resolve("backups")).get(1));
        assertThat(destination.verify(1)).contains("backup 2 in backups/ is missing");
    }

    @Test
    void namesTheCauseOfEachMistakeAndHarmsNoBackup() throws Exception {
        String run = "backup run " + destination.directory();
        assertThat(run(1, run)).contains("needs --key");
        assertThat(run(1, run + "/absent --key " + destination.key())).contains("/absent", "No such file");
        backUp("");
        BackupDirectory other = BackupDirectory.create(root.resolve("other"));
        assertThat(run(1, run + " --key " + other.key())).contains("wrong key");
        assertThat(run(1, run + " --keep 6m")).contains("Invalid retention");
        assertThat(new BackupDirectory(destination.directory(), other.key()).verify(1))
                .contains("wrong key");
        assertThat(new BackupDirectory(destination.directory(), Path.of(destination.key() + ".pub")).verify(2))
                .contains("only the public half");
        assertThat(BackupDirectory.command(1, "backup", "key", destination.key().toString()))
                .contains("already exists");
        try (EmbeddedServer stranger = new EmbeddedServer(root.resolve("stranger"), SETTINGS)) {
            await().until(() -> Admin.featureLevel(stranger.flare.admin()) == FeatureLevel.SUPPORTED);
            assertThat(stranger.command((run + " --key " + destination.key()).split(" "))
                            .output())
                    .contains("another store");
        }
        assertThat(destination.restore(1, root.resolve("store"), Map.of())).contains("needs empty directories");
        assertThat(destination.verify(0)).contains("intact backups: 1\n");

        Files.move(destination.directory(), root.resolve("unmounted"));
        Files.createDirectory(destination.directory());
        assertThat(run(1, run)).contains("the earlier backups are gone", "mounted");
        assertThat(destination.directory()).isEmptyDirectory();
        assertThat(run(0, run + " --start-over")).contains("Backup 1 ");
    }

    @Test
    void aFullBucketFailsTheRunAndKeepsTheEarlierBackup() throws Exception {
        String keys = "flare.s3 { root-access-key = ROOTKEY, root-secret-key = the-secret-of-the-bucket }";
        try (EmbeddedServer remote = new EmbeddedServer(root.resolve("remote"), keys)) {
            String url = remote.flare.objects() + "/object/a prefix";
            put("first", LARGE);
            Admin.send(HttpRequest.newBuilder(server.flare.admin().resolve("/admin/backup/schedule"))
                    .header("Content-Type", "application/json")
                    .POST(BodyPublishers.ofByteArray(Json.bytes(Map.of(
                            "destination",
                            url,
                            "accessKey",
                            "ROOTKEY",
                            "secretKey",
                            "the-secret-of-the-bucket",
                            "key",
                            Files.readString(Path.of(destination.key() + ".pub")),
                            "intervalSeconds",
                            3600)))));
            eventually(() -> assertThat(run(0, "backup status")).contains("every 1 h", "backup 1 at " + url));

            remote.command("bucket", "quota", "object", "--max-bytes", "1MiB");
            put("second", LARGE);
            assertThat(run(1, "backup run")).contains("No backup was made", "QuotaExceeded");
            assertThat(run(0, "backup status --json")).contains("QuotaExceeded").doesNotContain("the-secret");

            Verification.Report report = new Verification(
                            new Location(url, "ROOTKEY", "the-secret-of-the-bucket", null).open(),
                            BackupKey.parse(Files.readString(destination.key())),
                            new Meter())
                    .run(Optional.empty());
            assertThat(report.intact()).containsExactly(1L);
            assertThat(report.problems()).isEmpty();
        }
    }

    @Test
    void aSlowRunKeepsItsInstantAndContinuesAfterARestart() throws Exception {
        put("first", LARGE);
        backUp("");
        for (int i = 0; i < 4; i++) {
            put("slow/" + i, 2_000_000);
        }
        run(0, "backup run --no-wait --rate 64KiB");
        awaitRunning();
        assertThat(run(1, "backup run " + root + " --key " + destination.key())).contains("is in progress");
        run(0, "backup cancel");
        eventually(() -> assertThat(
                        server.json("/admin/backup").at("/result/error").asText())
                .contains("canceled"));

        run(0, "backup run --no-wait --rate 2MB");
        awaitRunning();
        server.close();
        server = new EmbeddedServer(root.resolve("store"), SETTINGS);
        eventually(() -> assertThat(
                        server.json("/admin/backup").at("/running/sentBytes").asLong())
                .isPositive());
        eventually(() -> assertThat(destination.list()).hasSize(2));

        for (int i = 4; i < 10; i++) {
            put("slow/" + i, 2_000_000);
        }
        run(0, "backup run --no-wait --rate 2MB");
        awaitRunning();
        for (String key : objects.keySet()) {
            server.objects.delete(key);
        }
        eventually(() -> assertThat(destination.list()).hasSize(3));
        restoreAndStart();
        assertAllObjects();
    }

    @Test
    void aRunWithdrawsIfAnotherHasTakenItsNumber() throws IOException {
        put("first", LARGE);
        backUp("");
        put("second", LARGE);
        run(0, "backup run --no-wait --rate 200KB");
        awaitRunning();

        Repository repository = new Location(destination.directory().toString(), null, null, null).open();
        Manifest first = repository.select(Optional.empty());
        repository.add(new Manifest(Name.random(2), first.info(), first.bundles()));

        eventually(
                () -> assertThat(destination.list().findValuesAsText("number")).containsExactly("1", "2", "3"));
        destination.verify(0);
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
            await().during(Duration.ofSeconds(3)).untilAsserted(() -> {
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

    private void restoreAndStart() throws Exception {
        server.close();
        destination.restore(0, root.resolve("restored"), ONE_NODE);
        server = new EmbeddedServer(root.resolve("restored"), SETTINGS);
    }

    private void awaitRunning() {
        eventually(() -> assertThat(
                        server.json("/admin/backup").at("/running/sentBytes").asLong())
                .isPositive());
    }

    private void assertAllObjects() throws IOException {
        assertThat(server.objects.list("", 1000)).containsExactlyElementsOf(objects.keySet());
        for (Map.Entry<String, byte[]> object : objects.entrySet()) {
            assertThat(Arrays.equals(server.objects.get(object.getKey()).orElseThrow(), object.getValue()))
                    .as(object.getKey())
                    .isTrue();
        }
    }

    private void put(String key, int size) throws IOException {
        byte[] bytes = new byte[size];
        new Random(Seed.VALUE + key.hashCode() + objects.size()).nextBytes(bytes);
        assertThat(server.objects.put(key, bytes)).isEqualTo(200);
        objects.put(key, bytes);
    }

    private List<Path> chunkFiles(int size) throws IOException {
        return DurableFiles.files(root.resolve("store/data-1")).stream()
                .filter(file -> Math.abs(file.toFile().length() - size) < 1024)
                .toList();
    }

    private static void flipMiddleBit(Path file) throws IOException {
        byte[] bytes = Files.readAllBytes(file);
        bytes[bytes.length / 2] ^= 1;
        Files.write(file, bytes);
    }

    private static Path largest(Path directory) throws IOException {
        return Collections.max(
                DurableFiles.files(directory),
                Comparator.comparingLong(file -> file.toFile().length()));
    }

    private void backUp(String options) {
        run(0, "backup run " + destination.directory() + " --key " + destination.key() + ".pub " + options);
    }

    private String run(int status, String command) {
        EmbeddedServer.Result result = server.command(command.split(" "));
        assertThat(result.status()).as(result.output()).isEqualTo(status);
        return result.output();
    }

    private static void eventually(ThrowingRunnable check) {
        await().atMost(Duration.ofMinutes(1)).untilAsserted(check);
    }
}
