package flare.admin.identity;

import static java.nio.charset.StandardCharsets.UTF_8;

import flare.admin.json.user.PolicyList;
import flare.admin.json.user.PolicyStatus;
import flare.auth.iam.PolicyService;
import flare.auth.policy.BuiltinPolicy;
import flare.model.Fault;
import flare.model.FlareException;
import flare.model.setting.SettingCondition;
import flare.model.user.GroupName;
import flare.model.user.NamedPolicy;
import flare.model.user.PolicyName;
import flare.model.user.UserName;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** Manages named policies. The built-in policies can be listed and shown, but not changed. */
public final class PolicyAdministration {

    /** The number of policies that are read at once. It bounds the memory for their documents. */
    private static final int PAGE_SIZE = 100;

    private final PolicyService policies;

    PolicyAdministration(PolicyService policies) {
        this.policies = policies;
    }

    public CompletionStage<PolicyList> list() {
        List<PolicyStatus> listed = new ArrayList<>();
        Arrays.stream(BuiltinPolicy.values())
                .map(BuiltinPolicy::label)
                .sorted()
                .forEach(name -> listed.add(new PolicyStatus(name, true, null, null, null, null, null, List.of())));
        return addPages("", listed);
    }

    private CompletionStage<PolicyList> addPages(String after, List<PolicyStatus> listed) {
        return policies.listPolicies(after, PAGE_SIZE).thenCompose(page -> {
            page.forEach(policy -> listed.add(new PolicyStatus(
                    policy.name().value(),
                    false,
                    policy.created().toString(),
                    policy.updated().toString(),
                    null,
                    null,
                    null,
                    List.of())));
            return page.size() < PAGE_SIZE
                    ? CompletableFuture.completedStage(new PolicyList(List.copyOf(listed)))
                    : addPages(page.get(PAGE_SIZE - 1).name().value(), listed);
        });
    }

    public CompletionStage<PolicyStatus> show(PolicyName name) {
        return policies.findPolicy(name)
                .thenCombine(
                        policies.holders(name),
                        (stored, holders) -> new PolicyStatus(
                                name.value(),
                                name.isBuiltin(),
                                stored.map(policy -> policy.created().toString())
                                        .orElse(null),
                                stored.map(policy -> policy.updated().toString())
                                        .orElse(null),
                                document(name, stored),
                                holders.users().stream().map(UserName::value).toList(),
                                holders.groups().stream().map(GroupName::value).toList(),
                                List.of()));
    }

    private static String document(PolicyName name, Optional<NamedPolicy> stored) {
        return stored.map(policy -> new String(policy.document().bytes(), UTF_8))
                .or(() -> BuiltinPolicy.of(name.value())
                        .map(policy -> policy.json().strip()))
                .orElseThrow(() -> new FlareException(Fault.NO_SUCH_POLICY, "Policy '" + name + "' does not exist"));
    }

    /** Creates or replaces a policy. The change applies at once to every user who has the policy. */
    public CompletionStage<PolicyStatus> put(PolicyName name, byte[] json, Optional<SettingCondition> condition) {
        requireNotBuiltin(name, "replaced. Choose another name");
        if (json.length == 0) {
            throw new FlareException(Fault.INVALID_ARGUMENT, "Policy '" + name + "' is empty. Provide its JSON");
        }
        UserPolicies.Checked checked = UserPolicies.validate(name, json);
        return policies.when(condition)
                .putPolicy(name, checked.document())
                .thenCompose(done -> show(name))
                .thenApply(policy -> policy.withWarnings(checked.warnings()));
    }

    /** Returns the policy as it was before the removal. Fails with IN_USE while a user or a group has the policy. */
    public CompletionStage<PolicyStatus> remove(PolicyName name, Optional<SettingCondition> condition) {
        requireNotBuiltin(name, "removed. Detach it from its users and groups instead");
        return show(name)
                .thenCompose(
                        policy -> policies.when(condition).removePolicy(name).thenApply(done -> policy));
    }

    private static void requireNotBuiltin(PolicyName name, String ending) {
        if (name.isBuiltin()) {
            throw new FlareException(
                    Fault.INVALID_ARGUMENT, "Policy '" + name + "' is built in and cannot be " + ending);
        }
    }
}
