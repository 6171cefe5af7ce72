package flare.util.io;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class SecretFileTest {

    @TempDir
    private Path directory;

    @ParameterizedTest
    @ValueSource(strings = {"UTF-8", "UTF-16LE", "UTF-16BE"})
    void dropsTheByteOrderMarkAndTheLineEnd(String charset) throws IOException {
        byte[] saved = "\uFEFFgeheimnis-ü\r\n".getBytes(Charset.forName(charset));
        Path file = Files.write(directory.resolve("secret"), saved);

        assertThat(SecretFile.read(file)).isEqualTo("geheimnis-ü");
        assertThat(SecretFile.readLeniently(file)).isEqualTo("geheimnis-ü");
        assertThat(SecretFile.read(new ByteArrayInputStream(saved))).isEqualTo("geheimnis-ü");
    }

    @Test
    void rejectsOtherEncodingWithoutQuotingSecret() throws IOException {
        Path file = Files.writeString(directory.resolve("secret"), "geheimnis-ü\n", StandardCharsets.ISO_8859_1);

        assertThatThrownBy(() -> SecretFile.read(file))
                .hasMessageContaining("Save the file as UTF-8")
                .hasMessageNotContaining("geheimnis");
        assertThat(SecretFile.readLeniently(file)).startsWith("geheimnis-");
    }

    @Test
    void rejectsHugeFile() {
        assertThatThrownBy(() -> SecretFile.read(new ByteArrayInputStream(new byte[2 << 20])))
                .hasMessageContaining("longer than");
    }

    @Test
    void explainsHowToGrantAccess() {
        Path file = Path.of("/etc/flare/secret");

        assertThat(SecretFile.explain(file, new AccessDeniedException(file.toString())))
                .startsWith("Cannot read /etc/flare/secret: permission denied. Make the file");
    }
}
