package flare.admin;

import flare.admin.doctor.Check;
import flare.admin.doctor.Finding;
import flare.admin.doctor.Severity;
import flare.model.ByteSize;
import flare.model.Fault;
import flare.model.FlareException;
import flare.model.layout.Machine;
import flare.model.text.Durations;
import flare.util.Stages;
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
import java.util.stream.Stream;

/** Measures the network between each pair of machines, in both directions. */
public record LinkCheck(OtherProcesses others) implements Check {
    /** Responds with {@link #SAMPLE_BYTES} bytes. */
    public static final String SAMPLE_PATH = "/admin/link/sample";

    /** Responds with the result of {@link #measureFrom}. */
    public static final String MEASURE_PATH = "/admin/link/measure";

    public static final int SAMPLE_BYTES = 1 << 20;

    private static final String NAME = "network";
    private static final Duration TIMEOUT = Duration.ofSeconds(3);
    private static final long MIN_BYTES_PER_SECOND = 4 << 20;

    /** With more machines, only this machine's links are measured. */
    private static final int MAX_FULL_MESH = 8;

    record Link(String from, String to, long bytesPerSecond) {
        Stream<String> ends() {
            return Stream.of(from, to);
        }
    }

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
        List<CompletableFuture<Optional<Link>>> links = new ArrayList<>();
        for (Map.Entry<UUID, URI> one : urls.entrySet()) {
            for (Map.Entry<UUID, URI> other : urls.entrySet()) {
                boolean isWanted = urls.size() <= MAX_FULL_MESH
                        || List.of(one.getKey(), other.getKey()).contains(others.self());
                if (isWanted
                        && one.getKey().compareTo(other.getKey()) < 0
                        && !Machine.of(one.getValue()).equals(Machine.of(other.getValue()))) {
                    CompletableFuture<Optional<Link>> first = measureLink(one, other);
                    links.add(first);
                    links.add(first.thenCompose(done -> measureLink(other, one)));
                }
            }
        }
        return Stages.all(links)
                .thenApply(all -> judge(all.stream().flatMap(Optional::stream).toList()));
    }

    /** Returns empty if a machine is down or runs an older version, because other checks report that. */
    private CompletableFuture<Optional<Link>> measureLink(Map.Entry<UUID, URI> from, Map.Entry<UUID, URI> to) {
        CompletableFuture<Long> rate = to.getKey().equals(others.self())
                ? measure(from.getKey(), from.getValue())
                : others.post(
                                to.getKey(),
                                to.getValue(),
                                MEASURE_PATH + "?from=" + from.getKey(),
                                TIMEOUT.multipliedBy(2).plusSeconds(1))
                        .thenApply(json -> Long.valueOf(new String(json, StandardCharsets.US_ASCII).strip()));
        return rate.thenApply(bytes -> Optional.of(
                        new Link(from.getValue().getHost(), to.getValue().getHost(), bytes)))
                .exceptionally(failure -> Optional.empty());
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

    static List<Finding> judge(List<Link> links) {
        List<Link> slow = links.stream()
                .filter(link -> link.bytesPerSecond < MIN_BYTES_PER_SECOND)
                .toList();
        List<String> shared = slow.stream()
                .flatMap(Link::ends)
                .distinct()
                .filter(host -> slow.stream().allMatch(link -> link.ends().anyMatch(host::equals)))
                .toList();
        String remedy = shared.size() == 1
                ? "All slow links involve " + shared.get(0) + ". Check its network speed, its traffic and its load"
                : "Check the link's speed, its traffic and the load of both machines";
        return links.stream()
                .map(link -> new Finding(
                        NAME,
                        "from " + link.from + " to " + link.to,
                        slow.contains(link) ? Severity.WARN : Severity.OK,
                        describe(link.bytesPerSecond),
                        slow.contains(link) ? remedy : null))
                .toList();
    }

    private static String describe(long bytesPerSecond) {
        return bytesPerSecond == 0
                ? new ByteSize(SAMPLE_BYTES).format() + " did not arrive within " + Durations.format(TIMEOUT)
                : new ByteSize(bytesPerSecond).format() + "/s";
    }
}
