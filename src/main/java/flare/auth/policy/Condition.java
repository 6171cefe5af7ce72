package flare.auth.policy;

import flare.auth.iam.Principal;
import flare.auth.policy.WildcardPattern.Wildcards;
import flare.model.AddressBlock;
import flare.model.encryption.KmsKey;
import flare.model.encryption.ServerEncryption;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * One entry of a Condition element: an operator, a key and a list of values. It is true if any value matches or, with a
 * negated operator, if none matches.
 *
 * @param ifExists true if the condition is also satisfied when the key is absent
 * @see <a
 *     href="https://docs.aws.amazon.com/IAM/latest/UserGuide/reference_policies_elements_condition_operators.html">Operators</a>
 */
record Condition(
        Comparison comparison,
        boolean negated,
        Quantifier quantifier,
        boolean ifExists,
        ConditionKey key,
        List<Comparison.Value> values) {

    /** IPv4 address blocks with a prefix shorter than this many bits are considered public. */
    private static final int MIN_IPV4_BITS = 8;

    private static final int MIN_IPV6_BITS = 32;
    /** The only condition key whose IP address can be trusted. A client can put any address into other keys. */
    private static final String SOURCE_IP = "aws:sourceip";

    private static final String PRINCIPAL_ARN = "aws:principalarn";
    private static final Set<String> IDENTITY_KEYS =
            Set.of("aws:userid", "aws:username", "aws:principalaccount", PRINCIPAL_ARN);

    private static final String KMS_KEY_ID = "s3:" + ServerEncryption.KEY_HEADER;

    /** The part of a key id in a policy that precedes the key's name. It may have wildcards and variables. */
    private static final Pattern KMS_KEY_PREFIX =
            Pattern.compile("(?:(?:[^$:]++|\\$\\{[^}]*+})*+:)*+((key|alias|\\*)/)?");

    /** The fixed cost of one evaluation in an {@link EvaluationBudget}. */
    private static final int EVALUATION_STEPS = 20;

    /** The set operator for a key with multiple values. */
    enum Quantifier {
        NONE,
        ANY_VALUE,
        ALL_VALUES
    }

    Condition {
        values = List.copyOf(values);
    }

    /** Evaluates the condition. {@code allows} is true if the condition belongs to an Allow statement. */
    boolean matches(RequestContext context, boolean allows) {
        List<String> actual = context.all(key);
        context.budget().spend(EVALUATION_STEPS + values.size());
        if (context.isHidden(key)) {
            // The client may have any address, so assume the one that gives it the least access.
            return !allows;
        }
        // A policy can forbid a grantee with Deny and StringEquals, or with Allow and StringNotEquals. Compare each
        // grantee separately, so that a request cannot evade the policy by listing additional grantees.
        if (key.isGrantList() && comparison.isTextual() && allows == negated && listsGrantee(actual, context)) {
            return !negated;
        }
        if (comparison == Comparison.NULL) {
            return values.stream().anyMatch(expected -> expected.isTrue() == actual.isEmpty());
        }
        if (actual.isEmpty()) {
            return ifExists || (quantifier == Quantifier.NONE ? negated : quantifier == Quantifier.ALL_VALUES);
        }
        return switch (quantifier) {
            case NONE -> actual.stream().anyMatch(value -> matchesAnyValue(value, context)) != negated;
            case ANY_VALUE -> actual.stream().anyMatch(value -> matchesAnyValue(value, context) != negated);
            case ALL_VALUES -> actual.stream().allMatch(value -> matchesAnyValue(value, context) != negated);
        };
    }

    private boolean listsGrantee(List<String> lists, RequestContext context) {
        lists.forEach(list -> context.budget().spend((long) EVALUATION_STEPS * list.length()));
        return lists.stream()
                .flatMap(list -> GrantList.grantees(list).stream())
                .anyMatch(grantee -> matchesAnyValue(grantee, context));
    }

    /** Returns false if this is a negated string condition and one of its variables has no value. */
    boolean isResolved(RequestContext context) {
        return !negated
                || !comparison.isTextual()
                || values.stream().allMatch(expected -> expected.pattern().isResolved(context));
    }

    /** Returns true if the condition's key, or a variable in its values, matches the predicate. */
    boolean uses(Predicate<ConditionKey> keys) {
        return keys.test(key)
                || values.stream().anyMatch(expected -> expected.pattern().uses(keys));
    }

    /**
     * Rejects an {@code aws:PrincipalArn} value that cannot match any user. Otherwise a condition that is meant to
     * exclude a user would silently exclude no one.
     */
    void requireMatchablePrincipals() {
        if (!key.text().equals(PRINCIPAL_ARN) || !comparison.isTextual()) {
            return;
        }
        for (Comparison.Value expected : values) {
            // Check the resource part of the ARN separately. Otherwise a wildcard in the account part could also match
            // the "user/" prefix.
            String[] parts = expected.text().split(":", Comparison.ARN_COLONS + 1);
            boolean namesUser = parts.length <= Comparison.ARN_COLONS
                    || WildcardPattern.of(parts[Comparison.ARN_COLONS], Wildcards.YES)
                            .canStartWith("user/");
            if (!namesUser || !expected.pattern().canStartWith(Principal.USER_ARN_PREFIX)) {
                throw new MalformedPolicyException("aws:PrincipalArn '" + expected.text()
                        + "' cannot match any Flare user. Use " + Principal.USER_ARN_PREFIX + "NAME");
            }
        }
    }

    /** Returns the first condition value that can never match, such as a lock mode in lower case. */
    Optional<String> impossibleValue() {
        List<String> possible = key.possibleValues();
        if (possible.isEmpty() || !comparison.isTextual()) {
            return Optional.empty();
        }
        return values.stream()
                .filter(expected -> !expected.pattern().uses(variable -> true))
                .filter(expected ->
                        possible.stream().noneMatch(value -> comparison.matches(expected, value, RequestContext.EMPTY)))
                .map(Comparison.Value::text)
                .findFirst();
    }

    private boolean matchesAnyValue(String actual, RequestContext context) {
        return values.stream()
                .anyMatch(expected -> comparison.matches(expected, spellLike(expected, actual, context), context));
    }

    /** Rewrites a KMS key id in the policy's form, so that only names are compared and no other form evades a Deny. */
    private String spellLike(Comparison.Value expected, String actual, RequestContext context) {
        if (!key.text().equals(KMS_KEY_ID)) {
            return actual;
        }
        Matcher prefix = KMS_KEY_PREFIX.matcher(expected.text());
        String start = prefix.lookingAt() ? prefix.group() : "";
        if (expected.pattern().uses(variable -> true)) {
            start = WildcardPattern.withVariables(start, WildcardPattern.Wildcards.NO)
                    .text(context)
                    .orElse(start);
        }
        return start + KmsKey.nameOf(actual.strip());
    }

    /** Returns true if the condition limits access to specific users or to narrow address ranges. */
    boolean limitsRequesters() {
        if (negated || ifExists || quantifier == Quantifier.ALL_VALUES) {
            return false;
        }
        if (comparison == Comparison.IP_ADDRESS) {
            return key.text().equals(SOURCE_IP)
                    && values.stream()
                            .allMatch(expected -> isNarrow(expected.block().orElseThrow()));
        }
        return comparison.isTextual()
                && IDENTITY_KEYS.contains(key.text())
                && values.stream().allMatch(expected -> expected.pattern().isFixed());
    }

    /** Returns true if the condition limits access to specific users, so that no anonymous request meets it. */
    boolean limitsUsers() {
        return limitsRequesters() && comparison != Comparison.IP_ADDRESS;
    }

    private static boolean isNarrow(AddressBlock block) {
        boolean ipv4 = block.address().getAddress().length == Integer.BYTES;
        return block.prefixBits() >= (ipv4 ? MIN_IPV4_BITS : MIN_IPV6_BITS);
    }
}
