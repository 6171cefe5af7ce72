package flare.admin;

import flare.admin.doctor.Check;
import flare.admin.doctor.Finding;
import flare.admin.doctor.Severity;
import flare.model.ByteSize;
import flare.model.Fault;
import flare.model.FlareException;
import flare.model.Machine;
import flare.model.text.Durations;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeoutException;

/** Measures the network between this machine and each other one, in both directions. */
public record LinkCheck(OtherProcesses others) implements Check {
    /** Responds with {@link #SAMPLE_BYTES} bytes. */
    public static final String SAMPLE_PATH = "/admin/link/sample";

    /** Responds with the result of {@link #measureFrom}. */
    public static final String MEASURE_PATH = "/admin/link/measure";

    public static final int SAMPLE_BYTES = 1 << 20;

    private static final String NAME = "network";
    private static final Duration TIMEOUT = Duration.ofSeconds(3);
    private static final long MIN_BYTES_PER_SECOND = 4 << 20;

    @Override
    public String name() {
        return NAME;
    }

    @Override
    public CompletionStage<List<Finding>> runQuickly() {
        return CompletableFuture.completedStage(List.of());
    }

    @Override
    public CompletionStage<List<Finding>> run() {
        // Return no findings if the sessions cannot be read, because the metadata check reports that failure.
        return others.list().thenCompose(this::measureAll).exceptionally(failure -> List.of());
    }

    /** Returns the bytes per second of a download from another process, or 0 if it times out. */
    public CompletionStage<Long> measureFrom(UUID process) {
        return others.list()
                .thenCompose(urls -> measure(
                        process,
                        Optional.ofNullable(urls.get(process))
                                .orElseThrow(() -> new FlareException(
                                        Fault.NO_SUCH_NODE, "Process " + process + " has no live session"))));
    }

    private CompletionStage<List<Finding>> measureAll(Map<UUID, URI> urls) {
        URI own = urls.remove(others.self());
        List<CompletableFuture<Optional<Finding>>> links = new ArrayList<>();
        urls.forEach((process, url) -> {
            if (own != null && !Machine.of(url).equals(Machine.of(own))) {
                CompletableFuture<Optional<Finding>> inbound = judge(url, own, measure(process, url));
                links.add(inbound);
                links.add(inbound.thenCompose(done -> judge(own, url, measureTo(process, url))));
            }
        });
        return CompletableFuture.allOf(links.toArray(CompletableFuture<?>[]::new))
                .thenApply(done ->
                        links.stream().flatMap(link -> link.join().stream()).toList());
    }

    private CompletableFuture<Long> measureTo(UUID process, URI url) {
        return others.post(
                        process,
                        url,
                        MEASURE_PATH + "?from=" + others.self(),
                        TIMEOUT.multipliedBy(2).plusSeconds(1))
                .thenApply(json -> Long.valueOf(new String(json, StandardCharsets.US_ASCII).strip()));
    }

    /** Takes the better of two downloads, because the first includes connecting and TCP's slow start. */
    private CompletableFuture<Long> measure(UUID process, URI url) {
        return download(process, url)
                .thenCompose(first -> first == 0
                        ? CompletableFuture.completedFuture(first)
                        : download(process, url).thenApply(second -> Math.max(first, second)));
    }

    private CompletableFuture<Long> download(UUID process, URI url) {
        long startedNanos = System.nanoTime();
        return others.post(process, url, SAMPLE_PATH, TIMEOUT)
                .thenApply(sample -> (long) (1e9 * sample.length / (System.nanoTime() - startedNanos)))
                .exceptionallyCompose(failure -> FlareException.unwrap(failure) instanceof TimeoutException
                        ? CompletableFuture.completedFuture(0L)
                        : CompletableFuture.failedFuture(failure));
    }

    /** Omits a machine that is down or runs an older version, because other checks report that. */
    private static CompletableFuture<Optional<Finding>> judge(URI from, URI to, CompletableFuture<Long> rate) {
        return rate.thenApply(bytes -> Optional.of(judge("from " + from.getHost() + " to " + to.getHost(), bytes)))
                .exceptionally(failure -> Optional.empty());
    }

    private static Finding judge(String link, long bytesPerSecond) {
        String value = bytesPerSecond == 0
                ? new ByteSize(SAMPLE_BYTES).format() + " did not arrive within " + Durations.format(TIMEOUT)
                : new ByteSize(bytesPerSecond).format() + "/s";
        return bytesPerSecond >= MIN_BYTES_PER_SECOND
                ? new Finding(NAME, link, Severity.OK, value, null)
                : new Finding(
                        NAME,
                        link,
                        Severity.WARN,
                        value,
                        "Check the link's speed, its traffic and the load of both machines. If several links are slow, start with the machine that they share");
    }
}
