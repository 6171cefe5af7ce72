package flare.cli.target;

import flare.admin.json.target.TargetList;
import flare.admin.json.target.TargetRequest;
import flare.admin.json.target.TargetStatus;
import flare.admin.json.target.TargetTestResult;
import flare.cli.common.AdminConnection;
import flare.cli.common.AdminConnection.Body;
import flare.cli.common.CommandFailedException;
import flare.cli.common.CommandGroup;
import flare.cli.common.ExitCode;
import flare.cli.common.Text;
import flare.model.PercentCode;
import flare.model.target.Target;
import flare.sync.targets.TargetOption;
import java.io.PrintWriter;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
        name = "target",
        aliases = "targets",
        description = {
            "Manage the targets of notifications and replication.",
            "A bucket can send events or objects only to a target that allows it."
        },
        footerHeading = "%nExamples:%n",
        footer = {
            "  flare target add app --webhook https://app.example.com/events",
            "  flare target add stream --kafka kafka-1:9092,kafka-2:9092 --topic uploads",
            "  flare target test app",
            "  flare target update app --auth-token-file token.txt",
        })
public final class TargetCommand extends CommandGroup {

    private static final String TARGETS = "/admin/targets";
    static final String NAME = "Target name.";
    private static final String SECRETS = "If FILE is '-', it is read from standard input. For a URL that contains a"
            + " secret, write file:FILE or env:VAR instead of the URL.";

    @Command(
            name = "add",
            abbreviateSynopsis = true,
            sortOptions = false,
            modelTransformer = TargetFlags.class,
            description = {"Add a target.", SECRETS})
    void add(
            @Mixin AdminConnection server,
            @Option(
                            names = "--replace",
                            description =
                                    "Replace an existing target. Only its allowed buckets, and the certificate authority of an unchanged server, are kept.")
                    boolean replace,
            @Mixin TargetArguments arguments) {
        String path = path(arguments.name());
        TargetRequest definition = arguments.toDefinition();
        List<TargetStatus> before =
                replace ? server.fetch(TARGETS, TargetList.class).targets() : List.of();
        server.request(replace ? "PUT" : "POST", path, Body.json(definition), TargetStatus.class, (target, out) -> {
            print(target, out);
            out.println();
            before.stream()
                    .filter(old -> old.name().equals(target.name()))
                    .forEach(old -> printRemovedOptions(old, target, out));
            out.println("Check the connection with 'flare target test " + target.name() + "'.");
        });
    }

    @Command(
            name = "update",
            abbreviateSynopsis = true,
            sortOptions = false,
            modelTransformer = TargetFlags.class,
            description = {
                "Change some options of a target, even while it is in use.",
                "A new address requires the secrets again. --bucket and --pair replace the whole list.",
                SECRETS
            })
    void update(
            @Mixin AdminConnection server,
            @Option(
                            names = "--unset",
                            paramLabel = "OPTION",
                            split = ",",
                            hideParamSyntax = true,
                            description = "Remove an option, such as rate or auth-token. May be repeated.")
                    @Nullable
                    List<String> unset,
            @Mixin TargetArguments arguments) {
        TargetRequest change = arguments.toChange(unset == null ? List.of() : unset);
        server.request("PATCH", path(arguments.name()), Body.json(change), TargetStatus.class, TargetCommand::print);
    }

    @Command(name = "list", description = "List the targets.")
    void list(@Mixin AdminConnection server) {
        server.get(TARGETS, TargetList.class, (list, out) -> {
            if (list.targets().isEmpty()) {
                out.println("No targets. Add one with 'flare target add NAME --webhook URL'.");
                return;
            }
            Text.table(
                    out,
                    List.of("TARGET", "KIND", "ADDRESS", "ALLOWS", "USED BY"),
                    list.targets(),
                    target -> List.of(
                            target.name(),
                            target.kind(),
                            target.options().getOrDefault(TargetOption.URL.key(), ""),
                            describeAllowed(target),
                            join(target.usedBy())));
        });
    }

    @Command(name = "show", description = "Show a target's options and ARNs.")
    void show(@Mixin AdminConnection server, @Parameters(paramLabel = "NAME", description = NAME) String name) {
        server.get(path(name), TargetStatus.class, TargetCommand::print);
    }

    @Command(name = "test", description = "Send a test event, or check the remote buckets of a replication target.")
    int test(@Mixin AdminConnection server, @Parameters(paramLabel = "NAME", description = NAME) String name) {
        TargetTestResult result = server.post(
                path(name) + "/test",
                TargetTestResult.class,
                (test, out) -> test.checks()
                        .forEach(check -> out.println((check.ok() ? "OK    " : "FAIL  ") + check.message())));
        return result.ok() ? 0 : ExitCode.FAILURE;
    }

    @Command(name = "remove", description = "Remove a target that no bucket uses.")
    void remove(@Mixin AdminConnection server, @Parameters(paramLabel = "NAME", description = NAME) String name) {
        server.request(
                "DELETE",
                path(name),
                Body.EMPTY,
                TargetStatus.class,
                (target, out) -> out.println("Removed target " + target.name()));
    }

    private static void print(TargetStatus target, PrintWriter out) {
        BiConsumer<String, String> line = (label, value) -> out.printf("%-13s %s%n", label, value);
        line.accept("target", target.name());
        line.accept("kind", target.kind());
        target.options().forEach((key, value) -> line.accept(key, key.equals(TargetOption.CA.key()) ? "(set)" : value));
        target.secrets().forEach(key -> line.accept(key, "(not shown)"));
        line.accept("allows", describeAllowed(target));
        line.accept("used by", join(target.usedBy()));
        target.arns().forEach(arn -> line.accept("ARN", arn));
    }

    private static void printRemovedOptions(TargetStatus old, TargetStatus target, PrintWriter out) {
        List<String> removed = Stream.concat(old.options().keySet().stream(), old.secrets().stream())
                .filter(key ->
                        !target.options().containsKey(key) && !target.secrets().contains(key))
                .distinct()
                .toList();
        if (!removed.isEmpty()) {
            out.println("Warning: --replace removed these options: " + join(removed)
                    + ". To set them again, run 'flare target update " + target.name() + "'.");
        }
    }

    private static String describeAllowed(TargetStatus target) {
        if (target.buckets().contains(Target.ALL_BUCKETS)) {
            return "all buckets";
        }
        if (target.buckets().isEmpty() && target.pairs().isEmpty()) {
            return "the buckets that root owns";
        }
        return join(target.pairs().isEmpty() ? target.buckets() : target.pairs());
    }

    private static String join(List<String> names) {
        return names.isEmpty() ? "-" : String.join(",", names);
    }

    private static String path(String name) {
        if (name.contains("://")) {
            throw new CommandFailedException(
                    ExitCode.USAGE, "Expected a target name, not a URL. Example: flare target add NAME --webhook URL");
        }
        return TARGETS + "/" + PercentCode.encodeQuery(name);
    }
}
