package flare.auth.policy;

import flare.model.user.S3Actions;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The S3 actions that policies can allow and deny, including some that Flare does not implement yet. */
final class Actions {

    static final String SERVICE = "s3:";

    private static final Set<String> KNOWN = S3Actions.ALL;

    private static final Set<String> GENERAL_ACTIONS =
            Set.of(PolicyEvaluator.ADMINISTER, PolicyEvaluator.MANAGE_OWN_KEYS, PolicyEvaluator.REPLICATE);

    /** The actions that are specific to Flare. Only an Allow that names one explicitly grants it. */
    private static final Set<String> FLARE_ACTIONS = Stream.concat(
                    GENERAL_ACTIONS.stream(),
                    Stream.of(DelegatedAction.values()).map(DelegatedAction::inFlare))
            .collect(Collectors.toUnmodifiableSet());

    private static final Set<String> POLICY_ACTIONS =
            Set.of("s3:GetBucketPolicy", "s3:PutBucketPolicy", "s3:DeleteBucketPolicy");

    /** Actions that S3 or MinIO accept in bucket policies but that Flare never checks, in lower case. */
    private static final Set<String> UNSUPPORTED = Set.of(
            "s3:forcedeletebucket",
            "s3:headbucket",
            "s3:listennotification",
            "s3:listtagsforresource",
            "s3:tagresource",
            "s3:untagresource");

    /** The other AWS services that policies commonly mention. Any unlisted name may be a misspelling of {@code s3}. */
    private static final Set<String> OTHER_SERVICES = Set.of(
            "account",
            "admin",
            "ec2",
            "iam",
            "kms",
            "organizations",
            "s3-object-lambda",
            "s3-outposts",
            "s3express",
            "s3tables",
            "sts");

    private static final java.util.regex.Pattern WELL_FORMED =
            java.util.regex.Pattern.compile("[A-Za-z0-9-]+:[A-Za-z0-9*?_-]+");

    private Actions() {}

    static Set<String> known() {
        return KNOWN;
    }

    /** Returns true for the form {@code service:Action}. */
    static boolean isWellFormed(String action) {
        return WELL_FORMED.matcher(action).matches();
    }

    static boolean belongsToOtherService(String action) {
        return isWellFormed(action)
                && OTHER_SERVICES.contains(WildcardPattern.lowerCase(action.substring(0, action.indexOf(':'))));
    }

    static boolean matchesOnlyListen(WildcardPattern pattern) {
        return KNOWN.stream().allMatch(action -> matches(pattern, action) == action.equals(S3Actions.LISTEN));
    }

    /** Returns true for an action that MinIO accepts, and that a translation replaces or can safely drop. */
    static boolean isOnlyInMinio(String action) {
        String name = WildcardPattern.lowerCase(action);
        return UNSUPPORTED.contains(name)
                || Set.of("s3:deletebucketcors", "s3:resetbucketreplicationstate")
                        .contains(name)
                || Stream.of("admin:", "kms:", "s3tables:").anyMatch(name::startsWith);
    }

    static boolean isUnsupported(String action) {
        return UNSUPPORTED.contains(WildcardPattern.lowerCase(action));
    }

    /**
     * Returns true if the lower-case pattern explicitly matches the action, which is specific to Flare. A catch-all
     * pattern such as {@code *} does not count.
     */
    static boolean namesExplicitly(WildcardPattern pattern, String action) {
        return matches(pattern, action) && !matches(pattern, SERVICE);
    }

    /** Omits the delegated actions, because a pattern such as {@code *Policy} matches them by accident. */
    static boolean namesGeneralFlareAction(WildcardPattern pattern) {
        return GENERAL_ACTIONS.stream().anyMatch(action -> namesExplicitly(pattern, action));
    }

    static boolean namesFlareAction(WildcardPattern pattern) {
        return FLARE_ACTIONS.stream().anyMatch(action -> namesExplicitly(pattern, action));
    }

    /**
     * Returns true if the action reads or changes a bucket policy. These actions are sensitive, because a caller who
     * can change the policy can grant any permission.
     */
    static boolean isPolicyAction(String action) {
        return POLICY_ACTIONS.contains(action);
    }

    static boolean isObjectAction(String action) {
        return S3Actions.OBJECT_ACTIONS.contains(action);
    }

    static boolean changesBucket(String action) {
        return action.equals("s3:CreateBucket")
                || action.startsWith("s3:DeleteBucket")
                || action.startsWith("s3:PutBucket")
                || (action.startsWith("s3:Put") && action.endsWith("Configuration"));
    }

    static boolean isKnown(String action) {
        return KNOWN.contains(action) || isFlareAction(action);
    }

    static boolean isFlareAction(String action) {
        return FLARE_ACTIONS.contains(action);
    }

    static Optional<String> named(String text) {
        return Stream.concat(KNOWN.stream(), FLARE_ACTIONS.stream())
                .filter(text::equalsIgnoreCase)
                .findAny();
    }

    static boolean matchesAnyAction(WildcardPattern pattern) {
        return KNOWN.stream().anyMatch(action -> matches(pattern, action));
    }

    static boolean matchesObjectAction(WildcardPattern pattern) {
        return S3Actions.OBJECT_ACTIONS.stream().anyMatch(action -> matches(pattern, action));
    }

    static boolean matchesBucketAction(WildcardPattern pattern) {
        return KNOWN.stream()
                .anyMatch(action -> !S3Actions.OBJECT_ACTIONS.contains(action) && matches(pattern, action));
    }

    private static boolean matches(WildcardPattern pattern, String action) {
        return pattern.matches(WildcardPattern.lowerCase(action), RequestContext.EMPTY);
    }
}
