package flare.auth.policy;

import com.fasterxml.jackson.databind.JsonNode;
import flare.auth.policy.Statement.Patterns;
import flare.auth.policy.WildcardPattern.Wildcards;
import flare.model.BucketName;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Parses one policy. Ignoring unrecognized input must never grant additional access. An unrecognized Action or Resource
 * in an Allow statement can be dropped with a warning, because dropping it only reduces access. All other unrecognized
 * input is rejected.
 */
final class PolicyParser {

    private static final String RESOURCE_PREFIX = "arn:aws:s3:::";
    /** Matches the bucket name in a resource ARN, up to the end of the name or the first wildcard or variable. */
    private static final java.util.regex.Pattern BUCKET_START =
            java.util.regex.Pattern.compile(RESOURCE_PREFIX + "(?:[a-z0-9.-]++(?:/|\\z)|[a-z0-9.-]*+(?:[*?]|\\$\\{))");

    private static final String VERSION_WITH_VARIABLES = "2012-10-17";
    private static final String OLD_VERSION = "2008-10-17";
    /** The top-level fields. "ID" is accepted because MinIO and RustFS export "Id" with that spelling. */
    private static final Set<String> POLICY_FIELDS = Set.of("Version", "Id", "ID", "Statement");

    private static final Set<String> STATEMENT_FIELDS = Set.of(
            "Sid",
            "Effect",
            "Principal",
            "NotPrincipal",
            "Action",
            "NotAction",
            "Resource",
            "NotResource",
            "Condition");

    /**
     * The origin of a policy. Only new policies get the stricter checks, because failing to load a stored policy would
     * lock out its users.
     */
    enum Input {
        STORED,
        NEW,
        /** A new policy that may also use the forms that only MinIO accepts. It is checked, but never evaluated. */
        MINIO
    }

    private final Optional<BucketName> bucket;
    private final Input input;
    private final Set<String> warnings = new LinkedHashSet<>();
    private boolean withVariables;

    /** Creates a parser for the policy of {@code bucket}, or for a user policy if {@code bucket} is empty. */
    PolicyParser(Optional<BucketName> bucket, Input input) {
        this.bucket = bucket;
        this.input = input;
    }

    Policy parse(byte[] json) {
        JsonNode root = PolicyJson.read(json);
        PolicyJson.requireKnown(root, POLICY_FIELDS, "a policy");
        String version = PolicyJson.text(root, "Version")
                .filter(text -> input != Input.MINIO || !text.isEmpty())
                .orElse(OLD_VERSION);
        withVariables = version.equals(VERSION_WITH_VARIABLES) || input == Input.MINIO;
        if (!version.equals(VERSION_WITH_VARIABLES) && !version.equals(OLD_VERSION)) {
            throw new MalformedPolicyException(
                    "Invalid Version '" + version + "': expected " + VERSION_WITH_VARIABLES + " or " + OLD_VERSION);
        }
        PolicyJson.text(root, "Id");
        PolicyJson.text(root, "ID");
        JsonNode statements = root.path("Statement");
        if (!statements.isObject() && (!statements.isArray() || statements.isEmpty())) {
            throw new MalformedPolicyException("Statement must be a JSON object or a non-empty list");
        }
        List<Statement> parsed = new ArrayList<>();
        int number = 0;
        for (JsonNode statement : statements.isArray() ? statements : List.of(statements)) {
            number++;
            try {
                statement(statement, number).ifPresent(parsed::add);
            } catch (MalformedPolicyException e) {
                throw new MalformedPolicyException("Statement " + number + ": " + e.getMessage(), e);
            }
        }
        if (input == Input.NEW && bucket.isEmpty()) {
            warnings.addAll(RestrictionGaps.find(parsed));
            RestrictionGaps.findMissingTagging(parsed).ifPresent(warnings::add);
        }
        return new Policy(parsed, List.copyOf(warnings));
    }

    /**
     * Parses a statement. If it is an Allow and Flare supports none of its actions, returns empty without parsing its
     * resources and conditions.
     */
    private Optional<Statement> statement(JsonNode node, int number) {
        if (!node.isObject()) {
            throw new MalformedPolicyException("Each statement must be a JSON object");
        }
        PolicyJson.requireKnown(node, STATEMENT_FIELDS, "a statement");
        Optional<String> sid = PolicyJson.text(node, "Sid").filter(text -> !text.isEmpty());
        boolean allows = switch (PolicyJson.text(node, "Effect").orElse("")) {
            case "Allow" -> true;
            case "Deny" -> false;
            default ->
                throw new MalformedPolicyException(
                        "Invalid Effect " + node.path("Effect") + ": expected Allow or Deny");
        };
        Optional<Principals> principals = principals(node, allows);
        Patterns actions = actions(node, allows);
        if (actions.matchNothing()) {
            return Optional.empty();
        }
        Statement statement = new Statement(
                number, sid, allows, principals, actions, resources(node, allows), conditions(node, allows));
        if (input != Input.STORED) {
            statement.inapplicableAction(bucket).ifPresent(action -> reportInapplicableAction(action, allows));
        }
        return Optional.of(statement);
    }

