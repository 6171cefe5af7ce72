package flare.metadata.state;

import static org.assertj.core.api.Assertions.assertThat;

import flare.metadata.Command;
import flare.metadata.Commands;
import flare.metadata.Query;
import flare.model.BlobId;
import flare.model.ChunkId;
import flare.model.NodeId;
import flare.model.ObjectAttributes;
import flare.model.WriteCondition;
import flare.model.layout.ChunkRecord;
import java.util.List;
import java.util.Optional;

/** A cluster of three nodes, with helpers to store a single-chunk object on chosen nodes. */
abstract class ChunkRulesFixture extends RulesFixture {

    static final NodeId NODE_1 = new NodeId(1);
    static final NodeId NODE_2 = new NodeId(2);
    static final NodeId NODE_3 = new NodeId(3);

    ChunkRulesFixture() {
        super(3);
    }

    Command.NewContent.Blob blob(long counter, NodeId... nodes) {
        ChunkId chunk = new ChunkId(new BlobId(session, counter), 0);
        return new Command.NewContent.Blob(chunk.blob(), 3, List.of(new ChunkRecord(chunk, 10, 7, List.of(nodes))));
    }

    BlobId putBlob(long counter, NodeId... nodes) throws Exception {
        Command.NewContent.Blob blob = blob(counter, nodes);
        accept(put(blob, 10));
        return blob.id();
    }

    static Command.PutObject put(Command.NewContent content, long size) {
        return Commands.putObject(BUCKET, KEY, size, "etag", ObjectAttributes.NONE, content, WriteCondition.NONE);
    }

    void delete() throws Exception {
        assertThat(accept(Commands.deleteObject(BUCKET, KEY, WriteCondition.NONE))
                        .removed())
                .isTrue();
    }

    List<Command.FreedCopy> freed(NodeId node) {
        return state.query(new Query.ListFreed(node, Optional.empty(), 100));
    }
}
