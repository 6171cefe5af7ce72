package flare.http.tls;

import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Holds a certificate, reloads it when its files change, and warns before it expires. If the new files are invalid,
 * the previous certificate stays in use. A reload never affects open connections.
 */
final class ReloadingCertificate<T extends ReloadingCertificate.Loaded> {

    private static final Logger LOG = LoggerFactory.getLogger(ReloadingCertificate.class);
    private static final Duration WARN_BEFORE_EXPIRY = Duration.ofDays(7);
    private static final Duration WARNING_INTERVAL = Duration.ofDays(1);

    private final Path chainFile;
    private final Supplier<T> load;
    private final Clock clock;
    private final FileReloader reloader;
    private volatile T current;
    private Instant nextWarning = Instant.MIN;

    /** The validity period of a loaded certificate. */
    interface Loaded {
        Instant notBefore();

        Instant notAfter();
    }

    /**
     * @param files the files to watch, starting with the certificate chain
     * @param load reads the files, or throws {@link InvalidCertificateException}
     */
    ReloadingCertificate(List<Path> files, Supplier<T> load, Clock clock) {
        this.chainFile = files.get(0);
        this.load = load;
        this.clock = clock;
        this.reloader = new FileReloader(files);
        this.current = load.get();
        warnAboutValidity();
    }

    T current() {
        return current;
    }

    Optional<String> problem() {
        return reloader.problem();
    }

    synchronized void refresh() {
        reloader.poll(this::reload, this::logFailure);
        warnAboutValidity();
    }

    private Optional<String> reload() {
        try {
            current = load.get();
            nextWarning = Instant.MIN;
            LOG.info("Reloaded the certificate {}, valid until {}", chainFile, current.notAfter());
            return Optional.empty();
        } catch (InvalidCertificateException e) {
            return Optional.of(String.valueOf(e.getMessage()));
        }
    }

    private void logFailure(String reason) {
        LOG.error(
                "Cannot load the new certificate: {}. Still using the previous one, valid until {}.",
                reason,
                current.notAfter());
    }

    private void warnAboutValidity() {
        Instant now = clock.instant();
        if (now.isBefore(nextWarning)) {
            return;
        }
        if (now.isAfter(current.notAfter())) {
            LOG.error("The certificate {} expired on {}, so connections will fail", chainFile, current.notAfter());
        } else if (now.isBefore(current.notBefore())) {
            LOG.warn("The certificate {} is not valid until {}", chainFile, current.notBefore());
        } else if (now.isAfter(current.notAfter().minus(WARN_BEFORE_EXPIRY))) {
            LOG.warn("The certificate {} expires on {}", chainFile, current.notAfter());
        } else {
            return;
        }
        nextWarning = now.plus(WARNING_INTERVAL);
    }
}
