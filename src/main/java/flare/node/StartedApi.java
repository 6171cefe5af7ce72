package flare.node;

import flare.admin.ApiProcess;
import flare.admin.ClusterTrace;
import flare.admin.OtherProcesses;
import flare.admin.StatusWarning;
import flare.admin.doctor.Doctor;
import flare.auth.iam.Logins;
import flare.auth.iam.RootAccount;
import flare.auth.iam.SessionIssuer;
import flare.auth.oidc.BrowserLogins;
import flare.node.process.Await;
import flare.s3.S3Endpoint;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The parts of a started API node that the rest of the process uses.
 *
 * @param level returns true once a new cluster has reached its initial feature level
 * @param refreshNodes loads the data nodes of a new cluster as soon as they are registered
 */
record StartedApi(
        OtherProcesses others,
        ClusterTrace trace,
        int objectPort,
        S3Endpoint objects,
        Optional<RootAccount> root,
        Optional<Logins> logins,
        BrowserLogins providerLogins,
        SessionIssuer sessions,
        ApiProcess admin,
        Doctor doctor,
        Supplier<Redundancy> redundancy,
        BooleanSupplier level,
        Runnable refreshNodes,
        boolean createdCluster,
        List<String> bannerWarnings) {

    private static final Logger LOG = LoggerFactory.getLogger(StartedApi.class);
    private static final Duration READ_LIMIT = Duration.ofSeconds(60);
    private static final Duration READY_LIMIT = Duration.ofSeconds(15);
    private static final Duration RETRY_PAUSE = Duration.ofMillis(20);

    /** Waits until writes are possible. On timeout it only warns, because data nodes may start later. */
    void awaitReady() {
        long deadline = System.nanoTime() + READY_LIMIT.toNanos();
        List<String> reasons = notReadyReasons();
        while (!reasons.isEmpty() && System.nanoTime() < deadline) {
            refreshNodes.run();
            Await.pause(RETRY_PAUSE);
            reasons = notReadyReasons();
        }
        if (!reasons.isEmpty()) {
            LOG.warn("Started, but not ready: {}", String.join("; ", reasons));
        }
        admin.status().serving().finishStartup();
    }

    /** Logs the cluster's status warnings once at startup. */
    void warn() {
        // A single disk is the default. ObjectsFactory reports a missing key, after the other machines have had time to
        // supply it. The status still shows both.
        CompletionStage<List<String>> warnings = admin.status()
                .statusWithout(Set.of(StatusWarning.Kind.DISK_LOSS, StatusWarning.Kind.MISSING_KEY))
                .thenApply(status -> status.warnings());
        Await.orElse("Reading the status", warnings, READ_LIMIT, List.of()).forEach(LOG::warn);
    }

    private List<String> notReadyReasons() {
        List<String> reasons = Await.orElse(
                "Checking readiness",
                admin.status().notReadyReasons(),
                READ_LIMIT,
                List.of("the metadata does not respond"));
        return reasons.isEmpty() && !level.getAsBoolean()
                ? List.of("the new cluster is still being initialized")
                : reasons;
    }
}
