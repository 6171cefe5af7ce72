package flare.admin.http;

import flare.admin.PeerCalls;
import flare.admin.json.Status;
import flare.admin.json.WorkerStatus;
import flare.http.AuditAttribute;
import flare.http.GuardHeaders;
import flare.metadata.Command.OpenSession;
import flare.telemetry.MergedMetrics;
import flare.telemetry.MetricsHistory;
import flare.telemetry.audit.AuditField;
import flare.util.Json;
import flare.util.Stages;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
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
 * Makes the admin API respond identically on every API process by forwarding leader-only calls to the leader. A
 * browser cannot contact the leader itself, and the command line must not send its token unencrypted. Callers must have
 * authorized the request.
 */
public final class LeaderProxy {

    private static final Duration READ_TIMEOUT = Duration.ofSeconds(3);
    private static final Duration RECLAIM_TIMEOUT = Duration.ofMinutes(6);
    private static final long MAX_STATUS_BYTES = 64L << 20;

    private static final String STATUS = "/admin/status";

    private static final Set<String> OPERATOR_CALLS = Set.of("GET /admin/repair", "POST /admin/reclaim");

    private final ActorSystem<?> system;
    private final AdminPort port;
    private final PeerCalls peers;

    public LeaderProxy(ActorSystem<?> system, AdminPort port, PeerCalls peers) {
        this.system = system;
        this.port = port;
        this.peers = peers;
    }

    /** Returns true for the calls to the admin port that only the leader can answer. */
    public static boolean isForLeader(HttpRequest request) {
        return OPERATOR_CALLS.contains(
                request.method().value() + " " + request.getUri().path());
    }

    /** Like {@link #handle}, but leaves a malformed or unauthorized request to the admin port, which rejects it. */
    public CompletionStage<HttpResponse> handleForOperator(HttpRequest request, AdminAccess access) {
        if (request.getHeader(GuardHeaders.VIOLATION).isPresent()
                || access.check(request) != AdminAccess.Verdict.GRANTED) {
            return port.handle(request);
        }
        AuditAttribute.of(request).set(AuditField.IDENTITY, "operator");
        return handle(request);
    }

    /** Handles a request, on the leader if necessary. The result never fails. */
    public CompletionStage<HttpResponse> handle(HttpRequest request) {
        return switch (request.method().value() + " " + request.getUri().path()) {
            case "GET " + STATUS -> status(request);
            case "GET /admin/figures" -> metricsHistory(request);
            case "GET /admin/repair" -> forwardToLeader(AdminBody.discard(request, system), READ_TIMEOUT);
            case "POST /admin/reclaim" -> forwardToLeader(AdminBody.discard(request, system), RECLAIM_TIMEOUT);
            default -> port.handleAuthorized(request);
        };
    }

    /** Returns this process's status, with the leader's list of workers plus any local workers that have an alarm. */
    private CompletionStage<HttpResponse> status(HttpRequest request) {
        return localStatus(request).thenCompose(result -> {
            Status own = result.status();
            return callLeader(
                            own,
                            "GET",
                            STATUS,
                            READ_TIMEOUT,
                            leaderJson -> withLeaderWorkers(result.json(), own, leaderJson))
                    .exceptionally(failure -> json(withLeaderWarning(result.json(), own)));
        });
    }

    /** Forwards the request to the leader. Handles it locally if this process is the leader or forwarding fails. */
    private CompletionStage<HttpResponse> forwardToLeader(HttpRequest request, Duration timeout) {
        String path = request.getUri().path();
        return localStatus(HttpRequest.GET(STATUS))
                .thenCompose(result ->
                        callLeader(result.status(), request.method().value(), path, timeout, LeaderProxy::json))
                .exceptionallyCompose(failure -> port.handleAuthorized(request));
    }

