package flare.util;

import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.databind.JsonSerializer;
import com.fasterxml.jackson.databind.SerializerProvider;
import java.io.IOException;

/**
 * Writes an identifier as a string if JavaScript and jq would round it as a number (RFC 7493, section 2.2). A
 * metadata import makes points and internal versions that large.
 */
public final class ExactLong extends JsonSerializer<Long> {
    private static final long MAX_EXACT = (1L << 53) - 1;

    @Override
    public void serialize(Long value, JsonGenerator out, SerializerProvider provider) throws IOException {
        if (value > MAX_EXACT) {
            out.writeString(value.toString());
        } else {
            out.writeNumber(value);
        }
    }
}
