package flare.admin.doctor;

import flare.metadata.Metadata;
import flare.metadata.Query;
import flare.util.Stages;
import flare.util.io.RenewingHttpClient;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.time.Clock;
import java.time.DateTimeException;
import java.time.Duration;
import java.time.Instant;
import java.time.format.DateTimeFormatter;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;

/**
 * Compares the clocks of the cluster's API processes, because each process validates signatures against its own clock.
 * The remote time comes from the {@code Date} response header (RFC 9110, section 6.6.1), which has a resolution of one
 * second. Unreachable processes are skipped. Also detects if the Raft log's timestamp is ahead of all clocks.
 */
public final class ApiClocksCheck implements Check {

    private static final Duration TIMEOUT = Duration.ofSeconds(3);
    private static final long HALF_A_SECOND_MILLIS = 500;

    private final Metadata metadata;
    private final Clock clock;
    private final RenewingHttpClient client =
            new RenewingHttpClient(HttpClient.newBuilder().connectTimeout(TIMEOUT));

    public ApiClocksCheck(Metadata metadata, Clock clock) {
        this.metadata = metadata;
        this.clock = clock;
    }

    @Override
    public String name() {
        return ClockFinding.NAME;
    }

    @Override
    public CompletionStage<List<Finding>> run() {
        return metadata.read(new Query.ListSessions())
                .thenCompose(sessions -> offsets(sessions.live()))
                .thenCombine(metadata.read(new Query.GetTime()), this::findings);
    }

    /** @param millis the other process's clock minus this one's */
    private record Offset(URI admin, long millis) {}

    private List<Finding> findings(List<Offset> offsets, Instant metadataTime) {
        List<Finding> findings = new ArrayList<>();
        offsets.forEach(offset -> findings.add(ClockFinding.of("API process at " + offset.admin, offset.millis)));
        long latestMillis = offsets.stream().mapToLong(Offset::millis).reduce(0, Math::max);
        ClockFinding.ofMetadata(metadataTime, clock.instant().plusMillis(latestMillis))
                .ifPresent(findings::add);
        return findings;
    }

    private CompletionStage<List<Offset>> offsets(List<Query.SessionInfo> sessions) {
        List<URI> urls =
                sessions.stream().flatMap(session -> session.url().stream()).toList();
        return Stages.inParallel(urls, this::offset)
                .thenApply(found -> found.stream().flatMap(Optional::stream).toList());
    }

    private CompletionStage<Optional<Offset>> offset(URI admin) {
        HttpRequest request = HttpRequest.newBuilder(admin.resolve("/health/live"))
                .timeout(TIMEOUT)
                .build();
        long sentMillis = clock.millis();
        return client.sendAsync(request, BodyHandlers.discarding())
                .handle((response, failure) -> Optional.ofNullable(response)
                        .flatMap(ApiClocksCheck::date)
                        .map(date -> new Offset(
                                admin,
                                date.toEpochMilli() + HALF_A_SECOND_MILLIS - (sentMillis + clock.millis()) / 2)));
    }

    private static Optional<Instant> date(HttpResponse<?> response) {
        try {
            return response.headers()
                    .firstValue("Date")
                    .map(text -> Instant.from(DateTimeFormatter.RFC_1123_DATE_TIME.parse(text)));
        } catch (DateTimeException e) {
            return Optional.empty();
        }
    }
}
