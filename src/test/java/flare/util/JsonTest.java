package flare.util;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import flare.admin.json.user.NewKey;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class JsonTest {

    private static byte[] json(String text) {
        return text.replace('\'', '"').getBytes(StandardCharsets.UTF_8);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "{'secret': 'misspelt'}",
                "{'accessKey': 'first', 'accessKey': 'second'}",
                "{'secretKey': true}",
                "{'secretKey': 12345678}",
                "{'secretKey': 1.5}",
                "{'secretKey': ['a']}",
                "{'secretKey': {}}",
                "{} {'accessKey': 'trailing'}",
                "[]",
                "null",
                ""
            })
    void rejectsRequestsThatAreNotFullyUnderstood(String body) {
        assertThatThrownBy(() -> Json.readStrictly(json(body), NewKey.class)).isInstanceOf(IOException.class);
    }

    @Test
    void acceptsMissingAndNullFieldsInRequests() throws IOException {
        assertThat(Json.readStrictly(json("{'accessKey': 'a', 'secretKey': null}"), NewKey.class))
                .isEqualTo(new NewKey("a", null, null, null, null));
        assertThat(Json.readStrictly(json("{}"), NewKey.class)).isEqualTo(new NewKey(null, null, null, null, null));
    }

    @Test
    void ignoresTheFieldsOfANewerServerInResponses() throws IOException {
        assertThat(Json.read(json("{'accessKey': 'a', 'newer': 1}"), NewKey.class))
                .isEqualTo(new NewKey("a", null, null, null, null));
    }
}
