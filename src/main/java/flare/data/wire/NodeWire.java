package flare.data.wire;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.StreamReadFeature;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.json.JsonMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import flare.data.DataNode.CopyReceipt;
import flare.data.DataNode.DiskState;
import flare.data.DataNode.NodeHealth;
import flare.data.DataNode.Slot;
import flare.model.BlobId;
import flare.model.ChunkId;
import flare.model.DiskClass;
import flare.telemetry.SyncTimes;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.UUID;
import org.apache.pekko.http.javadsl.model.HttpHeader;
import org.apache.pekko.http.javadsl.model.HttpMessage;
import org.apache.pekko.http.javadsl.model.headers.RawHeader;

/**
 * Encodes and decodes the headers and JSON of the data node API. Decoders throw {@link IllegalArgumentException} for
 * invalid input, and ignore unknown JSON fields, which newer nodes may send.
 */
final class NodeWire {

    /** The {@link NodeError} of an error response. It is a header because responses to HEAD have no body. */
    static final String ERROR = "Flare-Error";

    static final String CHUNK_LENGTH = "Flare-Chunk-Length";
    /** The whole chunk's checksum as 8 hex digits: the expected value in a PUT, the actual value in a response. */
    static final String CRC32C = "Flare-Crc32c";
    /** The whole chunk's block checksums, encoded by {@link flare.chunk.BlockCrcs#toBase64}. */
    static final String BLOCK_CRCS = "Flare-Block-Crcs";

    /** The node's monotonic clock for token expiry, in milliseconds. Sent with each {@code /health} response. */
    static final String TOKEN_CLOCK = "Flare-Token-Clock";

    private static final JsonMapper JSON = JsonMapper.builder()
            .enable(StreamReadFeature.STRICT_DUPLICATE_DETECTION)
            .build();

    private NodeWire() {}

    static List<HttpHeader> receipt(CopyReceipt receipt) {
        return List.of(
                RawHeader.create(CHUNK_LENGTH, Long.toString(receipt.length())),
                RawHeader.create(CRC32C, HexFormat.of().toHexDigits(receipt.crc32c())));
    }

    static CopyReceipt receipt(HttpMessage message) {
        return new CopyReceipt(Long.parseLong(header(message, CHUNK_LENGTH)), crc32c(header(message, CRC32C)));
    }

    static int crc32c(String hex) {
        if (hex.length() != 8) {
            throw new IllegalArgumentException("A CRC32C must be 8 hex digits");
        }
        return Integer.parseUnsignedInt(hex, 16);
    }

    static String header(HttpMessage message, String name) {
        return message.getHeader(name)
                .map(HttpHeader::value)
                .orElseThrow(() -> new IllegalArgumentException("Missing header " + name));
    }

    static String error(NodeError error, String message) {
        return JSON.createObjectNode()
                .put("kind", error.name())
                .put("message", message)
                .toString();
    }

    static String errorMessage(String body) {
        try {
            return JSON.readTree(body).path("message").asText("no message");
        } catch (JsonProcessingException e) {
            return "no message";
        }
    }

    static String health(NodeHealth health) {
        ObjectNode json = JSON.createObjectNode();
        json.put("uuid", health.uuid().toString());
        health.clusterId().ifPresent(cluster -> json.put("clusterId", cluster.toString()));
        if (!health.slot().equals(Slot.NONE)) {
            var replaces = json.put("directory", health.slot().directory()).putArray("replaces");
            health.slot().replaces().forEach(node -> replaces.add(node.toString()));
            health.slot().diskClass().ifDeclared().ifPresent(kind -> json.put("class", kind.name()));
        }
        return json.put("incarnation", health.incarnation())
                .put("process", health.process().toString())
                .put("totalBytes", health.totalBytes())
                .put("freeBytes", health.freeBytes())
                .put("disk", health.disk().name().toLowerCase(Locale.ROOT))
                .put("clockMillis", health.clockMillis())
                .put("setAside", health.setAside())
                .put("reserveBytes", health.reserveBytes())
                .put("trashBytes", health.trashBytes())
                .put("volume", health.volume())
                .put("packsReady", health.packsReady())
                .toString();
    }

    static long tokenClock(HttpMessage health) {
        return Long.parseLong(header(health, TOKEN_CLOCK));
    }

    static NodeHealth health(String body) {
        JsonNode json = read(body);
        List<UUID> replaces = new ArrayList<>();
        json.path("replaces").forEach(node -> replaces.add(UUID.fromString(node.asText())));
        return new NodeHealth(
                UUID.fromString(json.path("uuid").asText()),
                json.hasNonNull("clusterId")
                        ? Optional.of(UUID.fromString(json.path("clusterId").asText()))
                        : Optional.empty(),
                number(json, "incarnation"),
                UUID.fromString(json.path("process").asText()),
                number(json, "totalBytes"),
                number(json, "freeBytes"),
                DiskState.valueOf(json.path("disk").asText().toUpperCase(Locale.ROOT)),
                number(json, "clockMillis"),
                number(json, "setAside"),
                number(json, "reserveBytes"),
                number(json, "trashBytes"),
                json.path("volume").asText(""),
                json.path("packsReady").asBoolean(),
                new Slot(
                        json.path("directory").asText(""),
                        replaces,
                        DiskClass.ofField(json.path("class").asText(""))));
    }

    static String syncs(SyncTimes times) {
        return JSON.createObjectNode()
                .put("medianNanos", times.medianNanos())
                .put("maxNanos", times.maxNanos())
                .put("syncs", times.syncs())
                .put("fileSystem", times.fileSystem())
                .toString();
    }

    static SyncTimes syncs(String body) {
        JsonNode json = read(body);
        return new SyncTimes(
                number(json, "medianNanos"),
                number(json, "maxNanos"),
                Math.toIntExact(number(json, "syncs")),
                json.path("fileSystem").asText());
    }

    static String inventory(List<ChunkId> chunks) {
        ObjectNode json = JSON.createObjectNode();
        var ids = json.putArray("chunks");
        chunks.forEach(chunk -> ids.add(chunk.toString()));
        return json.toString();
    }

    static List<ChunkId> inventory(String body) {
        JsonNode ids = read(body).path("chunks");
        if (!ids.isArray()) {
            // Fail instead of returning an empty page, which the orphan sweep would take for the end of the list.
            throw new IllegalArgumentException("The response has no array 'chunks'");
        }
        List<ChunkId> chunks = new ArrayList<>();
        for (JsonNode id : ids) {
            String[] parts = id.asText().split("/", -1);
            if (parts.length != 2) {
                throw new IllegalArgumentException("Invalid chunk id '" + id.asText() + "'");
            }
            chunks.add(new ChunkId(BlobId.parse(parts[0]), Integer.parseInt(parts[1])));
        }
        return chunks;
    }

    private static JsonNode read(String body) {
        try {
            return JSON.readTree(body);
        } catch (JsonProcessingException e) {
            throw new IllegalArgumentException("The response is not valid JSON", e);
        }
    }

    private static long number(JsonNode json, String field) {
        JsonNode value = json.path(field);
        if (!value.canConvertToLong()) {
            throw new IllegalArgumentException("The response has no numeric field '" + field + "'");
        }
        return value.asLong();
    }
}
