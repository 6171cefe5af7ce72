package flare.config;

import flare.config.value.Allowed;
import flare.config.value.NotAllowedException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;

/** HTTPS settings of the S3 endpoint. HTTPS is enabled if a certificate is set. */
public record TlsSettings(Optional<Path> certificate, Optional<Path> key, Duration reloadInterval) {

    public TlsSettings {
        if (certificate.isPresent() && key.isEmpty()) {
            throw new NotAllowedException("key", "the private key file, because certificate is set");
        }
        if (key.isPresent() && certificate.isEmpty()) {
            throw new NotAllowedException("certificate", "the certificate file, because key is set");
        }
        Allowed.positive("reload-interval", reloadInterval);
    }

    public boolean isOn() {
        return certificate.isPresent();
    }
}
