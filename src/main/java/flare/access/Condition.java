package flare.access;

import flare.access.WildcardPattern.Wildcards;
import flare.iam.Principal;
import flare.model.AddressBlock;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;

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
        List<Comparison.Expected> values) {

    /** Address blocks with a shorter prefix are considered public. */
    private static final int MIN_IPV4_BITS = 8;

    private static final int MIN_IPV6_BITS = 32;
    /** The only trusted address key. Any other value that looks like an address is supplied by the requester. */
    private static final String ADDRESS = "aws:sourceip";

    private static final String PRINCIPAL_ARN = "aws:principalarn";
    private static final Set<String> KEYS_OF_WHO =
            Set.of("aws:userid", "aws:username", "aws:principalaccount", PRINCIPAL_ARN);

    /** The set operator for a key with multiple values. */
    enum Quantifier {
        NONE,
        ANY_VALUE,
        ALL_VALUES
    }

    Condition {
        values = List.copyOf(values);
    }

    /** @param allows the effect of the statement: true for Allow */
    boolean holds(RequestContext facts, boolean allows) {
        List<String> actual = facts.all(key);
        // A Deny with StringEquals and an Allow with StringNotEquals both forbid a grantee.
        // They also apply when the request lists that grantee together with others.
        if (key.isGrantList() && comparison.isOfText() && allows == negated && listsGrantee(actual, facts)) {
            return !negated;
        }
        if (comparison == Comparison.NULL) {
            return values.stream().anyMatch(wanted -> wanted.isTrue() == actual.isEmpty());
        }
        if (actual.isEmpty()) {
            return ifExists || (quantifier == Quantifier.NONE ? negated : quantifier == Quantifier.ALL_VALUES);
        }
        return switch (quantifier) {
            case NONE -> actual.stream().anyMatch(value -> isOneOf(value, facts)) != negated;
            case ANY_VALUE -> actual.stream().anyMatch(value -> isOneOf(value, facts) != negated);
            case ALL_VALUES -> actual.stream().allMatch(value -> isOneOf(value, facts) != negated);
        };
    }

    private boolean listsGrantee(List<String> lists, RequestContext facts) {
        return lists.stream()
                .flatMap(list -> GrantList.grantees(list).stream())
                .anyMatch(grantee -> isOneOf(grantee, facts));
    }

    /** Returns false for a negated string condition that uses a variable without a value. */
    boolean isResolved(RequestContext facts) {
        return !negated
                || !comparison.isOfText()
                || values.stream().allMatch(expected -> expected.pattern().isResolved(facts));
    }

    /** Returns true if the condition's key, or a variable in its values, matches the predicate. */
    boolean uses(Predicate<ConditionKey> keys) {
        return keys.test(key)
                || values.stream().anyMatch(expected -> expected.pattern().uses(keys));
    }

    /**
     * Rejects an {@code aws:PrincipalArn} that no user can have. Otherwise a condition that is meant to exclude a user
     * would silently exclude no one.
     */
    void requireMatchablePrincipals() {
        if (!key.text().equals(PRINCIPAL_ARN) || !comparison.isOfText()) {
            return;
        }
        for (Comparison.Expected expected : values) {
            // Check the resource part of the ARN separately: a wildcard in the account part
            // could otherwise match the "user/" prefix too.
            String[] parts = expected.text().split(":", Comparison.ARN_COLONS + 1);
            boolean namesUser = parts.length <= Comparison.ARN_COLONS
                    || WildcardPattern.of(parts[Comparison.ARN_COLONS], Wildcards.YES)
                            .canBegin("user/");
            if (!namesUser || !expected.pattern().canBegin(Principal.USER_ARN_PREFIX)) {
                throw new MalformedPolicyException("aws:PrincipalArn '" + expected.text()
                        + "' cannot match any Flare user. Use " + Principal.USER_ARN_PREFIX + "NAME");
            }
        }
    }

    /** Returns the first value that no request can have, such as a lock mode in lower case. */
    Optional<String> impossibleValue() {
        List<String> possible = key.possibleValues();
        if (possible.isEmpty() || !comparison.isOfText()) {
            return Optional.empty();
        }
        return values.stream()
                .filter(expected -> !expected.pattern().uses(variable -> true))
                .filter(expected ->
                        possible.stream().noneMatch(value -> comparison.holds(expected, value, RequestContext.NONE)))
                .map(Comparison.Expected::text)
                .findFirst();
    }

    private boolean isOneOf(String actual, RequestContext facts) {
        return values.stream().anyMatch(expected -> comparison.holds(expected, actual, facts));
    }

    /** Returns true if the condition limits access to specific users or to narrow address ranges. */
    boolean namesWho() {
        if (negated || ifExists || quantifier == Quantifier.ALL_VALUES) {
            return false;
        }
        if (comparison == Comparison.IP_ADDRESS) {
            return key.text().equals(ADDRESS)
                    && values.stream()
                            .allMatch(expected -> isNarrow(expected.block().orElseThrow()));
        }
        return comparison.isOfText()
                && KEYS_OF_WHO.contains(key.text())
                && values.stream().allMatch(expected -> expected.pattern().isFixed());
    }

    private static boolean isNarrow(AddressBlock block) {
        boolean ipv4 = block.address().getAddress().length == Integer.BYTES;
        return block.prefixBits() >= (ipv4 ? MIN_IPV4_BITS : MIN_IPV6_BITS);
    }
}
