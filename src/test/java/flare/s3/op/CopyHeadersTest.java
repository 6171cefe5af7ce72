package flare.s3.op;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import flare.model.ObjectAttributes;
import flare.model.ObjectInfo;
import flare.model.ObjectKey;
import java.time.Instant;
import java.util.List;
import org.apache.pekko.http.javadsl.model.HttpHeader;
import org.apache.pekko.http.javadsl.model.headers.RawHeader;
import org.junit.jupiter.api.Test;

class CopyHeadersTest {

    @Test
    void anotherAttemptCanChangeTheHeadersOnlyUntilTheyAreSent() {
        ObjectInfo source = new ObjectInfo(ObjectKey.of("a"), 1, 0, "e", Instant.EPOCH, ObjectAttributes.NONE);
        List<HttpHeader> encrypted = List.of(RawHeader.create("x-amz-server-side-encryption", "AES256"));
        CopyHeaders headers = new CopyHeaders();

        headers.set(source, List.of());
        headers.set(source, encrypted);
        assertThat(headers.send()).isCompletedWithValue(encrypted);

        headers.set(source, encrypted);
        assertThatThrownBy(() -> headers.set(source, List.of())).hasMessageContaining("changed during the copy");
    }
}
