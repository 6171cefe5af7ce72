package flare.config;

import flare.config.value.Allowed;
import flare.config.value.NotAllowedException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;

/**
 * Settings for mutual TLS between the processes of a cluster, on the data ports and the Raft port.
 *
 * @param auto true to derive the certificates from the cluster secret
 * @param ca the certificate authority that issues the nodes' certificates
 * @param certificate this process's certificate, used both as a server and as a client
 */
public record NodeTlsSettings(
        boolean auto, Optional<Path> ca, Optional<Path> certificate, Optional<Path> key, Duration reloadInterval) {

    public NodeTlsSettings {
        if (ca.isPresent() || certificate.isPresent() || key.isPresent()) {
            if (auto) {
                throw new NotAllowedException("auto", "false if ca, certificate or key is set");
            }
            needed("ca", ca, "the CA certificate file");
            needed("certificate", certificate, "this process's certificate file");
            needed("key", key, "the private key file");
        }
        Allowed.positive("reload-interval", reloadInterval);
    }

    private static void needed(String name, Optional<Path> file, String what) {
        if (file.isEmpty()) {
            throw new NotAllowedException(name, what + ", because ca, certificate and key must be set together");
        }
    }

    public boolean isOn() {
        return auto || ca.isPresent();
    }

    public String scheme() {
        return isOn() ? "https" : "http";
    }
}
