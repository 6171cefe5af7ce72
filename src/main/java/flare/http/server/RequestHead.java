package flare.http.server;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import flare.http.GuardHeaders;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.util.HexFormat;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Pattern;
import org.apache.pekko.util.ByteString;

/**
 * The framing information of a request head (RFC 9112 sections 2 to 6). Anything that two parsers could interpret
 * differently is a violation. All other validation is left to Pekko's parser.
 *
 * @param unimplemented true if the request is valid HTTP but uses an unsupported transfer coding
 * @param length the Content-Length, or 0 if there is none
 * @param last true for a PUT or POST without a declared length, after which no further request may be parsed
 * @param expects true if the client may wait for an interim response before it sends the body
 * @param annotated the head to pass on, with the guard headers added and forged ones removed
 */
record RequestHead(
        Optional<String> violation,
        boolean unimplemented,
        long length,
        boolean chunked,
        boolean last,
        boolean expects,
        String annotated) {

    /** The maximum size of the request line and headers. Pekko's parser applies its own, lower limits. */
    static final int MAX_BYTES = 64 * 1024;

    static final int UNFINISHED = -1;
    static final int BAD_LINE_END = -2;

    private static final String TOKEN_SYMBOLS = "!#$%&'*+-.^_`|~";
    private static final int MAX_LENGTH_DIGITS = 18;
    private static final Pattern STRAY_PERCENT = Pattern.compile("%(?!\\p{XDigit}{2})");

    /**
     * Matches valid lists of compression codings followed by chunked (RFC 9112 section 7). The repeated group is
     * possessive, because a greedy one recurses for each element and a long list would overflow the stack.
     */
    private static final Pattern COMPRESSED = Pattern.compile(
            "((x-)?(gzip|compress)|deflate)(\\s*,\\s*((x-)?(gzip|compress)|deflate))*+\\s*,\\s*chunked",
            Pattern.CASE_INSENSITIVE);

    /** Returns the index after the empty line that ends the head, {@link #UNFINISHED} or {@link #BAD_LINE_END}. */
    static int end(ByteString bytes, int from) {
        byte last = from > 0 ? bytes.apply(from - 1) : 0;
        byte lastButOne = from > 1 ? bytes.apply(from - 2) : 0;
        for (int i = from, size = bytes.size(); i < size; i++) {
            byte b = bytes.apply(i);
            if ((b == '\n') != (last == '\r')) {
                return BAD_LINE_END;
            }
            if (b == '\n' && i >= 3 && lastButOne == '\n') {
                return i + 1;
            }
            lastButOne = last;
            last = b;
        }
        return UNFINISHED;
    }

    /** @param head the head including its final empty line, with CR LF line endings only */
    static RequestHead parse(String head) {
        int firstLineEnd = head.indexOf("\r\n");
        Fields fields = new Fields();
        StringBuilder others = new StringBuilder(head.length());
        int start = firstLineEnd + 2;
        // Avoid regular expressions here, because this code runs for every request.
        for (int end = head.indexOf("\r\n", start); end > start; end = head.indexOf("\r\n", start)) {
            String line = inUtf8(head.substring(start, end));
            Optional<String> violation = fields.read(line);
            if (violation.isPresent()) {
                return new RequestHead(violation, fields.otherCoding, 0, false, false, false, "");
            }
            if (!fields.isInternal) {
                others.append(line).append("\r\n");
            }
            start = end + 2;
        }
        boolean old = head.startsWith(" HTTP/1.0", firstLineEnd - 9);
        if (fields.chunked && (fields.length != null || old)) {
            return new RequestHead(
                    Optional.of("Transfer-Encoding cannot be combined with Content-Length or HTTP/1.0"),
                    false,
                    0,
                    false,
                    false,
                    false,
                    "");
        }
        long length = fields.length == null ? 0 : Long.parseLong(fields.length);
        boolean last = fields.isWithoutLength() && (head.startsWith("PUT ") || head.startsWith("POST "));
        String annotated = annotateRequestLine(head.substring(0, firstLineEnd + 2)) + fields.annotations()
                + (last ? "Connection: close\r\n" : "") + others + "\r\n";
        return new RequestHead(Optional.empty(), false, length, fields.chunked, last, fields.expects, annotated);
    }

    /** Encodes each stray '%' in the query, which Pekko's parser would reject, and reports it in a header. */
    private static String annotateRequestLine(String line) {
        int query = line.indexOf('?');
        for (int i = query < 0 ? -1 : line.indexOf('%', query); i >= 0; i = line.indexOf('%', i + 1)) {
            // The line ends with CR LF, so two characters follow.
            if (!HexFormat.isHexDigit(line.charAt(i + 1)) || !HexFormat.isHexDigit(line.charAt(i + 2))) {
                return line.substring(0, i)
                        + STRAY_PERCENT.matcher(line.substring(i)).replaceAll("%25") + GuardHeaders.VIOLATION + ": "
                        + GuardHeaders.STRAY_PERCENT + "\r\n";
            }
        }
        return line;
    }

    /**
     * Converts a header line from Latin-1 to UTF-8, unless it is already valid UTF-8. Python's http.client sends
     * Latin-1. Pekko's parser would read such a byte as the start of a multibyte sequence, and could skip the line
     * ending and lose the next header.
     *
     * @param line the line, with one character per byte
     */
    private static String inUtf8(String line) {
        for (int i = 0; i < line.length(); i++) {
            if (line.charAt(i) > '\u007f') {
                return isUtf8(line) ? line : new String(line.getBytes(UTF_8), ISO_8859_1);
            }
        }
        return line;
    }

    private static boolean isUtf8(String line) {
        try {
            UTF_8.newDecoder().decode(ByteBuffer.wrap(line.getBytes(ISO_8859_1)));
            return true;
        } catch (CharacterCodingException e) {
            return false;
        }
    }

    private static final class Fields {
        private @org.jspecify.annotations.Nullable String length;
        private @org.jspecify.annotations.Nullable String contentType;
        private @org.jspecify.annotations.Nullable String host;
        private @org.jspecify.annotations.Nullable String contentEncoding;
        private boolean chunked;
        private boolean otherCoding;
        private boolean expects;
        /** True if the last line read is one of the internal guard headers. */
        private boolean isInternal;

        Optional<String> read(String line) {
            if (line.charAt(0) == ' ' || line.charAt(0) == '\t') {
                return Optional.of("Folded header lines are not allowed");
            }
            int colon = line.indexOf(':');
            if (!isToken(line, colon)) {
                return Optional.of("A header has an invalid name");
            }
            String value = line.substring(colon + 1).strip();
            String name = line.substring(0, colon).toLowerCase(Locale.ROOT);
            isInternal = GuardHeaders.OWN_HEADERS.contains(name);
            expects |= name.equals("expect");
            return switch (name) {
                case "content-length" -> contentLength(value);
                case "transfer-encoding" -> transferEncoding(value);
                case "content-type" -> contentType(value);
                case "host" -> host(value);
                case "content-encoding" -> contentEncoding(value);
                default -> Optional.empty();
            };
        }

        private Optional<String> contentLength(String value) {
            boolean number = !value.isEmpty()
                    && value.length() <= MAX_LENGTH_DIGITS
                    && value.chars().allMatch(c -> c >= '0' && c <= '9');
            if (!number || length != null) {
                return Optional.of(
                        number
                                ? "The request has more than one Content-Length header"
                                : "The Content-Length header has an invalid value");
            }
            length = value;
            return Optional.empty();
        }

        private Optional<String> transferEncoding(String value) {
            otherCoding = COMPRESSED.matcher(value).matches();
            if (chunked || !value.equalsIgnoreCase("chunked")) {
                return Optional.of("Only a single 'Transfer-Encoding: chunked' header is supported");
            }
            chunked = true;
            return Optional.empty();
        }

        private Optional<String> contentType(String value) {
            contentType = value;
            return Optional.empty();
        }

        private Optional<String> host(String value) {
            host = value;
            return Optional.empty();
        }

        /** Joins repeated Content-Encoding headers into one comma-separated list. */
        private Optional<String> contentEncoding(String value) {
            contentEncoding = contentEncoding == null ? value : contentEncoding + "," + value;
            return Optional.empty();
        }

        boolean isWithoutLength() {
            return length == null && !chunked;
        }

        String annotations() {
            StringBuilder lines = new StringBuilder();
            annotate(lines, GuardHeaders.CONTENT_TYPE, contentType);
            annotate(lines, GuardHeaders.HOST, host);
            annotate(lines, GuardHeaders.CONTENT_ENCODING, contentEncoding);
            annotate(lines, GuardHeaders.NO_LENGTH, isWithoutLength() ? "1" : null);
            return lines.toString();
        }

        private static void annotate(
                StringBuilder lines, String name, @org.jspecify.annotations.Nullable String value) {
            if (value != null) {
                lines.append(name).append(": ").append(value).append("\r\n");
            }
        }

        private static boolean isToken(String line, int end) {
            for (int i = 0; i < end; i++) {
                if (!isTokenCharacter(line.charAt(i))) {
                    return false;
                }
            }
            return end > 0;
        }

        private static boolean isTokenCharacter(int c) {
            return (c >= 'a' && c <= 'z')
                    || (c >= 'A' && c <= 'Z')
                    || (c >= '0' && c <= '9')
                    || TOKEN_SYMBOLS.indexOf(c) >= 0;
        }
    }
}
