package flare.auth.policy;

import flare.model.user.GroupName;
import java.util.Optional;

/**
 * The place that a policy comes from.
 *
 * @param name the name of the policy, role or bucket, or empty for a limit
 * @param group present if the kind is GROUP
 */
public record PolicySource(Kind kind, String name, Optional<GroupName> group) {

    public enum Kind {
        INLINE,
        ATTACHED,
        GROUP,
        KEY_LIMIT,
        SESSION_LIMIT,
        ROLE,
        BUCKET
    }

    static final PolicySource KEY_LIMIT = new PolicySource(Kind.KEY_LIMIT, "", Optional.empty());
    static final PolicySource SESSION_LIMIT = new PolicySource(Kind.SESSION_LIMIT, "", Optional.empty());

    /** Returns a phrase such as "policy 'archive' of group 'ops'". */
    public String describe() {
        return switch (kind) {
            case INLINE -> "inline policy '" + name + "'";
            case ATTACHED -> "attached policy '" + name + "'";
            case GROUP -> "policy '" + name + "' of group '" + group.orElseThrow() + "'";
            case KEY_LIMIT -> "the limit of the access key";
            case SESSION_LIMIT -> "the session policy";
            case ROLE -> "the role " + name;
            case BUCKET -> "the policy of bucket '" + name + "'";
        };
    }
}
