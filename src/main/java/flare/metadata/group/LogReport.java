package flare.metadata.group;

import java.util.OptionalLong;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.apache.ratis.protocol.Message;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;

/**
 * A peer's response to a request to purge its Raft log up to an index.
 *
 * @param bytes the size of the log
 * @param purging true if the peer is still taking the snapshot, so that the caller should ask again
 */
public record LogReport(long bytes, boolean purging) {

    /** The index that asks only for the report. */
    static final long NO_PURGE = -1;

    static final LogReport UNKNOWN = new LogReport(0, false);

    private static final ByteString PREFIX = ByteString.copyFromUtf8("purge log ");
    private static final Pattern INDEX = Pattern.compile("-?\\d{1,18}");
    private static final Pattern RESPONSE = Pattern.compile("log (\\d{1,18}) (true|false)");

    static Message request(long index) {
        return Message.valueOf(PREFIX.toStringUtf8() + index);
    }

    /** Returns the index of a request, or empty if the message is another request. */
    public static OptionalLong requestedIndex(Message request) {
        if (!request.getContent().startsWith(PREFIX)) {
            return OptionalLong.empty();
        }
        String index = request.getContent().substring(PREFIX.size()).toStringUtf8();
        return INDEX.matcher(index).matches() ? OptionalLong.of(Long.parseLong(index)) : OptionalLong.empty();
    }

    public Message toResponse() {
        return Message.valueOf("log " + bytes + " " + purging);
    }

    /** Returns {@link #UNKNOWN} for a response that is not a report. */
    static LogReport fromResponse(Message response) {
        Matcher fields = RESPONSE.matcher(response.getContent().toStringUtf8());
        return fields.matches()
                ? new LogReport(Long.parseLong(fields.group(1)), Boolean.parseBoolean(fields.group(2)))
                : UNKNOWN;
    }
}
