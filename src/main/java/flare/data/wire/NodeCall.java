package flare.data.wire;

import flare.data.DataNode.CopyReceipt;
import flare.data.DataNode.PullRequest;
import flare.data.DataNode.ReconstructRequest;
import flare.model.ChunkId;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.util.Optional;
import java.util.stream.Collectors;

/** The method and raw request target with which a client calls one of the {@link DataNodeRoutes}. */
record NodeCall(String method, String target) {

    static final NodeCall HEALTH = new NodeCall("GET", "/health");
    static final NodeCall EMPTY_TRASH = new NodeCall("DELETE", "/trash");
    static final NodeCall RELEASE_TRASH = new NodeCall("DELETE", "/trash-hold");
    static final NodeCall MEASURE_SYNCS = new NodeCall("POST", "/syncs");

    static NodeCall put(ChunkId chunk) {
        return new NodeCall("PUT", path(chunk));
    }

    static NodeCall get(ChunkId chunk) {
        return new NodeCall("GET", path(chunk));
    }

    static NodeCall verify(ChunkId chunk) {
        return new NodeCall("HEAD", path(chunk));
    }

    static NodeCall delete(ChunkId chunk, long freedIndex) {
        return new NodeCall("DELETE", path(chunk) + "?freed=" + freedIndex);
    }

    static NodeCall pull(ChunkId chunk, PullRequest request) {
        return new NodeCall(
                "POST",
                path(chunk) + "/pull?from=" + request.sourceUuid() + "&url="
                        + encode(request.sourceUrl().toString()) + "&length=" + request.length() + "&crc32c="
                        + String.format("%08x", request.crc32c()) + "&generation=" + request.generation());
    }

    /** Encodes the sources as a list separated by spaces, which a URL cannot contain. */
    static NodeCall reconstruct(ChunkId shard, ReconstructRequest request) {
        String sources = request.sources().stream()
                .map(source -> source.ordinal() + "," + source.factor() + "," + source.length() + ","
                        + String.format("%08x", source.crc32c()) + "," + source.uuid() + "," + source.url())
                .collect(Collectors.joining(" "));
        return new NodeCall(
                "POST",
                path(shard) + "/reconstruct?length=" + request.length() + "&crc32c="
                        + String.format("%08x", request.crc32c()) + "&generation=" + request.generation()
                        + "&sources=" + encode(sources));
    }

    static NodeCall restore(ChunkId chunk, CopyReceipt expected) {
        return new NodeCall(
                "POST",
                path(chunk) + "/restore?length=" + expected.length() + "&crc32c="
                        + String.format("%08x", expected.crc32c()));
    }

    static NodeCall inventory(Optional<ChunkId> after, int limit) {
        return new NodeCall(
                "GET",
                "/chunks?"
                        + after.map(id -> "after=" + encode(id.toString()) + "&")
                                .orElse("") + "limit=" + limit);
    }

    boolean isChunkRead() {
        return method.equals("GET") && target.startsWith("/chunks/");
    }

    private static String path(ChunkId chunk) {
        return "/chunks/" + chunk;
    }

    private static String encode(String value) {
        return URLEncoder.encode(value, StandardCharsets.UTF_8);
    }
}
