package flare.node;

import flare.admin.json.CertificateStatus;
import flare.config.Settings;
import flare.config.TlsSettings;
import flare.http.tls.InvalidCertificateException;
import flare.http.tls.ServedCertificate;
import flare.node.process.ShutdownStack;
import flare.telemetry.Metrics;
import java.time.Clock;
import java.util.Optional;

/** The optional certificate of the S3 endpoint. It is loaded at startup and reloaded when its files change. */
record Https(Optional<ServedCertificate> certificate) {

    static Https start(Settings settings, Metrics metrics, ShutdownStack shutdown) {
        TlsSettings tls = settings.http().tls();
        Https https = new Https(load(tls));
        https.certificate.ifPresent(served -> {
            shutdown.repeat("certificate", tls.reloadInterval(), tls.reloadInterval(), served::refresh);
            metrics.gauge(
                    "flare.tls.certificate.not.after",
                    "Unix time at which the certificate of the S3 endpoint expires",
                    () -> served.state().notAfter().getEpochSecond());
            metrics.gauge(
                    "flare.tls.certificate.stale",
                    "1 if the certificate or key file has changed but cannot be loaded",
                    () -> served.state().problem().isPresent() ? 1 : 0);
        });
        return https;
    }

    private static Optional<ServedCertificate> load(TlsSettings tls) {
        try {
            return ServedCertificate.of(tls, Clock.systemUTC());
        } catch (InvalidCertificateException e) {
            throw Secrets.certificateError("Cannot load flare.http.tls.certificate and its key", e);
        }
    }

    Optional<CertificateStatus> status() {
        return certificate
                .map(ServedCertificate::state)
                .map(state -> new CertificateStatus(
                        state.names(),
                        state.notAfter().toString(),
                        !state.notAfter().isAfter(Clock.systemUTC().instant()),
                        state.problem().orElse(null)));
    }
}
