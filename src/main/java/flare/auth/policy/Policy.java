package flare.auth.policy;

import com.fasterxml.jackson.databind.JsonNode;
import flare.auth.policy.PolicyParser.Input;
import flare.model.BucketName;
import flare.model.Fault;
import flare.model.FlareException;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A parsed IAM policy. A new policy is rejected if it has an unrecognized element that might be intended to restrict
 * access.
 *
 * @see <a href="https://docs.aws.amazon.com/IAM/latest/UserGuide/reference_policies_grammar.html">Grammar</a>
 */
public final class Policy {

    public static final int MAX_BYTES = 20 * 1024;

    private final List<Statement> statements;
    private final List<String> warnings;
    private final boolean usesObjectTags;

    Policy(List<Statement> statements, List<String> warnings) {
        this.statements = List.copyOf(statements);
        this.warnings = List.copyOf(warnings);
        this.usesObjectTags = uses(ConditionKey::isExistingObjectTag);
    }

    /** Parses a stored user policy. Throws {@link FlareException} with MALFORMED_ACCESS_POLICY if it is invalid. */
    public static Policy ofUser(byte[] json) {
        return parsed(json, new PolicyParser(Optional.empty(), Input.STORED));
    }

    /** Parses a stored bucket policy. Throws {@link FlareException} with MALFORMED_ACCESS_POLICY if it is invalid. */
    public static Policy ofBucket(byte[] json, BucketName bucket) {
        return parsed(json, new PolicyParser(Optional.of(bucket), Input.STORED));
    }

    /** Parses a user policy that is about to be stored. The checks are stricter than those of {@link #ofUser}. */
    public static Policy ofNewUserPolicy(byte[] json) {
        return parsed(json, new PolicyParser(Optional.empty(), Input.NEW));
    }

    /** Parses a bucket policy that is about to be stored. The checks are stricter than those of {@link #ofBucket}. */
    public static Policy ofNewBucketPolicy(byte[] json, BucketName bucket) {
        return parsed(json, new PolicyParser(Optional.of(bucket), Input.NEW));
    }

    /** Checks a user policy that is about to be translated from MinIO's meaning, as {@link #ofNewUserPolicy} would. */
    public static void validateForMinio(byte[] json) {
        parsed(json, new PolicyParser(Optional.empty(), Input.MINIO));
    }

    /** Returns true for valid JSON whose Statement is an empty list. */
    public static boolean hasNoStatements(byte[] json) {
        try {
            JsonNode statements = PolicyJson.read(json).path("Statement");
            return statements.isArray() && statements.isEmpty();
        } catch (MalformedPolicyException invalid) {
            return false;
        }
    }

    /** Returns true for a condition key that MinIO fills from an identity provider, and that Flare lacks. */
    public static boolean isUnknownClaim(String conditionKey) {
        return conditionKey.matches("(?i)(jwt|ldap):\\w+")
                && ConditionKey.parse(conditionKey).isEmpty();
    }

    private static Policy parsed(byte[] json, PolicyParser parser) {
        try {
            return parser.parse(json);
        } catch (MalformedPolicyException e) {
            throw new FlareException(Fault.MALFORMED_ACCESS_POLICY, String.valueOf(e.getMessage()), e);
        }
    }

    /** Returns one message for each action, resource or condition value that has no effect. */
    public List<String> warnings() {
        return warnings;
    }

    /** Returns one message for each restriction that covers fewer requests than the same text does in MinIO. */
    public List<String> gaps() {
        return RestrictionGaps.find(statements);
    }

    public boolean hasDeny() {
        return statements.stream().anyMatch(statement -> !statement.allows());
    }

    Effect evaluate(AccessRequest request) {
        Statement deciding = decidingStatement(request, WildcardPattern.lowerCase(request.action()));
        return deciding == null ? Effect.NO_MATCH : deciding.allows() ? Effect.ALLOW : Effect.DENY;
    }

    /**
     * Returns the first Deny that applies, or else the first Allow that applies.
     *
     * @param action the request's action in lower case
     */
    @Nullable
    Statement decidingStatement(AccessRequest request, String action) {
        Statement allow = null;
        for (Statement statement : statements) {
            if ((allow == null || !statement.allows()) && statement.appliesTo(request, action)) {
                if (!statement.allows()) {
                    return statement;
                }
                allow = statement;
            }
        }
        return allow;
    }

    Stream<String> examples(AccessRequest request, ConditionKey key) {
        return statements.stream().flatMap(statement -> statement.examples(request, key));
    }

    boolean hasAllowFor(String action) {
        return statements.stream()
                .anyMatch(statement -> statement.allows()
                        && statement.actions().match(WildcardPattern.lowerCase(action), RequestContext.EMPTY));
    }

    boolean usesObjectTags() {
        return usesObjectTags;
    }

    /** Returns true if any condition or policy variable refers to a key that is accepted by {@code keys}. */
    boolean uses(Predicate<ConditionKey> keys) {
        return statements.stream().anyMatch(statement -> statement.uses(keys));
    }

    /**
     * Returns true if the policy grants access that is not limited to specific users or narrow address ranges.
     *
     * @see <a
     *     href="https://docs.aws.amazon.com/AmazonS3/latest/userguide/access-control-block-public-access.html#access-control-block-public-access-policy-status">The
     *     meaning of "public"</a>
     */
    public boolean isPublic() {
        return statements.stream().anyMatch(Policy::isPublic);
    }

    /** Returns the statements that can allow an anonymous request, even if only from a narrow address range. */
    List<Statement> anonymousStatements() {
        return statements.stream()
                .filter(statement -> allowsAnyoneUnless(statement, Condition::limitsUsers))
                .toList();
    }

    static boolean isPublic(Statement statement) {
        return allowsAnyoneUnless(statement, Condition::limitsRequesters);
    }

    private static boolean allowsAnyoneUnless(Statement statement, Predicate<Condition> limit) {
        return statement.allows()
                && statement.principals().isPresent()
                && statement.principals().get().wildcard()
                && statement.conditions().stream().noneMatch(limit);
    }

    public Set<String> userNames() {
        Set<String> names = new TreeSet<>();
        statements.forEach(
                statement -> statement.principals().ifPresent(principals -> names.addAll(principals.userNames())));
        return names;
    }

    public Set<String> userIds() {
        Set<String> ids = new TreeSet<>();
        statements.forEach(
                statement -> statement.principals().ifPresent(principals -> ids.addAll(principals.userIds())));
        return ids;
    }
}
