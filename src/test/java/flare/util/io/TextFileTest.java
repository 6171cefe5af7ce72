package flare.util.io;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class TextFileTest {

    private static final String JSON = "{\r\n\"Prefix\": \"größe/\"}";

    @ParameterizedTest
    @ValueSource(strings = {"UTF-8", "UTF-16LE", "UTF-16BE", "UTF-32LE", "UTF-32BE"})
    void decodesUnicodeWithAByteOrderMark(String encoding) {
        String text = JSON + "\n\uD83D\uDD25";
        Charset charset = Charset.forName(encoding);
        assertThat(TextFile.decode(("\uFEFF" + text).getBytes(charset))).isEqualTo(text);
    }

    @Test
    void namesTheLineThatCannotBeDecoded() {
        assertThatThrownBy(() -> TextFile.decode(JSON.getBytes(StandardCharsets.ISO_8859_1)))
                .hasMessage("line 2 is not valid UTF-8. Save the file as UTF-8");
        byte[] whole = JSON.getBytes(StandardCharsets.UTF_16);
        assertThatThrownBy(() -> TextFile.decode(Arrays.copyOf(whole, whole.length - 1)))
                .hasMessageContaining("line 2 is not valid UTF-16");
    }

    @ParameterizedTest
    @ValueSource(strings = {"UTF-16LE", "UTF-16BE", "UTF-32LE"})
    void namesAMissingByteOrderMarkAsTheCause(Charset charset) {
        for (String text : new String[] {"secret", JSON}) {
            assertThatThrownBy(() -> TextFile.decode(text.getBytes(charset)))
                    .hasMessageContaining("without a byte order mark");
        }
    }

    @Test
    void decodesUtf8WithoutAMark() {
        assertThat(TextFile.decode(JSON.getBytes(StandardCharsets.UTF_8))).isEqualTo(JSON);
        assertThat(TextFile.decode(new byte[0])).isEmpty();
    }
}
