package flare.model.user;

import java.time.Instant;
import java.util.Collections;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/**
 * A group of users. Its policies apply to all members. Groups cannot be nested.
 *
 * @param ldapDn the person or the group in the LDAP directory whose users are members
 */
public record GroupInfo(
        GroupName name, Set<PolicyName> policies, Instant created, Instant updated, Optional<String> ldapDn) {

    public static final int MAX_GROUPS = 1_000;
    public static final int MAX_POLICIES = 16;

    public GroupInfo {
        policies = Collections.unmodifiableSet(new TreeSet<>(policies));
    }

    public boolean isEnabled() {
        return !policies.contains(PolicyName.GROUP_DISABLED);
    }

    /** Returns the policies without the one that disables the group, which a new list of policies must not remove. */
    public Set<PolicyName> assignedPolicies() {
        Set<PolicyName> assigned = new TreeSet<>(policies);
        assigned.remove(PolicyName.GROUP_DISABLED);
        return assigned;
    }
}
