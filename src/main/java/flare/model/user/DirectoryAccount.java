package flare.model.user;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * What an LDAP directory last said about a person. It is stored as an {@link ExternalIdentity}.
 *
 * @param subject the entry's unique id, which a person who later gets the same name does not share
 * @param name the login name, as the directory spells it
 * @param groups the DNs of the person's groups, sorted
 * @param suspension the reason why all of the person's keys and sessions are rejected, if they are
 */
public record DirectoryAccount(
        String subject, String name, String dn, List<String> groups, Optional<String> suspension) {

    /** The name of an OpenID Connect provider has no capitals, so it cannot be the same. */
    public static final String PROVIDER = "LDAP";

    public static final int MAX_DN_LENGTH = Claims.MAX_VALUE_LENGTH;

    /** Active Directory allows a person about as many groups. */
    public static final int MAX_GROUPS = 1_024;

    static final String SUSPENSION = "suspension";
    private static final String NAME = "username";
    private static final String DN = "dn";

    public DirectoryAccount {
        groups = groups.stream().distinct().sorted().toList();
    }

    /** Returns empty for an identity from OpenID Connect. */
    static Optional<DirectoryAccount> of(ExternalIdentity identity) {
        Map<String, String> claims = identity.claims();
        return identity.isFromDirectory()
                ? Optional.of(new DirectoryAccount(
                        identity.subject(),
                        claims.getOrDefault(NAME, ""),
                        claims.getOrDefault(DN, ""),
                        identity.groups(),
                        identity.suspension()))
                : Optional.empty();
    }

    /** Returns the values of the policy condition keys. It runs for each request, so it copies no list. */
    public static Map<String, List<String>> conditionKeys(ExternalIdentity identity) {
        return Map.of(
                "ldap:username", List.of(identity.claims().getOrDefault(NAME, "")),
                "ldap:user", List.of(identity.claims().getOrDefault(DN, "")),
                "ldap:groups", identity.groups());
    }

    public static void checkDn(String dn) {
        NameText.requirePlain("distinguished name", dn, MAX_DN_LENGTH);
    }

    /** Throws {@link IllegalArgumentException} if a value is too long or has control characters. */
    public ExternalIdentity toIdentity() {
        Map<String, String> claims = new HashMap<>(Map.of(NAME, name, DN, dn));
        suspension.ifPresent(reason -> claims.put(SUSPENSION, reason));
        return new ExternalIdentity(PROVIDER, subject, claims, groups);
    }

    public DirectoryAccount withSuspension(Optional<String> reason) {
        return new DirectoryAccount(subject, name, dn, groups, reason);
    }
}
