package flare.admin.minio;

import flare.admin.identity.GroupAdministration;
import flare.auth.iam.PolicyService;
import flare.model.user.Change;
import flare.model.user.GroupInfo;
import flare.model.user.GroupName;
import flare.model.user.UserInfo;
import flare.util.Stages;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.stream.Stream;
import org.apache.pekko.http.javadsl.model.HttpResponse;

/** The calls of {@code mc admin group}. */
final class GroupCalls {

    private static final String GROUP = "group";

    private final PolicyService policies;
    private final Directory directory;

    GroupCalls(PolicyService policies, Directory directory) {
        this.policies = policies;
        this.directory = directory;
    }

    /** Adds members, and creates the group if necessary. Removing no members removes the group. */
    CompletionStage<HttpResponse> updateMembers(AdminRequest request) {
        Fields fields = request.fields();
        GroupName group = Directory.groupName(fields.requireText(GROUP));
        boolean removes = fields.flag("isRemove");

        // Look up all members first, so that a misspelled name changes nothing.
        return Stages.inSequence(fields.texts("members"), name -> directory.user(name))
                .thenCompose(members -> removes ? remove(group, members) : add(group, members))
                .thenApply(done -> AdminResponses.OK);
    }

    private CompletionStage<Void> add(GroupName group, List<UserInfo> members) {
        return policies.putGroup(group, Change.none())
                .thenCompose(done -> change(members, Change.adding(List.of(group))));
    }

    private CompletionStage<Void> remove(GroupName group, List<UserInfo> members) {
        members.forEach(user -> GroupAdministration.requireRemovable(user, group));
        return members.isEmpty()
                ? policies.removeGroup(group)
                : directory
                        .group(group.value())
                        .thenCompose(found -> Stages.inSequence(members, user -> leave(user, group)))
                        .thenAccept(done -> {});
    }

    private CompletionStage<Void> leave(UserInfo user, GroupName group) {
        return new ImportedNames(policies)
                .groups(user.groups(), group)
                .thenCompose(renamed -> policies.changeUser(
                        user.id(),
                        Change.none(),
                        Change.removing(Stream.concat(Stream.of(group), renamed.stream())
                                .toList())));
    }

    private CompletionStage<Void> change(List<UserInfo> members, Change<GroupName> groups) {
        return Stages.inSequence(members, user -> policies.changeUser(user.id(), Change.none(), groups))
                .thenAccept(done -> {});
    }

    CompletionStage<HttpResponse> info(AdminRequest request) {
        return directory
                .group(request.requireParameter(GROUP))
                .thenCompose(group -> policies.members(group.name())
                        .thenApply(members -> AdminResponses.json(AdminResponses.object()
                                .put("name", group.name().value())
                                .put("status", group.isEnabled() ? "enabled" : "disabled")
                                .put("policy", String.join(",", MinioPolicies.minioNames(group.policies())))
                                .put("updatedAt", group.updated().toString())
                                .set("members", AdminResponses.strings(members)))));
    }

    CompletionStage<HttpResponse> list() {
        return policies.listGroups()
                .thenApply(groups -> AdminResponses.json(AdminResponses.strings(
                        groups.stream().map(GroupInfo::name).toList())));
    }

    CompletionStage<HttpResponse> setStatus(AdminRequest request) {
        boolean enables = UserCalls.isEnabled(request.requireParameter("status"));
        return directory
                .group(request.requireParameter(GROUP))
                .thenCompose(group -> policies.enableGroup(group.name(), enables))
                .thenApply(done -> AdminResponses.OK);
    }
}
