package flare.oidc;

import flare.access.Policy;
import flare.iam.PolicyService;
import flare.model.user.GroupInfo;
import flare.model.user.GroupName;
import flare.model.user.NamedPolicy;
import flare.model.user.PolicyName;
import flare.model.user.ProviderGrants;
import flare.model.user.UserInfo;
import java.util.Collections;
import java.util.HashSet;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.stream.Collectors;

/** Finds the groups and policies with a Deny that a person may have although the provider has not listed them. */
final class UnconfirmedDenies {

    private static final int PAGE_POLICIES = 100;

    private UnconfirmedDenies() {}

    /** Omits the groups and policies that an administrator has given to the user, because they apply in any case. */
    static CompletionStage<ProviderGrants> find(
            ClaimMapping mapping, Optional<UserInfo> existing, PolicyService service) {
        Set<GroupName> unconfirmed = mapping.unconfirmedGroups();
        if (unconfirmed.isEmpty() && !mapping.hasUnconfirmedPolicies()) {
            return CompletableFuture.completedFuture(ProviderGrants.NONE);
        }
        return collectDenying(service, "", new HashSet<>()).thenCombine(service.listGroups(), (denying, allGroups) -> {
            Set<PolicyName> policies = new HashSet<>(mapping.hasUnconfirmedPolicies() ? denying : Set.of());
            Set<GroupName> groups = allGroups.stream()
                    .filter(group -> !Collections.disjoint(group.policies(), denying))
                    .map(GroupInfo::name)
                    .filter(unconfirmed::contains)
                    .collect(Collectors.toCollection(HashSet::new));
            existing.ifPresent(user -> {
                ProviderGrants provided = user.providerGrants();
                policies.removeIf(name -> user.attachedPolicies().contains(name)
                        && !provided.policies().contains(name));
                groups.removeIf(name ->
                        user.groups().contains(name) && !provided.groups().contains(name));
            });
            return new ProviderGrants(policies, groups);
        });
    }

    private static CompletionStage<Set<PolicyName>> collectDenying(
            PolicyService service, String after, Set<PolicyName> found) {
        return service.listPolicies(after, PAGE_POLICIES).thenCompose(page -> {
            page.stream()
                    .filter(policy -> Policy.ofUser(policy.document().bytes()).hasDeny())
                    .map(NamedPolicy::name)
                    .forEach(found::add);
            return page.size() < PAGE_POLICIES
                    ? CompletableFuture.completedFuture(found)
                    : collectDenying(service, page.get(page.size() - 1).name().value(), found);
        });
    }
}
