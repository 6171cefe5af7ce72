package flare.object.crypto;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.security.SecureRandom;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class KeyFileTest {

    private final SecureRandom random = new SecureRandom();

    @TempDir
    private Path directory;

    private KeyFile file() {
        return new KeyFile(directory.resolve("encryption-key"), Optional.empty(), Optional.empty(), random);
    }

    @Test
    void persistsTheKeyItCreated() throws IOException {
        SecretKey256 made = file().latest();

        assertThat(file().latest().fingerprint()).isEqualTo(made.fingerprint());
        assertThat(file().find(made.fingerprint())).isPresent();
        assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(file().path())))
                .isEqualTo("rw-------");
    }

    /** Data that was encrypted under an older key must stay readable. */
    @Test
    void addsKeysAndLosesNone() throws IOException {
        SecretKey256 first = file().latest();
        SecretKey256 second = SecretKey256.random(random);
        file().add(second);
        file().add(second);

        assertThat(file().find(first.fingerprint())).isPresent();
        assertThat(file().latest().fingerprint()).isEqualTo(second.fingerprint());
        assertThat(Files.readAllLines(file().path()).stream().filter(line -> !line.startsWith("#")))
                .hasSize(2);
    }

    @Test
    void findsKeyThatWasAddedToTheFileLater() throws IOException {
        KeyFile here = file();
        SecretKey256 other = SecretKey256.random(random);
        assertThat(here.find(other.fingerprint())).isEmpty();

        Files.writeString(here.path(), "\n  " + HexFormat.of().formatHex(other.bytes()) + "  \r\n");
        assertThat(here.find(other.fingerprint())).isPresent();
    }

    /** A damaged file is not overwritten, and the error message does not quote it. */
    @Test
    void rejectsInvalidKeyAndKeepsTheFile() throws IOException {
        String damaged = "ab".repeat(31) + "zz";
        Files.writeString(file().path(), damaged);

        assertThatThrownBy(() -> file().latest())
                .isInstanceOf(IOException.class)
                .hasMessageContaining("line 1")
                .hasMessageNotContaining("abab")
                .hasNoCause();
        assertThat(Files.readString(file().path())).isEqualTo(damaged);
    }

    @Test
    void writesThroughASymbolicLink() throws IOException {
        SecretKey256 first = file().latest();
        Path target = Files.move(
                file().path(), Files.createDirectory(directory.resolve("disk")).resolve("key"));
        Files.createSymbolicLink(file().path(), Path.of("disk/key"));
        SecretKey256 second = SecretKey256.random(random);

        file().add(second);

        assertThat(file().path()).isSymbolicLink();
        assertThat(Files.readString(target)).contains(hex(first), hex(second));
        assertThat(Files.getPosixFilePermissions(target)).isEqualTo(PosixFilePermissions.fromString("rw-------"));
    }

    /** The target's directory may be an empty mount point. */
    @Test
    void createsNoKeyBehindADanglingLink() throws IOException {
        Path target = Files.createDirectory(directory.resolve("disk")).resolve("key");
        Files.createSymbolicLink(file().path(), target);

        assertThatThrownBy(() -> file().latest())
                .isInstanceOf(IOException.class)
                .hasMessageContainingAll("symbolic link", target.toString());
        assertThat(file().path()).isSymbolicLink();
        assertThat(target).doesNotExist();

        Files.createFile(target);
        assertThat(hex(file().latest())).isSubstringOf(Files.readString(target));
    }

    @Test
    void readsAFileThatWindowsSaved() throws IOException {
        SecretKey256 key = file().latest();
        String text = "\uFEFF" + Files.readString(file().path()).replace("\n", "\r\n");
        for (Charset charset : List.of(StandardCharsets.UTF_8, StandardCharsets.UTF_16LE)) {
            Files.writeString(file().path(), text, charset);
            assertThat(file().find(key.fingerprint())).as("%s", charset).isPresent();
        }
    }

    private static String hex(SecretKey256 key) {
        return HexFormat.of().formatHex(key.bytes());
    }
}
