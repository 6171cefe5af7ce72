package flare.harness;

import static org.assertj.core.api.Assertions.assertThat;

import flare.metadata.FeatureLevel;
import flare.sync.backup.Meter;
import flare.sync.backup.Verification;
import flare.sync.backup.files.BackupKey;
import flare.sync.backup.files.Location;
import flare.sync.backup.files.Manifest;
import flare.sync.backup.files.Name;
import flare.sync.backup.files.Repository;
import flare.testing.Rounds;
import flare.testing.Seed;
import flare.util.Json;
import flare.util.io.DurableFiles;
import java.io.IOException;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests whole-store backups of a single server, with the mistakes and faults that an operator meets. */
@Tag("slow")
class StoreBackupTest extends BackupFixture {

    StoreBackupTest(@TempDir Path root) throws IOException {
        super(root);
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
            List<Integer> offsets = List.of(random.nextInt(intact.length), 0, intact.length - 1);
            for (int at : offsets.subList(0, Rounds.of(1, offsets.size()))) {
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
            eventually(
                    () -> assertThat(Admin.featureLevel(stranger.flare.admin())).isEqualTo(FeatureLevel.SUPPORTED));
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

        run(0, "backup run --no-wait --rate 512KiB");
        awaitRunning();
        server.close();
        server = new EmbeddedServer(root.resolve("store"), SETTINGS);
        eventually(() -> assertThat(
                        server.json("/admin/backup").at("/running/sentBytes").asLong())
                .isPositive());
        eventually(() -> assertThat(destination.list()).hasSize(2));
        // The manifest appears before the run ends, and the next wait must not see this run.
        eventually(() ->
                assertThat(server.json("/admin/backup").hasNonNull("running")).isFalse());

        for (int i = 4; i < 10; i++) {
            put("slow/" + i, 2_000_000);
        }
        run(0, "backup run --no-wait --rate 800KB");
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
        // The run must outlast a stall of the disk.
        put("second", 1_000_000);
        run(0, "backup run --no-wait --rate 64KiB");
        awaitRunning();

        Repository repository = new Location(destination.directory().toString(), null, null, null).open();
        Manifest first = repository.select(Optional.empty());
        repository.add(new Manifest(Name.random(2), first.info(), first.bundles()));
        // The next attempt then has little to send.
        server.objects.delete("second");

        eventually(
                () -> assertThat(destination.list().findValuesAsText("number")).containsExactly("1", "2", "3"));
        destination.verify(0);
    }
}
