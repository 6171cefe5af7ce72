package flare.auth.oidc;

import flare.auth.iam.AuditIdentity;
import flare.auth.iam.UserService;
import flare.auth.policy.TrustRules;
import flare.model.user.UserInfo;
import flare.model.user.UserName;
import flare.telemetry.audit.AuditEntry;
import java.util.Optional;
import java.util.concurrent.CompletionStage;

/** Finds the user as whom the holder of a provider's token may act. */
public final class WebIdentities {

    public record Identity(UserInfo user, Providers.Verified token) {}

    private final Providers providers;
    private final UserService users;
    private final ExternalUsers people;

    public WebIdentities(Providers providers, UserService users) {
        this.providers = providers;
        this.users = users;
        this.people = new ExternalUsers(users);
    }

    /**
     * Fails with {@link OidcException} if the token is invalid or does not give access to the user.
     *
     * @param role the user whose trust rules must match, or empty for the person's own user
     * @param audit receives the subject of a valid token, even if access is denied
     */
    public CompletionStage<Identity> resolve(String token, Optional<UserName> role, AuditEntry audit) {
        return providers.verify(token).thenCompose(verified -> {
            AuditIdentity.recordSubject(
                    audit, verified.provider().name(), verified.claims().subject());
            return role.map(name -> assume(name, verified))
                    .orElseGet(() -> ownUser(verified))
                    .thenApply(user -> new Identity(user, verified));
        });
    }

    private CompletionStage<UserInfo> assume(UserName role, Providers.Verified token) {
        String provider = token.provider().name();
        Claims claims = token.claims();
        return users.find(role).thenCompose(found -> {
            // AWS's SDKs always send a role, so a person may also name their own user.
            if (found.flatMap(UserInfo::origin)
                    .filter(origin -> origin.provider().equals(provider))
                    .filter(origin -> origin.subject().equals(claims.subject()))
                    .isPresent()) {
                return ownUser(token);
            }
            // One message covers all causes, so that a token does not reveal which users exist.
            UserInfo trusting = found.filter(UserInfo::isActive)
                    .filter(user -> TrustRules.anyMatches(user.trustRules(), provider, claims::all))
                    .orElseThrow(() -> new OidcException(
                            OidcException.Kind.DENIED,
                            "The token is valid, but matches no trust rule of an enabled user named " + role
                                    + ". It is from the provider '" + provider + "' and has the subject "
                                    + OidcException.quote(claims.subject())));
            return TokenAge.of(token, found, users)
                    .thenAccept(TokenAge::requireNotRevoked)
                    .thenCompose(checked -> requireSubjectNotRevoked(token))
                    .thenApply(checked -> trusting);
        });
    }

    /** A person whose own access was revoked must not continue as another user. */
    private CompletionStage<Void> requireSubjectNotRevoked(Providers.Verified token) {
        return users.findByOrigin(token.provider().name(), token.claims().subject())
                .thenCompose(own -> {
                    own.ifPresent(ExternalUsers::requireEnabled);
                    return own.isPresent()
                            ? TokenAge.of(token, own, users)
                            : token.provider()
                                    .changes()
                                    .rejectRenaming(token.claims().subject(), users)
                                    .thenCompose(checked -> TokenAge.sinceRemoval(token, users));
                })
                .thenAccept(TokenAge::requireNotRevoked);
    }

    private CompletionStage<UserInfo> ownUser(Providers.Verified token) {
        if (!token.provider().settings().mapsUsers()) {
            throw new OidcException(
                    OidcException.Kind.DENIED,
                    "The provider '" + token.provider().name() + "' has neither groups nor policy-claim in its"
                            + " settings. Set RoleArn to a user that has a trust rule for this token");
        }
        return people.logInWithToken(token);
    }
}
