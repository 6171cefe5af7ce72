package flare.http.tls;

import flare.config.TlsSettings;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import javax.net.ssl.SSLEngine;

/** TLS for the ports that clients use, with a certificate that is reloaded when its files change. */
public final class ServedCertificate implements PortTls {

    private final ReloadingCertificate<ServerCertificate> certificate;

    /** The DNS names and expiry of the certificate in use, and the error of the last reload if it failed. */
    public record State(List<String> names, Instant notAfter, Optional<String> problem) {
        public State {
            names = List.copyOf(names);
        }
    }

    /** Throws {@link InvalidCertificateException} if the files are invalid. */
    public ServedCertificate(Path chainFile, Path keyFile, Clock clock) {
        certificate = new ReloadingCertificate<>(
                List.of(chainFile, keyFile), () -> ServerCertificate.load(chainFile, keyFile), clock);
    }

    /** Loads the configured certificate, if there is one. Throws {@link InvalidCertificateException}. */
    public static Optional<ServedCertificate> of(TlsSettings settings, Clock clock) {
        return settings.certificate()
                .map(chain -> new ServedCertificate(chain, settings.key().orElseThrow(), clock));
    }

    /** Validates the files as at startup, and throws {@link InvalidCertificateException} if they are invalid. */
    public static void check(TlsSettings settings) {
        ServerCertificate.load(
                settings.certificate().orElseThrow(), settings.key().orElseThrow());
    }

    @Override
    public SSLEngine engine() {
        return certificate.current().engine();
    }

    public State state() {
        ServerCertificate served = certificate.current();
        return new State(served.names(), served.notAfter(), certificate.problem());
    }

    /** Reloads the certificate if its files have changed. Call this periodically. */
    public void refresh() {
        certificate.refresh();
    }
}
