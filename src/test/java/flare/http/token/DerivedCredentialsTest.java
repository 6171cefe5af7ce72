package flare.http.token;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import flare.http.tls.NodeCertificate;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.security.interfaces.ECPublicKey;
import java.time.Clock;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.slf4j.LoggerFactory;

/** Tests the certificates and admin tokens that are derived from the cluster secret. */
class DerivedCredentialsTest {

    private static final String OLD = "a".repeat(32);
    private static final String NEW = "b".repeat(32);

    /** The expected values come from Python's hmac and OpenSSL. A change would split a cluster during an upgrade. */
    @Test
    void theDerivationNeverChanges() {
        ClusterSecret secret = ClusterSecret.of(OLD);
        X509Certificate authority = node(secret).trust().getAcceptedIssuers()[0];

        assertThat(authority.getSubjectX500Principal().getName()).isEqualTo("CN=Flare cluster secret 568b1ecc");
        assertThat(((ECPublicKey) authority.getPublicKey()).getW().getAffineX().toString(16))
                .isEqualTo("ac93c197dd42d08ee7a86dde03aae3ff0f6b03ea046b7e35a0345b04773e24f5");
        assertThat(secret.adminTokens())
                .containsExactly("4c21dfe46577cc887ab207407d4cee8e53dba04db7d79f9ae215038364d1960e");
    }

    @Test
    void failedHandshakesDoNotSuppressTheMessageAboutADifferentSecret() {
        NodeCertificate node = node(ClusterSecret.of(OLD));
        Logger logger = (Logger) LoggerFactory.getLogger(NodeCertificate.class);
        ListAppender<ILoggingEvent> log = new ListAppender<>();
        log.start();
        logger.addAppender(log);
        try {
            node.onHandshakeFailed(new InetSocketAddress(InetAddress.getLoopbackAddress(), 5000), "alert");
            assertThatThrownBy(() -> connect(node, node(ClusterSecret.of(NEW))))
                    .isInstanceOf(CertificateException.class);
        } finally {
            logger.detachAppender(log);
        }

        assertThat(log.list)
                .extracting(ILoggingEvent::getFormattedMessage)
                .anyMatch(line -> line.contains("has a different cluster secret"))
                .anyMatch(line -> line.contains("with localhost,"));
    }

    @Test
    void nodesTrustEachOtherOnlyWithTheSameSecret() throws CertificateException {
        NodeCertificate node = node(ClusterSecret.of(OLD));
        connect(node, node(ClusterSecret.of("\uFEFF" + OLD + "\r\n")));

        NodeCertificate stranger = node(ClusterSecret.of(NEW));
        assertThatThrownBy(() -> connect(node, stranger)).isInstanceOf(CertificateException.class);
    }

    @Test
    void nodesTrustEachOtherInEveryStepOfARotation() throws CertificateException {
        ClusterSecret first = ClusterSecret.of(OLD);
        ClusterSecret second = ClusterSecret.of(OLD);
        NodeCertificate one = node(first);
        NodeCertificate other = node(second);
        for (String step : new String[] {OLD + "\n" + NEW, NEW + "\n" + OLD, NEW}) {
            first.replace(step);
            connect(one, other);
            assertThat(second.adminTokens()).contains(first.adminTokens().get(0));
            second.replace(step);
        }

        NodeCertificate outdated = node(ClusterSecret.of(OLD));
        assertThatThrownBy(() -> connect(one, outdated)).isInstanceOf(CertificateException.class);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "aaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaa",
                "secret00000000000000000000000000",
                "01234567890123456789012345678901"
            })
    void rejectsAPatternAtStartupAndInARotation(String pattern) {
        String accepted = """
                0123456789abcdef0123456789abcdef
                the-cluster-secret-of-the-test-0123456789
                another-secret-another-secret-another
                """;
        ClusterSecret secret = ClusterSecret.of(accepted);
        secret.rejectPatterns();

        assertThatThrownBy(ClusterSecret.of(pattern)::rejectPatterns)
                .hasMessageContaining("openssl rand")
                .hasMessageNotContaining(pattern);
        assertThatThrownBy(() -> secret.replace(accepted + pattern)).hasMessageContaining("easy to guess");
        assertThat(secret.fingerprints()).hasSize(3);
    }

    private static NodeCertificate node(ClusterSecret secret) {
        return NodeCertificate.derived(secret::authoritySeeds, Clock.systemUTC());
    }

    private static void connect(NodeCertificate server, NodeCertificate client) throws CertificateException {
        server.trust().checkClientTrusted(chain(client), "UNKNOWN");
        client.trust().checkServerTrusted(chain(server), "UNKNOWN");
    }

    private static X509Certificate[] chain(NodeCertificate node) {
        return node.keys().getCertificateChain(node.keys().getServerAliases("EC", null)[0]);
    }
}
