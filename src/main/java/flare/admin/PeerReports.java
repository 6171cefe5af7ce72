package flare.admin;

import flare.admin.doctor.ClusterReports;
import flare.admin.doctor.Doctor;
import flare.admin.doctor.Finding;
import flare.admin.doctor.ProcessReport;
import flare.admin.doctor.SharedSettings;
import flare.admin.json.Status;
import flare.metadata.Command.OpenSession;
import flare.metadata.Query;
import flare.model.FlareException;
import java.io.IOException;
import java.net.ConnectException;
import java.net.URI;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/**
 * Collects the reports of all API processes that have a live session. A report is a status with additional fields.
 *
 * @param settings the settings of this process, which the other processes must share
 */
public record PeerReports(MetadataReader reader, PeerCalls calls, SharedSettings settings) {

    /** Values of the status route's parameter {@code scope}, for a report with and without the checks. */
    public static final String CHECKS_SCOPE = "peer-checks";

    public static final String SETTINGS_SCOPE = "peer-settings";

    private static final Duration TIMEOUT = Doctor.QUICK_TIMEOUT.plusSeconds(3);

    /** The fields that a report adds to the status. */
    record Details(List<Finding> checks, Map<String, List<String>> fingerprints) {

        Details {
            checks = List.copyOf(checks);
            fingerprints = Map.copyOf(fingerprints);
        }
    }

    /** Reads the sessions from the local metadata, because the reports are also needed when there is no leader. */
    CompletionStage<ClusterReports> collect(CompletionStage<ProcessReport> local, String scope) {
        return reader.metadata()
                .readStale(new Query.ListSessions())
                .thenApply(Query.Sessions::live)
                .toCompletableFuture()
                .orTimeout(reader.timeout().toMillis(), TimeUnit.MILLISECONDS)
                .handle((live, failure) -> failure == null
                        ? collect(live, local, scope)
                        : local.thenApply(own -> new ClusterReports(
                                List.of(own), Map.of("other processes", "cannot list them: " + describe(failure)))))
                .thenCompose(reports -> reports);
    }

    private CompletionStage<ClusterReports> collect(
            List<Query.SessionInfo> live, CompletionStage<ProcessReport> local, String scope) {
        // After a crash, a process has two live sessions for a while. The later one has its current address.
        Map<String, Query.SessionInfo> sessions = new HashMap<>();
        live.forEach(session -> sessions.put(session.process(), session));
        Query.SessionInfo self = sessions.remove(
                OpenSession.processOf(reader.metadata().status().peer()).toString());

        var reports = new ConcurrentLinkedQueue<ProcessReport>();
        Map<String, String> unreachable = new ConcurrentHashMap<>();
        List<CompletableFuture<Void>> pending = new ArrayList<>();
        pending.add(local.thenApply(own -> self == null ? own : own.withName(nameOf(self)))
                .thenAccept(reports::add)
                .toCompletableFuture());
        for (Query.SessionInfo session : sessions.values()) {
            pending.add(fetch(session, scope).thenAccept(reports::add).exceptionally(failure -> {
                unreachable.put(nameOf(session), describe(failure));
                return null;
            }));
        }
        return CompletableFuture.allOf(pending.toArray(CompletableFuture<?>[]::new))
                .thenApply(done -> new ClusterReports(List.copyOf(reports), unreachable));
    }

    private CompletableFuture<ProcessReport> fetch(Query.SessionInfo session, String scope) {
        if (session.url().isEmpty()) {
            return CompletableFuture.failedFuture(new IOException("its admin port is unknown"));
        }
        return calls.call(
                        session.url().get(),
                        UUID.fromString(session.process()),
                        "GET",
                        "/admin/status?scope=" + scope,
                        TIMEOUT)
                .thenApply(json -> parse(nameOf(session), json))
                .toCompletableFuture()
                .orTimeout(TIMEOUT.toMillis(), TimeUnit.MILLISECONDS);
    }

    static ProcessReport parse(String name, byte[] json) {
        Details details = PeerCalls.parse(json, Details.class, "a status");
        Status status = PeerCalls.parse(json, Status.class, "a status");
        return new ProcessReport(name, status, details.checks(), details.fingerprints());
    }

    private static String nameOf(Query.SessionInfo session) {
        return session.url().map(URI::getAuthority).orElse("process " + session.process());
    }

    static String describe(Throwable failure) {
        Throwable cause = FlareException.unwrap(failure);
        if (cause instanceof ConnectException || cause instanceof TimeoutException) {
            return "no response";
        }
        return Objects.requireNonNullElse(cause.getMessage(), cause.toString());
    }
}
