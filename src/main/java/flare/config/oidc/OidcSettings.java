package flare.config.oidc;

import flare.model.user.TrustRule;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.regex.Pattern;

/** The configured providers, by name. */
public record OidcSettings(SortedMap<String, ProviderSettings> providers) {

    /** A name is short, because it becomes a part of user names. */
    private static final Pattern NAME = Pattern.compile("[a-z][a-z0-9-]{0,19}");

    public static final String HOW_TO_NARROW = "Put all conditions into one rule, and include a claim such as sub or"
            + " repository with the owner's whole name before any wildcard, as in sub=repo:acme/*. If strangers cannot"
            + " get a matching token, add the claim to the provider's setting identifying-claims instead";

    public OidcSettings {
        providers = Collections.unmodifiableSortedMap(new TreeMap<>(providers));
    }

    /** Throws {@link IllegalArgumentException} if a name is invalid, or if a token could belong to two providers. */
    public static OidcSettings of(Map<String, ProviderSettings> blocks) {
        SortedMap<String, ProviderSettings> providers = new TreeMap<>();
        new TreeMap<>(blocks).forEach((key, block) -> {
            if (block.issuer().isEmpty()) {
                return;
            }
            String name = block.name().orElse(key);
            if (!NAME.matcher(name).matches()) {
                throw new IllegalArgumentException("The provider name '" + name + "' in flare.oidc is not allowed:"
                        + " expected up to 20 lowercase letters, digits and hyphens, starting with a letter");
            }
            providers.forEach((otherName, other) -> rejectOverlap(otherName, other, name, block));
            providers.put(name, block);
        });
        return new OidcSettings(providers);
    }

    /**
     * Returns the reason to reject a new trust rule for this provider, which is probably misspelled. A server without
     * providers accepts every name with a {@link #trustWarning}, so that rules can be prepared before its restart.
     */
    public Optional<String> trustError(String provider) {
        return providers.isEmpty() || providers.containsKey(provider)
                ? Optional.empty()
                : Optional.of("The provider '" + provider + "' is not configured. Use one of "
                        + String.join(", ", providers.keySet()) + ", or add it to flare.oidc first");
    }

    /** Returns the reason to reject a new trust rule. */
    public Optional<String> trustError(TrustRule rule) {
        return trustError(rule.provider())
                .or(() -> isTooBroad(rule)
                        ? Optional.of("The trust rule " + rule.claims()
                                + " does not identify a workload, so it may accept the tokens of strangers. "
                                + HOW_TO_NARROW)
                        : Optional.empty());
    }

    public boolean isTooBroad(TrustRule rule) {
        ProviderSettings provider = providers.get(rule.provider());
        return !rule.identifiesWorkload(provider == null ? List.of() : provider.identifyingClaims());
    }

    public Optional<String> trustWarning(String provider) {
        return providers.containsKey(provider)
                ? Optional.empty()
                : Optional.of("The trust rule for '" + provider + "' has no effect, because flare.oidc has no provider"
                        + " with that name");
    }

    private static void rejectOverlap(String firstName, ProviderSettings first, String name, ProviderSettings second) {
        if (firstName.equals(name)) {
            throw new IllegalArgumentException("Two providers in flare.oidc are named '" + name + "'. Rename one.");
        }
        if (first.issuer().equals(second.issuer())
                && !Collections.disjoint(first.acceptedAudiences(), second.acceptedAudiences())) {
            throw new IllegalArgumentException("The providers '" + firstName + "' and '" + name + "' in flare.oidc"
                    + " have the same issuer and audience. Give each provider its own audience.");
        }
    }
}
