package flare.cli.user;

import flare.admin.json.user.UserStatus;
import flare.cli.common.AdminConnection;
import flare.cli.common.AdminConnection.Body;
import flare.cli.common.CommandGroup;
import flare.cli.common.Text;
import java.nio.charset.StandardCharsets;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
        name = "policy",
        aliases = "policies",
        description = {
            "Manage a user's inline policies.",
            "An inline policy belongs to one user. To share a policy between users, see 'flare policy'."
        },
        footerHeading = "%nExamples:%n",
        footer = {
            "  flare user policy put anna readwrite      Or readonly, writeonly or admin",
            "  flare user policy put anna photos --file photos.json",
            "  flare user policy show anna photos",
            "  flare user policy remove anna readwrite",
        })
final class UserPolicyCommand extends CommandGroup {

    private static final String POLICY = "Policy name.";

    @Command(
            name = "put",
            description = "Add or replace a policy, either built-in or from a file. It takes effect immediately.")
    void put(
            @Mixin AdminConnection server,
            @Parameters(paramLabel = "NAME", description = UserCommand.NAME) String name,
            @Parameters(paramLabel = "POLICY", description = POLICY) String policy,
            @Option(
                            names = "--file",
                            paramLabel = "FILE",
                            description = "JSON policy file, or - for standard input (default: the built-in "
                                    + "policy named POLICY).")
                    @Nullable
                    String file) {
        Body document = file == null
                ? Body.EMPTY
                : new Body(PolicyInput.read(spec, "--file", file).getBytes(StandardCharsets.UTF_8));
        PolicyInput.warn(
                spec,
                "policy " + policy,
                change(server, "PUT", name, policy, document, "set").warnings());
    }

    @Command(name = "list", description = "List the names of a user's policies.")
    void list(
            @Mixin AdminConnection server,
            @Parameters(paramLabel = "NAME", description = UserCommand.NAME) String name) {
        server.get(
                UserCommand.path(name),
                UserStatus.class,
                (user, out) -> user.policies().forEach(out::println));
    }

    @Command(name = "show", description = "Print a policy as JSON.")
    void show(
            @Mixin AdminConnection server,
            @Parameters(paramLabel = "NAME", description = UserCommand.NAME) String name,
            @Parameters(paramLabel = "POLICY", description = POLICY) String policy) {
        server.printDocument(path(name, policy));
    }

    @Command(name = "remove", description = "Remove a policy. It stops applying immediately.")
    void remove(
            @Mixin AdminConnection server,
            @Parameters(paramLabel = "NAME", description = UserCommand.NAME) String name,
            @Parameters(paramLabel = "POLICY", description = POLICY) String policy) {
        change(server, "DELETE", name, policy, Body.EMPTY, "removed");
    }

    private static UserStatus change(
            AdminConnection server, String method, String name, String policy, Body document, String done) {
        return server.request(
                method,
                path(name, policy),
                document,
                UserStatus.class,
                (user, out) -> out.println("Policy " + policy + " of user " + user.name() + " is " + done));
    }

    private static String path(String name, String policy) {
        return UserCommand.path(name) + "/policies/" + Text.encoded(policy);
    }
}
