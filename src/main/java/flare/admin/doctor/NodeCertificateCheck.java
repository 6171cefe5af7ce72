package flare.admin.doctor;

import flare.http.tls.NodeCertificate.State;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;

/** Checks this process's node certificate. Once the certificate expires, other nodes reject the process. */
public final class NodeCertificateCheck implements Check {

    private static final String NAME = "node certificate";
    private static final String RENEW =
            "Replace the files in flare.nodes-tls with a new certificate. No restart is needed";
    private static final Duration WARN_BEFORE_EXPIRY = Duration.ofDays(7);

    private final Supplier<State> state;
    private final Clock clock;

    public NodeCertificateCheck(Supplier<State> state, Clock clock) {
        this.state = state;
        this.clock = clock;
    }

    @Override
    public String name() {
        return NAME;
    }

    @Override
    public CompletionStage<List<Finding>> run() {
        return CompletableFuture.completedFuture(List.of(evaluate(state.get())));
    }

    private Finding evaluate(State certificate) {
        Instant now = clock.instant();
        if (now.isAfter(certificate.notAfter())) {
            return Finding.fail(
                    NAME,
                    certificate.subject(),
                    "expired on " + certificate.notAfter() + ", so other nodes reject it" + problem(certificate),
                    RENEW);
        }
        String until = "valid until " + certificate.notAfter();
        if (certificate.problem().isPresent()) {
            return Finding.warn(
                    NAME,
                    certificate.subject(),
                    until + problem(certificate),
                    "Fix the certificate and key files, or the next start of this process will fail");
        }
        return now.isAfter(certificate.notAfter().minus(WARN_BEFORE_EXPIRY))
                ? Finding.warn(NAME, certificate.subject(), until, RENEW)
                : Finding.ok(NAME, certificate.subject(), until);
    }

    private static String problem(State certificate) {
        return certificate
                .problem()
                .map(why -> "; the files cannot be loaded: " + why)
                .orElse("");
    }
}
