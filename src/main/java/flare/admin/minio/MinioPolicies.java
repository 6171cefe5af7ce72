package flare.admin.minio;

import flare.auth.policy.BuiltinPolicy;
import flare.model.FlareException;
import flare.model.user.PolicyName;
import flare.model.user.UserInfo;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/** Translates the names of MinIO's policies. */
final class MinioPolicies {

    /** The policies that mc does not list. In MinIO, every user has the permissions of {@code own-keys} without a policy. */
    static final Set<PolicyName> HIDDEN = Set.of(PolicyName.OWN_KEYS, PolicyName.GROUP_DISABLED);

    static final String CONSOLE_ADMIN = "consoleAdmin";
    private static final PolicyName ADMIN = new PolicyName(BuiltinPolicy.ADMIN.label());
    private static final String SUFFIX = "@minio";

    private MinioPolicies() {}

    static PolicyName flareName(String name) {
        return name.equals(CONSOLE_ADMIN) ? ADMIN : FlareException.validated(() -> new PolicyName(name));
    }

    /** Returns the name under which a policy from mc is stored. The names of Flare's built-in policies get a suffix. */
    static PolicyName storedName(String name) {
        return BuiltinPolicy.of(name).isPresent() ? new PolicyName(name + SUFFIX) : flareName(name);
    }

    static String minioName(PolicyName name) {
        String text = name.value();
        String base = text.endsWith(SUFFIX) ? text.substring(0, text.length() - SUFFIX.length()) : text;
        return name.equals(ADMIN) ? CONSOLE_ADMIN : BuiltinPolicy.of(base).isPresent() ? base : text;
    }

    /** Includes the inline policies, so that a review of permissions with mc does not miss them. */
    static List<String> minioNames(UserInfo user) {
        Set<PolicyName> names = new HashSet<>(user.attachedPolicies());
        names.addAll(user.policies().keySet());
        return minioNames(names);
    }

    static List<String> minioNames(Collection<PolicyName> names) {
        return names.stream()
                .filter(name -> !HIDDEN.contains(name))
                .map(MinioPolicies::minioName)
                .distinct()
                .sorted()
                .toList();
    }
}
