package flare.data.wire;

import flare.data.CopyProvider;
import flare.data.DataNode;
import flare.data.DataNode.CopyContent;
import flare.data.DataNodeException;
import flare.data.DataNodeException.Kind;
import flare.model.ChunkId;
import flare.model.FlareException;
import flare.model.text.Durations;
import flare.util.Futures;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeoutException;
import org.apache.pekko.stream.Materializer;

/**
 * Reads from a data node in this process with the stall timeout that a call over HTTP would have. Without the timeout,
 * a hung source disk would make the node that fetches from it appear to be hung.
 */
public record TimeLimitedProvider(DataNode node, Duration stallTimeout, Materializer materializer)
        implements CopyProvider {

    @Override
    public CompletionStage<CopyContent> get(ChunkId chunk, int firstBlock, int blocks) {
        CompletionStage<CopyContent> opening = node.get(chunk, firstBlock, blocks);
        return Futures.withTimeout(opening, stallTimeout)
                .exceptionallyCompose(failure -> {
                    opening.thenAccept(late -> late.cancel(materializer));
                    return CompletableFuture.failedFuture(translate(chunk, failure));
                })
                .thenApply(content -> content.buffered().isPresent() ? content : watched(chunk, content));
    }

    private CopyContent watched(ChunkId chunk, CopyContent content) {
        return new CopyContent(
                content.chunkLength(),
                content.crcs(),
                content.bytes()
                        .via(new WatchedBody(-1, stallTimeout, ending -> {}))
                        .mapError(Throwable.class, failure -> translate(chunk, failure)));
    }

    private Throwable translate(ChunkId chunk, Throwable wrapped) {
        Throwable failure = FlareException.unwrap(wrapped);
        return failure instanceof TimeoutException
                ? new DataNodeException(
                        Kind.UNREACHABLE,
                        "Cannot read chunk " + chunk + " from data node " + node.uuid() + ": no data received for "
                                + Durations.format(stallTimeout))
                : failure;
    }
}
