package flare.s3.sts;

import flare.auth.iam.AuditIdentity;
import flare.auth.iam.SessionIssuer;
import flare.auth.iam.SessionRequest;
import flare.auth.iam.TemporaryCredentials;
import flare.auth.oidc.OidcException;
import flare.auth.oidc.WebIdentities;
import flare.model.FlareException;
import flare.model.user.UserName;
import flare.s3.wire.XmlWriter;
import flare.telemetry.LogMarkers;
import flare.telemetry.audit.AuditEntry;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** AssumeRoleWithWebIdentity exchanges a provider's token for temporary credentials. The request is not signed. */
public final class WebIdentityAction {

    private static final Logger LOG = LoggerFactory.getLogger(WebIdentityAction.class);

    private static final String TOKEN = "WebIdentityToken";
    private static final String ROLE = StsParameters.ROLE;
    private static final String DEFAULT_SESSION_NAME = "web-identity";

    private final WebIdentities identities;
    private final SessionIssuer issuer;

    private WebIdentityAction(WebIdentities identities, SessionIssuer issuer) {
        this.identities = identities;
        this.issuer = issuer;
    }

    public static StsAction create(WebIdentities identities, SessionIssuer issuer) {
        return new StsAction(
                "AssumeRoleWithWebIdentity",
                Set.of(TOKEN, ROLE, StsParameters.DURATION, StsParameters.SESSION_NAME, StsParameters.POLICY),
                new WebIdentityAction(identities, issuer)::handle);
    }

    private CompletionStage<Consumer<XmlWriter>> handle(StsRequest request) {
        StsParameters parameters = request.parameters();
        // Clients send the content of a token file unchanged, including a byte order mark.
        String token = parameters.required(TOKEN).replaceFirst("^\uFEFF", "");
        Optional<UserName> role = parameters.role();
        if (role.isEmpty() && parameters.optional(ROLE).isPresent()) {
            throw StsException.validation(ROLE + " must have the form arn:aws:iam::" + StsXml.ACCOUNT
                    + ":role/NAME, where NAME is the name of a user");
        }
        SessionRequest session = parameters.session();
        String requestId = request.head().id();
        AuditEntry audit = request.head().audit();
        return identities
                .resolve(token, role, audit)
                .exceptionallyCompose(failure -> CompletableFuture.failedFuture(translate(failure, requestId)))
                .thenCompose(identity -> {
                    AuditIdentity.recordUser(audit, identity.user().name().value());
                    return issuer.issueForUser(identity.user(), session)
                            .thenApply(credentials -> AuditIdentity.recordIssued(audit, session, credentials))
                            .thenApply(credentials -> result(identity, session, credentials));
                });
    }

    private static Consumer<XmlWriter> result(
            WebIdentities.Identity identity, SessionRequest session, TemporaryCredentials credentials) {
        return out -> {
            StsXml.credentials(out, credentials);
            out.element("SubjectFromWebIdentityToken", identity.token().claims().subject());
            StsXml.assumedRoleUser(
                    out,
                    identity.user().name().value(),
                    identity.user().id().value(),
                    session.name().orElse(DEFAULT_SESSION_NAME));
            out.element("Provider", identity.token().provider().issuer());
        };
    }

    private static Throwable translate(Throwable failure, String requestId) {
        if (!(FlareException.unwrap(failure) instanceof OidcException error)) {
            return failure;
        }
        // The log limits repeats by the start of a message, so text from the token must come late.
        LOG.warn(
                LogMarkers.REPEATING,
                "Rejected a token in AssumeRoleWithWebIdentity: {} (request {})",
                error.getMessage(),
                requestId);
        String message = error.clientMessage();
        return switch (error.kind()) {
            case INVALID -> new StsException(400, "InvalidIdentityToken", message);
            case EXPIRED -> new StsException(400, "ExpiredTokenException", message);
            case DENIED -> new StsException(403, "AccessDenied", message);
            case UNAVAILABLE -> new StsException(400, "IDPCommunicationError", message);
            case BUSY -> new StsException(503, "ServiceUnavailable", message);
        };
    }
}
