package flare.data.wire;

import flare.data.DataNode.PullRequest;
import flare.model.ChunkId;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.util.Optional;

/** A request to a data node, with its HTTP method and request target. */
sealed interface NodeCall {

    /** The maximum number of chunk ids in one inventory page. */
    int MAX_INVENTORY = 10_000;

    String method();

    /** Returns the path and query exactly as they appear in the request line. */
    String target();

    record Health() implements NodeCall {

        static final String TARGET = "/health";

        @Override
        public String method() {
            return "GET";
        }

        @Override
        public String target() {
            return TARGET;
        }
    }

    record Inventory(Optional<ChunkId> after, int limit) implements NodeCall {

        @Override
        public String method() {
            return "GET";
        }

        @Override
        public String target() {
            return "/chunks?"
                    + after.map(id -> "after=" + encode(id.toString()) + "&").orElse("") + "limit=" + limit;
        }
    }

    record EmptyTrash() implements NodeCall {

        static final String TARGET = "/trash";

        @Override
        public String method() {
            return "DELETE";
        }

        @Override
        public String target() {
            return TARGET;
        }
    }

    record MeasureSyncs() implements NodeCall {

        static final String TARGET = "/syncs";

        @Override
        public String method() {
            return "POST";
        }

        @Override
        public String target() {
            return TARGET;
        }
    }

    record Put(ChunkId chunk) implements NodeCall {

        @Override
        public String method() {
            return "PUT";
        }

        @Override
        public String target() {
            return path(chunk);
        }
    }

    /** A read of whole blocks. The block range is sent in the Range header. */
    record Get(ChunkId chunk, int firstBlock, int blocks) implements NodeCall {

        @Override
        public String method() {
            return "GET";
        }

        @Override
        public String target() {
            return path(chunk);
        }
    }

    record Verify(ChunkId chunk) implements NodeCall {

        @Override
        public String method() {
            return "HEAD";
        }

        @Override
        public String target() {
            return path(chunk);
        }
    }

    record Delete(ChunkId chunk, long freedIndex) implements NodeCall {

        @Override
        public String method() {
            return "DELETE";
        }

        @Override
        public String target() {
            return path(chunk) + "?freed=" + freedIndex;
        }
    }

    record Pull(ChunkId chunk, PullRequest request) implements NodeCall {

        @Override
        public String method() {
            return "POST";
        }

        @Override
        public String target() {
            return path(chunk) + "/pull?from=" + request.sourceUuid() + "&url="
                    + encode(request.sourceUrl().toString()) + "&length=" + request.length() + "&crc32c="
                    + String.format("%08x", request.crc32c()) + "&generation=" + request.generation();
        }
    }

    private static String path(ChunkId chunk) {
        return "/chunks/" + chunk;
    }

    private static String encode(String value) {
        return URLEncoder.encode(value, StandardCharsets.UTF_8);
    }
}
