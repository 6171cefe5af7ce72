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
import flare.util.io.IoReason;
import flare.util.io.SecretFile;
import flare.util.io.TrustedCertificates;
import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.cert.CertificateException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLSocketFactory;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Connects to the first directory server that responds. Files are read for each connection, so they can be replaced. */
final class Connector {

    private static final Logger LOG = LoggerFactory.getLogger(Connector.class);

    private final LdapSettings settings;

    /** The index of the server to try first. It advances after a failure, so that a dead server does not delay every login. */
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
        try {
            return openAndBind(settings.bindDn().orElse(""), password);
        } catch (LDAPException e) {
            throw DirectoryException.unavailable(
                    "Cannot bind as " + settings.bindDn().orElseThrow() + ": " + describe(e) + ". Check "
                            + LdapKey.BIND_DN + " and " + LdapKey.BIND_PASSWORD);
        }
    }

    /** Checks a password, which must not be empty, on a connection of its own. Returns the directory's reason to reject it. */
    Optional<String> findRejection(String dn, String password) {
        try {
            openAndBind(dn, password).close();
            return Optional.empty();
        } catch (LDAPException e) {
            // Servers reject locked and expired accounts with various codes, which must not reveal that the name
            // exists.
            return Optional.of(describe(e));
        }
    }

    /** Makes the next connection begin with another server. */
    void avoid(LDAPConnection failed) {
        List<LdapServer> servers = settings.servers();
        int current = preferred;
        LdapServer server = servers.get(current);
        if (server.host().equals(failed.getConnectedAddress()) && server.port() == failed.getConnectedPort()) {
            preferred = (current + 1) % servers.size();
        }
    }

    /** Returns true if the failure says nothing about the request, so that another server may succeed. */
    static boolean isOutage(LDAPException failure) {
        ResultCode code = failure.getResultCode();
        return code.isClientSideResultCode() || code.equals(ResultCode.BUSY) || code.equals(ResultCode.UNAVAILABLE);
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

    /** Throws {@link LDAPException} only if a server rejects the bind. Without a password, the connection stays anonymous. */
    private LDAPConnection openAndBind(String dn, String password) throws LDAPException {
        List<LdapServer> servers = settings.servers();
        List<String> failures = new ArrayList<>();
        int first = preferred;
        for (int tried = 0; tried < servers.size(); tried++) {
            LdapServer server = servers.get((first + tried) % servers.size());
            LDAPConnection connection = null;
            try {
                connection = open(server);
                if (!password.isEmpty()) {
                    connection.bind(dn, password);
                }
                return connection;
            } catch (LDAPException e) {
                if (connection != null) {
                    connection.close();
                    if (!isOutage(e)) {
                        throw e;
                    }
                }
                failures.add("Cannot connect to " + server + ": " + describe(e) + ". " + remedy(server, e));
                preferred = (first + tried + 1) % servers.size();
            }
        }
        throw DirectoryException.unavailable(String.join(". ", failures));
    }

    private LDAPConnection open(LdapServer server) throws LDAPException {
        LDAPConnectionOptions options = new LDAPConnectionOptions();
        options.setUseSynchronousMode(true);
        int timeoutMillis = Math.toIntExact(settings.timeout().toMillis());
        options.setConnectTimeoutMillis(timeoutMillis);
        options.setResponseTimeoutMillis(2L * timeoutMillis);
        if (!settings.skipVerify()) {
            // By default, the library accepts a trusted certificate of any host.
            options.setSSLSocketVerifier(new HostNameSSLSocketVerifier(true));
        }
        LDAPConnection connection = new LDAPConnection(
                server.isLdaps() ? new TimedSockets(sockets(), timeoutMillis) : null,
                options,
                server.host(),
                server.port());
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
        if (!server.isLdaps() && !isOutage(failure)) {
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
            // The path is omitted, because the setting may have the password by mistake.
            throw DirectoryException.unavailable("Cannot read the file that flare.ldap.bind-password-file names: "
                    + (e instanceof NoSuchFileException ? "there is no such file" : IoReason.of(e)));
        }
    }
}
