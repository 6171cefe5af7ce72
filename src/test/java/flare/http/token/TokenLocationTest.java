package flare.http.token;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class TokenLocationTest {

    @Test
    void confirmsOnlyTheTokenOfTheServerOnThatPort() {
        Path file = Path.of("/srv/my store/admin-token");
        String header = TokenLocation.of(file, "swordfish", 8001).header();
        TokenLocation parsed = TokenLocation.parse(header).orElseThrow();

        assertThat(header).doesNotContain("swordfish");
        assertThat(parsed.file()).isEqualTo(file);
        assertThat(parsed.confirms("swordfish", 8001)).isTrue();
        assertThat(parsed.confirms("swordfish", 8002)).isFalse();
        assertThat(parsed.confirms("another secret", 8001)).isFalse();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {"", "file:///a", "file:relative 00", "file://host/a 00", "jar:file:///a 00", "file:///% 00"})
    void ignoresAMalformedHeader(String header) {
        assertThat(TokenLocation.parse(header)).isEmpty();
    }
}
