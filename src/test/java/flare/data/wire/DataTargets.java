package flare.data.wire;

import flare.chunk.BlockCrcs;
import flare.data.DataNode;
import flare.data.DataNode.ReconstructRequest;
import flare.data.DataNode.ShardSource;
import flare.fuzz.Target;
import flare.model.BlobId;
import flare.model.ChunkId;
import java.net.URI;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;

/** Fuzz targets for the requests and responses of the data node API. */
public final class DataTargets {

    private static final ChunkId CHUNK = new ChunkId(new BlobId(1, 2), 3);
    private static final UUID NODE = new UUID(5, 6);

    private DataTargets() {}

    public static List<Target> all() {
        return List.of(nodeCall(), nodeWire(), blockCrcs());
    }

    private static Target nodeCall() {
        DataNode.PullRequest order = new DataNode.PullRequest(NODE, URI.create("http://127.0.0.1:9000"), 100, 1, 2);
        List<String> seeds = List.of(
                line(NodeCall.HEALTH),
                line(NodeCall.EMPTY_TRASH),
                line(NodeCall.MEASURE_SYNCS),
                line(NodeCall.inventory(Optional.of(CHUNK), 10)),
                line(NodeCall.put(CHUNK)),
                line(NodeCall.get(CHUNK)) + "\nbytes=65536-131071",
                line(NodeCall.verify(CHUNK)),
                line(NodeCall.delete(CHUNK, 5)),
                line(NodeCall.pull(CHUNK, order)),
                line(NodeCall.reconstruct(
                        CHUNK,
                        new ReconstructRequest(
                                List.of(new ShardSource(4, 7, NODE, order.sourceUrl(), 100, 1)), 100, 1, 2))));
        return Target.ofText("data-node-call", Set.of(NodeRequestException.class), seeds, text -> {
            String[] lines = text.split("\n", 2);
            String[] words = lines[0].split(" ", 2);
            Optional<String> range = lines.length > 1 ? Optional.of(lines[1]) : Optional.empty();
            range.ifPresent(NodeTarget.BlockRange::parse);
            NodeTarget target = NodeTarget.parse(words.length < 2 ? "" : words[1]);
            target.chunkId("after")
                    .ifPresent(after -> Target.require(
                            NodeTarget.parse(NodeCall.inventory(Optional.of(after), 1)
                                            .target())
                                    .chunkId("after")
                                    .equals(Optional.of(after)),
                            "a chunk id round-trips: " + after));
            if (target.query().containsKey("freed")) {
                Target.require(target.positive("freed") > 0, "a freed index is positive");
            }
            if (target.path().endsWith("/reconstruct")) {
                ReconstructRequest request = target.reconstructRequest();
                Target.require(
                        NodeTarget.parse(NodeCall.reconstruct(CHUNK, request).target())
                                .reconstructRequest()
                                .equals(request),
                        "a reconstruct request round-trips: " + request);
            }
            if (target.path().endsWith("/pull")) {
                DataNode.PullRequest pull = target.pullRequest();
                Target.require(
                        NodeTarget.parse(NodeCall.pull(CHUNK, pull).target())
                                .pullRequest()
                                .equals(pull),
                        "a pull request round-trips: " + pull);
            }
        });
    }

    private static String line(NodeCall call) {
        return call.method() + " " + call.target();
    }

    private static Target nodeWire() {
        DataNode.NodeHealth health = new DataNode.NodeHealth(
                NODE,
                Optional.of(new UUID(1, 1)),
                3,
                new UUID(2, 2),
                100,
                50,
                DataNode.DiskState.OK,
                9,
                0,
                0,
                0,
                "v",
                true,
                DataNode.Slot.NONE);
        return Target.ofText(
                "data-node-wire",
                Set.of(IllegalArgumentException.class),
                List.of(
                        NodeWire.health(health),
                        NodeWire.inventory(List.of(CHUNK, CHUNK)),
                        NodeWire.error(NodeError.BUSY, "message"),
                        "0123abcd",
                        "{\"chunks\": [1, null, {}]}",
                        "[".repeat(2000)),
                text -> {
                    NodeWire.errorMessage(text);
                    switch (text.isEmpty() ? 0 : text.charAt(text.length() - 1) % 3) {
                        case 0 -> NodeWire.crc32c(text);
                        case 1 -> {
                            List<ChunkId> chunks = NodeWire.inventory(text);
                            Target.require(
                                    NodeWire.inventory(NodeWire.inventory(chunks))
                                            .equals(chunks),
                                    "an inventory is read as it was written");
                        }
                        default -> {
                            DataNode.NodeHealth read = NodeWire.health(text);
                            Target.require(
                                    NodeWire.health(NodeWire.health(read)).equals(read),
                                    "health is read as it was written");
                        }
                    }
                });
    }

    private static Target blockCrcs() {
        return Target.ofText(
                "data-block-crcs",
                Set.of(IllegalArgumentException.class),
                List.of(new BlockCrcs(new int[] {1, 2, 3}).toBase64(), "", "AAAA", "AAAAAA=="),
                text -> {
                    BlockCrcs read = BlockCrcs.fromBase64(text);
                    Target.require(BlockCrcs.fromBase64(read.toBase64()).equals(read), "checksums are read as written");
                });
    }
}
