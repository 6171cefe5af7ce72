package flare.data.wire;

import flare.http.token.NodeToken;
import flare.model.FlareException;
import java.net.URI;
import java.time.Duration;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Logs that a data node has a different cluster secret. Nodes are probed every few seconds, so the log is rate-limited. */
final class SecretMismatchLog {

    static final Duration INTERVAL = Duration.ofMinutes(10);

    private static final Logger LOG = LoggerFactory.getLogger(SecretMismatchLog.class);

    private final NodeCredentials credentials;
    private long quietUntilMillis = Long.MIN_VALUE;

    SecretMismatchLog(NodeCredentials credentials) {
        this.credentials = credentials;
    }

    /** Logs an error if a call to the node failed because the node rejected the token's signature. */
    void failed(URI node, Throwable failure) {
        if (String.valueOf(FlareException.unwrap(failure).getMessage()).contains(NodeToken.BAD_SIGNATURE) && isDue()) {
            LOG.error(
                    "The data node at {} has a different cluster secret, so this process cannot read from "
                            + "or write to it. Give all machines the same flare.cluster-secret or "
                            + "flare.cluster-secret-file. This process's secret has the fingerprint {}; run 'flare "
                            + "doctor' on each machine to compare.",
                    node,
                    credentials.secret().fingerprints().get(0));
        }
    }

    private synchronized boolean isDue() {
        long now = credentials.clock().millis();
        if (now < quietUntilMillis) {
            return false;
        }
        quietUntilMillis = now + INTERVAL.toMillis();
        return true;
    }
}