    private Optional<Principals> principals(JsonNode statement, boolean allows) {
        boolean negated = statement.has("NotPrincipal");
        boolean hasExactlyOne = statement.has("Principal") != negated;
        if (bucket.isEmpty()) {
            if (negated || (statement.has("Principal") && input != Input.MINIO)) {
                throw new MalformedPolicyException(
                        "A user policy must not have a Principal, because it always applies to its user");
            }
            return Optional.empty();
        }
        if (!hasExactlyOne) {
            throw new MalformedPolicyException("Exactly one of Principal and NotPrincipal is required");
        }
        if (negated && allows) {
            throw new MalformedPolicyException(
                    "Allow with NotPrincipal would grant access to everyone else. Use Principal instead");
        }
        return Optional.of(PrincipalParser.parse(statement.get(negated ? "NotPrincipal" : "Principal"), negated));
    }

    private Patterns actions(JsonNode statement, boolean allows) {
        String field = presentField(statement, "Action", "NotAction");
        boolean negated = field.equals("NotAction");
        List<WildcardPattern> patterns = new ArrayList<>();
        List<String> rejected = new ArrayList<>();
        for (String action : PolicyJson.texts(statement.get(field), field)) {
            if (input == Input.MINIO && Actions.isOnlyInMinio(action)) {
                continue;
            }
            WildcardPattern pattern = WildcardPattern.of(action, Wildcards.YES).lowerCase();
            boolean isS3Action =
                    action.equals("*") || WildcardPattern.lowerCase(action).startsWith(Actions.SERVICE);
            if ((isS3Action && Actions.matchesAnyAction(pattern))
                    || (bucket.isEmpty()
                            && (Actions.namesGeneralFlareAction(pattern) || ActionPatterns.namesFlareAction(action)))) {
                patterns.add(pattern);
            } else if (negated ? !Actions.belongsToOtherService(action) : !(allows && mayBeIgnored(action))) {
                rejected.add("'" + action + "'");
            } else if (!negated) {
                warnings.add("Flare has no action '" + action + "', so allowing it grants nothing");
            }
        }
        if (!rejected.isEmpty()) {
            throw new MalformedPolicyException("Unknown " + field + " " + String.join(", ", rejected)
                    + (allows ? "" : " in a Deny") + ". Correct the spelling or remove it");
        }
        return new Patterns(patterns, negated);
    }

    /**
     * Returns true if an unknown action in an Allow may be ignored. Bucket policies are checked more strictly, because
     * PutBucketPolicy cannot return a warning. As in S3, a bucket policy must not contain misspelled actions or actions
     * of other services.
     */
    private boolean mayBeIgnored(String action) {
        return bucket.isEmpty() ? Actions.isWellFormed(action) : Actions.isUnsupported(action);
    }

    private Patterns resources(JsonNode statement, boolean allows) {
        String field = presentField(statement, "Resource", "NotResource");
        boolean negated = field.equals("NotResource");
        List<WildcardPattern> patterns = new ArrayList<>();
        for (String resource : PolicyJson.texts(statement.get(field), field)) {
            if (resource.equals("*") || resource.startsWith(RESOURCE_PREFIX)) {
                WildcardPattern pattern = resource(field, resource);
                patterns.add(pattern);
                if (input == Input.MINIO) {
                    RestrictionGaps.impliedBucket(pattern).ifPresent(arn -> patterns.add(resource(field, arn)));
                }
                if (!resource.equals("*") && !BUCKET_START.matcher(resource).lookingAt()) {
                    reportNeverMatching(
                            field + " '" + resource + "' cannot match any bucket: the bucket name must directly follow "
                                    + RESOURCE_PREFIX + " and contain only a-z, 0-9, '.' and '-'",
                            allows == negated);
                }
            } else if (allows && !negated && bucket.isEmpty() && resource.startsWith("arn:")) {
                warnings.add("Resource '" + resource + "' does not begin with " + RESOURCE_PREFIX
                        + ", so allowing it grants nothing");
            } else {
                throw new MalformedPolicyException(field + " '" + resource + "' must begin with " + RESOURCE_PREFIX);
            }
        }
        return new Patterns(patterns, negated);
    }

    private WildcardPattern resource(String field, String resource) {
        requireVersionForVariables(resource);
        WildcardPattern pattern = withVariables
                ? WildcardPattern.withVariables(resource, Wildcards.YES)
                : WildcardPattern.of(resource, Wildcards.YES);
        if (bucket.isPresent() && !canMatchBucket(bucket.get(), pattern)) {
            throw new MalformedPolicyException(field + " '" + resource + "' is not in bucket " + bucket.get());
        }
        return pattern;
    }

