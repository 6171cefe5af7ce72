package flare.cli.user;

import flare.admin.json.user.GroupList;
import flare.admin.json.user.GroupStatus;
import flare.admin.json.user.IssuedKey;
import flare.admin.json.user.NewUser;
import flare.admin.json.user.UserList;
import flare.admin.json.user.UserStatus;
import flare.auth.policy.BuiltinPolicy;
import flare.cli.common.AdminConnection;
import flare.cli.common.AdminConnection.Body;
import flare.cli.common.AdminConnection.Printer;
import flare.cli.common.CommandGroup;
import flare.cli.common.Text;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;

@Command(
        name = "user",
        aliases = "users",
        description = {
            "Manage users and their credentials and policies.",
            "Users access the S3 endpoint with their own access keys instead of the root credentials. A "
                    + "user without a policy has no permissions."
        },
        subcommands = {
            UserKeyCommand.class,
            UserPolicyCommand.class,
            UserTrustCommand.class,
            UserCanCommand.class,
            UserImportCommand.class
        },
        footerHeading = "%nExamples:%n",
        footer = {
            "  flare user add anna --policy readwrite      Create a user with full S3 access",
            "  flare user add bob --access-key BOB --secret-key-file bob.secret",
            "  flare user list",
            "  flare user key add anna                     Add a second key for rotation",
            "  flare user key remove anna OLDACCESSKEY",
            "  flare user attach anna photos               Attach the named policy photos",
            "  flare user can anna s3:GetObject photos/cat.jpg",
            "  flare user disable anna",
        })
public final class UserCommand extends CommandGroup {

    static final String USERS = "/admin/users";
    static final String NAME = "User name.";
    private static final String ATTACHED = "/attached-policies/";

    @Command(name = "add", description = "Create a user and print its credentials. The secret key is shown only once.")
    void add(
            @Mixin AdminConnection server,
            @Parameters(paramLabel = "NAME", description = NAME) String name,
            @Mixin ClientCredentials credentials,
            @Option(
                            names = "--id",
                            paramLabel = "HEX",
                            description = "Canonical id of 64 hexadecimal digits (default: random). Set it if the"
                                    + " user already owns buckets, for example after a migration.")
                    @Nullable
                    String id,
            @Option(
                            names = "--display-name",
                            paramLabel = "TEXT",
                            description = "Display name that other users see (default: NAME).")
                    @Nullable
                    String displayName,
            @Option(
                            names = "--email",
                            paramLabel = "ADDRESS",
                            description = "Email address, stored for information only.")
                    @Nullable
                    String email,
            @Option(
                            names = "--policy",
                            paramLabel = "POLICY",
                            description =
                                    "Give the user a built-in policy, such as readwrite or readonly, or a named policy. May be repeated.")
                    @Nullable
                    List<String> policies,
            @Option(names = "--no-key", description = "Create no access key, for example for a user with trust rules.")
                    boolean noKey) {
        if (noKey && credentials.accessKey() != null) {
            throw new ParameterException(spec.commandLine(), "--no-key and --access-key cannot be used together.");
        }
        NewUser user = new NewUser(id, displayName, email, credentials.accessKey(), credentials.secretKey(), noKey);
        List<String> wanted = policies == null ? List.of() : policies;
        PolicyNames.require(server, wanted);
        server.request("PUT", path(name), Body.json(user), IssuedKey.class, UserText::printIssued);
        for (String policy : wanted) {
            // A built-in policy is stored inline, which works at every feature level.
            String kind = BuiltinPolicy.of(policy).isPresent() ? "/policies/" : ATTACHED;
            server.sendQuietly("PUT", path(name) + kind + Text.encoded(policy));
        }
    }

    @Command(
            name = "attach",
            description = "Attach named or built-in policies to a user. They take effect immediately.")
    void attach(
            @Mixin AdminConnection server,
            @Parameters(index = "0", paramLabel = "NAME", description = NAME) String name,
            @Parameters(index = "1..*", arity = "1..*", paramLabel = "POLICY", description = PolicyCommand.NAME)
                    List<String> policies) {
        PolicyNames.require(server, policies);
        changeEach(server, "PUT", path(name) + ATTACHED, policies, UserStatus.class, UserText::printPermissions);
    }

