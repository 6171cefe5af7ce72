package flare.data.wire;

import flare.chunk.BlockCrcs;
import flare.config.ObjectSettings;
import flare.data.DataNode.CopyReceipt;
import flare.data.DataNode.PullRequest;
import flare.data.DataNode.ReconstructRequest;
import flare.data.DataNode.ShardSource;
import flare.http.GuardHeaders;
import flare.model.BlobId;
import flare.model.ChunkId;
import java.net.URI;
import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.apache.pekko.http.javadsl.model.HttpRequest;

/**
 * The raw path and the query parameters of a request to a data node. This is stricter than Pekko's parameter
 * directives, which ignore unknown and duplicate parameters. Invalid input causes a {@link NodeRequestException}.
 */
record NodeTarget(String path, Map<String, String> query) {

    static final Pattern BLOB = Pattern.compile("[0-9a-f]{32}");
    static final Pattern ORDINAL = Pattern.compile("0|[1-9][0-9]{0,8}");
    static final String INVALID_CHUNK_ID = "A chunk id must be 32 lowercase hex digits, '/' and an ordinal";

    private static final Pattern CHUNK = Pattern.compile("(" + BLOB + ")/(" + ORDINAL + ")");
    private static final Pattern RANGE = Pattern.compile("bytes=([0-9]{1,18})-([0-9]{1,18})?");
    private static final Pattern CRC = Pattern.compile("[0-9a-f]{8}");
    private static final Pattern SHARD_SOURCE =
            Pattern.compile("(" + ORDINAL + "),([0-9]{1,3}),([0-9]{1,10}),(" + CRC + "),([^,]+),(.+)");

    /** A range of whole blocks. Other ranges are rejected, because only whole blocks can be verified (I9). */
    record BlockRange(int first, int count) {

        static final BlockRange ALL = new BlockRange(0, Integer.MAX_VALUE);

        static BlockRange parse(String header) {
            Matcher parts = RANGE.matcher(header);
            if (!parts.matches()) {
                throw malformed("The Range header must have the form 'bytes=first-last'");
            }
            long first = Long.parseLong(parts.group(1));
            long blocks = parts.group(2) == null
                    ? Integer.MAX_VALUE
                    : (Long.parseLong(parts.group(2)) + 1 - first) / BlockCrcs.BLOCK_BYTES;
            boolean whole = first % BlockCrcs.BLOCK_BYTES == 0
                    && (parts.group(2) == null || (Long.parseLong(parts.group(2)) + 1) % BlockCrcs.BLOCK_BYTES == 0);
            if (!whole || blocks < 1 || first / BlockCrcs.BLOCK_BYTES > Integer.MAX_VALUE) {
                throw malformed("The range must consist of whole blocks of " + BlockCrcs.BLOCK_BYTES + " bytes");
            }
            return new BlockRange((int) (first / BlockCrcs.BLOCK_BYTES), (int) Math.min(blocks, Integer.MAX_VALUE));
        }
    }

    static NodeTarget of(HttpRequest request) {
        return parse(NodeWire.header(request, GuardHeaders.RAW_TARGET));
    }

    static NodeTarget parse(String raw) {
        int mark = raw.indexOf('?');
        return mark < 0
                ? new NodeTarget(raw, Map.of())
                : new NodeTarget(raw.substring(0, mark), parameters(raw.substring(mark + 1)));
    }

    void allowOnly(String... names) {
        for (String name : query.keySet()) {
            if (!List.of(names).contains(name)) {
                throw malformed("Unknown parameter '" + name + "'");
            }
        }
    }

    PullRequest pullRequest() {
        try {
            return new PullRequest(
                    UUID.fromString(text("from")),
                    nodeUrl(text("url"), "Parameter 'url'"),
                    positive("length"),
                    crc32c(),
                    positive("generation"));
        } catch (IllegalArgumentException e) {
            throw malformed("Parameter 'from' must be a UUID, and 'url' must be a URL");
        }
    }

