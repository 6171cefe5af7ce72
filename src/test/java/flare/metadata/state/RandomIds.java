package flare.metadata.state;

import flare.model.BlobId;
import flare.model.BucketId;
import flare.model.ChunkId;
import flare.model.NodeId;
import flare.model.NodeInfo;
import flare.model.NodeState;
import flare.model.ObjectKey;
import java.net.URI;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;

/** Picks the ids for random commands. Most of them exist, and there are few, so that commands often interact. */
final class RandomIds {

    static final int NODES = 5;

    private final Random random;
    private final ModelState model;
    private long counter;
    private long operations;

    RandomIds(Random random, ModelState model) {
        this.random = random;
        this.model = model;
    }

    URI url() {
        return URI.create("http://127.0.0.1:" + (20_000 + random.nextInt(4)));
    }

    NodeId node() {
        return pick(List.copyOf(model.nodes.all.keySet()), new NodeId(1 + random.nextInt(NODES)));
    }

    /** Usually returns a LOST node, if there is one. */
    NodeId lostNode() {
        List<NodeId> lost = model.nodes.all.values().stream()
                .filter(node -> node.state() == NodeState.LOST)
                .map(NodeInfo::id)
                .toList();
        return pick(lost, node());
    }

    /** Usually returns a node that has no copy of the chunk. */
    NodeId nodeWithout(ChunkId chunk) {
        List<NodeId> without = new ArrayList<>(model.nodes.all.keySet());
        without.removeAll(located(chunk));
        return pick(without, node());
    }

    /** Usually returns an element of the list, and otherwise the fallback. */
    private <T> T pick(List<T> candidates, T any) {
        return candidates.isEmpty() || random.nextInt(12) == 0
                ? any
                : candidates.get(random.nextInt(candidates.size()));
    }

    /** Returns one to three nodes. */
    List<NodeId> nodes() {
        int count = 1 + random.nextInt(3);
        Set<NodeId> nodes = new LinkedHashSet<>();
        for (int i = 0; i < count; i++) {
            nodes.add(node());
        }
        return List.copyOf(nodes);
    }

    BucketId bucket() {
        return pick(
                model.buckets.all.keySet().stream().map(BucketId::new).toList(), new BucketId(1 + random.nextInt(4)));
    }

    /** Usually returns a bucket that can be deleted, if there is one. */
    BucketId emptyBucket() {
        List<BucketId> empty = model.buckets.all.values().stream()
                .filter(bucket -> bucket.all().isEmpty())
                .map(bucket -> bucket.id)
                .toList();
        return pick(empty, bucket());
    }

    ObjectKey key() {
        return key(random.nextInt(6));
    }

    /** Some keys are in folders, so that declared prefixes match them. */
    static ObjectKey key(int number) {
        return ObjectKey.of(List.of("k0", "k1", "k2", "k3/a", "k3/b", "k4/a").get(number));
    }

    /** Usually returns a live session, and otherwise an ended or unknown one. */
    long session() {
        List<Long> live = model.sessions.all.entrySet().stream()
                .filter(session -> session.getValue().live)
                .map(Map.Entry::getKey)
                .toList();
        List<Long> all = new ArrayList<>(model.sessions.all.keySet());
        all.add(999_999L);
        return pick(live, all.get(random.nextInt(all.size())));
    }

    /** Returns a session's next sequence number, or one that may be acknowledged, in flight or out of order. */
    long sequence() {
        return random.nextInt(6) == 0 ? random.nextLong(operations + 3) : operations++;
    }

    BlobId blob() {
        return pick(List.copyOf(model.blobs.all.keySet()), new BlobId(session(), random.nextInt(20)));
    }

    /** Usually returns an unused blob id. */
    BlobId newBlob(long session) {
        return new BlobId(session, random.nextInt(6) == 0 ? random.nextInt(20) : ++counter);
    }

    /** Returns an upper bound on the number of blobs created so far. */
    long blobCount() {
        return counter;
    }

    ChunkId chunk() {
        return new ChunkId(blob(), random.nextInt(3));
    }

    /** Returns a recorded copy, or a copy on an arbitrary node. */
    ModelCopies.Copy copy() {
        ChunkId chunk = chunk();
        List<NodeId> nodes = located(chunk);
        return new ModelCopies.Copy(
                nodes.isEmpty() || random.nextInt(4) == 0 ? node() : nodes.get(random.nextInt(nodes.size())), chunk);
    }

    /** Returns the nodes with the chunk's other copies, and sometimes a node that may have no copy. */
    List<NodeId> otherNodes(ModelCopies.Copy copy) {
        List<NodeId> nodes = new ArrayList<>(located(copy.chunk()));
        nodes.remove(copy.node());
        if (random.nextInt(8) == 0) {
            nodes.add(node());
        }
        return nodes;
    }

    private List<NodeId> located(ChunkId chunk) {
        ModelBlobs.Blob blob = model.blobs.all.get(chunk.blob());
        return blob == null || chunk.ordinal() >= blob.chunks.size()
                ? List.of()
                : blob.chunks.get(chunk.ordinal()).nodes();
    }
}
