package flare.node;

import flare.config.NodeTlsSettings;
import flare.config.Settings;
import flare.http.tls.InvalidCertificateException;
import flare.http.tls.NodeCertificate;
import flare.http.token.ClusterSecret;
import flare.metadata.group.RaftTransport;
import flare.node.process.ShutdownStack;
import flare.telemetry.Metrics;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Clock;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The certificates for the ports between nodes.
 *
 * @param certificate the certificate for TLS between nodes, which follows changes of its files or of the cluster secret
 * @param raftCertificate the same certificate. Without one, a server with root credentials still uses a certificate to
 *     keep other local accounts out, because Raft has no other authentication (decision 0097)
 */
record NodesTls(Optional<NodeCertificate> certificate, Optional<NodeCertificate> raftCertificate) {

    private static final Logger LOG = LoggerFactory.getLogger(NodesTls.class);

    static NodesTls start(
            Settings settings, Launch launch, ClusterSecret secret, Metrics metrics, ShutdownStack shutdown) {
        NodeTlsSettings set = settings.nodesTls();
        Optional<NodeCertificate> certificate = set.auto()
                ? Optional.of(NodeCertificate.derived(secret::authoritySeeds, Clock.systemUTC()))
                : load(set);
        certificate.ifPresent(used -> {
            shutdown.repeat("certificate between nodes", set.reloadInterval(), set.reloadInterval(), used::refresh);
            metrics.gauge(
                    "flare.nodes.tls.certificate.not.after",
                    "Unix time at which this process's certificate for connections between nodes expires",
                    () -> used.state().notAfter().getEpochSecond());
            metrics.gauge(
                    "flare.nodes.tls.certificate.stale",
                    "1 if the flare.nodes-tls files have changed but cannot be loaded",
                    () -> used.state().problem().isPresent() ? 1 : 0);
        });
        return new NodesTls(certificate, certificate.or(() -> forLoopback(settings, launch, secret)));
    }

    RaftTransport raft() {
        return raftCertificate
                .map(used -> RaftTransport.secured(used.keys(), used.trust()))
                .orElseGet(RaftTransport::plain);
    }

    private static Optional<NodeCertificate> forLoopback(Settings settings, Launch launch, ClusterSecret secret) {
        if (!settings.node().isApi() || !settings.s3().hasCredentials()) {
            return Optional.empty();
        }
        if (settings.raft().peers().isEmpty()) {
            return launch.standalone() ? Optional.of(NodeCertificate.ephemeral(Clock.systemUTC())) : Optional.empty();
        }
        // On another address, the data ports need TLS too, so the start fails without flare.nodes-tls.
        if (settings.raft().insecure() || !isLoopback(settings.node().bind())) {
            return Optional.empty();
        }
        LOG.info("The Raft port uses TLS, because root credentials are set. Peers of an earlier version cannot connect:"
                + " upgrade all of them, or set flare.raft.insecure = true");
        return Optional.of(NodeCertificate.derived(secret::authoritySeeds, Clock.systemUTC()));
    }

    private static boolean isLoopback(String bind) {
        InetAddress address = new InetSocketAddress(bind, 0).getAddress();
        return address != null && address.isLoopbackAddress();
    }

    private static Optional<NodeCertificate> load(NodeTlsSettings settings) {
        try {
            return NodeCertificate.of(settings, Clock.systemUTC());
        } catch (InvalidCertificateException e) {
            throw Secrets.certificateError("Cannot load the flare.nodes-tls files", e);
        }
    }
}
