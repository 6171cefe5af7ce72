package flare.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class BackupFileTest {

    @TempDir
    private Path directory;

    private Path file;

    @BeforeEach
    void name() {
        file = directory.resolve("metadata.tar");
    }

    private static void write(BackupFile to, String text) throws IOException {
        to.output().write(text.getBytes(StandardCharsets.UTF_8));
    }

    private List<Path> files() throws IOException {
        try (Stream<Path> files = Files.list(directory)) {
            return files.toList();
        }
    }

    @Test
    void existsOnlyAfterCommit() throws IOException {
        try (BackupFile backup = BackupFile.create(file)) {
            write(backup, "whole");
            assertThat(file).doesNotExist();
            backup.commit();
        }
        assertThat(file).hasContent("whole");
        assertThat(files()).containsExactly(file);
        assertThatThrownBy(() -> BackupFile.create(file)).hasMessageContaining("exists");

        try (BackupFile backup = BackupFile.create(directory.resolve("another"))) {
            write(backup, "broken off");
        }
        assertThat(files()).containsExactly(file);
    }

    /** This happens when several machines write backups to a shared directory. */
    @Test
    void concurrentBackupsToOneNameAreNotMixed() throws IOException {
        try (BackupFile first = BackupFile.create(file);
                BackupFile second = BackupFile.create(file)) {
            write(first, "the first");
            write(second, "half of the sec");
            first.commit();
            assertThat(file).hasContent("the first");
            write(second, "ond");
            assertThatThrownBy(second::commit).hasMessageContaining("was created by another command in the meantime");
        }
        assertThat(file).hasContent("the first");
        assertThat(files()).containsExactly(file);
    }
}
