package flare.node.startup;

import flare.model.Fault;
import flare.model.FlareException;
import flare.node.process.Await;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Retries the metadata requests that startup requires. There is no timeout, so a shutdown must interrupt the calling thread.
 *
 * @param action names the requests in the message of a failure
 * @param step supplies the current startup step for log messages
 */
public record StartupRequests(String action, Supplier<String> step) {

    public static final StartupRequests READS =
            new StartupRequests("Reading the metadata", () -> "is waiting until it can read the metadata");

    private static final Logger LOG = LoggerFactory.getLogger(StartupRequests.class);
    private static final Duration LOG_INTERVAL = Duration.ofSeconds(30);
    private static final Duration RETRY_PAUSE = Duration.ofMillis(100);

    /** Retries a request for as long as it fails with UNAVAILABLE, for example during an election. */
    public <R> R retry(Supplier<CompletionStage<R>> request) {
        long warnAtNanos = System.nanoTime() + LOG_INTERVAL.toNanos();
        while (true) {
            Optional<R> result = await(unlessUnavailable(request.get()));
            if (result.isPresent()) {
                return result.get();
            }
            if (System.nanoTime() - warnAtNanos > 0) {
                LOG.warn("Still starting: this process {}", step.get());
                warnAtNanos = System.nanoTime() + LOG_INTERVAL.toNanos();
            }
            Await.pause(RETRY_PAUSE);
        }
    }

    /** Turns a failure with UNAVAILABLE into an empty result. */
    static <R> CompletionStage<Optional<R>> unlessUnavailable(CompletionStage<R> request) {
        return request.thenApply(Optional::of)
                .exceptionallyCompose(failure -> FlareException.hasFault(failure, Fault.UNAVAILABLE)
                        ? CompletableFuture.completedStage(Optional.empty())
                        : CompletableFuture.failedStage(failure));
    }

    private <R> R await(CompletionStage<R> result) {
        while (!Await.done(action, result, LOG_INTERVAL)) {
            LOG.warn("Still starting: this process {}", step.get());
        }
        return Await.started(action, result, LOG_INTERVAL);
    }
}