    @Command(
            name = "detach",
            description = "Detach policies from a user. The policies of the user's groups still apply.")
    void detach(
            @Mixin AdminConnection server,
            @Parameters(index = "0", paramLabel = "NAME", description = NAME) String name,
            @Parameters(index = "1..*", arity = "1..*", paramLabel = "POLICY", description = PolicyCommand.NAME)
                    List<String> policies) {
        UserStatus before = server.fetch(path(name), UserStatus.class);
        List<GroupStatus> groups = before.groups().isEmpty()
                ? List.of()
                : server.fetch(GroupCommand.GROUPS, GroupList.class).groups();
        changeEach(server, "DELETE", path(name) + ATTACHED, policies, UserStatus.class, UserText::printPermissions);
        for (String policy : policies) {
            List<String> warnings = new ArrayList<>();
            if (!before.attachedPolicies().contains(policy)
                    && !before.policies().contains(policy)) {
                warnings.add("It was not attached to user " + name + ", so nothing was detached");
            }
            groups.stream()
                    .filter(group -> before.groups().contains(group.name())
                            && group.policies().contains(policy))
                    .forEach(group -> warnings.add("It still applies to the user through group " + group.name()));
            PolicyInput.warn(spec, "policy " + policy, warnings);
        }
    }

    /** Sends one request for each name, and prints only the last response, which shows all of the changes. */
    static <T> void changeEach(
            AdminConnection server,
            String method,
            String prefix,
            List<String> names,
            Class<T> type,
            Printer<T> printer) {
        int last = names.size() - 1;
        names.subList(0, last).forEach(name -> server.sendQuietly(method, prefix + Text.encoded(name)));
        server.request(method, prefix + Text.encoded(names.get(last)), Body.EMPTY, type, printer);
    }

    @Command(
            name = "end-sessions",
            description = "End a user's temporary credentials and console logins. Access keys keep working.")
    void endSessions(@Mixin AdminConnection server, @Parameters(paramLabel = "NAME", description = NAME) String name) {
        server.request(
                "PUT",
                path(name) + "/end-sessions",
                Body.EMPTY,
                UserStatus.class,
                (user, out) ->
                        out.println("Ended the temporary credentials and console logins of user " + user.name()));
    }

    @Command(name = "list", description = "List the users.")
    void list(@Mixin AdminConnection server) {
        UserList page = server.fetch(USERS, UserList.class);
        List<UserStatus> all = new ArrayList<>(page.users());
        while (page.next() != null) {
            page = server.fetch(USERS + "?after=" + Text.encoded(page.next()), UserList.class);
            all.addAll(page.users());
        }
        server.show(new UserList(all, null), (users, out) -> UserText.printUsers(users.users(), out));
    }

    @Command(name = "show", description = "Show a user's details, policies and access keys. Secret keys are not shown.")
    void show(@Mixin AdminConnection server, @Parameters(paramLabel = "NAME", description = NAME) String name) {
        server.get(path(name), UserStatus.class, UserText::printUser);
    }

    @Command(
            name = "remove",
            description = "Remove a user, including the user's access keys and policies. The user's buckets and "
                    + "objects remain, and are still owned by the same canonical id.")
    void remove(@Mixin AdminConnection server, @Parameters(paramLabel = "NAME", description = NAME) String name) {
        server.request(
                "DELETE",
                path(name),
                Body.EMPTY,
                UserStatus.class,
                (user, out) -> out.println(
                        "Removed user " + user.name() + ". Its buckets and objects are still owned by " + user.id()));
    }

    @Command(name = "enable", description = "Enable a disabled user.")
    void enable(@Mixin AdminConnection server, @Parameters(paramLabel = "NAME", description = NAME) String name) {
        setEnabled(server, name, "enable");
    }

    @Command(name = "disable", description = "Disable a user. All of the user's access keys stop working immediately.")
    void disable(@Mixin AdminConnection server, @Parameters(paramLabel = "NAME", description = NAME) String name) {
        setEnabled(server, name, "disable");
    }

    private static void setEnabled(AdminConnection server, String name, String action) {
        server.request(
                "PUT",
                path(name) + "/" + action,
                Body.EMPTY,
                UserStatus.class,
                (user, out) -> out.println("User " + user.name() + " is " + (user.enabled() ? "enabled" : "disabled")
                        + (user.suspension() == null ? "" : ". The user is suspended, because " + user.suspension())));
    }

    static String path(String user) {
        return USERS + "/" + Text.encoded(user);
    }
}
