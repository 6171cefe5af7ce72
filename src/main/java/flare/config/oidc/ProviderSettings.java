package flare.config.oidc;

import flare.model.user.GroupName;
import java.net.URI;
import java.nio.file.Path;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;

/**
 * One block below {@code flare.oidc}. The constructor throws {@link IllegalArgumentException} with a message that starts
 * with the invalid key.
 *
 * @param issuer empty if the provider is not configured
 * @param groups entries of the form {@code VALUE=GROUP}
 */
public record ProviderSettings(
        Optional<String> name,
        Optional<String> label,
        Optional<URI> issuer,
        List<String> audience,
        Optional<String> clientId,
        Optional<String> clientSecret,
        Optional<Path> clientSecretFile,
        List<String> scopes,
        String groupsClaim,
        List<String> groups,
        Optional<String> policyClaim,
        Optional<URI> jwksUrl,
        Optional<Path> caFile,
        Optional<Path> tokenFile,
        List<String> identifyingClaims) {

    public ProviderSettings {
        audience = List.copyOf(audience);
        groups = List.copyOf(groups);
        identifyingClaims = List.copyOf(identifyingClaims);
        // Scopes are often copied from a request, where spaces separate them.
        scopes = Stream.concat(Stream.of("openid"), scopes.stream().flatMap(text -> Stream.of(text.split("\\s+", -1))))
                .filter(scope -> !scope.isEmpty())
                .distinct()
                .toList();
        clientId = clientId.map(String::strip);
        clientSecret = clientSecret.map(String::strip);
        issuer.ifPresent(ProviderSettings::checkIssuer);
        jwksUrl.ifPresent(url -> checkUrl("jwks-url", url));
        boolean mapsUsers = !parseGroups(groups).isEmpty() || policyClaim.isPresent();
        boolean hasAudience = clientId.isPresent() || !audience.isEmpty();
        if (issuer.isEmpty() && (hasAudience || mapsUsers || jwksUrl.isPresent())) {
            throw new IllegalArgumentException(
                    "issuer is not set: expected the provider's URL, such as https://sso.example.com/realms/corp");
        }
        if (issuer.isPresent() && !hasAudience) {
            throw new IllegalArgumentException("audience is not set: set client-id for logins to the console, or"
                    + " audience for tokens of workloads. Otherwise, tokens for other applications would be accepted.");
        }
        if (clientSecret.isPresent() && clientSecretFile.isPresent()) {
            throw new IllegalArgumentException("client-secret and client-secret-file are both set. Remove one.");
        }
        if (clientId.isPresent() && !mapsUsers) {
            throw new IllegalArgumentException("groups is not set, so nobody could log in. Map the provider's groups"
                    + " to Flare's groups, such as \"storage-admins=admins\", or set policy-claim (docs/sso.md).");
        }
    }

    /** Returns the values of {@code aud} that a token for STS may have. */
    public Set<String> acceptedAudiences() {
        return Set.copyOf(audience.isEmpty() ? clientId.stream().toList() : audience);
    }

    /** Returns Flare's groups for each value of the groups claim. */
    public Map<String, Set<GroupName>> groupsByClaimValue() {
        return parseGroups(groups);
    }

    /** Returns true if people get a user of their own from this provider. */
    public boolean mapsUsers() {
        return !groups.isEmpty() || policyClaim.isPresent();
    }

    /** Omits the client secret. */
    @Override
    public String toString() {
        return "ProviderSettings[issuer=" + issuer + ", clientId=" + clientId + ", audience=" + audience + "]";
    }

    private static void checkIssuer(URI url) {
        checkUrl("issuer", url);
        if (url.getRawQuery() != null || url.getRawPath().contains("/.well-known/")) {
            throw new IllegalArgumentException("issuer = \"" + url + "\" is not allowed: expected the value of the"
                    + " claim iss, without /.well-known/openid-configuration and without a query");
        }
    }

    private static void checkUrl(String key, URI url) {
        if (!ProviderUrls.isSecure(url)) {
            // The value is omitted, because it may contain a password.
            throw new IllegalArgumentException(key + " is not allowed: expected an https:// URL without a user name"
                    + " or a fragment. Plain http:// is allowed only for localhost.");
        }
    }

    /** Splits each entry at its last equals sign, because a value may be a distinguished name from LDAP. */
    private static Map<String, Set<GroupName>> parseGroups(List<String> entries) {
        Map<String, Set<GroupName>> parsed = new HashMap<>();
        for (String entry : entries) {
            int sign = entry.lastIndexOf('=');
            String start = "groups has the invalid entry \"" + entry + "\". ";
            if (sign < 0 || entry.substring(0, sign).isBlank()) {
                throw new IllegalArgumentException(
                        start + "Write the provider's group, '=' and Flare's group, such as \"storage-admins=admins\"."
                                + " If a name has a comma, write a list, such as [\"sales, north=sales\"].");
            }
            try {
                parsed.computeIfAbsent(entry.substring(0, sign).strip(), value -> new TreeSet<>())
                        .add(new GroupName(entry.substring(sign + 1).strip()));
            } catch (IllegalArgumentException e) {
                throw new IllegalArgumentException(start + e.getMessage(), e);
            }
        }
        return Collections.unmodifiableMap(parsed);
    }
}
