package flare.auth.oidc;

import flare.auth.iam.PolicyService;
import flare.auth.policy.Policy;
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
import java.util.function.Predicate;
import java.util.stream.Collectors;

/** Finds the groups and policies with a Deny that a person may have although a login cannot confirm them. */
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
        return collectDenying(service, name -> true, "", new HashSet<>())
                .thenCombine(service.listGroups(), (denying, allGroups) -> {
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
                        groups.removeIf(name -> user.groups().contains(name)
                                && !provided.groups().contains(name));
                    });
                    return new ProviderGrants(policies, groups);
                });
    }

    /** Returns true if one of the groups or policies exists and has a Deny. */
    static CompletionStage<Boolean> existIn(ProviderGrants grants, PolicyService service) {
        if (grants.equals(ProviderGrants.NONE)) {
            return CompletableFuture.completedFuture(false);
        }
        return service.listGroups()
                .thenCompose(allGroups -> {
                    Set<PolicyName> names = new HashSet<>(grants.policies());
                    allGroups.stream()
                            .filter(group -> grants.groups().contains(group.name()))
                            .forEach(group -> names.addAll(group.policies()));
                    return collectDenying(service, names::contains, "", new HashSet<>());
                })
                .thenApply(denying -> !denying.isEmpty());
    }

    private static CompletionStage<Set<PolicyName>> collectDenying(
            PolicyService service, Predicate<PolicyName> wanted, String after, Set<PolicyName> found) {
        return service.listPolicies(after, PAGE_POLICIES).thenCompose(page -> {
            page.stream()
                    .filter(policy -> wanted.test(policy.name()))
                    .filter(policy -> Policy.ofUser(policy.document().bytes()).hasDeny())
                    .map(NamedPolicy::name)
                    .forEach(found::add);
            return page.size() < PAGE_POLICIES
                    ? CompletableFuture.completedFuture(found)
                    : collectDenying(service, wanted, page.getLast().name().value(), found);
        });
    }
}
