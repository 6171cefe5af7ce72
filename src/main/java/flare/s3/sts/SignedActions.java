package flare.s3.sts;

import flare.auth.iam.AuditIdentity;
import flare.auth.iam.Principal;
import flare.auth.iam.SessionIssuer;
import flare.auth.iam.SessionRequest;
import flare.auth.iam.TemporaryCredentials;
import flare.model.user.UserInfo;
import flare.s3.wire.XmlWriter;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;

/** The STS calls that are signed with an access key. They need no permission, because they grant nothing new. */
final class SignedActions {

    private static final String ROOT_NAME = "root";

    /** The parameters after the first four are ignored, because no policy can depend on them. */
    private static final Set<String> ASSUME_ROLE_PARAMETERS = Set.of(
            StsParameters.DURATION,
            StsParameters.SESSION_NAME,
            StsParameters.POLICY,
            StsParameters.ROLE,
            "ExternalId",
            "SourceIdentity",
            "Tags",
            "TransitiveTagKeys");

    private final SessionIssuer issuer;
    private final String rootId;
    private final boolean ignoresUnknownRoles;

    SignedActions(SessionIssuer issuer, String rootId, boolean ignoresUnknownRoles) {
        this.ignoresUnknownRoles = ignoresUnknownRoles;
        this.issuer = issuer;
        this.rootId = rootId;
    }

    List<StsAction> all() {
        return List.of(
                new StsAction("AssumeRole", ASSUME_ROLE_PARAMETERS, this::assumeRole),
                new StsAction("GetSessionToken", Set.of(StsParameters.DURATION), this::getSessionToken),
                new StsAction("GetCallerIdentity", Set.of(), this::getCallerIdentity));
    }

    private CompletionStage<Consumer<XmlWriter>> assumeRole(StsRequest request) {
        return request.authenticate().thenCompose(caller -> {
            SessionRequest session = request.parameters().session();
            Principal principal = caller.account().principal();
            return addRole(request.parameters(), session)
                    .thenCompose(restricted -> issue(request, caller, restricted))
                    .thenApply(credentials -> out -> {
                        StsXml.credentials(out, credentials);
                        StsXml.assumedRoleUser(
                                out,
                                name(principal),
                                id(principal),
                                session.name().orElse(credentials.accessKey().text()));
                    });
        });
    }

    /** Iceberg catalogs must send some role, and restrict the session with a policy, so their role need not exist. */
    private CompletionStage<SessionRequest> addRole(StsParameters parameters, SessionRequest session) {
        if (parameters.optional(StsParameters.ROLE).isEmpty()) {
            return CompletableFuture.completedFuture(session);
        }
        return parameters
                .role()
                .map(issuer::findRole)
                .orElseGet(() -> CompletableFuture.completedFuture(Optional.empty()))
                .thenApply(role -> {
                    if (role.isEmpty()
                            && (ignoresUnknownRoles || session.policy().isPresent())) {
                        return session;
                    }
                    return session.withRole(
                            role.filter(UserInfo::isActive)
                                    .orElseThrow(
                                            () -> new StsException(
                                                    403,
                                                    "AccessDenied",
                                                    StsParameters.ROLE
                                                            + " does not name an enabled user. Use arn:aws:iam::"
                                                            + StsXml.ACCOUNT
                                                            + ":role/NAME with the name of the user whose permissions restrict the session."
                                                            + " For a session with all of your permissions, name your own user or call GetSessionToken")));
                });
    }

    private CompletionStage<Consumer<XmlWriter>> getSessionToken(StsRequest request) {
        return request.authenticate()
                .thenCompose(caller -> {
                    Principal principal = caller.account().principal();
                    if (principal.restrictions().session()) {
                        throw new StsException(
                                403,
                                "AccessDenied",
                                "Temporary credentials cannot call GetSessionToken. Use AssumeRole");
                    }
                    // As in AWS, the default duration is longer for users than for root.
                    SessionRequest session = principal instanceof Principal.User
                            ? request.parameters().session(StsParameters.MAX_DURATION)
                            : request.parameters().session();
                    return issue(request, caller, session);
                })
                .thenApply(credentials -> out -> StsXml.credentials(out, credentials));
    }

    private CompletionStage<Consumer<XmlWriter>> getCallerIdentity(StsRequest request) {
        return request.authenticate().thenApply(caller -> out -> {
            Principal principal = caller.account().principal();
            String resource = principal instanceof Principal.User ? "user/" + name(principal) : ROOT_NAME;
            out.element("Arn", "arn:aws:iam::" + StsXml.ACCOUNT + ":" + resource);
            out.element("UserId", id(principal));
            out.element("Account", StsXml.ACCOUNT);
        });
    }

    private CompletionStage<TemporaryCredentials> issue(
            StsRequest request, StsRequest.Caller caller, SessionRequest session) {
        return issuer.issue(caller.accessKey(), caller.account(), session)
                .thenApply(
                        credentials -> AuditIdentity.recordIssued(request.head().audit(), session, credentials));
    }

    private static String name(Principal principal) {
        return principal instanceof Principal.User user ? user.info().name().value() : ROOT_NAME;
    }

    private String id(Principal principal) {
        return principal.owner().orElse(rootId);
    }
}
