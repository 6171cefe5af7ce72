package flare.admin.doctor;

import flare.auth.iam.UserService;
import flare.config.oidc.OidcSettings;
import flare.config.oidc.ProviderSettings;
import flare.model.user.GroupInfo;
import flare.model.user.GroupName;
import flare.model.user.TrustRule;
import flare.model.user.UserName;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletionStage;
import java.util.stream.Collectors;

/** Checks that mapped groups exist, and that each trust rule has a configured provider and identifies a workload. */
public final class ProviderMappingCheck implements Check {

    private static final int PAGE_SIZE = 100;

    private final OidcSettings settings;
    private final UserService users;

    public ProviderMappingCheck(OidcSettings settings, UserService users) {
        this.settings = settings;
        this.users = users;
    }

    @Override
    public String name() {
        return "identity mapping";
    }

    @Override
    public CompletionStage<List<Finding>> run() {
        return users.policies().listGroups().thenCombine(checkRules(), (groups, ofRules) -> {
            Set<GroupName> existing = groups.stream().map(GroupInfo::name).collect(Collectors.toSet());
            List<Finding> findings = new ArrayList<>();
            settings.providers().forEach((name, provider) -> {
                if (!provider.groups().isEmpty()) {
                    findings.add(checkGroups(name, provider, existing));
                }
            });
            findings.addAll(Finding.limit(List.copyOf(ofRules.values())));
            return findings;
        });
    }

    private Finding checkGroups(String name, ProviderSettings provider, Set<GroupName> existing) {
        List<String> missing = provider.groupsByClaimValue().values().stream()
                .flatMap(Set::stream)
                .filter(group -> !existing.contains(group))
                .map(GroupName::value)
                .distinct()
                .sorted()
                .toList();
        return missing.isEmpty()
                ? Finding.ok(name(), name, "all mapped groups exist")
                : Finding.warn(
                        name(),
                        name,
                        "mapped groups that do not exist, and so grant nothing: " + String.join(", ", missing),
                        "Create each group with 'flare group add', or correct the provider's setting groups (FLARE_OIDC_GROUPS)");
    }

    /** Returns findings by subject: one for each unknown provider, and one for each user with a rule that is too broad. */
    private CompletionStage<Map<String, Finding>> checkRules() {
        Map<String, Finding> found = new TreeMap<>();
        return users.forEach(
                        PAGE_SIZE,
                        user -> user.trustRules().stream()
                                .flatMap(rule -> checkRule(user.name(), rule).stream())
                                .forEach(finding -> found.putIfAbsent(finding.subject(), finding)))
                .thenApply(done -> found);
    }

    private Optional<Finding> checkRule(UserName user, TrustRule rule) {
        if (!settings.providers().containsKey(rule.provider())) {
            return Optional.of(Finding.warn(
                    name(),
                    rule.provider(),
                    "user " + user + " has a trust rule for this provider, which is not configured",
                    "Add the provider to flare.oidc, or remove the rule with 'flare user trust remove'"));
        }
        if (settings.isTooBroad(rule)) {
            return Optional.of(Finding.warn(
                    name(),
                    "user " + user,
                    "the trust rule " + rule.claims() + " for " + rule.provider()
                            + " may accept the tokens of strangers",
                    "Replace the rule with 'flare user trust add' and 'flare user trust remove', then run 'flare user end-sessions "
                            + user + "'. " + OidcSettings.HOW_TO_NARROW));
        }
        return Optional.empty();
    }
}
