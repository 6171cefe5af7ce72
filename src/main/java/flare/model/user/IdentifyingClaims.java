package flare.model.user;

import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;

/**
 * The claims that are known to identify a workload or its owner. At a shared provider, anyone can choose the other
 * claims, such as a branch, an environment or a reusable workflow.
 */
final class IdentifyingClaims {

    /** Claims whose values begin with an owner. People can register any owner name that is still free. */
    private static final Set<String> OWNERS = Set.of(
            "repository",
            "repository_id",
            "repository_owner",
            "repository_owner_id",
            "workflow_ref",
            "enterprise",
            "enterprise_id",
            "project_path",
            "project_id",
            "namespace_path",
            "namespace_id");

    /** Claims whose values the provider's administrators assign. */
    private static final Set<String> ASSIGNED = Set.of(
            "azp",
            "client_id",
            "appid",
            "oid",
            "groups",
            "roles",
            "realm_access.roles",
            "kubernetes.io.namespace",
            "kubernetes.io.serviceaccount.name",
            "kubernetes.io.serviceaccount.uid");

    /** The text before the owner in the subjects of GitHub, GitLab, HCP Terraform, Buildkite and CircleCI. */
    private static final List<String> SUBJECT_PREFIXES = List.of(
            "repo:",
            "repository_id:",
            "repository_owner:",
            "repository_owner_id:",
            "project_path:",
            "organization:",
            "org/");

    private static final Pattern WILDCARD = Pattern.compile("[*?]");
    private static final Pattern COMPLETE_OWNER = Pattern.compile("[^*?]+([/:@].*)?");
    private static final Pattern COMPLETE_DOMAIN = Pattern.compile(".*@[^*?]+");

    private IdentifyingClaims() {}

    static boolean identifies(String claim, String pattern) {
        return switch (claim) {
            case "sub" -> identifiesSubject(pattern);
            case "email" -> COMPLETE_DOMAIN.matcher(pattern).matches();
            default ->
                ASSIGNED.contains(claim)
                        || (OWNERS.contains(claim)
                                && COMPLETE_OWNER.matcher(pattern).matches());
        };
    }

    private static boolean identifiesSubject(String pattern) {
        String fixed = WILDCARD.split(pattern, 2)[0];
        return fixed.equals(pattern)
                || SUBJECT_PREFIXES.stream()
                        .allMatch(prefix -> fixed.startsWith(prefix)
                                ? COMPLETE_OWNER
                                        .matcher(pattern.substring(prefix.length()))
                                        .matches()
                                : !prefix.startsWith(fixed));
    }
}
