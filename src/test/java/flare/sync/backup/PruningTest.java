package flare.sync.backup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import flare.sync.backup.files.BackupKey;
import flare.sync.backup.files.Bundle;
import flare.sync.backup.files.BundleWriter;
import flare.sync.backup.files.Item;
import flare.sync.backup.files.Location;
import flare.sync.backup.files.Manifest;
import flare.sync.backup.files.Name;
import flare.sync.backup.files.Repository;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class PruningTest {

    private static final BackupKey KEY = BackupKey.generate();

    private final Path directory;
    private final Repository repository;

    PruningTest(@TempDir Path directory) throws IOException {
        this.directory = directory;
        this.repository = new Location(directory.toString(), null, null, null).open();
    }

    @Test
    void deletesOnlyWhatNoKeptBackupAndNoRunInProgressUses() throws IOException {
        Bundle shared = bundle(1);
        Bundle expired = bundle(1);
        Bundle abandoned = bundle(2);
        Bundle inProgress = bundle(3);
        addBackup(1, 0, shared, expired);
        addBackup(2, 1, shared);
        Path foreign = Files.writeString(directory.resolve("data/notes.txt"), "text");

        Pruning.run(repository, Retention.parse("1"));

        assertThat(numbers()).containsExactly(2L);
        assertThat(Stream.of(shared, expired, abandoned, inProgress).filter(repository.listBundles()))
                .containsExactly(shared, inProgress);
        assertThat(foreign).exists();
    }

    @Test
    void aPeriodCountsFromTheNewestBackupAndKeepsAtLeastThree() throws IOException {
        for (int day = 1; day <= 10; day++) {
            addBackup(day, day);
        }
        Pruning.run(repository, Retention.parse("5d"));
        assertThat(numbers()).containsExactly(6L, 7L, 8L, 9L, 10L);

        addBackup(11, 1000);
        Pruning.run(repository, Retention.parse("5d"));
        assertThat(numbers()).containsExactly(9L, 10L, 11L);
    }

    @Test
    void aDamagedManifestKeepsAllDataUntilItExpires() throws IOException {
        Bundle unknown = bundle(2);
        addBackup(1, 0);
        Files.writeString(directory.resolve("backups/" + addBackup(2, 0, unknown)), "damaged");
        addBackup(3, 0);

        Pruning.run(repository, Retention.parse("2"));
        assertThat(repository.listBundles().test(unknown)).isTrue();

        addBackup(4, 0);
        addBackup(5, 0);
        Pruning.run(repository, Retention.parse("2"));
        assertThat(numbers()).containsExactly(4L, 5L);
        assertThat(repository.listBundles().test(unknown)).isFalse();
    }

    @Test
    void keepsTheDataOfABackupThatTheListingHasLeftOut() throws IOException {
        Bundle unlisted = bundle(2);
        addBackup(1, 0);
        addBackup(3, 0);

        Pruning.run(repository, Retention.parse("5"));

        assertThat(repository.listBundles().test(unlisted)).isTrue();
    }

    @ParameterizedTest
    @ValueSource(strings = {"0", "0d", "6m", "-1", "", "7 days"})
    void rejectsARuleThatMightKeepLessThanIntended(String rule) {
        assertThatThrownBy(() -> Retention.parse(rule)).hasMessageContaining("such as 30d");
    }

    private Bundle bundle(long number) throws IOException {
        BundleWriter writer = new BundleWriter(repository, KEY, _ -> {});
        Name name = Name.random(number);
        writer.begin(name);
        writer.writeItem(new Item.Id(0, 0), new byte[1]);
        return new Bundle(name, Bundle.Kind.BLOBS, writer.finish(), name);
    }

    private Name addBackup(long number, int day, Bundle... bundles) throws IOException {
        String taken = Instant.EPOCH.plus(Duration.ofDays(day)).toString();
        Name name = Name.random(number);
        repository.add(new Manifest(
                name,
                new Manifest.Info("store", KEY.fingerprint(), 0, taken, 0, 0, 0, "1", false),
                Stream.of(bundles).collect(Collectors.toMap(bundle -> bundle, Bundle::bytes))));
        return name;
    }

    private List<Long> numbers() throws IOException {
        return repository.backups().stream().map(Name::number).toList();
    }
}
