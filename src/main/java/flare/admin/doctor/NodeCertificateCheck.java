package flare.admin.doctor;

import flare.http.tls.NodeCertificate.State;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/** Checks this process's node certificate. Once the certificate expires, other nodes reject the process. */
public final class NodeCertificateCheck {

    private static final String NAME = "node certificate";
    private static final String RENEW =
            "Replace the files in flare.nodes-tls with a new certificate. No restart is needed";
    private static final Duration WARN_BEFORE_EXPIRY = Duration.ofDays(7);

    private NodeCertificateCheck() {}

    public static Check create(Supplier<State> state, Clock clock) {
        return Check.of(NAME, () -> CompletableFuture.completedFuture(List.of(evaluate(state.get(), clock.instant()))));
    }

    private static Finding evaluate(State certificate, Instant now) {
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
