package flare.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.typesafe.config.ConfigFactory;
import flare.config.document.HoconDocument;
import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The settings file as editors save it and as people type it. */
class SettingsFileTextTest {

    private static final String SECRET = "Grüße-2027";
    private static final String TEXT =
            "# Credentials\nflare.s3 {\n  root-access-key = admin\n  root-secret-key = \"" + SECRET + "\"\n}\n";

    @TempDir
    Path directory;

    @AfterEach
    void forgetTheFile() {
        System.clearProperty("config.file");
        ConfigFactory.invalidateCaches();
    }

    @ParameterizedTest
    @ValueSource(strings = {"UTF-8", "UTF-16LE", "UTF-16BE"})
    void readsEachEncodingAndLineEnding(Charset charset) throws IOException {
        for (String ending : new String[] {"\n", "\r\n", "\r"}) {
            String text = "\uFEFF" + TEXT.replace("\n", ending);
            Files.writeString(directory.resolve("inner.conf"), text, charset);

            assertThat(load(text, charset).s3().rootSecretKey()).contains(SECRET);
            assertThat(load("include \"inner\"").s3().rootSecretKey()).contains(SECRET);
        }
    }

    @ParameterizedTest
    @CsvSource({"windows-1252, line 4 is not valid UTF-8", "UTF-16LE, without a byte order mark"})
    void rejectsOtherEncodingsInTheFileAndItsIncludes(Charset charset, String cause) throws IOException {
        Path inner = Files.writeString(directory.resolve("inner.conf"), TEXT, charset);

        assertThatThrownBy(() -> load(TEXT, charset)).hasMessageContainingAll("flare.conf", cause, "as UTF-8");
        assertThatThrownBy(() -> load("include \"inner.conf\"")).hasMessageContainingAll("inner.conf", cause);
        assertThatThrownBy(() -> load("include file(\"" + inner + "\")")).hasMessageContainingAll("inner.conf", cause);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "flare.s3.root-secret-key = Summer2027#kQ9x",
                "flare.s3.root-secret-key = Summer2027#",
                "flare.s3 { \"root-secret-key\" : 20272027# kQ9x\n}",
                "flare.cluster-secret = Summer2027//kQ9x",
                "flare.audit.webhook.authorization = Bearer Summer2027# kQ9x",
                "FLARE_ADMIN_TOKEN=Summer2027#kQ9x",
                "flare.data-dir = /mnt//kQ9x",
            })
    void rejectsACommentThatCutsAValueShort(String line) {
        String text = "# Settings\n" + line;

        assertThatThrownBy(() -> load(text))
                .hasMessageContainingAll("flare.conf, line 2", "double quotes")
                .hasMessageNotContainingAny("Summer", "20272027", "kQ9x");
        assertThatThrownBy(() -> HoconDocument.parse("state.conf", text, name -> Optional.empty()))
                .hasMessageContainingAll("state.conf, line 2", "double quotes");
    }

    @Test
    void acceptsOrdinaryCommentsAndQuotedValues() throws IOException {
        Settings settings = load("""
                flare {#it's "open
                  copies = 2#two disks
                  etag = fast# no MD5
                  admin.token = token-of-2027 #old#one
                  s3.root-access-key = \"""a#b\"""
                  s3.root-secret-key = "Summer\\"2027#k//Q"#quoted
                }
                """);

        assertThat(settings.admin().token()).contains("token-of-2027");
        assertThat(settings.s3().rootAccessKey()).contains("a#b");
        assertThat(settings.s3().rootSecretKey()).contains("Summer\"2027#k//Q");
    }

    @Test
    void resolvesEachIncludeFromTheFileThatContainsIt() throws IOException {
        Path nested = Files.createDirectory(directory.resolve("nested"));
        Files.writeString(nested.resolve("first.conf"), "include \"ports\"\ninclude \"optional.conf\"");
        Files.writeString(nested.resolve("ports.properties"), "http.port=18000\nadmin.token=with#sign");
        Files.writeString(nested.resolve("ports.json"), "{\"admin\": {\"port\": 18001}}");

        Settings settings = load("flare { include required(\"nested/first.conf\") }");

        assertThat(settings.http().port()).isEqualTo(18000);
        assertThat(settings.admin().port()).isEqualTo(18001);
        assertThat(settings.admin().token()).contains("with#sign");
        assertThatThrownBy(() -> load("include required(\"absent.conf\")"))
                .isInstanceOf(InvalidSettingException.class)
                .hasMessageContaining("absent.conf");
        assertThatThrownBy(() -> load("include \"flare.conf\"")).isInstanceOf(InvalidSettingException.class);
    }

    private Settings load(String text) throws IOException {
        return load(text, StandardCharsets.UTF_8);
    }

    private Settings load(String text, Charset charset) throws IOException {
        Path file = Files.writeString(directory.resolve("flare.conf"), text, charset);
        System.setProperty("config.file", file.toString());
        return Settings.load();
    }
}
