package flare.s3.form;

import flare.model.Fault;
import flare.model.FlareException;
import java.io.ByteArrayOutputStream;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.apache.pekko.http.javadsl.model.HttpHeader;
import org.apache.pekko.http.javadsl.model.headers.ContentDisposition;
import org.apache.pekko.http.scaladsl.model.ContentType;
import org.apache.pekko.http.scaladsl.model.IllegalHeaderException;
import org.apache.pekko.util.ByteString;

/**
 * Incremental parser of a {@code multipart/form-data} body (RFC 7578; RFC 2046, section 5.1.1). It never waits: each call returns
 * events or throws {@link FlareException} with MALFORMED_FORM. It buffers only one part's headers and a possible delimiter.
 *
 * <p>Pekko's unmarshaller is not used because it opens a substream for each part and abandons the substream of a part that has no
 * body, which stalls the form. It also buffers the whole preamble.
 */
final class FormParser {

    /** The maximum total size of the preamble and all part headers. */
    static final int MAX_HEADER_BYTES = 64 * 1024;

    /** The maximum number of header lines per part. This limits the cost of joining folded lines. */
    static final int MAX_HEADER_LINES = 64;

    /**
     * Matches a backslash, together with the next character if that is a backslash or a quote. Only these two pairs are
     * escapes. Any other backslash is literal, because browsers send Windows paths unescaped.
     */
    private static final Pattern BACKSLASH = Pattern.compile("\\\\[\\\\\"]?");

    private static final byte[] CRLF = {'\r', '\n'};
    private static final byte[] LF = {'\n'};
    private static final byte[] DASHES = {'-', '-'};

    /** Each part produces a {@code PartStart}, any number of {@code PartBytes} and a {@code PartEnd}. */
    sealed interface Event {
        record PartStart(String name, String filename, Optional<String> contentType) implements Event {}

        record PartBytes(ByteString bytes) implements Event {}

        record PartEnd() implements Event {}
    }

    private enum State {
        PREAMBLE,
        HEADERS,
        BODY,
        EPILOGUE
    }

    private final String boundary;
    private final ByteArrayOutputStream line = new ByteArrayOutputStream();
    private final List<String> headerLines = new ArrayList<>();
    private State state = State.PREAMBLE;
    private int headerBytes;
    private int partHeaderLines;
    /**
     * The possible next delimiters. After the first delimiter, all others must use the same line ending. That line
     * ending is normally CRLF, but handwritten forms may use LF.
     */
    private List<Delimiter> delimiters;
    /**
     * Trailing input bytes that are held back because they may be the start of a delimiter. The initial value is LF, so
     * that a boundary at the very start of the body is recognized.
     */
    private ByteString pending = ByteString.fromArray(LF);

    /** A part delimiter: a line break, "--" and the boundary, followed by a line break or the closing "--". */
    private static final class Delimiter {
        final byte[] bytes;
        final byte[] suffix;

        Delimiter(byte[] lineBreak, String boundary, byte[] suffix) {
            this.bytes = ByteString.fromArray(lineBreak)
                    .concat(ByteString.fromString("--" + boundary))
                    .concat(ByteString.fromArray(suffix))
                    .toArray();
            this.suffix = suffix;
        }
    }

    FormParser(String boundary) {
        this.boundary = boundary;
        this.delimiters = List.of(
                new Delimiter(LF, boundary, CRLF),
                new Delimiter(LF, boundary, LF),
                new Delimiter(LF, boundary, DASHES));
    }

    List<Event> parse(ByteString chunk) {
        List<Event> events = new ArrayList<>();
        byte[] input = pending.concat(chunk).toArrayUnsafe();
        pending = ByteString.emptyByteString();
        int from = 0;
        while (from < input.length && state != State.EPILOGUE) {
            from = parseToNextDelimiter(input, from, events);
        }
        return events;
    }

    void finish() {
        if (state != State.EPILOGUE) {
            throw malformed("The form ends before its closing boundary '--" + boundary + "--'");
        }
    }

    /** Returns the index after the next delimiter, or the input's length if there is no complete delimiter. */
    private int parseToNextDelimiter(byte[] input, int from, List<Event> events) {
        byte first = delimiters.get(0).bytes[0];
        for (int at = from; at < input.length; at++) {
            if (input[at] != first || (at + 1 < input.length && !continuesDelimiter(input[at + 1]))) {
                continue;
            }
            for (Delimiter delimiter : delimiters) {
                int length = Math.min(delimiter.bytes.length, input.length - at);
                if (Arrays.equals(input, at, at + length, delimiter.bytes, 0, length)) {
                    content(input, from, at, events);
                    if (length < delimiter.bytes.length) {
                        pending = ByteString.fromArray(input, at, length);
                    } else {
                        endPart(delimiter, events);
                    }
                    return at + length;
                }
            }
        }
        content(input, from, input.length, events);
        return input.length;
    }

