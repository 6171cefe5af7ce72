package flare.metadata.state;

import flare.metadata.Command;
import flare.metadata.codec.CodingCodec;
import flare.metadata.codec.KeyCodec;
import flare.metadata.rows.EntryBatch;
import flare.metadata.rows.Extents;
import flare.metadata.rows.Family;
import flare.metadata.rows.Keys;
import flare.metadata.rows.RepairQueue;
import flare.metadata.wire.BlobRow;
import flare.metadata.wire.ChunkRow;
import flare.metadata.wire.ExtentsRow;
import flare.metadata.wire.NodeRow;
import flare.metadata.wire.SliceRow;
import flare.metadata.wire.WrappedKeyValue;
import flare.model.CiphertextSize;
import flare.model.DiskClass;
import flare.model.Fault;
import flare.model.NodeId;
import flare.model.encryption.WrappedKey;
import flare.model.layout.ChunkRecord;
import java.util.Optional;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;

/** Stores the content of a new version or part, and creates the rows of new blobs and their chunks. */
final class ContentWriter {

    private final EntryBatch batch;
    private final ClusterCommands cluster;
    private final SessionCommands sessions;
    private final CopyRows copies;

    ContentWriter(EntryBatch batch, ClusterCommands cluster, SessionCommands sessions) {
        this.batch = batch;
        this.cluster = cluster;
        this.sessions = sessions;
        this.copies = new CopyRows(batch);
    }

    /**
     * Converts new content to extents. For blob content, also creates the blob with one reference.
     *
     * @param key the key that the content is encrypted with, if any
     * @param counted true if the row that will hold the extents is included in the byte totals
     */
    ExtentsRow store(Command.NewContent content, long size, Optional<WrappedKey> key, boolean counted) {
        if (content instanceof Command.NewContent.Encrypted encrypted) {
            WrappedKeyValue wrapped = KeyCodec.encode(key.orElseThrow());
            ExtentsRow stored = store(encrypted.stored(), CiphertextSize.of(size), counted);
            return Extents.withEncryption(stored, encrypted.salt(), size, wrapped);
        }
        return store(content, size, counted);
    }

    private ExtentsRow store(Command.NewContent content, long size, boolean counted) {
        if (content instanceof Command.NewContent.Blob blob) {
            createBlob(blob, size, counted ? size : 0);
            return ExtentsRow.newBuilder()
                    .addSlices(SliceRow.newBuilder()
                            .setSession(blob.id().session())
                            .setCounter(blob.id().counter())
                            .setLength(size))
                    .build();
        }
        byte[] inline = ((Command.NewContent.Inline) content).bytes();
        return ExtentsRow.newBuilder().setInline(ByteString.copyFrom(inline)).build();
    }

    private void checkNewBlob(Command.NewContent.Blob blob) {
        if (blob.isCoded()) {
            cluster.requireCodingLevel();
        }
        sessions.checkNewBlob(blob.id());
        ApplyContext.require(
                batch.get(Family.BLOB, Keys.blob(blob.id())) == null,
                Fault.CONFLICT,
                () -> "Blob " + blob.id() + " already exists");
        for (ChunkRecord chunk : blob.chunks()) {
            for (NodeId node : chunk.nodes()) {
                ApplyContext.require(
                        cluster.isMember(node),
                        Fault.UNAVAILABLE,
                        () -> "Chunk " + chunk.id() + " was written to node " + node + ", which is not in the cluster");
                ApplyContext.require(
                        batch.get(Family.FREED, Keys.copy(node, chunk.id())) == null,
                        Fault.UNAVAILABLE,
                        () -> "Chunk " + chunk.id() + " on node " + node + " is about to be deleted");
            }
        }
    }

    /** Placement keeps all chunks of a blob in one class (invariant E16). */
    DiskClass classOf(Command.NewContent.Blob blob) {
        for (ChunkRecord chunk : blob.chunks()) {
            NodeRow node =
                    chunk.nodes().isEmpty() ? null : cluster.find(chunk.nodes().getFirst());
            if (node != null) {
                return DiskClass.ofField(node.getDiskClass());
            }
        }
        return DiskClass.DEFAULT;
    }

    /** Validates a new blob, and stores it with one reference. */
    void createBlob(Command.NewContent.Blob blob, long size, long referredBytes) {
        checkNewBlob(blob);
        long traces = 0;
        for (ChunkRecord chunk : blob.chunks()) {
            ChunkRow.Builder row =
                    ChunkRow.newBuilder().setLength(chunk.length()).setCrc32C(chunk.crc32c());
            chunk.shard().ifPresent(shard -> row.setShard(CodingCodec.encode(shard)));
            for (NodeId node : chunk.nodes()) {
                row.addNodes(node.value());
                copies.changeUsage(node, 1, chunk.length());
            }
            traces += chunk.nodes().size();
            batch.put(Family.CHUNK, Keys.chunk(chunk.id()), row.build());
        }
        BlobRow.Builder blobRow = BlobRow.newBuilder()
                .setSize(size)
                .setWantedCopies(blob.wantedCopies())
                .setReferences(1)
                .setChunks(blob.chunks().size())
                .setTraces(traces)
                .setReferredBytes(referredBytes);
        classOf(blob).ifDeclared().ifPresent(kind -> blobRow.setDiskClass(kind.name()));
        cluster.onLocationsChanged(blob::chunks);
        if (blob.isCoded()) {
            new StripeRules(batch).create(blob.chunks(), blobRow);
        } else {
            cluster.onBlobCreated(blob.wantedCopies());
            RepairQueue repairs = new RepairQueue(batch);
            blob.chunks()
                    .forEach(chunk ->
                            repairs.requeue(chunk.id(), 0, chunk.nodes().size(), blob.wantedCopies()));
        }
        byte[] key = Keys.blob(blob.id());
        BlobRow created = blobRow.build();
        batch.put(Family.BLOB, key, created);
        batch.space().blob(key, null, created);
        batch.counters()
                .setBlobs(batch.counters().getBlobs() + 1)
                .setChunks(batch.counters().getChunks() + blob.chunks().size());
    }
}
