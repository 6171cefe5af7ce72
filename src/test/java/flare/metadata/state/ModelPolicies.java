package flare.metadata.state;

import flare.metadata.Command;
import flare.metadata.IdentityCommand;
import flare.metadata.Query;
import flare.model.BucketInfo.Document;
import flare.model.Fault;
import flare.model.user.Change;
import flare.model.user.GroupInfo;
import flare.model.user.GroupName;
import flare.model.user.NamedPolicy;
import flare.model.user.PolicyHolders;
import flare.model.user.PolicyName;
import flare.model.user.SharedPolicy;
import flare.model.user.UserName;
import java.time.Instant;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;

/** The model's named policies and groups. It has no indexes, so it scans the users to find holders and members. */
final class ModelPolicies {

    private final TreeMap<PolicyName, NamedPolicy> policies = new TreeMap<>();
    private final TreeMap<GroupName, GroupInfo> groups = new TreeMap<>();
    private final Collection<ModelUser> users;
    private long version;

    /** @param users a live view of all users */
    ModelPolicies(Collection<ModelUser> users) {
        this.users = users;
    }

    /** Returns false if the command is not about a policy or group. */
    boolean execute(Command<?> command, Instant now) {
        switch (command) {
            case IdentityCommand.PutPolicy put -> {
                NamedPolicy old = policies.get(put.name());
                ModelEntry.require(
                        old != null || policies.size() < NamedPolicy.MAX_POLICIES, Fault.LIMIT_EXCEEDED, "policies");
                policies.put(
                        put.name(),
                        new NamedPolicy(put.name(), put.document(), old == null ? now : old.created(), now));
            }
            case IdentityCommand.RemovePolicy remove -> {
                require(remove.name());
                PolicyHolders holders = holders(remove.name());
                ModelEntry.require(holders.users().isEmpty() && holders.groups().isEmpty(), Fault.IN_USE, "policy");
                policies.remove(remove.name());
            }
            case IdentityCommand.ChangeGroup change -> {
                ModelEntry.require(change.create() || has(change.name()), Fault.NO_SUCH_GROUP, "group");
                change.policies().add().forEach(this::require);
                GroupInfo old = groups.getOrDefault(
                        change.name(), new GroupInfo(change.name(), Set.of(), now, now, Optional.empty()));
                Set<PolicyName> attached = change.policies().applyTo(old.policies());
                ModelEntry.require(
                        attached.size() <= GroupInfo.MAX_POLICIES
                                && (has(change.name()) || groups.size() < GroupInfo.MAX_GROUPS),
                        Fault.LIMIT_EXCEEDED,
                        "group");
                groups.put(change.name(), new GroupInfo(change.name(), attached, old.created(), now, old.ldapDn()));
            }
            case IdentityCommand.LinkGroup link -> {
                execute(
                        new IdentityCommand.ChangeGroup(
                                link.name(), Change.none(), link.ldapDn().isPresent()),
                        now);
                GroupInfo old = Objects.requireNonNull(groups.get(link.name()));
                groups.put(link.name(), new GroupInfo(link.name(), old.policies(), old.created(), now, link.ldapDn()));
                return true;
            }
            case IdentityCommand.RemoveGroup remove -> {
                require(remove.name());
                ModelEntry.require(
                        names(user -> user.groups.containsKey(remove.name())).isEmpty(), Fault.IN_USE, "group");
                groups.remove(remove.name());
            }
            default -> {
                return false;
            }
        }
        version++;
        return true;
    }

    boolean has(PolicyName name) {
        return name.isBuiltin() || policies.containsKey(name);
    }

    boolean has(GroupName name) {
        return groups.containsKey(name);
    }

    void require(PolicyName name) {
        ModelEntry.require(has(name), Fault.NO_SUCH_POLICY, "policy");
    }

    void require(GroupName name) {
        ModelEntry.require(has(name), Fault.NO_SUCH_GROUP, "group");
    }

    Query.Account account(ModelUser user, Optional<Document> limit, boolean withPolicies) {
        Map<PolicyName, SharedPolicy> shared = new LinkedHashMap<>();
        user.attached.keySet().forEach(name -> shared.put(name, shared(name, Optional.empty())));
        for (GroupName group : user.groups.keySet()) {
            Objects.requireNonNull(groups.get(group))
                    .policies()
                    .forEach(name -> shared.putIfAbsent(name, shared(name, Optional.of(group))));
        }
        boolean shares = !user.attached.isEmpty() || !user.groups.isEmpty();
        return new Query.Account(
                user.info(), limit, shares ? version : 0, withPolicies ? List.copyOf(shared.values()) : List.of());
    }

    private SharedPolicy shared(PolicyName name, Optional<GroupName> group) {
        return new SharedPolicy(
                name, group, Optional.ofNullable(policies.get(name)).map(NamedPolicy::document));
    }

    static boolean handles(Query<?> query) {
        return query instanceof Query.GetPolicy
                || query instanceof Query.ListPolicies
                || query instanceof Query.GetPolicyHolders
                || query instanceof Query.GetGroup
                || query instanceof Query.ListGroups
                || query instanceof Query.ListMembers;
    }

    Object query(Query<?> query) {
        return switch (query) {
            case Query.GetPolicy get -> Optional.ofNullable(policies.get(get.name()));
            case Query.ListPolicies list ->
                policies.values().stream()
                        .filter(policy -> policy.name().value().compareTo(list.after()) > 0)
                        .limit(list.limit())
                        .toList();
            case Query.GetPolicyHolders get -> holders(get.name());
            case Query.GetGroup get -> Optional.ofNullable(groups.get(get.name()));
            case Query.ListMembers list -> names(user -> user.groups.containsKey(list.name()));
            default -> List.copyOf(groups.values());
        };
    }

    private PolicyHolders holders(PolicyName name) {
        return new PolicyHolders(
                names(user -> user.attached.containsKey(name)),
                groups.values().stream()
                        .filter(group -> group.policies().contains(name))
                        .map(GroupInfo::name)
                        .toList());
    }

    private List<UserName> names(Predicate<ModelUser> which) {
        return users.stream()
                .filter(which)
                .map(user -> user.profile.name())
                .sorted()
                .toList();
    }
}
