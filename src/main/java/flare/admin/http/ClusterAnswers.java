package flare.admin.http;

import flare.admin.PeerCalls;
import flare.admin.json.AdminJson;
import flare.admin.json.Status;
import flare.admin.json.WorkerStatus;
import flare.metadata.Command.OpenSession;
import flare.telemetry.MergedMetrics;
import flare.telemetry.MetricsHistory;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.stream.Stream;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.http.javadsl.model.ContentTypes;
import org.apache.pekko.http.javadsl.model.HttpEntities;
import org.apache.pekko.http.javadsl.model.HttpRequest;
import org.apache.pekko.http.javadsl.model.HttpResponse;

/**
 * Makes the admin API respond identically on every API process by forwarding leader-only calls to the leader. The
 * console needs this because a browser, unlike the command line, cannot contact the leader itself. Callers must have
 * authorized the request.
 */
public final class ClusterAnswers {

    private static final Duration ANSWER_LIMIT = Duration.ofSeconds(3);
    private static final Duration WORK_LIMIT = Duration.ofMinutes(6);
    private static final long MAX_STATUS_BYTES = 64L << 20;

    private static final String STATUS = "/admin/status";

    private final ActorSystem<?> system;
    private final AdminPort port;
    private final PeerCalls peers;

    public ClusterAnswers(ActorSystem<?> system, AdminPort port, PeerCalls peers) {
        this.system = system;
        this.port = port;
        this.peers = peers;
    }

    /** Never fails. */
    public CompletionStage<HttpResponse> handle(HttpRequest request) {
        return switch (request.method().value() + " " + request.getUri().path()) {
            case "GET " + STATUS -> status(request);
            case "GET /admin/figures" -> figures(request);
            case "GET /admin/repair" -> fromLeader(AdminBody.discard(request, system), ANSWER_LIMIT);
            case "POST /admin/reclaim" -> fromLeader(AdminBody.discard(request, system), WORK_LIMIT);
            default -> port.handleAuthorized(request);
        };
    }

    /** Returns the local status with the leader's workers, plus any local workers that have an alarm. */
    private CompletionStage<HttpResponse> status(HttpRequest request) {
        return own(request).thenCompose(answer -> {
            Status own = answer.status();
            return ask(own, "GET", STATUS, ANSWER_LIMIT, leaders -> merged(answer.json(), own, leaders))
                    .exceptionally(failure -> json(without(answer.json(), own)));
        });
    }

    /** Forwards the request. Handles it locally if this process is the leader or the leader does not respond. */
    private CompletionStage<HttpResponse> fromLeader(HttpRequest request, Duration limit) {
        String path = request.getUri().path();
        return own(HttpRequest.GET(STATUS))
                .thenCompose(
                        answer -> ask(answer.status(), request.method().value(), path, limit, ClusterAnswers::json))
                .exceptionallyCompose(failure -> port.handleAuthorized(request));
    }

    /** Merges the metrics history of all API processes that respond. */
    private CompletionStage<HttpResponse> figures(HttpRequest request) {
        String path = request.getUri().path()
                + request.getUri().rawQueryString().map(query -> "?" + query).orElse("");
        return port.handleAuthorized(request)
                .thenCompose(response -> response.status().intValue() != 200
                        ? CompletableFuture.completedStage(response)
                        : data(response)
                                .thenCompose(own -> ofOthers(path)
                                        .thenApply(others -> joined(own, others))
                                        .exceptionally(failure -> json(own))));
    }

    private CompletionStage<List<byte[]>> ofOthers(String path) {
        return own(HttpRequest.GET(STATUS)).thenCompose(own -> {
            List<CompletableFuture<Optional<byte[]>>> answers = new ArrayList<>();
            for (Status.Session session : others(own.status())) {
                answers.add(peers.ask(
                                URI.create(String.valueOf(session.url())),
                                UUID.fromString(session.process()),
                                "GET",
                                path,
                                ANSWER_LIMIT)
                        .toCompletableFuture()
                        .handle((answer, failure) -> Optional.ofNullable(answer)));
            }
            return CompletableFuture.allOf(answers.toArray(CompletableFuture<?>[]::new))
                    .thenApply(done -> answers.stream()
                            .flatMap(answer -> answer.join().stream())
                            .toList());
        });
    }

    private static List<Status.Session> others(Status status) {
        Status.Raft raft = status.raft();
        Status.Sessions sessions = status.sessions();
        if (raft == null || sessions == null) {
            return List.of();
        }
        String self = OpenSession.processOf(raft.peer()).toString();
        return sessions.live().stream()
                .filter(session -> session.url() != null && !session.process().equals(self))
                .toList();
    }

    private static HttpResponse joined(byte[] own, List<byte[]> others) {
        return json(AdminJson.bytes(MergedMetrics.of(Stream.concat(Stream.of(own), others.stream())
                .map(json -> read(json, MetricsHistory.Told.class))
                .toList())));
    }

    private record Own(byte[] json, Status status) {}

    private CompletionStage<Own> own(HttpRequest request) {
        return port.handleAuthorized(request)
                .thenCompose(this::data)
                .thenApply(json -> new Own(json, read(json, Status.class)));
    }

    private CompletionStage<byte[]> data(HttpResponse response) {
        return response.entity()
                .withSizeLimit(MAX_STATUS_BYTES)
                .toStrict(ANSWER_LIMIT.toMillis(), system)
                .thenApply(entity -> entity.getData().toArray());
    }

    private CompletionStage<HttpResponse> ask(
            Status own, String method, String path, Duration limit, Function<byte[], HttpResponse> shown) {
        Status.Raft raft = own.raft();
        if (raft == null || raft.leading() || raft.leaderUrl() == null || raft.leader() == null) {
            return CompletableFuture.failedStage(new IOException("No remote leader is known"));
        }
        return peers.ask(URI.create(raft.leaderUrl()), OpenSession.processOf(raft.leader()), method, path, limit)
                .thenApply(shown);
    }

    private static HttpResponse merged(byte[] own, Status status, byte[] leaders) {
        List<WorkerStatus> workers = new ArrayList<>(read(leaders, Status.class).workers());
        status.workers().stream().filter(worker -> worker.alarm() != null).forEach(workers::add);
        return json(with(own, Map.of("workers", workers)));
    }

    private static byte[] without(byte[] own, Status status) {
        Status.Raft raft = status.raft();
        if (raft == null || raft.leading()) {
            return own;
        }
        List<String> warnings = new ArrayList<>(status.warnings() == null ? List.of() : status.warnings());
        warnings.add("the progress of background work is unavailable because the leader "
                + (raft.leaderUrl() == null ? "is not known" : raft.leaderUrl() + " does not respond"));
        return with(own, Map.of("warnings", warnings));
    }

    private static <T> T read(byte[] json, Class<T> type) {
        try {
            return AdminJson.read(json, type);
        } catch (IOException e) {
            throw new UncheckedIOException("Cannot parse an admin response as " + type.getSimpleName(), e);
        }
    }

    private static byte[] with(byte[] json, Map<String, Object> fields) {
        try {
            return AdminJson.with(json, fields);
        } catch (IOException e) {
            throw new UncheckedIOException("The status is not a JSON object", e);
        }
    }

    private static HttpResponse json(byte[] json) {
        return HttpResponse.create().withEntity(HttpEntities.create(ContentTypes.APPLICATION_JSON, json));
    }
}