    private boolean continuesDelimiter(byte second) {
        return second == delimiters.get(0).bytes[1];
    }

    private void content(byte[] input, int from, int to, List<Event> events) {
        int at = from;
        for (; at < to && state != State.BODY; at++) {
            if (++headerBytes > MAX_HEADER_BYTES) {
                throw malformed("The form's preamble and part headers are longer than " + MAX_HEADER_BYTES
                        + " bytes. Check that the body uses the boundary '" + boundary + "' of its Content-Type");
            }
            if (state == State.PREAMBLE) {
                continue;
            }
            if (input[at] != '\n') {
                line.write(input[at]);
            } else if (!endHeaderLine()) {
                startBody(events);
            }
        }
        if (at < to) {
            events.add(new Event.PartBytes(ByteString.fromArrayUnsafe(input, at, to - at)));
        }
    }

    private void endPart(Delimiter delimiter, List<Event> events) {
        if (state == State.HEADERS) {
            endHeaderLine();
            startBody(events);
        }
        if (state == State.BODY) {
            events.add(new Event.PartEnd());
        }
        boolean closing = Arrays.equals(delimiter.suffix, DASHES);
        if (state == State.PREAMBLE && !closing) {
            byte[] lineBreak = delimiter.suffix;
            delimiters =
                    List.of(new Delimiter(lineBreak, boundary, lineBreak), new Delimiter(lineBreak, boundary, DASHES));
        }
        state = closing ? State.EPILOGUE : State.HEADERS;
    }

    /** Processes the buffered header line. Returns false if it is the empty line that ends the headers. */
    private boolean endHeaderLine() {
        String text = line.toString(StandardCharsets.UTF_8);
        line.reset();
        if (text.isEmpty() || text.equals("\r")) {
            return false;
        }
        if (++partHeaderLines > MAX_HEADER_LINES) {
            throw malformed("A part of the form has more than " + MAX_HEADER_LINES + " header lines");
        }
        boolean folded = !headerLines.isEmpty() && (text.startsWith(" ") || text.startsWith("\t"));
        if (!folded && text.indexOf(':') < 0) {
            throw malformed("A part of the form has a header line without a colon. Put an empty line between the "
                    + "headers and the content");
        }
        headerLines.add((folded ? headerLines.removeLast() + " " : "") + text.strip());
        return true;
    }

    private void startBody(List<Event> events) {
        Map<String, String> disposition = header("Content-Disposition")
                .map(FormParser::dispositionParameters)
                .orElse(Map.of());
        String name = disposition.get("name");
        if (name == null) {
            throw malformed("Each part of the form needs a valid Content-Disposition header with a name parameter");
        }
        Optional<String> contentType = header("Content-Type").flatMap(FormParser::validContentType);
        events.add(new Event.PartStart(name, disposition.getOrDefault("filename", ""), contentType));
        headerLines.clear();
        partHeaderLines = 0;
        state = State.BODY;
    }

    private Optional<String> header(String name) {
        String prefix = name + ":";
        return headerLines.stream()
                .filter(text -> text.regionMatches(true, 0, prefix, 0, prefix.length()))
                .findFirst()
                .map(text -> text.substring(prefix.length()).strip());
    }

    private static Map<String, String> dispositionParameters(String value) {
        String escaped = BACKSLASH
                .matcher(value)
                .replaceAll(found -> Matcher.quoteReplacement(found.group().length() == 1 ? "\\\\" : found.group()));
        try {
            return HttpHeader.parse("Content-Disposition", escaped) instanceof ContentDisposition disposition
                    ? disposition.getParams()
                    : Map.of();
        } catch (IllegalHeaderException invalid) {
            return Map.of();
        }
    }

    private static Optional<String> validContentType(String value) {
        var parsed = ContentType.parse(value);
        return parsed.isRight() ? Optional.of(parsed.toOption().get().toString()) : Optional.empty();
    }

    private static FlareException malformed(String message) {
        return new FlareException(Fault.MALFORMED_FORM, message);
    }
}
