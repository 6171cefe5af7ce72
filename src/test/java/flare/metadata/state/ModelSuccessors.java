package flare.metadata.state;

import flare.metadata.ClusterState;
import flare.metadata.Command;
import flare.metadata.Extent;
import flare.metadata.Query;
import flare.metadata.WorkerCursor;
import flare.model.BlobId;
import flare.model.ChunkId;
import flare.model.DiskClass;
import flare.model.Fault;
import flare.model.layout.Coding;
import flare.model.layout.Shard;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.IntStream;

/** The model's recoding commands and query. */
final class ModelSuccessors {

    private final ModelState state;

    ModelSuccessors(ModelState state) {
        this.state = state;
    }

    Command.Done add(Command.AddSuccessor add) {
        state.entry.requireTerm(add.term());
        ClusterState cluster = state.cluster.state;
        ModelEntry.require(cluster != null && cluster.featureLevel() >= 7, Fault.CONFLICT, "feature level");
        ModelEntry.require(
                add.fromBackup() || !state.workers.find(WorkerCursor.RECODE).paused(), Fault.CONFLICT, "canceled");
        ModelEntry.require(state.blobs.isLive(new ChunkId(add.blob(), 0)), Fault.CONFLICT, "unreferenced");
        ModelBlobs.Blob old = state.blobs.get(add.blob());
        ModelEntry.require(old.successor == null, Fault.CONFLICT, "has a successor");
        ModelEntry.require(old.size == add.successor().size(), Fault.INVALID_ARGUMENT, "size");
        state.copies.create(add.successor(), old.size);
        old.successor = add.successor().id();
        if (cluster != null && cluster.featureLevel() >= 13) {
            state.blobs.get(old.successor).origin = origin(add.blob());
        }
        return new Command.Done();
    }

    long replace(Command.ReplaceBlobs replace) {
        state.entry.requireTerm(replace.term());
        for (ModelBucket bucket : state.buckets.all.values()) {
            for (ModelBucket.Version version : bucket.all()) {
                if (version.info().version() == replace.version()) {
                    return replace(bucket, version, replace.blobs());
                }
            }
        }
        return 0;
    }

    private long replace(ModelBucket bucket, ModelBucket.Version version, List<BlobId> blobs) {
        ModelBucket.Content old = version.content();
        List<Extent> extents =
                old.extents().stream().map(extent -> replaced(extent, blobs)).toList();
        long changed = IntStream.range(0, extents.size())
                .filter(index -> !ModelKeys.slice(extents.get(index))
                        .equals(ModelKeys.slice(old.extents().get(index))))
                .count();
        if (changed > 0) {
            ModelBucket.Content content = new ModelBucket.Content(null, extents, old.parts());
            state.blobs.count(content, 1);
            old.extents()
                    .forEach(extent ->
                            ModelKeys.slice(extent).ifPresent(slice -> state.blobs.get(slice.blob()).count--));
            bucket.replace(version, new ModelBucket.Version(version.info(), content));
            state.workers.blobsReplaced();
        }
        return changed;
    }

    private Extent replaced(Extent extent, List<BlobId> blobs) {
        if (extent instanceof Extent.EncryptedSlice old) {
            return new Extent.EncryptedSlice(
                    replaced(old.stored(), blobs), old.key(), old.salt(), old.size(), old.offset(), old.length());
        }
        return extent instanceof Extent.Slice old && blobs.contains(old.blob())
                ? new Extent.Slice(latest(old.blob()), old.offset(), old.length())
                : extent;
    }

    private BlobId origin(BlobId id) {
        ModelBlobs.Blob blob = state.blobs.get(id);
        int checksums = blob.chunks.stream().mapToInt(chunk -> chunk.crc32c()).reduce(0, (sum, crc) -> 31 * sum + crc);
        return blob.origin == null
                ? new BlobId(id.session(), id.counter() ^ (Integer.toUnsignedLong(checksums) << 31))
                : blob.origin;
    }

    private BlobId latest(BlobId id) {
        BlobId successor = state.blobs.get(id).successor;
        return successor == null ? id : latest(successor);
    }

    Query.SlicePage scan(Query.ScanSlices scan) {
        Comparator<Query.SlicePosition> order =
                Comparator.comparingLong(Query.SlicePosition::version).thenComparingInt(Query.SlicePosition::slice);
        TreeMap<Query.SlicePosition, Optional<Extent.Slice>> all = new TreeMap<>(order);
        state.buckets.all.values().stream()
                .flatMap(bucket -> bucket.all().stream())
                .filter(version -> !version.info().mark().deleteMarker())
                .forEach(version -> {
                    List<? extends Extent> extents = version.content().extents();
                    all.put(new Query.SlicePosition(version.info().version(), 0), Optional.empty());
                    for (int index = 0; index < extents.size(); index++) {
                        all.put(
                                new Query.SlicePosition(version.info().version(), index),
                                ModelKeys.slice(extents.get(index)));
                    }
                });
        Map<Query.SlicePosition, Optional<Extent.Slice>> following = all.tailMap(scan.from());
        return new Query.SlicePage(
                following.entrySet().stream()
                        .limit(scan.limit())
                        .flatMap(
                                found -> found.getValue().map(slice -> describe(found.getKey(), slice.blob())).stream())
                        .toList(),
                following.keySet().stream().skip(scan.limit()).findFirst());
    }

    private Query.ScannedSlice describe(Query.SlicePosition position, BlobId id) {
        ModelBlobs.Blob blob = state.blobs.get(id);
        Optional<Coding> coding =
                state.blobs.get(latest(id)).chunks.get(0).shard().map(Shard::coding);
        return new Query.ScannedSlice(
                position, id, blob.size, blob.count, latest(id), coding, origin(id), DiskClass.DEFAULT, false);
    }
}
