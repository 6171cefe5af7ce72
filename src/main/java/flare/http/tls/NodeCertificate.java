package flare.http.tls;

import flare.config.NodeTlsSettings;
import java.net.InetSocketAddress;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.Stream;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.X509ExtendedKeyManager;
import javax.net.ssl.X509ExtendedTrustManager;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Mutual TLS between nodes: both sides must present a certificate from the nodes' certificate authority. The
 * certificate, key and certificate authority are reloaded when their files change, or are derived from the cluster
 * secret.
 */
public final class NodeCertificate implements PortTls {

    private static final Logger LOG = LoggerFactory.getLogger(NodeCertificate.class);
    private static final String[] PROTOCOLS = {"TLSv1.3"};
    private static final String FASTEST_SUITE = "TLS_AES_128_GCM_SHA256";
    /** Rejected connections are logged at most this often, because a rejected peer keeps retrying. */
    private static final Duration LOG_INTERVAL = Duration.ofSeconds(10);

    private final Clock clock;
    private final NodeKeySource certificate;
    // Frequent handshake failures must not suppress the more useful message about an untrusted certificate.
    private final LogLimit untrustedLimit = new LogLimit();
    private final LogLimit handshakeLimit = new LogLimit();

    private static final class LogLimit {
        Instant next = Instant.MIN;
        int suppressed;
    }

    /** The subject and expiry of the certificate in use, and the error of the last reload if it failed. */
    public record State(String subject, Instant notAfter, Optional<String> problem) {}

    /** Secret bytes from which a certificate authority is derived, and the fingerprint of their cluster secret. */
    public record Seed(String fingerprint, byte[] bytes) {}

    private NodeCertificate(NodeKeySource certificate, Clock clock) {
        this.clock = clock;
        this.certificate = certificate;
    }

    /** @param seeds returns a seed for each accepted secret. The first one issues this process's certificate */
    public static NodeCertificate derived(Supplier<List<Seed>> seeds, Clock clock) {
        return new NodeCertificate(new NodeKeySource.FromSecret(seeds), clock);
    }

    /** Creates a certificate that no other process trusts, and that trusts no other process. */
    public static NodeCertificate ephemeral(Clock clock) {
        return new NodeCertificate(new NodeKeySource.Ephemeral(), clock);
    }

    /** Loads the configured certificate, if there is one. Throws {@link InvalidCertificateException}. */
    public static Optional<NodeCertificate> of(NodeTlsSettings settings, Clock clock) {
        return settings.ca().map(ca -> new NodeCertificate(new NodeKeySource.FromFiles(files(settings), clock), clock));
    }

    /** Validates the files as at startup, and throws {@link InvalidCertificateException} if they are invalid. */
    public static void check(NodeTlsSettings settings, Clock clock) {
        NodeKeys.load(files(settings), clock.instant());
    }

    private static NodeKeys.Files files(NodeTlsSettings settings) {
        return new NodeKeys.Files(
                settings.ca().orElseThrow(),
                settings.certificate().orElseThrow(),
                settings.key().orElseThrow());
    }

    @Override
    public SSLEngine engine() {
        NodeKeys keys = certificate.current();
        if (keys.nativeTls().isPresent()) {
            return keys.nativeTls().get().serverEngine();
        }
        SSLEngine engine = keys.context().createSSLEngine();
        engine.setUseClientMode(false);
        SSLParameters parameters = tls13Only(engine);
        parameters.setNeedClientAuth(true);
        engine.setSSLParameters(parameters);
        return engine;
    }

    /** Creates a client-side engine for a connection to another node. */
    public SSLEngine clientEngine(String host, int port) {
        NodeKeys keys = certificate.current();
        if (keys.nativeTls().isPresent()) {
            return keys.nativeTls().get().clientEngine();
        }
        SSLEngine engine = keys.context().createSSLEngine(host, port);
        engine.setUseClientMode(true);
        engine.setSSLParameters(tls13Only(engine));
        return engine;
    }

    private static SSLParameters tls13Only(SSLEngine engine) {
        SSLParameters parameters = engine.getSSLParameters();
        parameters.setProtocols(PROTOCOLS);
        parameters.setCipherSuites(Stream.of(parameters.getCipherSuites())
                .sorted(Comparator.comparing(suite -> !suite.equals(FASTEST_SUITE)))
                .toArray(String[]::new));
        return parameters;
    }

    /** Returns a key manager that always uses the most recently loaded key. */
    public X509ExtendedKeyManager keys() {
        return new CurrentKey(() -> certificate.current().keys());
    }

    /** Returns a trust manager that always uses the most recently loaded certificate authorities. */
    public X509ExtendedTrustManager trust() {
        return new CaOnlyTrustManager(
                () -> certificate.current().trust(), reason -> logRejection("a Raft peer", true, reason));
    }

    public State state() {
        NodeKeys used = certificate.current();
        return new State(used.leaf().getSubjectX500Principal().getName(), used.notAfter(), certificate.problem());
    }

    @Override
    public void onHandshakeFailed(InetSocketAddress from, String reason) {
        logRejection(from.getHostString(), false, reason);
    }

    private synchronized void logRejection(String peer, boolean untrusted, String reason) {
        Instant now = clock.instant();
        LogLimit limit = untrusted ? untrustedLimit : handshakeLimit;
        if (now.isBefore(limit.next)) {
            limit.suppressed++;
            return;
        }
        limit.next = now.plus(LOG_INTERVAL);
        LOG.warn(
                "{}. Cause: {}{}",
                certificate.describeRejection(peer, untrusted),
                reason,
                limit.suppressed == 0 ? "" : " (" + limit.suppressed + " similar messages suppressed)");
        limit.suppressed = 0;
    }

    /** Reloads the certificate if its files have changed. Call this periodically. */
    public void refresh() {
        certificate.refresh();
    }
}
