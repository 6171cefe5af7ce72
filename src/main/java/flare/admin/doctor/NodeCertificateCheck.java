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
    private static final Duration SOON = Duration.ofDays(7);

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
    public CompletionStage<List<Finding>> look() {
        return CompletableFuture.completedFuture(List.of(found(state.get())));
    }

    private Finding found(State used) {
        Instant now = clock.instant();
        if (now.isAfter(used.notAfter())) {
            return Finding.fail(
                    NAME,
                    used.subject(),
                    "expired on " + used.notAfter() + ", so other nodes reject it" + problem(used),
                    RENEW);
        }
        String until = "valid until " + used.notAfter();
        if (used.problem().isPresent()) {
            return Finding.warn(
                    NAME,
                    used.subject(),
                    until + problem(used),
                    "Fix the certificate and key files, or the next start of this process will fail");
        }
        return now.isAfter(used.notAfter().minus(SOON))
                ? Finding.warn(NAME, used.subject(), until, RENEW)
                : Finding.ok(NAME, used.subject(), until);
    }

    private static String problem(State used) {
        return used.problem().map(why -> "; the files cannot be loaded: " + why).orElse("");
    }
}
