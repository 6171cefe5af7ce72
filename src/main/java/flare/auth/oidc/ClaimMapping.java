package flare.auth.oidc;

import flare.auth.policy.BuiltinPolicy;
import flare.config.oidc.ProviderSettings;
import flare.model.CanonicalId;
import flare.model.user.ExternalIdentity;
import flare.model.user.ExternalLogin;
import flare.model.user.GroupName;
import flare.model.user.PolicyName;
import flare.model.user.ProviderGrants;
import flare.model.user.UserInfo;
import flare.model.user.UserName;
import flare.model.user.UserProfile;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/** Derives a person's user name, groups and policies from verified claims. */
final class ClaimMapping {

    private static final int MAX_SHOWN_VALUES = 20;
    private static final int SUFFIX_DIGITS = 6;
    private static final String CONSOLE_ADMIN = "consoleAdmin";

    /**
     * The built-in policies that MinIO does not have. In a claim, these common words mean a role in another application
     * or a custom policy in MinIO, and must not grant Flare's policy of that name.
     */
    private static final Set<String> IGNORED_POLICIES =
            Set.of(BuiltinPolicy.ADMIN.label(), BuiltinPolicy.OWNER.label(), BuiltinPolicy.OWN_KEYS.label());

    private final String provider;
    private final ProviderSettings settings;
    private final Claims claims;
    private final Optional<UserInfo> earlier;
    private final ExternalLogin.Source source;
    private final boolean hasUnknownOrder;
    private final boolean mayAddGrants;

    static ClaimMapping ofBrowserLogin(Providers.Verified token) {
        return new ClaimMapping(token, Optional.empty(), ExternalLogin.Source.BROWSER, true);
    }

    /** @param earlier the user whose display name, address and stored claims are kept if the token omits them */
    static ClaimMapping ofToken(Providers.Verified token, Optional<UserInfo> earlier, TokenAge age) {
        boolean isDated = token.claims().has(ExternalIdentity.ISSUED_AT);
        return new ClaimMapping(
                token,
                earlier,
                isDated ? ExternalLogin.Source.TOKEN : ExternalLogin.Source.UNDATED_TOKEN,
                age.mayAddGrants());
    }

    private ClaimMapping(
            Providers.Verified token, Optional<UserInfo> earlier, ExternalLogin.Source source, boolean mayAddGrants) {
        this.mayAddGrants = mayAddGrants;
        this.source = source;
        this.earlier = earlier;
        this.provider = token.provider().name();
        this.settings = token.provider().settings();
        this.claims = token.claims();
        Optional<Instant> issued = claims.time(ExternalIdentity.ISSUED_AT);
        // Earlier versions did not store the issue time of a login.
        this.hasUnknownOrder = earlier.flatMap(UserInfo::origin)
                .filter(last -> last.issuedMillis() == 0
                        ? issued.isPresent() && !token.provider().isRecent(issued.get())
                        : issued.isEmpty())
                .isPresent();
    }

    /**
     * @param id the id for a new user
     * @param withSuffix true to add a part of the id to the name, because another user has the plain name
     */
    ExternalLogin toLogin(CanonicalId id, boolean withSuffix) {
        return toLogin(
                id, userName(withSuffix ? "-" + id.value().substring(0, SUFFIX_DIGITS) : ""), policies(), groups());
    }

    private ExternalLogin toLogin(CanonicalId id, UserName name, Set<PolicyName> policies, Set<GroupName> groups) {
        Map<String, String> stored = new HashMap<>();
        earlier.flatMap(UserInfo::origin).ifPresent(origin -> stored.putAll(origin.claims()));
        Optional<UserProfile> profile = earlier.map(UserInfo::profile);
        for (String claim :
                List.of("preferred_username", "email", ProviderChanges.ISSUER, ExternalIdentity.ISSUED_AT)) {
            plainText(claim).filter(value -> !hasUnknownOrder).ifPresent(value -> stored.put(claim, value));
        }
        try {
            return new ExternalLogin(
                    new UserProfile(
                            id,
                            name,
                            plainText("name").or(() -> profile.flatMap(UserProfile::displayName)),
                            plainText("email").or(() -> profile.flatMap(UserProfile::email))),
                    new ExternalIdentity(provider, claims.subject(), stored),
                    policies,
                    groups,
                    source);
        } catch (IllegalArgumentException e) {
            throw OidcException.invalid("Cannot use the claims of the token: " + e.getMessage());
        }
    }

    /** Returns a login that only removes the policies and groups that the claims no longer grant, except for {@code kept}. */
    ExternalLogin toWithdrawal(CanonicalId id, ProviderGrants grants, ProviderGrants kept) {
        return toLogin(
                id,
                userName(""),
                retain(grants.policies(), policies(), kept.policies()),
                retain(grants.groups(), groups(), kept.groups()));
    }

    private static <T> Set<T> retain(Set<T> current, Set<T> claimed, Set<T> kept) {
        return current.stream()
                .filter(name -> claimed.contains(name) || kept.contains(name))
                .collect(Collectors.toSet());
    }

    /** Returns true if a client has presented a token that is known to be older than the given time. */
    boolean isOlderThan(long millis) {
        return mayBeOutdated()
                && claims.time(ExternalIdentity.ISSUED_AT)
                        .filter(issued -> issued.toEpochMilli() < millis)
                        .isPresent();
    }

