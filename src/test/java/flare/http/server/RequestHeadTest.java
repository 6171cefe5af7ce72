package flare.http.server;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class RequestHeadTest {

    /** A regular expression that recurses for each list element overflows the stack, which is a fatal error in a stream. */
    @Test
    void rejectsTheLongestListOfTransferCodings() {
        String codings = "gzip,".repeat(RequestHead.MAX_BYTES / "gzip,".length());

        RequestHead head = RequestHead.parse("PUT /a HTTP/1.1\r\nTransfer-Encoding: " + codings + "chunked\r\n\r\n");

        assertThat(head.violation()).isPresent();
        assertThat(head.unimplemented()).isTrue();
    }
}
