package flare.admin;

import flare.metadata.Command;
import flare.metadata.Query;
import java.net.URI;
import java.time.Duration;
import java.util.Map;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/** Finds and calls the other API processes. It reads the local metadata, so that it also works without a leader. */
public record OtherProcesses(MetadataReader reader, PeerCalls calls) {
    /** Returns the admin URL of each process with a live session, including this one. */
    CompletableFuture<Map<UUID, URI>> list() {
        return reader.metadata()
                .readStale(new Query.ListSessions())
                .thenApply(sessions -> {
                    // After a crash, a process has two live sessions for a while. The later one has its current
                    // address.
                    Map<UUID, URI> urls = new TreeMap<>();
                    sessions.live()
                            .forEach(session ->
                                    session.url().ifPresent(url -> urls.put(UUID.fromString(session.process()), url)));
                    return urls;
                })
                .toCompletableFuture()
                .orTimeout(reader.timeout().toMillis(), TimeUnit.MILLISECONDS);
    }

    UUID self() {
        return Command.OpenSession.processOf(reader.metadata().status().peer());
    }

    /** Sends a POST request. The timeout includes the response body. */
    CompletableFuture<byte[]> post(UUID process, URI admin, String target, Duration timeout) {
        return calls.call(admin, process, "POST", target, timeout)
                .toCompletableFuture()
                .orTimeout(timeout.toMillis(), TimeUnit.MILLISECONDS);
    }
}
