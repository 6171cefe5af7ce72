package flare.model.user;

import java.util.Collection;
import java.util.Map;
import java.util.Set;

/**
 * A rule that lets the holder of an identity provider's token act as a user.
 *
 * @param provider the provider's name in the settings
 * @param claims a pattern for each claim. All patterns must match.
 */
public record TrustRule(String provider, Map<String, String> claims) {

    /** Claims that do not identify a workload. On a shared provider, anyone can get a token with any audience. */
    private static final Set<String> GENERIC_CLAIMS = Set.of("iss", "aud", "exp", "iat", "nbf", "jti");

    public TrustRule {
        Claims.checkProvider(provider);
        claims = Claims.copyOf(claims);
        if (GENERIC_CLAIMS.containsAll(claims.keySet())) {
            throw new IllegalArgumentException("A trust rule needs a claim that identifies the workload, such as sub."
                    + " Otherwise it would accept every token of provider " + provider);
        }
        claims.forEach((name, pattern) -> {
            if (pattern.chars().allMatch(c -> c == '*' || c == '?')) {
                throw new IllegalArgumentException("The pattern '" + pattern + "' for claim " + name
                        + " has only wildcards, so it would accept any workload. Use a more specific pattern");
            }
        });
    }

    /**
     * Returns false if the rule may accept the tokens of strangers. The constructor accepts such a rule, because earlier
     * versions have stored them.
     *
     * @param otherClaims the claims that the operator declares to be identifying, with any pattern
     */
    public boolean identifiesWorkload(Collection<String> otherClaims) {
        return claims.entrySet().stream()
                .anyMatch(claim -> otherClaims.contains(claim.getKey())
                        || IdentifyingClaims.identifies(claim.getKey(), claim.getValue()));
    }
}
