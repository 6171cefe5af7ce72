package flare.admin.declare;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import flare.config.DeclareSettings;
import flare.model.user.AccessCredentials;
import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ConfiguredDeclarationTest {

    private static final String USER =
            "# Zoë\r\nusers.anna.keys = [{ access-key = anna, secret-key-file = secret }]\r\n";

    private final Path file;
    private final Path secret;

    ConfiguredDeclarationTest(@TempDir Path directory) {
        file = directory.resolve("state.conf");
        secret = directory.resolve("secret");
    }

    private ConfiguredDeclaration load() {
        return new ConfiguredDeclaration(
                new DeclareSettings("", Optional.of(file), Duration.ofSeconds(1)), Optional.empty(), List.of());
    }

    private static AccessCredentials key(ConfiguredDeclaration configured) {
        return configured
                .declaration()
                .users()
                .get(0)
                .keys()
                .orElseThrow()
                .get(0)
                .credentials();
    }

    @ParameterizedTest
    @CsvSource({"UTF-8, true", "UTF-8, false", "UTF-16LE, true", "UTF-16BE, true"})
    void readsFilesAsEditorsSaveThem(Charset charset, boolean byteOrderMark) throws IOException {
        String start = byteOrderMark ? "\uFEFF" : "";
        Files.writeString(file, start + USER, charset);
        Files.writeString(secret, start + "secret of Zoë\r\n", charset);

        assertThat(key(load())).isEqualTo(new AccessCredentials("anna", "secret of Zoë"));
    }

    @Test
    void explainsUnreadableFiles() throws IOException {
        assertThatThrownBy(this::load).hasMessageContaining(file + ": there is no such file");
        Files.writeString(file, USER, StandardCharsets.ISO_8859_1);
        assertThatThrownBy(this::load).hasMessageContaining("line 1 is not valid UTF-8");
        Files.writeString(file, USER);
        assertThatThrownBy(this::load)
                .hasMessageContaining("line 2")
                .hasMessageContaining(secret + ": there is no such");
        Files.writeString(secret, "x".repeat(LocalInputs.MAX_BYTES));
        assertThatThrownBy(this::load).hasMessageContaining("up to 1 MiB together");
    }

    @Test
    void noticesAChangedSecretOnceItHasSettled() throws IOException {
        Files.writeString(file, USER);
        Files.writeString(secret, "first secret");
        ConfiguredDeclaration configured = load();
        assertThat(configured.hasSettledChange()).isFalse();
        assertThat(configured.hasSettledChange()).isFalse();

        Files.writeString(secret, "other secret");
        assertThat(configured.hasSettledChange()).isFalse();
        assertThat(configured.hasSettledChange()).isTrue();
        configured.load();

        assertThat(key(configured).secret()).isEqualTo("other secret");
        assertThat(configured.hasSettledChange()).isFalse();
    }

    @Test
    void keepsTheLastValidDeclarationUntilAMissingFileReturns() throws IOException {
        Files.writeString(file, USER);
        Files.writeString(secret, "first secret");
        ConfiguredDeclaration configured = load();

        Files.delete(secret);
        assertThatThrownBy(configured::load).hasMessageContaining("there is no such file");
        assertThat(key(configured).secret()).isEqualTo("first secret");

        Files.writeString(secret, "other secret");
        assertThat(configured.hasSettledChange()).isFalse();
        assertThat(configured.hasSettledChange()).isTrue();
    }
}
