package flare.object.read;

import flare.model.NodeId;
import flare.object.read.CopyReader.OpenCopy;
import flare.object.read.StripeSources.ShardCopy;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.pekko.NotUsed;
import org.apache.pekko.actor.Cancellable;
import org.apache.pekko.stream.KillSwitches;
import org.apache.pekko.stream.SharedKillSwitch;
import org.apache.pekko.stream.javadsl.Source;
import org.apache.pekko.util.ByteString;

/**
 * Abandons one attempt of a {@link Reconstruction} if it waits for a silent node and other sources are available. A
 * machine that hangs often holds a source as well as the wanted shard. Thread-safe.
 */
final class SourceWatch {

    /** The failure of the source streams of an abandoned attempt. */
    static final class AbandonedException extends RuntimeException {
        AbandonedException() {
            super("a source is silent", null, false, false);
        }
    }

    private final CopyReader reader;
    private final Hedging hedging;
    private final StripeSources sources;
    private final Map<ShardCopy, Long> waitingSinceNanos = new ConcurrentHashMap<>();
    private final CompletableFuture<Optional<OpenCopy>> abandoned = new CompletableFuture<>();
    private final SharedKillSwitch streams = KillSwitches.shared("sources");
    private volatile boolean stopped;
    private volatile Cancellable timer = Cancellable.alreadyCancelled();

    SourceWatch(CopyReader reader, StripeSources sources) {
        this.reader = reader;
        this.hedging = reader.hedging();
        this.sources = sources;
    }

    /** Returns the opened source, or empty as soon as the attempt is abandoned. A late source is then released. */
    CompletionStage<Optional<OpenCopy>> watchOpening(ShardCopy source, CompletionStage<Optional<OpenCopy>> opening) {
        waitingSinceNanos.put(source, hedging.nanos());
        CompletableFuture<Optional<OpenCopy>> result = abandoned.copy();
        opening.thenAccept(copy -> {
            waitingSinceNanos.remove(source);
            if (!result.complete(copy)) {
                copy.ifPresent(late -> late.discard(reader.materializer()));
            }
        });
        return result;
    }

    /** Returns the source's bytes as a stream that fails if the attempt is abandoned. */
    Source<ByteString, NotUsed> watchBytes(ShardCopy source, Source<ByteString, NotUsed> bytes) {
        waitingSinceNanos.put(source, hedging.nanos());
        return bytes.map(piece -> {
                    hedging.recordResponse(source.node());
                    return piece;
                })
                .via(streams.flow())
                .watchTermination((none, ended) -> {
                    ended.thenRun(() -> waitingSinceNanos.remove(source));
                    return none;
                });
    }

    /** Checks the sources periodically until the attempt ends. */
    void runUntil(CompletionStage<?> attempt) {
        timer = hedging.schedule(Hedging.POLL_NANOS, this::check);
        attempt.whenComplete((done, failure) -> {
            stopped = true;
            timer.cancel();
        });
    }

    private void check() {
        if (stopped) {
            return;
        }
        List<NodeId> silent = waitingSinceNanos.entrySet().stream()
                .filter(wait -> hedging.isSilent(wait.getKey().node(), wait.getValue()))
                .map(wait -> wait.getKey().node())
                .toList();
        if (silent.isEmpty() || !sources.avoid(silent)) {
            timer = hedging.schedule(Hedging.POLL_NANOS, this::check);
            return;
        }
        silent.forEach(node -> hedging.recordTransfer(node, true));
        abandoned.complete(Optional.empty());
        streams.abort(new AbandonedException());
    }
}
