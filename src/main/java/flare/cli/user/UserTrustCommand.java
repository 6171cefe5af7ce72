package flare.cli.user;

import flare.admin.json.user.Trust;
import flare.admin.json.user.UserStatus;
import flare.cli.common.AdminConnection;
import flare.cli.common.AdminConnection.Body;
import flare.cli.common.CommandGroup;
import java.io.PrintWriter;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;

@Command(
        name = "trust",
        description = {
            "Manage a user's trust rules.",
            "A workload whose token matches a rule gets temporary credentials of the user through AssumeRoleWithWebIdentity."
        },
        footerHeading = "%nExamples:%n",
        footer = {
            "  flare user add backup --no-key --policy backups",
            "  flare user trust add backup --provider k8s \\",
            "      --claim sub=system:serviceaccount:db:postgres",
            "  flare user trust list backup",
        })
final class UserTrustCommand extends CommandGroup {

    private static final String PROVIDER = "Name of the identity provider in the server's settings.";
    private static final String CLAIM =
            "A claim that the token must have, and a pattern for its value with the wildcards * and ?. May be repeated; all claims must match.";

    @Command(name = "add", description = "Add a trust rule.")
    void add(
            @Mixin AdminConnection server,
            @Parameters(paramLabel = "NAME", description = UserCommand.NAME) String name,
            @Option(names = "--provider", paramLabel = "PROVIDER", required = true, description = PROVIDER)
                    String provider,
            @Option(names = "--claim", paramLabel = "CLAIM=PATTERN", required = true, description = CLAIM)
                    List<String> claims) {
        change(server, UserCommand.path(name) + "/trust/add", provider, claims);
    }

    @Command(name = "list", description = "List a user's trust rules.")
    void list(
            @Mixin AdminConnection server,
            @Parameters(paramLabel = "NAME", description = UserCommand.NAME) String name) {
        server.get(UserCommand.path(name), UserStatus.class, UserTrustCommand::print);
    }

    @Command(
            name = "remove",
            description =
                    "Remove the trust rule with exactly this provider and these claims. Credentials that were already issued stay valid until they expire or you run 'flare user end-sessions'.")
    void remove(
            @Mixin AdminConnection server,
            @Parameters(paramLabel = "NAME", description = UserCommand.NAME) String name,
            @Option(names = "--provider", paramLabel = "PROVIDER", required = true, description = PROVIDER)
                    String provider,
            @Option(names = "--claim", paramLabel = "CLAIM=PATTERN", required = true, description = CLAIM)
                    List<String> claims) {
        change(server, UserCommand.path(name) + "/trust/remove", provider, claims);
    }

    private void change(AdminConnection server, String path, String provider, List<String> claims) {
        Map<String, String> patterns = new TreeMap<>();
        for (String claim : claims) {
            String[] parts = claim.split("=", 2);
            if (parts.length < 2) {
                throw new ParameterException(
                        spec.commandLine(), "Invalid --claim " + claim + ": expected CLAIM=PATTERN.");
            }
            if (patterns.put(parts[0].strip(), parts[1].strip()) != null) {
                throw new ParameterException(
                        spec.commandLine(),
                        "Claim " + parts[0] + " is given twice. Use a separate rule for each pattern.");
            }
        }
        UserStatus user = server.request(
                "POST", path, Body.json(new Trust(provider, patterns)), UserStatus.class, UserTrustCommand::print);
        PolicyInput.warn(spec, "trust rule", user.warnings());
    }

    private static void print(UserStatus user, PrintWriter out) {
        if (user.trust().isEmpty()) {
            out.println("User " + user.name() + " has no trust rules.");
        }
        user.trust().forEach(rule -> out.println(UserText.trust(rule)));
    }
}
