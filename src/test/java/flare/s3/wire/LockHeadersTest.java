package flare.s3.wire;

import static org.assertj.core.api.Assertions.assertThat;

import flare.model.VersionLock.Mode;
import flare.model.VersionLock.Retention;
import flare.s3.route.HeaderList;
import java.time.Instant;
import java.util.Optional;
import org.apache.pekko.http.javadsl.model.HttpHeader;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class LockHeadersTest {

    /** A client that waits until the returned time must find that the retention has expired. */
    @ParameterizedTest
    @ValueSource(strings = {"2030-12-31T00:00:00Z", "2030-12-31T00:00:00.120Z", "2030-12-31T23:59:59.999Z"})
    void returnsRetainUntilDateWithFullPrecision(String until) {
        Retention retention = new Retention(Mode.COMPLIANCE, Instant.parse(until));

        assertThat(LockHeaders.responseHeaders(Optional.of(retention), Optional.empty()))
                .filteredOn(header -> header.is(HeaderList.LOCK_UNTIL))
                .extracting(HttpHeader::value)
                .containsExactly(until);
    }
}
