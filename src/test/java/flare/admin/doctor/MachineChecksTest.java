package flare.admin.doctor;

import static org.assertj.core.api.Assertions.assertThat;

import flare.http.token.ClusterSecret;
import flare.http.token.ClusterSecretFile;
import flare.telemetry.SyncTimes;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class MachineChecksTest {

    private static final String SECRET = "a secret of thirty-two bytes and more";

    @TempDir
    private Path directory;

    private static List<Finding> look(Check check) throws Exception {
        return check.run().toCompletableFuture().get(10, TimeUnit.SECONDS);
    }

    @Test
    void measuresSyncsAndLeavesNothingBehind() throws Exception {
        List<Finding> findings = look(new DiskCheck(
                () -> List.of(new CheckedDirectory("metadata", directory, "flare.raft.reserve", 0.05)), Runnable::run));

        assertThat(findings).extracting(Finding::check).containsExactly("fsync", "space");
        assertThat(findings).allSatisfy(finding -> assertThat(finding.subject()).isEqualTo("metadata in " + directory));
        assertThat(findings.get(0).value()).matches("median [0-9.]+ ms, max [0-9.]+ ms, [0-9]+ samples.*");
        try (var left = Files.list(directory)) {
            assertThat(left).isEmpty();
        }
    }

    @ParameterizedTest
    @CsvSource({"25, 22, OK", "25, 1, WARN", "10, 1, OK", "60, 60, WARN"})
    void warnsOfASlowDiskButNotOfOrdinaryHardDisks(long millis, long otherMillis, Severity severity) {
        Map<CheckedDirectory, SyncTimes> measured = new LinkedHashMap<>();
        measured.put(new CheckedDirectory("a", directory, "flare.data.reserve", 0), syncTimes(millis));
        measured.put(new CheckedDirectory("b", directory, "flare.data.reserve", 0), syncTimes(otherMillis));
        measured.put(new CheckedDirectory("c", directory, "flare.raft.reserve", 0), syncTimes(1));
        measured.put(new CheckedDirectory("d", directory, "flare.raft.reserve", 0), syncTimes(1));

        assertThat(DiskCheck.compareSyncs(measured).get(0).severity()).isEqualTo(severity);
    }

    private static SyncTimes syncTimes(long millis) {
        return new SyncTimes(millis * 1_000_000, millis * 1_000_000, 50, "ext4");
    }

    @Test
    void doesNotWriteToAFullDisk() throws Exception {
        CheckedDirectory full = new CheckedDirectory("metadata", directory, "flare.raft.reserve", 1.0);

        assertThat(look(new DiskCheck(() -> List.of(full), Runnable::run)))
                .extracting(Finding::check)
                .containsExactly("space");
    }

    @Test
    void reportsUnwritableDirectoryAndContinues() throws Exception {
        List<Finding> findings = look(new DiskCheck(
                () -> List.of(
                        new CheckedDirectory("gone", directory.resolve("gone"), "flare.raft.reserve", 0.05),
                        new CheckedDirectory("metadata", directory, "flare.raft.reserve", 0.05)),
                Runnable::run));

        assertThat(findings).hasSize(3);
        assertThat(findings.get(1).severity()).isEqualTo(Severity.FAIL);
        assertThat(findings.get(1).value()).contains("cannot write to the directory", "gone");
    }

    @ParameterizedTest
    @CsvSource({"100, OK", "10, OK", "9, WARN", "5, WARN", "4, FAIL", "0, FAIL"})
    void ratesFreeSpaceAgainstReserve(long free, Severity severity) {
        Finding finding = DiskCheck.space(
                new CheckedDirectory("metadata", directory, "flare.raft.reserve", 0.05), free << 30, 100L << 30);

        assertThat(finding.severity()).isEqualTo(severity);
        assertThat(finding.value()).isEqualTo(free + ".0 % of 100.0 GiB free");
        assertThat(finding.wayOut() == null).isEqualTo(severity == Severity.OK);
    }

    @ParameterizedTest
    @CsvSource({"10, 3, 5, FAIL", "10, 12, 5, FAIL", "10, 12, 1, WARN", "10, 1048576, 5, OK", "10, unlimited, 5, OK"})
    void ratesOpenFilesAgainstLimitAndSettings(long needed, String limit, int open, Severity severity)
            throws Exception {
        int files = severity == Severity.FAIL && limit.equals("12") ? 10 : open;
        proc("Max open files            %-20s 1048576              files     \n".formatted(limit), files);

        Finding finding = look(new OpenFilesCheck(directory, limit.equals("12") ? 100 : needed))
                .get(0);

        assertThat(finding.severity()).isEqualTo(severity);
        assertThat(finding.value()).startsWith(files + " of ");
    }

    private void proc(String line, int files) throws IOException {
        Files.writeString(
                directory.resolve("limits"),
                "Limit                     Soft Limit           Hard Limit           Units     \n"
                        + "Max cpu time              unlimited            unlimited            seconds   \n" + line);
        Path fd = Files.createDirectory(directory.resolve("fd"));
        for (int file = 0; file < files; file++) {
            Files.createFile(fd.resolve(Integer.toString(file)));
        }
    }

    @Test
    void readsOpenFilesOfCurrentProcess() throws Exception {
        assertThat(look(new OpenFilesCheck(Path.of("/proc/self"), 1)).get(0).value())
                .matches("[0-9]+ of .*|not reported by this operating system");
        assertThat(look(new OpenFilesCheck(directory, 1)).get(0).severity()).isEqualTo(Severity.OK);
    }

    @ParameterizedTest
    @CsvSource({"rw-------, OK", "r--------, OK", "rw-r-----, WARN", "rw----r--, WARN"})
    void requiresSecretToBeReadableOnlyByOwner(String permissions, Severity severity) throws Exception {
        Path file = Files.writeString(directory.resolve("secret"), SECRET);
        Files.setPosixFilePermissions(file, PosixFilePermissions.fromString(permissions));

        Finding finding = look(check(new ClusterSecretFile(file))).get(0);

        assertThat(finding.severity()).isEqualTo(severity);
        assertThat(finding.toString()).doesNotContain(SECRET);
    }

    /** For example, a server that runs as flare needs group access to a file owned by root:flare. */
    @ParameterizedTest
    @CsvSource({"rw-r-----, OK", "rw-r--r--, WARN", "rw-rw----, WARN"})
    void allowsGroupReadIfAnotherUserOwnsSecret(String permissions, Severity severity) throws Exception {
        Path file = Files.writeString(directory.resolve("secret"), SECRET);
        Files.setPosixFilePermissions(file, PosixFilePermissions.fromString(permissions));

        Finding finding = look(new SecretCheck(
                        ClusterSecret.of(SECRET), Optional.of(new ClusterSecretFile(file)), "somebody-else"))
                .get(0);

        assertThat(finding.severity()).isEqualTo(severity);
        assertThat(finding.toString()).doesNotContain("chmod 600");
    }

    @Test
    void acceptsSecretFromSettings() throws Exception {
        assertThat(look(new SecretCheck(ClusterSecret.of(SECRET), Optional.empty()))
                        .get(0)
                        .severity())
                .isEqualTo(Severity.OK);
    }

    private static SecretCheck check(ClusterSecretFile file) {
        return new SecretCheck(file.secret(), Optional.of(file));
    }

    @Test
    void reportsSecretsInUseAndInvalidFile() throws Exception {
        Path file = Files.writeString(directory.resolve("secret"), SECRET + "\n" + SECRET.toUpperCase(Locale.ROOT));
        Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rw-------"));
        ClusterSecretFile followed = new ClusterSecretFile(file);
        assertThat(look(check(followed)).get(0).value())
                .matches("signing with [0-9a-f]{8}, also accepted: [0-9a-f]{8}; rw-------");
        Files.delete(file);
        followed.refresh();
        followed.refresh();
        Finding finding = look(check(followed)).get(0);
        assertThat(finding.severity()).isEqualTo(Severity.WARN);
        assertThat(finding.value()).contains("the file cannot be loaded");
    }
}
