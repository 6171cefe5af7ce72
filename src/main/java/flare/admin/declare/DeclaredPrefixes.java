package flare.admin.declare;

import flare.metadata.FeatureLevel;
import flare.model.BucketName;
import flare.model.prefix.PrefixRule;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.StringJoiner;

/** All prefixes of a declared bucket, with the quota of each pattern. */
record DeclaredPrefixes(Map<String, DeclaredQuota> quotas) {

    List<PrefixRule> applyTo(List<PrefixRule> stored) {
        List<PrefixRule> rules = new ArrayList<>();
        quotas.forEach((pattern, quota) ->
                rules.add(PrefixRule.ofInput(pattern, quota.applyTo(PrefixRule.quotaOf(stored, pattern)))));
        return PrefixRule.checked(rules);
    }

    Optional<Plan.Change> plan(BucketName bucket, List<PrefixRule> stored, int featureLevel) {
        List<PrefixRule> rules = applyTo(stored);
        if (Set.copyOf(rules).equals(Set.copyOf(stored))) {
            return Optional.empty();
        }
        return Optional.of(new Plan.Change(
                BucketPlanner.subject(bucket),
                "set prefixes to " + describe(rules) + (stored.isEmpty() ? "" : " (was " + describe(stored) + ")"),
                cluster -> cluster.setPrefixes(bucket, rules),
                Optional.of("Prefixes need feature level " + FeatureLevel.PREFIXES + ". " + FeatureLevel.HOW_TO_RAISE)
                        .filter(conflict -> featureLevel < FeatureLevel.PREFIXES)));
    }

    private static String describe(List<PrefixRule> rules) {
        StringJoiner text = new StringJoiner(", ").setEmptyValue("none");
        rules.forEach(rule -> text.add(
                rule.pattern() + (rule.quota().isNone() ? "" : " with quota " + DeclaredQuota.describe(rule.quota()))));
        return text.toString();
    }
}
