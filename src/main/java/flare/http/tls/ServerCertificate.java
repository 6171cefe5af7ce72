package flare.http.tls;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.KeyStoreException;
import java.security.PrivateKey;
import java.security.cert.Certificate;
import java.security.cert.CertificateException;
import java.security.cert.CertificateFactory;
import java.security.cert.CertificateParsingException;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import javax.net.ssl.KeyManager;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.X509ExtendedKeyManager;

/** A certificate chain with its key, ready to be served over TLS 1.3 and 1.2. */
final class ServerCertificate implements ReloadingCertificate.Loaded {

    private static final String[] PROTOCOLS = {"TLSv1.3", "TLSv1.2"};
    private static final String[] APPLICATION_PROTOCOLS = {"http/1.1"};
    private static final int DNS_NAME = 2;

    private final X509Certificate leaf;
    private final Instant notAfter;
    private final SSLContext context;
    private final String[] cipherSuites;

    private ServerCertificate(List<X509Certificate> chain, SSLContext context) {
        this.leaf = chain.get(0);
        this.notAfter = notAfter(chain);
        this.context = context;
        this.cipherSuites = Arrays.stream(context.getDefaultSSLParameters().getCipherSuites())
                .filter(ServerCertificate::isModern)
                .toArray(String[]::new);
    }

    /**
     * Loads the files, or throws {@link InvalidCertificateException}. Checking the validity period is left to clients.
     */
    static ServerCertificate load(Path chainFile, Path keyFile) {
        List<X509Certificate> chain = chain(PemFile.read(chainFile));
        PrivateKey key = PrivateKeyFile.read(PemFile.read(keyFile), chain.get(0).getPublicKey());
        return new ServerCertificate(chain, context(chainFile, chain, key));
    }

    static List<X509Certificate> chain(PemFile file) {
        List<X509Certificate> chain = new ArrayList<>();
        for (byte[] der : file.all("CERTIFICATE")) {
            try {
                chain.add((X509Certificate)
                        CertificateFactory.getInstance("X.509").generateCertificate(new ByteArrayInputStream(der)));
            } catch (CertificateException e) {
                throw new InvalidCertificateException(
                        file.path(), "certificate " + (chain.size() + 1) + " is corrupt: " + e.getMessage(), e);
            }
        }
        if (chain.isEmpty()) {
            throw new InvalidCertificateException(
                    file.path(), "no certificate found (-----BEGIN CERTIFICATE-----)", null);
        }
        // Concatenating cert.pem and fullchain.pem repeats the leaf, which a key store rejects.
        return chain.stream().distinct().toList();
    }

    private static SSLContext context(Path chainFile, List<X509Certificate> chain, PrivateKey key) {
        try {
            SSLContext context = SSLContext.getInstance("TLS");
            context.init(new KeyManager[] {keyManager(chainFile, chain, key)}, null, null);
            return context;
        } catch (GeneralSecurityException | IOException e) {
            throw new InvalidCertificateException(chainFile, "cannot use the certificate: " + e.getMessage(), e);
        }
    }

    static X509ExtendedKeyManager keyManager(Path chainFile, List<X509Certificate> chain, PrivateKey key)
            throws GeneralSecurityException, IOException {
        try {
            return keyManager(chain, key);
        } catch (KeyStoreException e) {
            throw new InvalidCertificateException(
                    chainFile,
                    "invalid certificate chain: the leaf certificate must come first, and each certificate must be"
                            + " followed by its issuer",
                    e);
        }
    }

    static X509ExtendedKeyManager keyManager(List<X509Certificate> chain, PrivateKey key)
            throws GeneralSecurityException, IOException {
        char[] noPassword = {};
        KeyStore store = KeyStore.getInstance("PKCS12");
        store.load(null, noPassword);
        store.setKeyEntry("key", key, noPassword, chain.toArray(new Certificate[0]));
        KeyManagerFactory factory = KeyManagerFactory.getInstance(KeyManagerFactory.getDefaultAlgorithm());
        factory.init(store, noPassword);
        return (X509ExtendedKeyManager) factory.getKeyManagers()[0];
    }

    /** Returns true for cipher suites with forward secrecy and authenticated encryption. */
    private static boolean isModern(String suite) {
        boolean tls13 = suite.startsWith("TLS_AES_") || suite.startsWith("TLS_CHACHA20_");
        return tls13 || (suite.startsWith("TLS_ECDHE_") && (suite.contains("_GCM_") || suite.contains("_CHACHA20_")));
    }

    SSLEngine engine() {
        SSLEngine engine = context.createSSLEngine();
        engine.setUseClientMode(false);
        SSLParameters parameters = engine.getSSLParameters();
        parameters.setProtocols(PROTOCOLS);
        parameters.setCipherSuites(cipherSuites);
        parameters.setUseCipherSuitesOrder(true);
        parameters.setApplicationProtocols(APPLICATION_PROTOCOLS);
        engine.setSSLParameters(parameters);
        return engine;
    }

    @Override
    public Instant notBefore() {
        return leaf.getNotBefore().toInstant();
    }

    @Override
    public Instant notAfter() {
        return notAfter;
    }

    /** Returns the earliest expiry time in the chain, after which clients reject the whole chain. */
    static Instant notAfter(List<X509Certificate> chain) {
        return chain.stream()
                .map(certificate -> certificate.getNotAfter().toInstant())
                .min(Comparator.naturalOrder())
                .orElseThrow();
    }

    /** Returns the certificate's DNS names, or its subject if it has none. */
    List<String> names() {
        try {
            Collection<List<?>> alternatives = leaf.getSubjectAlternativeNames();
            List<String> names = alternatives == null
                    ? List.of()
                    : alternatives.stream()
                            .filter(name -> name.get(0).equals(DNS_NAME))
                            .map(name -> String.valueOf(name.get(1)))
                            .toList();
            return names.isEmpty() ? List.of(leaf.getSubjectX500Principal().getName()) : names;
        } catch (CertificateParsingException e) {
            return List.of(leaf.getSubjectX500Principal().getName());
        }
    }
}
