package flare.io;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.EOFException;
import java.io.IOException;
import java.nio.file.AccessDeniedException;
import org.junit.jupiter.api.Test;

class IoReasonTest {

    @Test
    void includesExceptionTypeForFileErrors() {
        assertThat(IoReason.of(new AccessDeniedException("/srv/flare"))).isEqualTo("AccessDeniedException: /srv/flare");
        assertThat(IoReason.of(new EOFException())).isEqualTo("EOFException");
        assertThat(IoReason.of(new IOException("the log ends early"))).isEqualTo("the log ends early");
    }
}
