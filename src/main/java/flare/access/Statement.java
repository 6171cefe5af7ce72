package flare.access;

import flare.model.BucketName;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * One statement of a policy. Its principals, actions and resources can each be negated.
 *
 * @param principals empty in a user policy, where the principal is always the user
 */
record Statement(
        boolean allows,
        Optional<Principals> principals,
        Patterns actions,
        Patterns resources,
        List<Condition> conditions) {

    /** @param negated true for NotAction and NotResource */
    record Patterns(List<WildcardPattern> patterns, boolean negated) {

        Patterns {
            patterns = List.copyOf(patterns);
        }

        boolean match(String text, RequestContext facts) {
            for (WildcardPattern pattern : patterns) {
                if (pattern.matches(text, facts)) {
                    return !negated;
                }
            }
            return negated;
        }

        boolean matchNothing() {
            return patterns.isEmpty() && !negated;
        }

        boolean use(Predicate<ConditionKey> keys) {
            return patterns.stream().anyMatch(pattern -> pattern.uses(keys));
        }

        boolean areResolved(RequestContext facts) {
            return patterns.stream().allMatch(pattern -> pattern.isResolved(facts));
        }
    }

    Statement {
        conditions = List.copyOf(conditions);
    }

    Effect of(AccessRequest question) {
        boolean applies = isMeant(question)
                && resources.match(question.resource(), question.facts())
                && (principals.isEmpty() || principals.get().match(question.caller()))
                && conditions.stream().allMatch(condition -> condition.holds(question.facts(), allows))
                && (!allows || (isResolved(question.facts()) && isForCaller(question)));
        return !applies ? Effect.NOTHING : allows ? Effect.ALLOW : Effect.DENY;
    }

    /** Returns an example of each value that the conditions compare the key with, if the action and the resource match. */
    Stream<String> examples(AccessRequest question, ConditionKey key) {
        if (!isMeant(question) || !resources.match(question.resource(), question.facts())) {
            return Stream.empty();
        }
        return conditions.stream()
                .filter(condition ->
                        condition.key().equals(key) && condition.comparison().isOfText())
                .flatMap(condition -> condition.values().stream())
                .flatMap(expected -> expected.pattern().example(question.facts()).stream());
    }

    private boolean isMeant(AccessRequest question) {
        boolean names = !actions.negated() && actions.patterns().stream().anyMatch(Actions::isAdministering);
        return actions.match(WildcardPattern.lowerCase(question.action()), question.facts())
                && (!allows || !question.action().equals(PolicyEvaluator.ADMINISTER) || names);
    }

    /** Policy actions must be granted to a named principal, or anyone could take over a fully public bucket. */
    private boolean isForCaller(AccessRequest question) {
        return !Actions.isOnPolicy(question.action())
                || principals.isEmpty()
                || principals.get().means(question.caller());
    }

    /** An Allow for "everything except ${key}" must not apply if the key is absent, or it would allow everything. */
    private boolean isResolved(RequestContext facts) {
        return (!resources.negated() || resources.areResolved(facts))
                && conditions.stream().allMatch(condition -> condition.isResolved(facts));
    }

    /**
     * Returns the first action that applies to none of the resources, such as {@code s3:DeleteObject} with only a
     * bucket's ARN.
     *
     * @param bucket empty for a user policy, whose resources may name any bucket
     */
    Optional<WildcardPattern> idleAction(Optional<BucketName> bucket) {
        if (actions.negated() || resources.negated() || resources.matchNothing()) {
            return Optional.empty();
        }
        Optional<String> arn = bucket.map(name -> AccessRequest.bucket(name.value()));
        boolean namesBucket = resources.patterns().stream()
                .anyMatch(resource -> arn.map(resource::canBe).orElse(!resource.alwaysContains('/')));
        boolean namesObjects = resources.patterns().stream()
                .anyMatch(resource ->
                        arn.map(itself -> resource.canBegin(itself + "/")).orElse(resource.canContain('/')));
        return actions.patterns().stream()
                .filter(action -> !Actions.isAdministering(action))
                .filter(action -> !(namesBucket && Actions.isOfBuckets(action)))
                .filter(action -> !(namesObjects && Actions.isOfObjects(action)))
                .findFirst();
    }

    boolean uses(Predicate<ConditionKey> keys) {
        return resources.use(keys) || conditions.stream().anyMatch(condition -> condition.uses(keys));
    }
}
