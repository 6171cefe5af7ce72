package flare.cli;

import flare.admin.json.Status;
import flare.cli.common.AdminConnection;
import flare.cli.common.CommandGroup;
import flare.cli.common.Text;
import java.io.PrintWriter;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Collectors;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
        name = "settings",
        description = {
            "Show or change cluster-wide settings.",
            "The values in configuration files apply only when the cluster is created."
        },
        footerHeading = "%nExamples:%n",
        footer = {
            "  flare settings show",
            "  flare settings set copies=3                   Also applies to existing data",
            "  flare settings set coding=4+2                 Erasure coding for new objects",
            "  flare settings set strategy=consistent-hash   Triggers a rebalance",
            "  flare settings set feature-level=13           Finish an upgrade; no rollback"
        })
final class SettingsCommand extends CommandGroup {

    private static final String PATH = "/admin/settings";

    @Command(name = "show", description = "Show the cluster-wide settings.")
    void show(@Mixin AdminConnection server) {
        server.get(PATH, Status.Cluster.class, SettingsCommand::print);
    }

    @Command(
            name = "set",
            description = "Change cluster-wide settings. Existing data is adjusted in the background, but it is not "
                    + "converted to another coding scheme; see 'flare status'.")
    void set(
            @Mixin AdminConnection server,
            @Parameters(
                            paramLabel = "NAME=VALUE",
                            arity = "1..*",
                            description = "copies=NUMBER, coding=off|auto|DATA+PARITY, failure-domain=disk|zone, "
                                    + "strategy=round-robin|consistent-hash or " + "feature-level=NUMBER.")
                    Map<String, String> changes,
            @Option(
                            names = "--force",
                            description =
                                    "Set the coding scheme even if the copies that it adds to existing data do not fit.")
                    boolean force) {
        String query = changes.entrySet().stream()
                .map(change -> Text.encoded(change.getKey()) + "=" + Text.encoded(change.getValue()))
                .collect(Collectors.joining("&"));
        server.post(PATH + "?" + query + (force ? "&force=true" : ""), Status.Cluster.class, SettingsCommand::print);
    }

    private static void print(Status.Cluster cluster, PrintWriter out) {
        Text.table(
                out,
                List.of("SETTING", "VALUE"),
                List.of(
                        List.of("copies", Integer.toString(cluster.wantedCopies())),
                        List.of("coding", coding(cluster)),
                        List.of("failure domain", Objects.requireNonNullElse(cluster.failureDomain(), "disk")),
                        List.of("strategy", cluster.placementStrategy()),
                        List.of("chunk size", Text.bytes(cluster.chunkBytes())),
                        List.of("feature level", Integer.toString(cluster.featureLevel()))));
        if (cluster.warning() != null) {
            out.println("Warning: " + cluster.warning());
        }
    }

    /** Describes the coding setting, including the scheme that {@code auto} has chosen. */
    static String coding(Status.Cluster cluster) {
        if (!"auto".equals(cluster.coding())) {
            return cluster.coding();
        }
        return cluster.codingScheme() == null
                ? "auto (too few data nodes or zones for a scheme, so objects are stored as copies)"
                : cluster.codingScheme() + " (auto)";
    }
}
