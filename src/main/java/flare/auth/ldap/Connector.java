package flare.auth.ldap;

import com.unboundid.ldap.sdk.LDAPConnection;
import com.unboundid.ldap.sdk.LDAPConnectionOptions;
import com.unboundid.ldap.sdk.LDAPException;
import com.unboundid.ldap.sdk.ResultCode;
import com.unboundid.ldap.sdk.extensions.StartTLSExtendedRequest;
import com.unboundid.util.ssl.HostNameSSLSocketVerifier;
import com.unboundid.util.ssl.SSLUtil;
import com.unboundid.util.ssl.TrustAllTrustManager;
import flare.config.InvalidSettingException;
import flare.config.ldap.LdapKey;
import flare.config.ldap.LdapServer;
import flare.config.ldap.LdapSettings;
import flare.config.minio.CertificateFiles;
import flare.model.FlareException;
import flare.util.io.SecretFile;
import flare.util.io.TrustedCertificates;
import java.io.IOException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.cert.CertificateException;
import java.util.ArrayList;
import java.util.List;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLSocketFactory;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Connects to the first directory server that responds. Files are read for each connection, so they can be replaced. */
final class Connector {

    private static final Logger LOG = LoggerFactory.getLogger(Connector.class);
    private static final int CONNECT_TIMEOUT_MILLIS = 5_000;
    private static final int RESPONSE_TIMEOUT_MILLIS = 10_000;

    private final LdapSettings settings;

    /** The index of the server that responded last. It is tried first, so that a dead server does not delay every login. */
    private volatile int preferred;

    private String trustedCertificates = "";
    private @Nullable SSLSocketFactory sockets;

    Connector(LdapSettings settings) {
        this.settings = settings;
    }

    /** Opens a connection that is bound as the account for searches. */
    LDAPConnection openForSearches() {
        String password = settings.bindPasswordFile()
                .map(Connector::readPassword)
                .or(settings::bindPassword)
                .orElse("");
        LDAPConnection connection = open();
        try {
            // Without a password, a bind is anonymous, as is a new connection.
            if (!password.isEmpty()) {
                connection.bind(settings.bindDn().orElseThrow(), password);
            }
            return connection;
        } catch (LDAPException e) {
            connection.close();
            throw DirectoryException.unavailable(
                    "Cannot bind as " + settings.bindDn().orElseThrow() + ": " + describe(e) + ". Check "
                            + LdapKey.BIND_DN + " and " + LdapKey.BIND_PASSWORD);
        }
    }

    /** Checks a password, which must not be empty, on a connection of its own. */
    boolean accepts(String dn, String password) {
        try (LDAPConnection connection = open()) {
            connection.bind(dn, password);
            return true;
        } catch (LDAPException e) {
            // Servers reject locked and expired accounts with various codes, which must not reveal that the name
            // exists.
            ResultCode code = e.getResultCode();
            if (code.isClientSideResultCode() || code.equals(ResultCode.BUSY) || code.equals(ResultCode.UNAVAILABLE)) {
                throw DirectoryException.unavailable("Cannot check a password: " + describe(e));
            }
            LOG.debug("The directory rejected a bind as {}: {}", dn, code);
            return false;
        }
    }

    /** Describes a connection's server and protection. */
    String describe(LDAPConnection connection) {
        String protection = connection.getSSLSession() == null
                ? "unencrypted"
                : connection.getSSLSession().getProtocol()
                        + (settings.skipVerify() ? ", certificate not verified" : ", certificate verified");
        return connection.getConnectedAddress() + ":" + connection.getConnectedPort() + ", " + protection + ", "
                + (connection.getLastBindRequest() == null
                        ? "anonymous"
                        : "bound as " + settings.bindDn().orElseThrow());
    }

    static String describe(LDAPException failure) {
        String detail = failure.getResultCode().isClientSideResultCode()
                ? FlareException.rootMessage(failure)
                : failure.getDiagnosticMessage();
        return failure.getResultCode().getName()
                + (detail == null
                        ? ""
                        : " (" + detail.replaceAll("\\p{Cc}", " ").strip() + ")");
    }

    private LDAPConnection open() {
        List<LdapServer> servers = settings.servers();
        List<String> failures = new ArrayList<>();
        int first = preferred;
        for (int tried = 0; tried < servers.size(); tried++) {
            int index = (first + tried) % servers.size();
            try {
                LDAPConnection connection = open(servers.get(index));
                preferred = index;
                return connection;
            } catch (LDAPException e) {
                failures.add("Cannot connect to " + servers.get(index) + ": " + describe(e) + ". "
                        + remedy(servers.get(index), e));
            }
        }
        throw DirectoryException.unavailable(String.join(". ", failures));
    }

    private LDAPConnection open(LdapServer server) throws LDAPException {
        LDAPConnectionOptions options = new LDAPConnectionOptions();
        options.setUseSynchronousMode(true);
        options.setConnectTimeoutMillis(CONNECT_TIMEOUT_MILLIS);
        options.setResponseTimeoutMillis(RESPONSE_TIMEOUT_MILLIS);
        if (!settings.skipVerify()) {
            // By default, the library accepts a trusted certificate of any host.
            options.setSSLSocketVerifier(new HostNameSSLSocketVerifier(true));
        }
        LDAPConnection connection =
                new LDAPConnection(server.isLdaps() ? sockets() : null, options, server.host(), server.port());
        if (!server.isLdaps() && !settings.insecure()) {
            try {
                LDAPException refusal =
                        new LDAPException(connection.processExtendedOperation(new StartTLSExtendedRequest(sockets())));
                if (!refusal.getResultCode().equals(ResultCode.SUCCESS)) {
                    throw refusal;
                }
            } catch (LDAPException | RuntimeException e) {
                connection.close();
                throw e;
            }
        }
        return connection;
    }

    private static String remedy(LdapServer server, LDAPException failure) {
        if (FlareException.causes(failure).anyMatch(CertificateException.class::isInstance)) {
            return "Set flare.ldap.ca-file to the certificate of the directory's certificate authority";
        }
        if (!server.isLdaps() && !failure.getResultCode().isClientSideResultCode()) {
            return "The server does not offer StartTLS. Turn on TLS there, or set " + LdapKey.INSECURE
                    + " to send passwords unencrypted";
        }
        return "Check " + LdapKey.URL + ". Its host must be a name in the server's certificate. The port for ldaps://"
                + " is usually 636, and that for ldap:// is 389";
    }

    private synchronized SSLSocketFactory sockets() {
        try {
            String certificates = settings.caFile()
                    .map(path -> CertificateFiles.read(path, LOG::debug))
                    .orElse("");
            if (sockets == null || !certificates.equals(trustedCertificates)) {
                SSLContext context = settings.skipVerify()
                        ? new SSLUtil(new TrustAllTrustManager(false)).createSSLContext()
                        : settings.caFile().isPresent()
                                ? TrustedCertificates.parse(certificates)
                                : SSLContext.getDefault();
                sockets = context.getSocketFactory();
                trustedCertificates = certificates;
            }
            return sockets;
        } catch (GeneralSecurityException | IOException | InvalidSettingException e) {
            throw DirectoryException.unavailable("Cannot use flare.ldap.ca-file: " + e.getMessage());
        }
    }

    private static String readPassword(Path file) {
        try {
            String password = SecretFile.read(file);
            if (password.isEmpty()) {
                throw new IOException("the file is empty");
            }
            return password;
        } catch (IOException e) {
            throw DirectoryException.unavailable(
                    "Cannot use flare.ldap.bind-password-file. " + SecretFile.explain(file, e));
        }
    }
}
