package flare.admin.userimport;

import flare.model.user.AccessCredentials;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * The content of MinIO's IAM export. All maps are sorted by name. Names are as in MinIO, and may be invalid in Flare.
 *
 * @param policies the JSON documents, including those of MinIO's built-in policies
 * @param externalPolicies the policies of users of LDAP or OpenID Connect
 * @param omitsExpiry true if a service account has no expiration field, as in exports before April 2024
 */
record IamExport(
        Map<String, User> users,
        Map<String, ServiceAccount> serviceAccounts,
        Map<String, Group> groups,
        Map<String, byte[]> policies,
        Map<String, List<String>> userPolicies,
        Map<String, List<String>> groupPolicies,
        Map<String, List<String>> externalPolicies,
        boolean omitsExpiry) {

    /** Recognizes a DN without a parser, which is optional. The names of other users and groups have no equals sign. */
    private static boolean isDn(String name) {
        return name.contains("=");
    }

    /** Returns the policies of the LDAP directory's groups or people, by DN. */
    Map<String, List<String>> ldapMappings(boolean ofGroups) {
        Map<String, List<String>> found = new TreeMap<>(ofGroups ? groupPolicies : externalPolicies);
        found.entrySet()
                .removeIf(entry -> !isDn(entry.getKey())
                        || entry.getValue().isEmpty()
                        || (ofGroups ? groups : users).containsKey(entry.getKey()));
        return found;
    }

    Map<String, ServiceAccount> ldapAccounts() {
        Map<String, ServiceAccount> found = new TreeMap<>(serviceAccounts);
        found.values().removeIf(account -> account.ldapName().isEmpty());
        return found;
    }

    boolean usesLdap() {
        return !ldapAccounts().isEmpty()
                || !ldapMappings(true).isEmpty()
                || !ldapMappings(false).isEmpty();
    }

    /** A secret key that is not validated yet. It is never printed. */
    static final class Secret {
        private final String value;

        Secret(String value) {
            this.value = value;
        }

        /** Throws {@link IllegalArgumentException} if Flare does not accept one of the two keys. */
        AccessCredentials withAccessKey(String accessKey) {
            return new AccessCredentials(accessKey, value);
        }
    }

    record User(Secret secret, boolean enabled) {}

    record Group(List<String> members, boolean enabled) {}

    /**
     * @param external true if the parent comes from LDAP or OpenID Connect
     * @param ldapName the login name as it was typed, if the parent comes from LDAP. Old versions export an empty string.
     * @param policy the JSON of the policy that limits the account, or empty if it has all permissions of its parent
     */
    record ServiceAccount(
            Secret secret,
            boolean enabled,
            String parent,
            boolean external,
            Optional<String> ldapName,
            String name,
            Optional<Instant> expires,
            Optional<byte[]> policy) {}
}
