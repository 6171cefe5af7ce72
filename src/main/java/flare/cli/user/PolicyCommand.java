package flare.cli.user;

import flare.admin.json.user.PolicyList;
import flare.admin.json.user.PolicyStatus;
import flare.cli.common.AdminConnection;
import flare.cli.common.AdminConnection.Body;
import flare.cli.common.CommandGroup;
import flare.cli.common.Text;
import java.io.PrintWriter;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
        name = "policy",
        aliases = "policies",
        description = {
            "Manage named policies, which users and groups share.",
            "A change of a named policy applies at once to everyone who has it."
        },
        footerHeading = "%nExamples:%n",
        footer = {
            "  flare policy put photos --file photos.json",
            "  flare user attach anna photos",
            "  flare group attach editors photos",
            "  flare policy show photos > photos.json",
            "  flare policy list photos                    List where it is attached",
        })
public final class PolicyCommand extends CommandGroup {

    static final String POLICIES = "/admin/policies";
    static final String NAME = "Policy name.";

    @Command(name = "put", description = "Create or replace a policy. It takes effect immediately.")
    void put(
            @Mixin AdminConnection server,
            @Parameters(paramLabel = "POLICY", description = NAME) String name,
            @Option(
                            names = "--file",
                            paramLabel = "FILE",
                            required = true,
                            description = "JSON policy file, or - for standard input.")
                    String file) {
        Body document = new Body(PolicyInput.read(spec, "--file", file).getBytes(StandardCharsets.UTF_8));
        PolicyStatus stored =
                server.request("PUT", path(name), document, PolicyStatus.class, PolicyCommand::printHolders);
        PolicyInput.warn(spec, "policy " + name, stored.warnings());
    }

    @Command(
            name = "list",
            description =
                    "List the built-in and named policies, or the users and groups to which one policy is attached.")
    void list(
            @Mixin AdminConnection server,
            @Parameters(arity = "0..1", paramLabel = "POLICY", description = NAME) @Nullable String name) {
        if (name != null) {
            server.get(path(name), PolicyStatus.class, PolicyCommand::printHolders);
            return;
        }
        server.get(
                POLICIES,
                PolicyList.class,
                (list, out) -> Text.table(
                        out,
                        List.of("POLICY", "KIND", "UPDATED"),
                        list.policies(),
                        policy -> List.of(
                                policy.name(),
                                policy.builtin() ? "built-in" : "named",
                                Objects.requireNonNullElse(policy.updated(), "-"))));
    }

    @Command(
            name = "show",
            description = "Print a policy's document. With --json, also print its users, groups and times.")
    void show(@Mixin AdminConnection server, @Parameters(paramLabel = "POLICY", description = NAME) String name) {
        server.get(
                path(name),
                PolicyStatus.class,
                (policy, out) -> out.println(String.valueOf(policy.document()).strip()));
    }

    @Command(name = "remove", description = "Remove a policy. Detach it from all users and groups first.")
    void remove(@Mixin AdminConnection server, @Parameters(paramLabel = "POLICY", description = NAME) String name) {
        server.request(
                "DELETE",
                path(name),
                Body.EMPTY,
                PolicyStatus.class,
                (policy, out) -> out.println("Removed policy " + policy.name()));
    }

    private static void printHolders(PolicyStatus policy, PrintWriter out) {
        out.println("policy        " + policy.name());
        out.println("users         " + UserText.names(policy.users(), ", "));
        out.println("groups        " + UserText.names(policy.groups(), ", "));
    }

    private static String path(String name) {
        return POLICIES + "/" + Text.encoded(name);
    }
}
