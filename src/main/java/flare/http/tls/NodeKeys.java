package flare.http.tls;

import java.io.IOException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.PrivateKey;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import javax.net.ssl.KeyManager;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManager;
import javax.net.ssl.TrustManagerFactory;
import javax.net.ssl.X509ExtendedKeyManager;
import javax.net.ssl.X509ExtendedTrustManager;

/**
 * A snapshot of a node's certificate, its private key, and the certificate authorities that it trusts.
 *
 * @param notAfter the earliest expiry time in the certificate chain
 * @param nativeTls empty for certificates from files, because BoringSSL supports fewer algorithms than the JDK
 */
record NodeKeys(
        X509Certificate leaf,
        Instant notAfter,
        X509ExtendedKeyManager keys,
        X509ExtendedTrustManager trust,
        SSLContext context,
        Optional<NativeTls> nativeTls)
        implements ReloadingCertificate.Loaded {

    private static final char[] NONE = {};
    /** The key algorithms supported by Netty's OpenSSL provider, which Ratis uses for TLS. */
    private static final Set<String> ALGORITHMS = Set.of("RSA", "EC");

    /** The {@code authType} value that the JDK uses to check a server's certificate in TLS 1.3. */
    private static final String TLS_13 = "UNKNOWN";

    /**
     * @param ca one or more CA certificates; more than one is needed while the CA is being rotated
     * @param chain the node's certificate, followed by any intermediate certificates
     */
    record Files(Path ca, Path chain, Path key) {}

    /**
     * Loads the files. Throws {@link InvalidCertificateException} if they are invalid or other nodes would reject them.
     */
    static NodeKeys load(Files files, Instant now) {
        List<X509Certificate> authorities = ServerCertificate.chain(PemFile.read(files.ca()));
        List<X509Certificate> chain = ServerCertificate.chain(PemFile.read(files.chain()));
        PrivateKey key =
                PrivateKeyFile.read(PemFile.read(files.key()), chain.get(0).getPublicKey());
        for (X509Certificate authority : authorities) {
            if (authority.getBasicConstraints() < 0) {
                throw new InvalidCertificateException(
                        files.ca(),
                        "the certificate of " + authority.getSubjectX500Principal() + " is not a CA certificate",
                        null);
            }
        }
        checkTime(files.chain(), chain, now);
        String algorithm = chain.get(0).getPublicKey().getAlgorithm();
        if (!ALGORITHMS.contains(algorithm)) {
            throw new InvalidCertificateException(
                    files.chain(),
                    "the key algorithm is " + algorithm + ", but TLS for Raft supports only RSA and EC keys",
                    null);
        }
        try {
            X509ExtendedTrustManager trust = trust(authorities);
            checkIssued(files, chain, trust);
            return of(trust, chain, ServerCertificate.keyManager(files.chain(), chain, key), Optional.empty());
        } catch (GeneralSecurityException | IOException e) {
            throw new InvalidCertificateException(files.chain(), "cannot use the certificate: " + e.getMessage(), e);
        }
    }

    /** Combines certificates that this process has created itself. */
    static NodeKeys of(List<X509Certificate> authorities, List<X509Certificate> chain, PrivateKey key)
            throws GeneralSecurityException, IOException {
        X509ExtendedTrustManager trust = trust(authorities);
        return of(
                trust,
                chain,
                ServerCertificate.keyManager(chain, key),
                NativeTls.of(key, chain, new CaOnlyTrustManager(() -> trust, reason -> {})));
    }

    private static NodeKeys of(
            X509ExtendedTrustManager trust,
            List<X509Certificate> chain,
            X509ExtendedKeyManager keys,
            Optional<NativeTls> nativeTls)
            throws GeneralSecurityException {
        SSLContext context = SSLContext.getInstance("TLS");
        context.init(
                new KeyManager[] {keys}, new TrustManager[] {new CaOnlyTrustManager(() -> trust, reason -> {})}, null);
        return new NodeKeys(chain.get(0), ServerCertificate.notAfter(chain), keys, trust, context, nativeTls);
    }

    @Override
    public Instant notBefore() {
        return leaf.getNotBefore().toInstant();
    }

    private static void checkTime(Path file, List<X509Certificate> chain, Instant now) {
        for (X509Certificate certificate : chain) {
            Instant from = certificate.getNotBefore().toInstant();
            Instant to = certificate.getNotAfter().toInstant();
            if (now.isAfter(to)) {
                throw new InvalidCertificateException(
                        file,
                        "the certificate of " + certificate.getSubjectX500Principal() + " expired on " + to,
                        null);
            }
            if (now.isBefore(from)) {
                throw new InvalidCertificateException(
                        file,
                        "the certificate of " + certificate.getSubjectX500Principal() + " is not valid until " + from
                                + "; check this machine's clock",
                        null);
            }
        }
    }

    private static void checkIssued(Files files, List<X509Certificate> chain, X509ExtendedTrustManager trust) {
        X509Certificate[] certificates = chain.toArray(new X509Certificate[0]);
        try {
            trust.checkServerTrusted(certificates, TLS_13);
            trust.checkClientTrusted(certificates, TLS_13);
        } catch (CertificateException e) {
            throw new InvalidCertificateException(
                    files.chain(),
                    "other nodes would reject the certificate of "
                            + chain.get(0).getSubjectX500Principal() + ", issued by "
                            + chain.get(0).getIssuerX500Principal() + ": " + files.ca()
                            + " must contain the issuing CA, and the certificate must allow both server and client "
                            + "authentication. Cause: " + e.getMessage(),
                    e);
        }
    }

    private static X509ExtendedTrustManager trust(List<X509Certificate> authorities)
            throws GeneralSecurityException, IOException {
        KeyStore store = KeyStore.getInstance("PKCS12");
        store.load(null, NONE);
        for (X509Certificate authority : authorities) {
            store.setCertificateEntry("authority-" + store.size(), authority);
        }
        TrustManagerFactory factory = TrustManagerFactory.getInstance("PKIX");
        factory.init(store);
        return (X509ExtendedTrustManager) factory.getTrustManagers()[0];
    }
}
