package flare.cli.user;

import flare.admin.json.user.IssuedKey;
import flare.admin.json.user.KeyDetails;
import flare.admin.json.user.NewKey;
import flare.admin.json.user.PolicyStatus;
import flare.admin.json.user.UserStatus;
import flare.auth.policy.BuiltinPolicy;
import flare.cli.common.AdminConnection;
import flare.cli.common.AdminConnection.Body;
import flare.cli.common.CommandFailedException;
import flare.cli.common.CommandGroup;
import flare.cli.common.ExitCode;
import flare.cli.common.Text;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;

@Command(
        name = "key",
        aliases = "keys",
        description = "Manage a user's access keys. List them with 'flare user show NAME'.",
        footerHeading = "%nExamples:%n",
        footer = {
            "  flare user key add anna --name ci --expires 30d --limit readonly",
            "",
            "To rotate a key:",
            "  flare user key add anna                   Give the new key to the clients",
            "  flare user key disable anna OLDACCESSKEY  Check that nothing breaks",
            "  flare user key remove anna OLDACCESSKEY",
        })
final class UserKeyCommand extends CommandGroup {

    private static final String KEY = "Access key.";

    @Command(
            name = "add",
            description = "Add an access key and print the credentials. The secret key is shown only once.")
    void add(
            @Mixin AdminConnection server,
            @Parameters(paramLabel = "NAME", description = UserCommand.NAME) String name,
            @Mixin ClientCredentials credentials,
            @Option(names = "--name", paramLabel = "TEXT", description = "Label that says what the key is for.")
                    @Nullable
                    String label,
            @Option(
                            names = "--expires",
                            paramLabel = "WHEN",
                            description =
                                    "Lifetime such as 12h or 30d, a date such as 2030-01-31 (at 00:00 UTC), or a time"
                                            + " such as 2030-01-31T18:00:00Z (default: never, unless the user comes from an identity provider).")
                    @Nullable
                    String expires,
            @Option(
                            names = "--limit",
                            paramLabel = "POLICY",
                            description =
                                    "Allow the key only what both the user's policies and this policy allow. Give a JSON"
                                            + " file, - for standard input, a built-in policy such as readonly, or a named policy, which is copied.")
                    @Nullable
                    String limit) {
        if ("-".equals(limit) && credentials.readsStandardInput()) {
            throw new ParameterException(
                    spec.commandLine(), "--limit and --secret-key-file cannot both read standard input.");
        }
        String policy = limit == null ? null : readLimit(server, limit);
        IssuedKey issued = server.request(
                "POST",
                UserCommand.path(name) + "/keys",
                Body.json(new NewKey(credentials.accessKey(), credentials.secretKey(), label, expires, policy)),
                IssuedKey.class,
                UserText::printIssued);
        PolicyInput.warn(spec, "limit", issued.warnings());
    }

    /** Returns the name of a built-in policy, or the JSON of a file or a named policy, in this order of precedence. */
    private String readLimit(AdminConnection server, String limit) {
        if (BuiltinPolicy.of(limit).isPresent()) {
            return limit;
        }
        // A directory often has the name of the policy, because both are named after a bucket.
        Path file = Path.of(limit);
        if (limit.equals("-") || limit.contains("/") || (Files.exists(file) && !Files.isDirectory(file))) {
            return PolicyInput.read(spec, "--limit", limit);
        }
        PolicyNames known = PolicyNames.fetch(server);
        if (!known.named().contains(limit)) {
            throw new CommandFailedException(
                    ExitCode.USAGE,
                    "Invalid --limit " + limit + ": no file or policy has this name. " + known.describe());
        }
        PolicyStatus named = server.fetch(PolicyCommand.POLICIES + "/" + Text.encoded(limit), PolicyStatus.class);
        PolicyInput.warn(
                spec,
                "limit",
                List.of("The key gets a copy of policy " + limit
                        + ". Later changes to the policy do not affect the limit"));
        return Objects.requireNonNull(named.document());
    }

    @Command(name = "show", description = "Show an access key with its expiry and limit. The secret key is not shown.")
    void show(
            @Mixin AdminConnection server,
            @Parameters(paramLabel = "NAME", description = UserCommand.NAME) String name,
            @Parameters(paramLabel = "KEY", description = KEY) String key) {
        server.get(UserCommand.path(name) + "/keys/" + Text.encoded(key), KeyDetails.class, (details, out) -> {
            out.println("user          " + details.user());
            out.println("key           " + UserText.key(details.key()));
            out.println("limit         "
                    + (details.limit() == null ? "none" : details.limit().strip()));
        });
    }

    @Command(name = "remove", description = "Remove an access key. It stops working immediately.")
    void remove(
            @Mixin AdminConnection server,
            @Parameters(paramLabel = "NAME", description = UserCommand.NAME) String name,
            @Parameters(paramLabel = "KEY", description = KEY) String key) {
        change(server, "DELETE", name, key, "", "removed");
    }

    @Command(name = "enable", description = "Enable a disabled access key.")
    void enable(
            @Mixin AdminConnection server,
            @Parameters(paramLabel = "NAME", description = UserCommand.NAME) String name,
            @Parameters(paramLabel = "KEY", description = KEY) String key) {
        change(server, "PUT", name, key, "/enable", "enabled");
    }

    @Command(name = "disable", description = "Disable an access key. It stops working immediately.")
    void disable(
            @Mixin AdminConnection server,
            @Parameters(paramLabel = "NAME", description = UserCommand.NAME) String name,
            @Parameters(paramLabel = "KEY", description = KEY) String key) {
        change(server, "PUT", name, key, "/disable", "disabled");
    }

    private static void change(
            AdminConnection server, String method, String name, String key, String action, String done) {
        server.request(
                method,
                UserCommand.path(name) + "/keys/" + Text.encoded(key) + action,
                Body.EMPTY,
                UserStatus.class,
                (user, out) -> out.println("Access key " + key + " of user " + user.name() + " is " + done));
    }
}
