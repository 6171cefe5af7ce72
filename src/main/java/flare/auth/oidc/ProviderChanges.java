package flare.auth.oidc;

import flare.auth.iam.UserService;
import flare.model.user.ExternalIdentity;
import flare.model.user.UserInfo;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/** Rejects the tokens whose person cannot be recognized safely, because the provider's name or issuer has changed. */
final class ProviderChanges {

    static final String ISSUER = "iss";

    private static final int PAGE_SIZE = 1_000;

    private final Set<String> configuredNames;
    /** The providers that have users, but are not configured. This process creates no such user, so it searches only once. */
    private volatile @Nullable Set<String> formerNames;

    ProviderChanges(Set<String> configuredNames) {
        this.configuredNames = configuredNames;
    }

    /** Under a new provider name, a person would get a second user without the first one's Deny or disabled state. */
    CompletionStage<Void> rejectRenaming(String subject, UserService users) {
        Set<String> known = formerNames;
        return (known == null ? findFormerNames(users) : CompletableFuture.completedFuture(known))
                .thenCompose(names -> CompletableFuture.allOf(names.stream()
                        .map(name -> users.findByOrigin(name, subject)
                                .thenAccept(found -> found.ifPresent(user -> rejectUserOf(name)))
                                .toCompletableFuture())
                        .toArray(CompletableFuture<?>[]::new)));
    }

    private CompletionStage<Set<String>> findFormerNames(UserService users) {
        Set<String> found = new HashSet<>();
        return users.forEach(PAGE_SIZE, user -> user.origin().ifPresent(origin -> found.add(origin.provider())))
                .thenApply(done -> {
                    found.removeAll(configuredNames);
                    formerNames = found;
                    return found;
                });
    }

    private static void rejectUserOf(String formerName) {
        throw new OidcException(
                OidcException.Kind.DENIED,
                "A user with your subject belongs to the provider '" + formerName
                        + "', which is no longer in flare.oidc."
                        + " An administrator must restore that name and use the setting label instead, or remove that user");
    }

    /** Subjects are unique only for one issuer, so after a change of the issuer, another claim must confirm the person. */
    static void requireSamePerson(Providers.Verified token, UserInfo user) {
        Map<String, String> stored = user.origin().map(ExternalIdentity::claims).orElse(Map.of());
        String issuer = token.provider().issuer();
        List<String> known = List.of("preferred_username", "email").stream()
                .filter(stored::containsKey)
                .toList();
        if (!stored.getOrDefault(ISSUER, issuer).equals(issuer)
                && !known.isEmpty()
                && known.stream()
                        .noneMatch(
                                claim -> token.claims().text(claim).equals(Optional.ofNullable(stored.get(claim))))) {
            throw new OidcException(
                    OidcException.Kind.DENIED,
                    "The user with your subject has logged in at another issuer, with another name and address."
                            + " An administrator must give a different provider its own name in flare.oidc, or remove that user");
        }
    }
}
