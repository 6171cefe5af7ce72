package flare.admin;

import flare.metadata.Metadata;
import flare.metadata.Query;
import flare.model.Fault;
import flare.model.FlareException;
import flare.model.text.Durations;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/** Reads the metadata with a timeout, so that health and status requests do not hang if the metadata is unavailable. */
public record MetadataReader(Metadata metadata, Duration timeout) {
    /** Runs a query, and fails with UNAVAILABLE on timeout. The timeout does not cancel the query. */
    public <R> CompletableFuture<R> read(Query<R> query) {
        return metadata.read(query)
                .toCompletableFuture()
                .copy()
                .orTimeout(timeout.toMillis(), TimeUnit.MILLISECONDS)
                .exceptionallyCompose(failure -> CompletableFuture.failedStage(
                        failure instanceof TimeoutException
                                ? new FlareException(
                                        Fault.UNAVAILABLE,
                                        "The metadata did not respond within " + Durations.format(timeout) + " ("
                                                + metadata.status().describe() + ")")
                                : failure));
    }
}