    CopyReceipt expectedCopy() {
        return new CopyReceipt(positive("length"), crc32c());
    }

    ReconstructRequest reconstructRequest() {
        try {
            return new ReconstructRequest(
                    Stream.of(text("sources").split(" ", -1))
                            .map(NodeTarget::shardSource)
                            .toList(),
                    number("length", 1, ObjectSettings.MAX_CHUNK.bytes()),
                    crc32c(),
                    positive("generation"));
        } catch (IllegalArgumentException e) {
            throw malformed("Invalid parameter 'sources': " + e.getMessage());
        }
    }

    private static ShardSource shardSource(String text) {
        Matcher parts = SHARD_SOURCE.matcher(text);
        if (!parts.matches()) {
            throw malformed("Each source must have the form 'ordinal,factor,length,crc32c,uuid,url'");
        }
        return new ShardSource(
                Integer.parseInt(parts.group(1)),
                Integer.parseInt(parts.group(2)),
                UUID.fromString(parts.group(5)),
                nodeUrl(parts.group(6), "The URL of a source"),
                Long.parseLong(parts.group(3)),
                Integer.parseUnsignedInt(parts.group(4), 16));
    }

    private static URI nodeUrl(String text, String subject) {
        URI url = URI.create(text);
        boolean http = "http".equals(url.getScheme()) || "https".equals(url.getScheme());
        if (!http || url.getHost() == null || url.getPort() < 1) {
            throw malformed(subject + " must be http://host:port or https://host:port");
        }
        return url;
    }

    private int crc32c() {
        String crc = text("crc32c");
        if (!CRC.matcher(crc).matches()) {
            throw malformed("Parameter 'crc32c' must be 8 lowercase hex digits");
        }
        return Integer.parseUnsignedInt(crc, 16);
    }

    Optional<ChunkId> chunkId(String name) {
        return Optional.ofNullable(query.get(name)).map(CHUNK::matcher).map(parts -> {
            if (!parts.matches()) {
                throw malformed(INVALID_CHUNK_ID);
            }
            return chunkId(parts.group(1), parts.group(2));
        });
    }

    static ChunkId chunkId(String blob, String ordinal) {
        try {
            return new ChunkId(BlobId.parse(blob), Integer.parseInt(ordinal));
        } catch (IllegalArgumentException e) {
            throw malformed("Invalid blob id");
        }
    }

    long positive(String name) {
        return number(name, 1, Long.MAX_VALUE);
    }

    long number(String name, long min, long max) {
        String value = text(name);
        try {
            long number = Long.parseLong(value);
            if (number >= min && number <= max) {
                return number;
            }
        } catch (NumberFormatException e) {
            // Rejected below, with the allowed range.
        }
        throw malformed("Parameter '" + name + "' must be a number from " + min + " to " + max);
    }

    private String text(String name) {
        String value = query.get(name);
        if (value == null) {
            throw malformed("Missing parameter '" + name + "'");
        }
        return value;
    }

    private static Map<String, String> parameters(String rawQuery) {
        Map<String, String> parameters = new HashMap<>();
        if (rawQuery.isEmpty()) {
            return parameters;
        }
        for (String pair : rawQuery.split("&", -1)) {
            int equals = pair.indexOf('=');
            if (equals < 1) {
                throw malformed("The query must consist of name=value pairs separated by '&'");
            }
            String value;
            try {
                value = URLDecoder.decode(pair.substring(equals + 1), StandardCharsets.UTF_8);
            } catch (IllegalArgumentException e) {
                throw malformed("Invalid percent-encoding in the query");
            }
            if (parameters.put(pair.substring(0, equals), value) != null) {
                throw malformed("Duplicate query parameter");
            }
        }
        return parameters;
    }

    private static NodeRequestException malformed(String message) {
        return new NodeRequestException(NodeError.MALFORMED, message);
    }
}
