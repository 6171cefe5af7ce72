package flare.http.tls;

import java.net.Socket;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.util.function.Consumer;
import java.util.function.Supplier;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.X509ExtendedTrustManager;

/**
 * Trusts any certificate signed by the certificate authority. The host name is not checked, because node addresses
 * change and the application protocol verifies each node's identity (see decision 0022).
 */
final class CaOnlyTrustManager extends X509ExtendedTrustManager {

    private final Supplier<X509ExtendedTrustManager> current;
    private final Consumer<String> onRejected;

    CaOnlyTrustManager(Supplier<X509ExtendedTrustManager> current, Consumer<String> onRejected) {
        this.current = current;
        this.onRejected = onRejected;
    }

    @Override
    public void checkClientTrusted(X509Certificate[] chain, String authType) throws CertificateException {
        try {
            current.get().checkClientTrusted(chain, authType);
        } catch (CertificateException e) {
            onRejected.accept(describe(chain, e));
            throw e;
        }
    }

    @Override
    public void checkServerTrusted(X509Certificate[] chain, String authType) throws CertificateException {
        try {
            current.get().checkServerTrusted(chain, authType);
        } catch (CertificateException e) {
            onRejected.accept(describe(chain, e));
            throw e;
        }
    }

    private static String describe(X509Certificate[] chain, CertificateException reason) {
        return chain[0].getSubjectX500Principal() + ", issued by " + chain[0].getIssuerX500Principal() + ": "
                + reason.getMessage();
    }

    // These overloads ignore the socket or engine argument, which would otherwise trigger a host name check.

    @Override
    public void checkClientTrusted(X509Certificate[] chain, String authType, Socket socket)
            throws CertificateException {
        checkClientTrusted(chain, authType);
    }

    @Override
    public void checkServerTrusted(X509Certificate[] chain, String authType, Socket socket)
            throws CertificateException {
        checkServerTrusted(chain, authType);
    }

    @Override
    public void checkClientTrusted(X509Certificate[] chain, String authType, SSLEngine engine)
            throws CertificateException {
        checkClientTrusted(chain, authType);
    }

    @Override
    public void checkServerTrusted(X509Certificate[] chain, String authType, SSLEngine engine)
            throws CertificateException {
        checkServerTrusted(chain, authType);
    }

    @Override
    public X509Certificate[] getAcceptedIssuers() {
        return current.get().getAcceptedIssuers();
    }
}
