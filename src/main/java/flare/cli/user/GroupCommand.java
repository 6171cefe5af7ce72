package flare.cli.user;

import flare.admin.json.user.GroupList;
import flare.admin.json.user.GroupStatus;
import flare.cli.common.AdminConnection;
import flare.cli.common.AdminConnection.Body;
import flare.cli.common.AdminPath;
import flare.cli.common.CommandGroup;
import flare.cli.common.Text;
import java.io.PrintWriter;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
        name = "group",
        aliases = "groups",
        description = {
            "Manage groups of users.",
            "The policies of a group apply to all of its members. Every change takes effect immediately."
        },
        footerHeading = "%nExamples:%n",
        footer = {
            "  flare group add editors --policy photos",
            "  flare group add-member editors anna bob",
            "  flare group attach editors readonly",
            "  flare group show editors",
        })
public final class GroupCommand extends CommandGroup {

    static final String GROUPS = "/admin/groups";
    private static final String NAME = "Group name.";

    @Command(name = "add", description = "Create a group, unless it exists.")
    void add(
            @Mixin AdminConnection server,
            @Parameters(paramLabel = "GROUP", description = NAME) String name,
            @Option(
                            names = "--policy",
                            paramLabel = "POLICY",
                            description = "Attach a named or built-in policy. May be repeated.")
                    @Nullable
                    List<String> policies,
            @Option(
                            names = "--ldap-dn",
                            paramLabel = "DN",
                            description =
                                    "Link the group to a group or a person in the LDAP directory, who become members.")
                    @Nullable
                    String ldapDn) {
        String creation = ldapDn == null
                ? path(name)
                : new AdminPath(path(name) + "/ldap").with("dn", ldapDn).text();
        if (policies == null) {
            server.request("PUT", creation, Body.EMPTY, GroupStatus.class, GroupCommand::print);
            return;
        }
        PolicyNames.require(server, policies);
        server.sendQuietly("PUT", creation);
        change(server, "PUT", path(name) + "/policies/", policies);
    }

    @Command(
            name = "unlink",
            description = "Remove a group's link to the LDAP directory, and the members that came from it.")
    void unlink(@Mixin AdminConnection server, @Parameters(paramLabel = "GROUP", description = NAME) String name) {
        server.request("DELETE", path(name) + "/ldap", Body.EMPTY, GroupStatus.class, GroupCommand::print);
    }

    @Command(name = "list", description = "List the groups.")
    void list(@Mixin AdminConnection server) {
        server.get(GROUPS, GroupList.class, (list, out) -> {
            if (list.groups().isEmpty()) {
                out.println("No groups. Create one with 'flare group add GROUP'.");
                return;
            }
            Text.table(
                    out,
                    List.of("GROUP", "POLICIES", "CREATED"),
                    list.groups(),
                    group -> List.of(group.name(), UserText.names(group.policies(), ","), group.created()));
        });
    }

    @Command(name = "show", description = "Show a group's policies and members.")
    void show(@Mixin AdminConnection server, @Parameters(paramLabel = "GROUP", description = NAME) String name) {
        server.get(path(name), GroupStatus.class, GroupCommand::print);
    }

    @Command(name = "remove", description = "Remove a group. Remove its members first.")
    void remove(@Mixin AdminConnection server, @Parameters(paramLabel = "GROUP", description = NAME) String name) {
        server.request(
                "DELETE",
                path(name),
                Body.EMPTY,
                GroupStatus.class,
                (group, out) -> out.println("Removed group " + group.name()));
    }

    @Command(name = "add-member", description = "Add users to a group.")
    void addMember(
            @Mixin AdminConnection server,
            @Parameters(index = "0", paramLabel = "GROUP", description = NAME) String name,
            @Parameters(index = "1..*", arity = "1..*", paramLabel = "USER", description = UserCommand.NAME)
                    List<String> users) {
        users.forEach(user -> server.fetch(UserCommand.path(user)));
        change(server, "PUT", path(name) + "/members/", users);
    }

    @Command(name = "remove-member", description = "Remove users from a group.")
    void removeMember(
            @Mixin AdminConnection server,
            @Parameters(index = "0", paramLabel = "GROUP", description = NAME) String name,
            @Parameters(index = "1..*", arity = "1..*", paramLabel = "USER", description = UserCommand.NAME)
                    List<String> users) {
        List<String> before = server.fetch(path(name), GroupStatus.class).members();
        change(server, "DELETE", path(name) + "/members/", users);
        warnOfAbsent("user", users, before, "The user was not a member of group " + name + ", so nothing was removed");
    }

    @Command(name = "attach", description = "Attach named or built-in policies to a group.")
    void attach(
            @Mixin AdminConnection server,
            @Parameters(index = "0", paramLabel = "GROUP", description = NAME) String name,
            @Parameters(index = "1..*", arity = "1..*", paramLabel = "POLICY", description = PolicyCommand.NAME)
                    List<String> policies) {
        PolicyNames.require(server, policies);
        change(server, "PUT", path(name) + "/policies/", policies);
    }

    @Command(name = "detach", description = "Detach policies from a group.")
    void detach(
            @Mixin AdminConnection server,
            @Parameters(index = "0", paramLabel = "GROUP", description = NAME) String name,
            @Parameters(index = "1..*", arity = "1..*", paramLabel = "POLICY", description = PolicyCommand.NAME)
                    List<String> policies) {
        List<String> before = server.fetch(path(name), GroupStatus.class).policies();
        change(server, "DELETE", path(name) + "/policies/", policies);
        warnOfAbsent("policy", policies, before, "It was not attached to group " + name + ", so nothing was detached");
    }

    /** A repeated removal succeeds, so that scripts can run twice. It must not look like a revocation, though. */
    private void warnOfAbsent(String kind, List<String> names, @Nullable List<String> before, String warning) {
        names.stream()
                .filter(name -> before == null || !before.contains(name))
                .forEach(name -> PolicyInput.warn(spec, kind + " " + name, List.of(warning)));
    }

    private static void change(AdminConnection server, String method, String prefix, List<String> names) {
        UserCommand.changeEach(server, method, prefix, names, GroupStatus.class, GroupCommand::print);
    }

    private static void print(GroupStatus group, PrintWriter out) {
        out.println("group         " + group.name());
        if (group.ldapDn() != null) {
            out.println("ldap dn       " + group.ldapDn());
        }
        out.println("policies      " + UserText.names(group.policies(), ", "));
        out.println("members       " + UserText.names(group.members(), ", "));
    }

    private static String path(String name) {
        return GROUPS + "/" + Text.encoded(name);
    }
}
