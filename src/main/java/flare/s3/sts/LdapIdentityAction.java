package flare.s3.sts;

import flare.auth.iam.AuditIdentity;
import flare.auth.iam.SessionIssuer;
import flare.auth.iam.SessionRequest;
import flare.auth.ldap.DirectoryException;
import flare.auth.ldap.LdapDirectory;
import flare.model.FlareException;
import flare.s3.wire.XmlWriter;
import flare.telemetry.audit.AuditEntry;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;

/** AssumeRoleWithLDAPIdentity, which MinIO defines, exchanges a name and a password for temporary credentials. It is not signed. */
public final class LdapIdentityAction {

    private static final String NAME = "LDAPUsername";

    private final Optional<LdapDirectory> directory;
    private final SessionIssuer issuer;

    private LdapIdentityAction(Optional<LdapDirectory> directory, SessionIssuer issuer) {
        this.directory = directory;
        this.issuer = issuer;
    }

    public static StsAction create(Optional<LdapDirectory> directory, SessionIssuer issuer) {
        return new StsAction(
                "AssumeRoleWithLDAPIdentity",
                Set.of(NAME, StsParameters.LDAP_PASSWORD, StsParameters.DURATION, StsParameters.POLICY),
                new LdapIdentityAction(directory, issuer)::handle);
    }

    private CompletionStage<Consumer<XmlWriter>> handle(StsRequest request) {
        LdapDirectory configured = directory.orElseThrow(
                () -> new StsException(400, "InvalidAction", "This server has no LDAP directory (docs/ldap.md)"));
        StsParameters parameters = request.parameters();
        SessionRequest session = parameters.session();
        AuditEntry audit = request.head().audit();
        return configured
                .logIn(
                        parameters.required(NAME),
                        parameters.required(StsParameters.LDAP_PASSWORD),
                        request.head().origin(),
                        audit)
                .exceptionallyCompose(failure -> CompletableFuture.failedFuture(translate(failure)))
                .thenCompose(user -> issuer.issueForUser(user, session))
                .thenApply(credentials -> AuditIdentity.recordIssued(audit, session, credentials))
                .thenApply(credentials -> out -> StsXml.credentials(out, credentials));
    }

    private static Throwable translate(Throwable failure) {
        if (!(FlareException.unwrap(failure) instanceof DirectoryException error)) {
            return failure;
        }
        return switch (error.kind()) {
            case INVALID, DENIED -> new StsException(403, "AccessDenied", error.clientMessage());
            case THROTTLED -> new StsException(429, "Throttling", error.clientMessage());
            case UNUSABLE, UNAVAILABLE -> new StsException(503, "IDPCommunicationError", error.clientMessage());
        };
    }
}
