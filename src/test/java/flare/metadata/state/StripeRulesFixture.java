package flare.metadata.state;

import flare.metadata.CodedBlobs;
import flare.metadata.Command;
import flare.metadata.Commands;
import flare.metadata.FeatureLevel;
import flare.model.BlobId;
import flare.model.ChunkId;
import flare.model.NodeId;
import flare.model.ObjectAttributes;
import flare.model.WriteCondition;
import flare.model.layout.Coding;
import java.util.List;
import java.util.function.IntFunction;
import java.util.stream.IntStream;

/** A cluster of seven nodes, with helpers for one 4+2 blob that has a full stripe and a stripe of two data shards. */
abstract class StripeRulesFixture extends RulesFixture {

    static final Coding SCHEME = new Coding(4, 2);
    static final long SHARD_LENGTH = 100;
    static final long SIZE = 530;
    /** The only node that holds no shard. */
    static final NodeId SPARE = new NodeId(7);

    StripeRulesFixture() {
        super(7);
    }

    void raiseLevel(int to) throws Exception {
        for (int level = 2; level <= to; level++) {
            accept(new Command.RaiseFeatureLevel(level));
        }
    }

    /** Raises the feature level, and stores the blob without the shards that have the given ordinals. */
    void store(int... missing) throws Exception {
        raiseLevel(FeatureLevel.ERASURE_CODING);
        accept(put(blob(missing)));
    }

    Command.NewContent.Blob blob(int... missing) {
        return blob(ordinal ->
                IntStream.of(missing).anyMatch(one -> one == ordinal) ? List.of() : List.of(holder(ordinal)));
    }

    Command.NewContent.Blob blob(IntFunction<List<NodeId>> nodes) {
        return CodedBlobs.of(blobId(), SCHEME, SIZE, SHARD_LENGTH, nodes);
    }

    static Command.PutObject put(Command.NewContent content) {
        return Commands.putObject(BUCKET, KEY, SIZE, "etag", ObjectAttributes.NONE, content, WriteCondition.NONE);
    }

    BlobId blobId() {
        return new BlobId(session, 0);
    }

    ChunkId shard(int ordinal) {
        return new ChunkId(blobId(), ordinal);
    }

    /** Returns the node that a shard is initially stored on. */
    static NodeId holder(int ordinal) {
        return new NodeId(1 + ordinal % SCHEME.width());
    }

    /** Returns a command that drops a shard from its initial node, and names the initial nodes of the verified shards. */
    Command.DropShard drop(int ordinal, int... verified) {
        List<Command.ShardLocation> locations = IntStream.of(verified)
                .mapToObj(other -> new Command.ShardLocation(other, holder(other)))
                .toList();
        return new Command.DropShard(shard(ordinal), holder(ordinal), locations, index);
    }
}
