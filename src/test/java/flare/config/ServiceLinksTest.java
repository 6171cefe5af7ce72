package flare.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.typesafe.config.ConfigFactory;
import com.typesafe.config.ConfigUtil;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ServiceLinksTest {

    private static final String LINK = "tcp://10.96.0.7:8000";

    @Test
    void usesTheFileOrTheDefaultInPlaceOfAServiceLink() {
        Settings settings = load(
                "flare.admin.port = 18001",
                Map.of("FLARE_PORT", LINK, "FLARE_ADMIN_PORT", "tcp://[fd00::7]:8001", "FLARE_DATA_PORT", "19000"));

        assertThat(settings.http().port()).isEqualTo(8000);
        assertThat(settings.admin().port()).isEqualTo(18001);
        assertThat(settings.data().port()).isEqualTo(19000);
    }

    @Test
    void stillResolvesOtherVariablesInIncludedFiles(@TempDir Path directory) throws IOException {
        Path included = Files.writeString(directory.resolve("http.conf"), "port = ${OWN_PORT}");

        Settings settings = load(
                "flare.http { include file(" + ConfigUtil.quoteString(included.toString()) + ") }",
                Map.of("FLARE_PORT", LINK, "OWN_PORT", "18000"));

        assertThat(settings.http().port()).isEqualTo(18000);
    }

    @Test
    void stillRejectsOtherInvalidPorts() {
        assertThatThrownBy(() -> load("", Map.of("FLARE_PORT", LINK, "FLARE_ADMIN_PORT", "http://localhost:8001")))
                .isInstanceOf(InvalidSettingException.class)
                .hasMessageContaining("flare.admin.port");
    }

    private static Settings load(String file, Map<String, String> variables) {
        return Settings.of(Settings.environment()
                .withFallback(ConfigFactory.parseString(file))
                .withFallback(ConfigFactory.defaultReferenceUnresolved())
                .resolve(ServiceLinks.hiddenFrom(ConfigFactory.parseMap(variables))));
    }
}
