package flare.s3.wire;

import java.util.Optional;
import org.apache.pekko.http.javadsl.model.headers.ModeledCustomHeader;

/**
 * A Content-Type header that is sent exactly as stored, bypassing Pekko's normalization. The response entity must use
 * NO_CONTENT_TYPE.
 */
final class ContentTypeHeader extends ModeledCustomHeader {

    /** The content type that S3 returns for objects stored without one. */
    private static final String DEFAULT = "binary/octet-stream";

    ContentTypeHeader(Optional<String> value) {
        super("Content-Type", ObjectHeaders.asLatin1(value.orElse(DEFAULT)));
    }

    @Override
    public boolean renderInRequests() {
        return false;
    }

    @Override
    public boolean renderInResponses() {
        return true;
    }
}
