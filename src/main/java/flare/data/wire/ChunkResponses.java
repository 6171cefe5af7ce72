package flare.data.wire;

import flare.http.socket.BodyCollector;
import java.nio.charset.StandardCharsets;
import java.util.function.ToLongFunction;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.apache.pekko.util.ByteString;

/**
 * Tells a {@link BodyCollector} how much of a chunk is still to arrive on one connection. A wrong result costs only time,
 * because Pekko's parser still determines the framing.
 */
final class ChunkResponses implements ToLongFunction<ByteString> {

    private static final ByteString STATUS = ByteString.fromString("HTTP/1.1 206 ");
    private static final ByteString END_OF_HEAD = ByteString.fromString("\r\n\r\n");
    private static final Pattern LENGTH = Pattern.compile("\r\nContent-Length: (\\d{1,9})\r\n");

    private long missingBytes;

    @Override
    public long applyAsLong(ByteString bytes) {
        long expected = missingBytes > 0 ? missingBytes : responseLength(bytes);
        missingBytes = Math.max(0, expected - bytes.size());
        return missingBytes;
    }

    /** Returns the length of the head and the body, or 0 unless the bytes start with the whole head of a chunk. */
    private static long responseLength(ByteString bytes) {
        int end = bytes.startsWith(STATUS, 0) ? bytes.indexOfSlice(END_OF_HEAD, 0) : -1;
        if (end < 0) {
            return 0;
        }
        ByteString head = bytes.take(end + END_OF_HEAD.size());
        Matcher length = LENGTH.matcher(head.decodeString(StandardCharsets.ISO_8859_1));
        return length.find() ? head.size() + Long.parseLong(length.group(1)) : 0;
    }
}
