package flare.admin.declare;

import static java.nio.charset.StandardCharsets.UTF_8;

import flare.config.ldap.LdapSyntax;
import flare.model.BucketInfo.Document;
import flare.model.user.Change;
import flare.model.user.GroupInfo;
import flare.model.user.GroupName;
import flare.model.user.PolicyName;
import flare.model.user.UserInfo;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;

/** Computes the changes to named policies and groups, and to the users' references to them. */
final class GroupPlanner {

    private final Declaration declaration;
    private final Snapshot current;

    GroupPlanner(Declaration declaration, Snapshot current) {
        this.declaration = declaration;
        this.current = current;
    }

    List<Plan.Change> plan() {
        List<Plan.Change> changes = new ArrayList<>();
        declaration
                .namedPolicies()
                .forEach((name, json) -> planPolicy(name, json.getBytes(UTF_8)).ifPresent(changes::add));
        declaration.groups().forEach(group -> planGroup(group).ifPresent(changes::add));
        declaration
                .groups()
                .forEach(group -> group.links()
                        .flatMap(links -> planLink(group.name(), links))
                        .ifPresent(changes::add));
        return changes;
    }

    private Optional<Plan.Change> planPolicy(PolicyName name, byte[] json) {
        Document stored = current.policies().get(name);
        if (stored != null && PolicyText.same(stored.bytes(), json)) {
            return Optional.empty();
        }
        String action = stored == null ? "create" : "replace";
        return Optional.of(
                new Plan.Change(subject(name), action, cluster -> cluster.putPolicy(name, json), Optional.empty()));
    }

    private Optional<Plan.Change> planGroup(Declaration.Group group) {
        GroupInfo stored = current.groups().get(group.name());
        Set<PolicyName> old = stored == null ? Set.of() : stored.assignedPolicies();
        Change<PolicyName> policies = Change.between(old, group.policies().orElse(old));
        List<String> actions = new ArrayList<>(stored == null ? List.of("create") : List.of());
        actions.addAll(describe(policies, "attach policy ", "detach policy "));
        if (actions.isEmpty()) {
            return Optional.empty();
        }
        Plan.Change change = new Plan.Change(
                subject(group.name()),
                String.join(", ", actions),
                cluster -> cluster.putGroup(group.name(), policies),
                missingPolicy(policies));
        Change<PolicyName> detached = removals(policies, this::hasDeny);
        String revocation = String.join(", ", describe(detached, "", "detach policy "));
        return Optional.of(
                revocation.isEmpty()
                        ? change
                        : change.orRevoke(revocation, cluster -> cluster.putGroup(group.name(), detached)));
    }

    private Optional<Plan.Change> planLink(GroupName name, Set<String> links) {
        Set<String> old = Optional.ofNullable(current.groups().get(name))
                .map(GroupPlanner::linksOf)
                .orElse(Set.of());
        Optional<String> dn = links.stream().findAny();
        Plan.Change change = new Plan.Change(
                subject(name),
                dn.map("link to "::concat).orElse("unlink"),
                cluster -> cluster.link(name, dn),
                Optional.empty());
        return Optional.of(
                        old.isEmpty() || hasDeny(name)
                                ? change
                                : change.orRevoke("unlink", cluster -> cluster.link(name, Optional.empty())))
                .filter(any -> !links.equals(old));
    }

    static Set<String> linksOf(GroupInfo group) {
        return group.ldapDn().map(dn -> Set.of(LdapSyntax.normalizedDn(dn))).orElse(Set.of());
    }

    /** Changes a user's attached policies and groups in one step, so that no mix of the old and new ones ever applies. */
    Optional<Plan.Change> planMember(Declaration.User user, Optional<UserInfo> stored) {
        Set<PolicyName> oldPolicies = stored.map(UserInfo::attachedPolicies).orElse(Set.of());
        Set<GroupName> oldGroups = stored.map(UserInfo::groups).orElse(Set.of());
        Change<PolicyName> policies =
                Change.between(oldPolicies, user.attachedPolicies().orElse(oldPolicies));
        Change<GroupName> groups = Change.between(oldGroups, user.groups().orElse(oldGroups));
        if (describe(policies, groups).isEmpty()) {
            return Optional.empty();
        }
        Plan.Change change = new Plan.Change(
                UserPlanner.subject(user.name()),
                describe(policies, groups),
                cluster -> cluster.changeUser(user.name(), policies, groups),
                missingPolicy(policies).or(() -> missingGroup(groups)));
        Change<PolicyName> detached = removals(policies, this::hasDeny);
        Change<GroupName> left = removals(groups, this::hasDeny);
        String revocation = describe(detached, left);
        return Optional.of(
                revocation.isEmpty()
                        ? change
                        : change.orRevoke(revocation, cluster -> cluster.changeUser(user.name(), detached, left)));
    }

    /** Returns the removals that lift no Deny. */
    private static <T> Change<T> removals(Change<T> change, Predicate<T> hasDeny) {
        return Change.removing(change.remove().stream().filter(hasDeny.negate()).toList());
    }

    private boolean hasDeny(PolicyName name) {
        Document policy = current.policies().get(name);
        return policy != null && PolicyText.hasDeny(policy.bytes());
    }

    private boolean hasDeny(GroupName name) {
        GroupInfo group = current.groups().get(name);
        return group != null && group.assignedPolicies().stream().anyMatch(this::hasDeny);
    }

    private static String describe(Change<PolicyName> policies, Change<GroupName> groups) {
        List<String> actions = describe(policies, "attach policy ", "detach policy ");
        actions.addAll(describe(groups, "join group ", "leave group "));
        return String.join(", ", actions);
    }

    private static List<String> describe(Change<?> change, String adding, String removing) {
        List<String> actions = new ArrayList<>();
        change.add().forEach(name -> actions.add(adding + name));
        change.remove().forEach(name -> actions.add(removing + name));
        return actions;
    }

    private Optional<String> missingPolicy(Change<PolicyName> change) {
        return change.add().stream()
                .filter(name -> !name.isBuiltin()
                        && !current.policies().containsKey(name)
                        && !declaration.namedPolicies().containsKey(name))
                .findFirst()
                .map(name -> "Policy " + name + " does not exist. Define it in the section named-policies");
    }

    private Optional<String> missingGroup(Change<GroupName> change) {
        return change.add().stream()
                .filter(name -> !current.groups().containsKey(name)
                        && declaration.groups().stream()
                                .noneMatch(group -> group.name().equals(name)))
                .findFirst()
                .map(name -> "Group " + name + " does not exist. Define it in the section groups");
    }

    static String subject(PolicyName name) {
        return "policy " + name;
    }

    static String subject(GroupName name) {
        return "group " + name;
    }
}