    /** Merges the metrics history of all API processes that respond. */
    private CompletionStage<HttpResponse> metricsHistory(HttpRequest request) {
        String path = request.getUri().path()
                + request.getUri().rawQueryString().map(query -> "?" + query).orElse("");
        return port.handleAuthorized(request)
                .thenCompose(response -> response.status().intValue() != 200
                        ? CompletableFuture.completedStage(response)
                        : readBody(response)
                                .thenCompose(own -> callOtherProcesses(path)
                                        .thenApply(others -> mergeHistories(own, others))
                                        .exceptionally(failure -> json(own))));
    }

    private CompletionStage<List<byte[]>> callOtherProcesses(String path) {
        Function<Status.Session, CompletionStage<Optional<byte[]>>> call = session -> peers.call(
                        URI.create(String.valueOf(session.url())),
                        UUID.fromString(session.process()),
                        "GET",
                        path,
                        READ_TIMEOUT)
                .handle((result, failure) -> Optional.ofNullable(result));
        return localStatus(HttpRequest.GET(STATUS))
                .thenCompose(own -> Stages.inParallel(others(own.status()), call))
                .thenApply(responses ->
                        responses.stream().flatMap(Optional::stream).toList());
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

    private static HttpResponse mergeHistories(byte[] own, List<byte[]> others) {
        return json(Json.bytes(MergedMetrics.of(Stream.concat(Stream.of(own), others.stream())
                .map(json -> read(json, MetricsHistory.History.class))
                .toList())));
    }

    private record LocalStatus(byte[] json, Status status) {}

    private CompletionStage<LocalStatus> localStatus(HttpRequest request) {
        return port.handleAuthorized(request)
                .thenCompose(this::readBody)
                .thenApply(json -> new LocalStatus(json, read(json, Status.class)));
    }

    private CompletionStage<byte[]> readBody(HttpResponse response) {
        return response.entity()
                .withSizeLimit(MAX_STATUS_BYTES)
                .toStrict(READ_TIMEOUT.toMillis(), system)
                .thenApply(entity -> entity.getData().toArray());
    }

    private CompletionStage<HttpResponse> callLeader(
            Status own, String method, String path, Duration timeout, Function<byte[], HttpResponse> toResponse) {
        Status.Raft raft = own.raft();
        if (raft == null || raft.leading() || raft.leaderUrl() == null || raft.leader() == null) {
            return CompletableFuture.failedStage(new IOException("No remote leader is known"));
        }
        return peers.call(URI.create(raft.leaderUrl()), OpenSession.processOf(raft.leader()), method, path, timeout)
                .thenApply(toResponse);
    }

    private static HttpResponse withLeaderWorkers(byte[] own, Status status, byte[] leaderJson) {
        List<WorkerStatus> workers =
                new ArrayList<>(read(leaderJson, Status.class).workers());
        status.workers().stream().filter(worker -> worker.alarm() != null).forEach(workers::add);
        if (status.survives() != null && workers.stream().anyMatch(WorkerStatus::reportsUnreadableData)) {
            return json(with(
                    own,
                    Map.of("workers", workers, "survives", status.survives().withUnreadableData())));
        }
        return json(with(own, Map.of("workers", workers)));
    }

    private static byte[] withLeaderWarning(byte[] own, Status status) {
        Status.Raft raft = status.raft();
        if (raft == null || raft.leading()) {
            return own;
        }
        List<String> warnings = new ArrayList<>(status.warnings());
        warnings.add("the progress of background work is unavailable because the leader "
                + (raft.leaderUrl() == null ? "is not known" : raft.leaderUrl() + " does not respond"));
        return with(own, Map.of("warnings", warnings));
    }

    private static <T> T read(byte[] json, Class<T> type) {
        try {
            return Json.read(json, type);
        } catch (IOException e) {
            throw new UncheckedIOException("Cannot parse an admin response as " + type.getSimpleName(), e);
        }
    }

    private static byte[] with(byte[] json, Map<String, Object> fields) {
        try {
            return Json.with(json, fields);
        } catch (IOException e) {
            throw new UncheckedIOException("The status is not a JSON object", e);
        }
    }

    private static HttpResponse json(byte[] json) {
        return HttpResponse.create().withEntity(HttpEntities.create(ContentTypes.APPLICATION_JSON, json));
    }
}