    /** Returns true if the token may be older than the last login or withdrawal, so that it must not add permissions. */
    boolean mayOnlyRemove() {
        return hasUnknownOrder || !mayAddGrants;
    }

    /** Returns the claimed groups and policies that the user lacks. */
    ProviderGrants unappliedGrants(UserInfo user) {
        Set<PolicyName> policies = new HashSet<>(policies());
        policies.removeAll(user.attachedPolicies());
        Set<GroupName> groups = new HashSet<>(groups());
        groups.removeAll(user.groups());
        return new ProviderGrants(policies, groups);
    }

    /** Returns all mapped groups if the provider has sent only a reference to the groups claim, and otherwise none. */
    Set<GroupName> unconfirmedGroups() {
        return claims.isOnlyReferenced(settings.groupsClaim())
                ? settings.groupsByClaimValue().values().stream()
                        .flatMap(Set::stream)
                        .collect(Collectors.toSet())
                : Set.of();
    }

    boolean hasUnconfirmedPolicies() {
        return settings.policyClaim().filter(claims::isOnlyReferenced).isPresent();
    }

    boolean mayBeOutdated() {
        return source.mayBeOutdated();
    }

    /**
     * Returns the claims that the token lacks, although the user has groups or policies from them. A distributed claim
     * counts as empty, because otherwise no later login could remove a group.
     */
    List<String> omittedClaims(ProviderGrants grants) {
        List<String> needed = new ArrayList<>();
        if (!grants.groups().isEmpty() && !settings.groups().isEmpty()) {
            needed.add(settings.groupsClaim());
        }
        settings.policyClaim().filter(claim -> !grants.policies().isEmpty()).ifPresent(needed::add);
        return needed.stream()
                .filter(claim -> !claims.has(claim) && !claims.isDistributed(claim))
                .toList();
    }

    /** Returns the reason why a claim is missing, if the other claims show it. */
    Optional<String> explainOmission(String claim) {
        if (claims.isOnlyReferenced(claim)) {
            return Optional.of("The provider sent a reference instead of the claim '" + claim
                    + "', as Entra ID does for a person with too many groups. An administrator must configure the"
                    + " provider to send only the groups that are assigned to this application.");
        }
        return claims.isUnverified(claim)
                ? Optional.of("The claim '" + claim + "' is ignored, because the provider marks the address as"
                        + " unverified (email_verified is false).")
                : Optional.empty();
    }

    /** Describes the claims that could grant permissions, so that an administrator can correct the mapping. */
    String describePermissionClaims() {
        List<String> sentences = new ArrayList<>();
        if (!settings.groups().isEmpty()) {
            sentences.add(describe(settings.groupsClaim()));
        }
        settings.policyClaim().map(this::describe).ifPresent(sentences::add);
        if (policyValues().stream().anyMatch(IGNORED_POLICIES::contains)) {
            sentences.add("A claim cannot name the built-in policies admin, owner and own-keys. Administrators need the"
                    + " value " + CONSOLE_ADMIN + ".");
        }
        return String.join(" ", sentences);
    }

    private String describe(String claim) {
        List<String> values = claims.names(claim);
        if (values.isEmpty()) {
            return explainOmission(claim).orElse("The provider sent no claim '" + claim + "'.");
        }
        String shown = values.stream()
                .limit(MAX_SHOWN_VALUES)
                .map(OidcException::quote)
                .collect(Collectors.joining(", "));
        int more = values.size() - MAX_SHOWN_VALUES;
        return "The claim '" + claim + "' has " + shown + (more > 0 ? " and " + more + " more." : ".");
    }

    private Set<GroupName> groups() {
        Map<String, Set<GroupName>> mapping = settings.groupsByClaimValue();
        return claims.names(settings.groupsClaim()).stream()
                .flatMap(value -> mapping.getOrDefault(value, Set.of()).stream())
                .collect(Collectors.toSet());
    }

    private Set<PolicyName> policies() {
        return policyValues().stream()
                .flatMap(value -> policyName(value).stream())
                .collect(Collectors.toSet());
    }

    private List<String> policyValues() {
        return settings.policyClaim().map(claims::policyNames).orElse(List.of());
    }

    /** Returns empty for text that cannot name a policy. The claim may also list names for other applications. */
    private static Optional<PolicyName> policyName(String text) {
        if (IGNORED_POLICIES.contains(text)) {
            return Optional.empty();
        }
        try {
            return Optional.of(new PolicyName(text.equals(CONSOLE_ADMIN) ? BuiltinPolicy.ADMIN.label() : text));
        } catch (IllegalArgumentException e) {
            return Optional.empty();
        }
    }

    /** The provider's name at the end keeps people from choosing the name of a local user. */
    private UserName userName(String suffix) {
        String wanted =
                plainText("preferred_username").or(() -> plainText("email")).orElse(claims.subject());
        return UserName.derive(wanted, suffix + "@" + provider);
    }

    /** Returns a claim if it can be stored. It is omitted instead of shortened, because policies may compare it. */
    private Optional<String> plainText(String name) {
        return claims.text(name).filter(UserProfile::isStorable);
    }
}
