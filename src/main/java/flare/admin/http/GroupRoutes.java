package flare.admin.http;

import flare.admin.MetadataReader;
import flare.admin.identity.GroupAdministration;
import flare.model.FlareException;
import flare.model.setting.SettingRef;
import flare.model.user.GroupName;
import flare.model.user.PolicyName;
import flare.model.user.UserName;
import org.apache.pekko.http.javadsl.server.Route;

/** Groups with their members and policies. */
final class GroupRoutes extends ConditionalRoutes {
    private final GroupAdministration groups;

    GroupRoutes(GroupAdministration groups, MetadataReader reader) {
        super(reader);
        this.groups = groups;
    }

    @Override
    Route route() {
        return under(
                "/admin/groups",
                () -> concat(
                        pathEnd(() -> getOrHead(() -> json(groups.list()))),
                        segment(name -> group(FlareException.validated(() -> new GroupName(name))))));
    }

    private Route group(GroupName group) {
        SettingRef setting = new SettingRef(SettingRef.Kind.GROUP, group.value());
        return concat(
                pathEnd(() -> concat(
                        getWithEtag(setting, () -> json(groups.show(group))),
                        put(() -> conditionally(setting, condition -> groups.add(group, condition))),
                        delete(() -> conditionally(setting, condition -> groups.remove(group, condition))))),
                under("/members", () -> segment(name -> pathEnd(() -> member(group, UserRoutes.userName(name))))),
                under("/policies", () -> segment(name -> pathEnd(() -> policy(group, UserRoutes.policyName(name))))));
    }

    private Route member(GroupName group, UserName user) {
        return concat(
                put(() -> json(groups.addMember(group, user))), delete(() -> json(groups.removeMember(group, user))));
    }

    private Route policy(GroupName group, PolicyName policy) {
        return concat(put(() -> json(groups.attach(group, policy))), delete(() -> json(groups.detach(group, policy))));
    }
}
