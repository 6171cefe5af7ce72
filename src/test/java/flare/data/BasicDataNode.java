package flare.data;

import flare.model.ChunkId;
import flare.telemetry.SyncTimes;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.apache.pekko.Done;
import org.apache.pekko.stream.Materializer;
import org.apache.pekko.stream.javadsl.Source;
import org.apache.pekko.util.ByteString;

/** A base for test doubles that streams every upload, and refuses the operations that few tests need. */
public interface BasicDataNode extends DataNode {

    @Override
    default CompletionStage<CopyReceipt> put(ChunkId chunk, ByteString whole, Materializer materializer) {
        return Source.single(whole).runWith(put(chunk, whole.size()), materializer);
    }

    @Override
    default CompletionStage<CopyReceipt> reconstruct(ChunkId shard, ReconstructRequest request) {
        return CompletableFuture.failedFuture(new DataNodeException(
                DataNodeException.Kind.REFUSED, "Data node " + uuid() + " does not support shard reconstruction"));
    }

    @Override
    default CompletionStage<CopyReceipt> restore(ChunkId chunk, CopyReceipt expected) {
        return CompletableFuture.failedFuture(new DataNodeException(
                DataNodeException.Kind.REFUSED, "Data node " + uuid() + " does not support restoring copies"));
    }

    @Override
    default CompletionStage<Done> releaseTrash() {
        return CompletableFuture.failedFuture(new DataNodeException(
                DataNodeException.Kind.REFUSED, "Data node " + uuid() + " does not support releasing its trash"));
    }

    @Override
    default CompletionStage<SyncTimes> measureSyncs() {
        return CompletableFuture.failedFuture(new DataNodeException(
                DataNodeException.Kind.REFUSED, "Data node " + uuid() + " does not support fsync measurements"));
    }
}
