package flare.admin.declare;

import flare.config.document.HoconNode;
import flare.config.ldap.LdapSyntax;
import flare.model.user.DirectoryAccount;
import flare.model.user.GroupInfo;
import flare.model.user.GroupName;
import flare.model.user.TrustRule;
import flare.model.user.UserInfo;
import flare.model.user.UserName;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/** Reads the users and groups of one declaration. */
final class UserReader {

    private static final String POLICIES = "policies";
    private static final String ATTACHED_POLICIES = "attached-policies";
    private static final String LDAP_DN = "ldap-dn";
    private static final String GROUPS = "groups";
    private static final String TRUST = "trust";
    private static final String KEYS = "keys";
    private static final String ENABLED = "enabled";
    private static final String PROVIDER = "provider";
    private static final String CLAIMS = "claims";

    private final PolicyReader policies;
    private final KeyReader keys;

    UserReader(PolicyReader policies, KeyReader keys) {
        this.policies = policies;
        this.keys = keys;
    }

    Declaration.Group readGroup(String written, HoconNode node) {
        Map<String, HoconNode> fields = node.fields(
                List.of(POLICIES, LDAP_DN),
                "List a group in the groups of each member, and put double quotes around a name that contains a dot");
        return new Declaration.Group(
                Values.checked(node, () -> new GroupName(written)),
                Optional.ofNullable(fields.get(POLICIES)).map(list -> policies.attached(list, GroupInfo.MAX_POLICIES)),
                Optional.ofNullable(fields.get(LDAP_DN)).map(UserReader::readLinks));
    }

    private static Set<String> readLinks(HoconNode node) {
        String dn = node.text();
        return dn.equals("none")
                ? Set.of()
                : Values.checked(node, () -> {
                    DirectoryAccount.checkDn(dn);
                    return Set.of(LdapSyntax.normalizedDn(dn));
                });
    }

    Declaration.User read(String written, HoconNode node) {
        Map<String, HoconNode> fields = node.fields(
                List.of(ENABLED, KEYS, POLICIES, ATTACHED_POLICIES, GROUPS, TRUST),
                "Put double quotes around a user name that contains a dot");
        UserName name = Values.checked(node, () -> new UserName(written));
        return new Declaration.User(
                name,
                Optional.ofNullable(fields.get(POLICIES)).map(policies::inline),
                Optional.ofNullable(fields.get(ATTACHED_POLICIES))
                        .map(list -> policies.attached(list, UserInfo.MAX_ATTACHED_POLICIES)),
                Optional.ofNullable(fields.get(GROUPS)).map(UserReader::groups),
                Optional.ofNullable(fields.get(TRUST)).map(UserReader::trustRules),
                Optional.ofNullable(fields.get(KEYS)).map(list -> keys.read(name, list)),
                Optional.ofNullable(fields.get(ENABLED)).map(HoconNode::isTrue));
    }

    private static Set<GroupName> groups(HoconNode list) {
        Set<GroupName> names = new TreeSet<>();
        for (HoconNode entry : Values.limited(list, UserInfo.MAX_GROUPS)) {
            String written = entry.text();
            names.add(Values.checked(entry, () -> new GroupName(written)));
        }
        return names;
    }

    private static Set<TrustRule> trustRules(HoconNode list) {
        Set<TrustRule> rules = new LinkedHashSet<>();
        for (HoconNode entry : Values.limited(list, UserInfo.MAX_TRUST_RULES)) {
            Map<String, HoconNode> fields = entry.fields(List.of(PROVIDER, CLAIMS));
            HoconNode provider = fields.get(PROVIDER);
            HoconNode claims = fields.get(CLAIMS);
            if (provider == null || claims == null) {
                throw entry.mistake("a trust rule needs " + PROVIDER + " and " + CLAIMS);
            }
            String providerName = provider.text();
            Map<String, String> patterns = new TreeMap<>();
            claims.entries().forEach((claim, pattern) -> patterns.put(claim, pattern(pattern)));
            rules.add(Values.checked(entry, () -> new TrustRule(providerName, patterns)));
        }
        return rules;
    }

    private static String pattern(HoconNode node) {
        if (node.isBlock() || node.isList()) {
            throw node.mistake(
                    "expected one pattern. Put double quotes around a claim name that contains a dot, and use a"
                            + " separate rule for each pattern");
        }
        return node.text();
    }
}
