package flare.admin.identity;

import flare.admin.json.user.GroupList;
import flare.admin.json.user.GroupStatus;
import flare.auth.iam.PolicyService;
import flare.model.Fault;
import flare.model.FlareException;
import flare.model.setting.SettingCondition;
import flare.model.user.Change;
import flare.model.user.GroupInfo;
import flare.model.user.GroupName;
import flare.model.user.PolicyName;
import flare.model.user.UserInfo;
import flare.model.user.UserName;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/** Manages groups with their members and policies. Except for removing a group, every change can be repeated. */
public final class GroupAdministration {

    private final PolicyService policies;
    private final UserAdministration users;

    GroupAdministration(PolicyService policies, UserAdministration users) {
        this.policies = policies;
        this.users = users;
    }

    public CompletionStage<GroupList> list() {
        return policies.listGroups()
                .thenApply(groups -> new GroupList(
                        groups.stream().map(group -> status(group, null)).toList()));
    }

    public CompletionStage<GroupStatus> show(GroupName name) {
        return group(name)
                .thenCombine(
                        policies.members(name),
                        (group, members) -> status(
                                group, members.stream().map(UserName::value).toList()));
    }

    public CompletionStage<GroupStatus> add(GroupName name, Optional<SettingCondition> condition) {
        return policies.when(condition).putGroup(name, Change.none()).thenCompose(done -> show(name));
    }

    /** Returns the group as it was before the removal. Fails with IN_USE while the group has members. */
    public CompletionStage<GroupStatus> remove(GroupName name, Optional<SettingCondition> condition) {
        return show(name)
                .thenCompose(group -> policies.when(condition).removeGroup(name).thenApply(done -> group));
    }

    public CompletionStage<GroupStatus> addMember(GroupName name, UserName user) {
        return changeMember(name, user, Change.adding(List.of(name)));
    }

    public CompletionStage<GroupStatus> removeMember(GroupName name, UserName user) {
        return changeMember(name, user, Change.removing(List.of(name)));
    }

    private CompletionStage<GroupStatus> changeMember(GroupName name, UserName member, Change<GroupName> change) {
        return users.user(member)
                .thenCompose(user -> {
                    change.remove().forEach(group -> requireRemovable(user, group));
                    return policies.changeUser(user.id(), Change.none(), change);
                })
                .thenCompose(done -> show(name));
    }

    /** Rejects the removal of a member whom the LDAP directory provides. */
    public static void requireRemovable(UserInfo user, GroupName group) {
        if (user.isFromDirectory() && user.providerGrants().groups().contains(group)) {
            throw new FlareException(
                    Fault.INVALID_REQUEST,
                    "User " + user.name()
                            + " is a member through the directory, which would restore the membership."
                            + " Change it there, or run 'flare user disable " + user.name() + "'");
        }
    }

    public CompletionStage<GroupStatus> attach(GroupName name, PolicyName policy) {
        return policies.changeGroup(name, Change.adding(List.of(policy))).thenCompose(done -> show(name));
    }

    /** Fails with NO_SUCH_POLICY for an unknown name, so that a misspelling does not look like a revocation. */
    public CompletionStage<GroupStatus> detach(GroupName name, PolicyName policy) {
        return users.requirePolicy(policy)
                .thenCompose(exists -> policies.changeGroup(name, Change.removing(List.of(policy))))
                .thenCompose(done -> show(name));
    }

    private CompletionStage<GroupInfo> group(GroupName name) {
        return policies.findGroup(name)
                .thenApply(found -> found.orElseThrow(
                        () -> new FlareException(Fault.NO_SUCH_GROUP, "Group '" + name + "' does not exist")));
    }

    private static GroupStatus status(GroupInfo group, @Nullable List<String> members) {
        return new GroupStatus(
                group.name().value(),
                group.created().toString(),
                group.policies().stream().map(PolicyName::value).toList(),
                members,
                group.ldapDn().orElse(null));
    }
}
