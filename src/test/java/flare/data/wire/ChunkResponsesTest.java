package flare.data.wire;

import static org.assertj.core.api.Assertions.assertThat;

import org.apache.pekko.util.ByteString;
import org.junit.jupiter.api.Test;

class ChunkResponsesTest {

    private static final String HEAD =
            "HTTP/1.1 206 Partial Content\r\nFlare-Chunk-Length: 7\r\nContent-Length: 200\r\n\r\n";

    private final ChunkResponses responses = new ChunkResponses();

    @Test
    void countsDownEachChunkAndIgnoresItsContent() {
        assertThat(missingAfter(HEAD + "12345")).isEqualTo(195);
        assertThat(missingAfter(HEAD)).isEqualTo(195 - HEAD.length());
        assertThat(missingAfter("x".repeat(195 - HEAD.length()))).isZero();

        assertThat(missingAfter(HEAD)).isEqualTo(200);
    }

    @Test
    void expectsNothingAfterOtherResponsesOrAnIncompleteHead() {
        // The response to HEAD declares a length, but has no body.
        assertThat(missingAfter(HEAD.replace("206", "200"))).isZero();
        assertThat(missingAfter(HEAD.substring(0, HEAD.length() - 1))).isZero();
        assertThat(missingAfter("\n")).isZero();
    }

    private long missingAfter(String element) {
        return responses.applyAsLong(ByteString.fromString(element));
    }
}
