package flare.admin.http;

import flare.admin.MetadataReader;
import flare.admin.identity.GroupAdministration;
import flare.admin.identity.LdapAdministration;
import flare.model.FlareException;
import flare.model.setting.SettingRef;
import flare.model.user.GroupName;
import flare.model.user.PolicyName;
import flare.model.user.UserName;
import org.apache.pekko.http.javadsl.server.Route;

/** Groups with their members, policies and links to an LDAP directory. */
final class GroupRoutes extends ConditionalRoutes {
    private final GroupAdministration groups;
    private final LdapAdministration ldap;

    GroupRoutes(GroupAdministration groups, LdapAdministration ldap, MetadataReader reader) {
        super(reader);
        this.groups = groups;
        this.ldap = ldap;
    }

    @Override
    Route route() {
        return concat(
                getJson(
                        "/admin/ldap/test",
                        query -> ldap.test(query.allowOnly("user").require("user"))),
                under(
                        "/admin/groups",
                        () -> concat(
                                pathEnd(() -> getOrHead(() -> json(groups.list()))),
                                segment(name -> group(FlareException.validated(() -> new GroupName(name)))))));
    }

    private Route group(GroupName group) {
        SettingRef setting = new SettingRef(SettingRef.Kind.GROUP, group.value());
        return concat(
                pathEnd(() -> concat(
                        getWithEtag(setting, () -> json(groups.show(group))),
                        put(() -> conditionally(setting, condition -> groups.add(group, condition))),
                        delete(() -> conditionally(setting, condition -> groups.remove(group, condition))))),
                at("/ldap", () -> link(group)),
                under("/members", () -> segment(name -> pathEnd(() -> member(group, UserRoutes.userName(name))))),
                under("/policies", () -> segment(name -> pathEnd(() -> policy(group, UserRoutes.policyName(name))))));
    }

    private Route link(GroupName group) {
        return concat(
                put(() -> withQuery(
                        query -> json(ldap.link(group, query.allowOnly("dn").require("dn"))
                                .thenCompose(done -> groups.show(group))))),
                delete(() -> json(ldap.unlink(group).thenCompose(done -> groups.show(group)))));
    }

    private Route member(GroupName group, UserName user) {
        return concat(
                put(() -> json(groups.addMember(group, user))), delete(() -> json(groups.removeMember(group, user))));
    }

    private Route policy(GroupName group, PolicyName policy) {
        return concat(put(() -> json(groups.attach(group, policy))), delete(() -> json(groups.detach(group, policy))));
    }
}