    private static boolean canMatchBucket(BucketName bucket, WildcardPattern resource) {
        String bucketArn = AccessRequest.bucketArn(bucket.value());
        return resource.canStartWith(bucketArn + "/") || resource.matches(bucketArn, RequestContext.EMPTY);
    }

    private List<Condition> conditions(JsonNode statement, boolean allows) {
        List<Condition> conditions = new ArrayList<>();
        if (!statement.has("Condition")) {
            return conditions;
        }
        for (Map.Entry<String, JsonNode> entry : PolicyJson.object(statement.get("Condition"), "Condition")) {
            ConditionOperator operator = ConditionOperator.parse(entry.getKey())
                    .orElseThrow(
                            () -> new MalformedPolicyException("Unknown condition operator '" + entry.getKey() + "'"));
            Set<Map.Entry<String, JsonNode>> keys = PolicyJson.object(entry.getValue(), entry.getKey());
            if (keys.isEmpty() && input != Input.STORED) {
                throw new MalformedPolicyException("The condition operator " + entry.getKey()
                        + " has no key, so it would always be true. Add a key or remove the operator");
            }
            for (Map.Entry<String, JsonNode> key : keys) {
                if (input == Input.MINIO && Policy.isUnknownClaim(key.getKey())) {
                    continue;
                }
                Condition condition = condition(operator, key.getKey(), key.getValue());
                if (allows == condition.negated()) {
                    condition.requireMatchablePrincipals();
                }
                condition
                        .impossibleValue()
                        .ifPresent(value -> reportNeverMatching(
                                key.getKey() + " can never be '" + value + "'. Valid values are "
                                        + String.join(", ", condition.key().possibleValues()),
                                allows == condition.negated()));
                conditions.add(condition);
            }
        }
        return conditions;
    }

    private Condition condition(ConditionOperator operator, String name, JsonNode values) {
        ConditionKey key = ConditionKey.parse(name)
                .orElseThrow(() -> new MalformedPolicyException("Unknown condition key '" + name + "'"));
        Comparison comparison = operator.comparison();
        List<Comparison.Value> expected = new ArrayList<>();
        for (String value : PolicyJson.texts(values, name)) {
            requireVersionForVariables(value);
            boolean isGrantList = key.isGrantList() && comparison.isTextual();
            expected.add(comparison.parseValue(isGrantList ? GrantList.normalize(value) : value, withVariables));
        }
        return new Condition(comparison, operator.negated(), operator.quantifier(), operator.ifExists(), key, expected);
    }

    /**
     * Reports that a value in a new policy can never match.
     *
     * @param restricts true if the value is meant to restrict access. The mistake would then leave access open, so it
     *     is reported as an error instead of a warning.
     */
    private void reportNeverMatching(String message, boolean restricts) {
        if (input == Input.STORED) {
            return;
        }
        if (restricts) {
            throw new MalformedPolicyException(message);
        }
        warnings.add(message);
    }

    /** In policy version 2008-10-17 a variable is literal text, so a Deny that uses one would never apply. */
    private void requireVersionForVariables(String text) {
        if (input != Input.STORED && !withVariables && text.contains("${")) {
            throw new MalformedPolicyException("The variable in '" + text + "' requires \"Version\": \""
                    + VERSION_WITH_VARIABLES + "\". Add it at the top of the policy");
        }
    }

    /**
     * Reports an action that applies to none of the statement's resources. In a bucket policy or a Deny, this is an
     * error. In an Allow of a user policy it is only a warning, because IAM accepts such statements and many published
     * policies contain them.
     */
    private void reportInapplicableAction(WildcardPattern action, boolean allows) {
        String name = bucket.map(BucketName::value).orElse("BUCKET");
        String message = "Action does not apply to any resource(s) in statement: '" + action + "'. Object actions need "
                + AccessRequest.objectArn(name, "*") + ", and bucket actions need " + AccessRequest.bucketArn(name);
        if (!allows || bucket.isPresent()) {
            throw new MalformedPolicyException(message);
        }
        warnings.add(message);
    }

    /**
     * Returns the name of whichever of the two fields is present. An empty list counts as absent, because RustFS
     * exports both fields and leaves one empty.
     */
    private static String presentField(JsonNode statement, String one, String other) {
        if (isPresent(statement, one) == isPresent(statement, other)) {
            throw new MalformedPolicyException(
                    "Exactly one of " + one + " and " + other + " is required, with at least one value");
        }
        return isPresent(statement, one) ? one : other;
    }

    private static boolean isPresent(JsonNode statement, String field) {
        JsonNode node = statement.get(field);
        return node != null && !(node.isArray() && node.isEmpty());
    }
}
