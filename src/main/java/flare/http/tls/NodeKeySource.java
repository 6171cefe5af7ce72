package flare.http.tls;

import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Clock;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Provides the current keys for TLS between nodes. */
interface NodeKeySource {

    NodeKeys current();

    /** Returns the error of the last refresh, if it failed. */
    Optional<String> problem();

    void refresh();

    /** Returns the log message for a rejected connection. {@code untrusted} is true if its certificate was the cause. */
    String describeRejection(String peer, boolean untrusted);

    /** Keys from the files in {@code flare.nodes-tls}. */
    final class FromFiles implements NodeKeySource {

        private final Path ca;
        private final ReloadingCertificate<NodeKeys> certificate;

        FromFiles(NodeKeys.Files files, Clock clock) {
            this.ca = files.ca();
            this.certificate = new ReloadingCertificate<>(
                    List.of(files.chain(), files.key(), files.ca()),
                    () -> NodeKeys.load(files, clock.instant()),
                    clock);
        }

        @Override
        public NodeKeys current() {
            return certificate.current();
        }

        @Override
        public Optional<String> problem() {
            return certificate.problem();
        }

        @Override
        public void refresh() {
            certificate.refresh();
        }

        @Override
        public String describeRejection(String peer, boolean untrusted) {
            return "Rejected a connection with " + peer + ". Nodes must have a certificate issued by the CA in " + ca;
        }
    }

    /** Keys from a random certificate authority that exists only in this process's memory. */
    final class Ephemeral implements NodeKeySource {

        private static final int SEED_BYTES = 32;

        private final NodeKeys keys;

        Ephemeral() {
            byte[] seed = new byte[SEED_BYTES];
            new SecureRandom().nextBytes(seed);
            this.keys = DerivedAuthority.createKeys(List.of(new NodeCertificate.Seed("ephemeral", seed)));
        }

        @Override
        public NodeKeys current() {
            return keys;
        }

        @Override
        public Optional<String> problem() {
            return Optional.empty();
        }

        @Override
        public void refresh() {}

        @Override
        public String describeRejection(String peer, boolean untrusted) {
            return "Rejected a connection with " + peer + ". A single server accepts no Raft peers from other"
                    + " processes. To form a cluster, restart it with --peers";
        }
    }

    /** Keys that follow the accepted cluster secrets at once, so that a rotation needs no additional waiting. */
    final class FromSecret implements NodeKeySource {

        private static final Logger LOG = LoggerFactory.getLogger(FromSecret.class);

        private final Supplier<List<NodeCertificate.Seed>> seeds;
        private List<String> fingerprints;
        private NodeKeys keys;

        FromSecret(Supplier<List<NodeCertificate.Seed>> seeds) {
            List<NodeCertificate.Seed> first = seeds.get();
            this.seeds = seeds;
            this.fingerprints = fingerprints(first);
            this.keys = DerivedAuthority.createKeys(first);
        }

        @Override
        public synchronized NodeKeys current() {
            refresh();
            return keys;
        }

        @Override
        public Optional<String> problem() {
            return Optional.empty();
        }

        @Override
        public synchronized void refresh() {
            List<NodeCertificate.Seed> now = seeds.get();
            if (!fingerprints(now).equals(fingerprints)) {
                keys = DerivedAuthority.createKeys(now);
                fingerprints = fingerprints(now);
                LOG.info("TLS between nodes now uses the cluster secrets with the fingerprints {}", fingerprints);
            }
        }

        @Override
        public synchronized String describeRejection(String peer, boolean untrusted) {
            return "Rejected a connection with " + peer
                    + (untrusted ? ", which has a different cluster secret" : ", because the TLS handshake failed")
                    + ". All machines need the same FLARE_CLUSTER_SECRET and flare.nodes-tls settings. This process's"
                    + " secret has the fingerprint " + fingerprints.get(0);
        }

        private static List<String> fingerprints(List<NodeCertificate.Seed> seeds) {
            return seeds.stream().map(NodeCertificate.Seed::fingerprint).toList();
        }
    }
}
