package flare.cli;

import flare.cli.common.CommandFailedException;
import flare.cli.common.CommandGroup;
import flare.cli.common.ExitCode;
import flare.cli.common.ProgressLine;
import flare.cli.common.Text;
import flare.cli.local.ClusterPlan;
import flare.cli.local.LocalCluster;
import flare.cli.local.Network;
import flare.cli.local.NodeReport;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
        name = "cluster",
        description = "Run a local test cluster with one process per node.",
        footerHeading = "%nExamples:%n",
        footer = {
            "  flare cluster up --api 3 --data 5 --dir /tmp/c --port 8000",
            "  flare cluster status --dir /tmp/c",
            "  flare cluster kill data-2 --dir /tmp/c       Simulate a crash with SIGKILL",
            "  flare cluster start data-2 --dir /tmp/c",
            "  flare cluster forget api-3 --dir /tmp/c      Drop a node after 'raft remove'",
            "  flare cluster down --dir /tmp/c              Stop it; 'up' resumes it"
        })
final class ClusterCommand extends CommandGroup {

    private static final String DEFAULT_WAIT_SECONDS = "180";
    private static final int DEFAULT_NODES = 3;
    private static final int DEFAULT_PORT = 8000;
    private static final int DEFAULT_HEAP_MEBIBYTES = 256;
    private static final String NODES = "Node names, such as api-1 or data-2.";
    private static final String REPLACEABLE = " Can be changed while the cluster is stopped.";

    /** Options shared by all cluster commands. */
    static final class CommonOptions {
        @Option(
                names = "--dir",
                paramLabel = "DIR",
                defaultValue = "flare-data/cluster",
                description = "Directory of the cluster's data and logs (default: ${DEFAULT-VALUE}).")
        private Path directory;

        @Option(names = "--json", description = "Print the output as JSON.")
        private boolean json;
    }

    /** Options that define a new cluster. Omit them all to resume an existing cluster unchanged. */
    static final class PlanOptions {
        @Option(names = "--api", paramLabel = "N", description = "Number of API nodes (default: 3).")
        private @Nullable Integer api;

        @Option(names = "--data", paramLabel = "N", description = "Number of data nodes (default: 3).")
        private @Nullable Integer data;

        @Option(
                names = "--peers",
                paramLabel = "N",
                description = "Number of API nodes that are Raft voters; must be odd (default: 3, or 1 with fewer"
                        + " than 3 API nodes). The others are listeners.")
        private @Nullable Integer peers;

        @Option(
                names = "--copies",
                paramLabel = "N",
                description = "Copies of each chunk (default: 3, or the number of data nodes if that is less).")
        private @Nullable Integer copies;

        @Option(
                names = "--port",
                paramLabel = "BASE",
                description = "S3 port of api-1 (default: 8000). The other nodes use consecutive ports. Admin "
                        + "ports start at BASE+100, Raft ports at BASE+200, data ports at BASE+300, and the "
                        + "data nodes' admin ports at BASE+400.")
        private @Nullable Integer port;

        @Option(
                names = "--heap",
                paramLabel = "MIB",
                description = "Heap size of each process (default: 256)." + REPLACEABLE)
        private @Nullable Integer heap;

        @Option(
                names = "--set",
                paramLabel = "KEY=VALUE",
                description = "A setting for all nodes, such as flare.chunk-size=1MiB. May be repeated." + REPLACEABLE)
        private @Nullable Map<String, String> settings;

        @Option(
                names = "--jvm",
                paramLabel = "OPTION",
                description = "A JVM option for all nodes. May be repeated." + REPLACEABLE)
        private @Nullable List<String> jvm;

        @Option(
                names = "--netns",
                description = "Run each node in its own network namespace, connected by a bridge. Requires root. "
                        + "'down' removes the namespaces.")
        private boolean netns;

        @Option(names = "--tls", description = "Use TLS between nodes, with certificates generated in DIR/tls.")
        private boolean tls;

        private ClusterPlan newPlan(Network network) {
            int apis = or(api, DEFAULT_NODES);
            int datas = or(data, DEFAULT_NODES);
            return new ClusterPlan(
                    apis,
                    datas,
                    or(peers, ClusterPlan.defaultPeers(apis)),
                    or(copies, Math.min(datas, DEFAULT_NODES)),
                    or(port, DEFAULT_PORT),
                    or(heap, DEFAULT_HEAP_MEBIBYTES),
                    settings == null ? Map.of() : settings,
                    jvm == null ? List.of() : jvm,
                    network,
                    tls,
                    Set.of());
        }

        /** Describes the options that conflict with an existing cluster's plan. */
        private List<String> differences(ClusterPlan plan) {
            return Stream.of(
                            difference("--api", api, plan.api()),
                            difference("--data", data, plan.data()),
                            difference("--peers", peers, plan.peers()),
                            difference("--copies", copies, plan.copies()),
                            difference("--port", port, plan.port()),
                            difference(
                                    "--netns",
                                    netns ? true : null,
                                    plan.network().separatesNodes()),
                            difference("--tls", tls ? true : null, plan.tls()))
                    .flatMap(Optional::stream)
                    .toList();
        }

        private static Optional<String> difference(String option, @Nullable Object given, Object existing) {
            return given == null || given.equals(existing)
                    ? Optional.empty()
                    : Optional.of(option + " " + existing + ", not " + given);
        }

        /** Returns the plan with its heap size, settings and JVM options overridden by the command-line options. */
        private ClusterPlan applyTo(ClusterPlan plan) {
            return plan.with(
                    or(heap, plan.heapMebibytes()),
                    settings == null ? plan.settings() : settings,
                    jvm == null ? plan.jvmOptions() : jvm);
        }

        private static int or(@Nullable Integer given, int otherwise) {
            return given == null ? otherwise : given;
        }
    }

    @Command(name = "up", description = "Create or resume the cluster in DIR, and wait until it is ready.")
    int up(
            @Mixin CommonOptions common,
            @Mixin PlanOptions options,
            @Option(
                            names = "--wait",
                            paramLabel = "SECONDS",
                            defaultValue = DEFAULT_WAIT_SECONDS,
                            description = "Maximum time to wait (default: ${DEFAULT-VALUE}).")
                    int waitSeconds) {
        LocalCluster cluster;
        try (ProgressLine progress = progressLine(common)) {
            cluster = LocalCluster.up(
                    common.directory,
                    existing -> existing.map(plan -> resumed(plan, options, common))
                            .orElseGet(() -> options.newPlan(
                                    options.netns ? Network.separate(common.directory) : Network.LOOPBACK)),
                    Duration.ofSeconds(waitSeconds),
                    watcher(progress));
        }
        return show(common, cluster);
    }

    private static ClusterPlan resumed(ClusterPlan plan, PlanOptions options, CommonOptions common) {
        List<String> differences = options.differences(plan);
        if (!differences.isEmpty()) {
            throw new CommandFailedException("A different cluster already exists in " + common.directory + ": it has "
                    + String.join("; ", differences) + ". Resume it with 'flare cluster up --dir "
                    + common.directory + "', or choose another --dir.");
        }
        return options.applyTo(plan);
    }

    @Command(name = "status", description = "Show the nodes. Exit with status 1 unless all are ready.")
    int status(@Mixin CommonOptions common) {
        return show(common, LocalCluster.in(common.directory));
    }

    @Command(name = "kill", description = "Kill nodes with SIGKILL.")
    void kill(
            @Mixin CommonOptions common,
            @Parameters(paramLabel = "NODE", arity = "1..*", description = NODES) List<String> nodes) {
        LocalCluster cluster = LocalCluster.in(common.directory);
        cluster.kill(nodes);
        showIfJson(common, cluster);
    }

    @Command(name = "start", description = "Start stopped nodes and wait until they are ready.")
    void start(
            @Mixin CommonOptions common,
            @Parameters(paramLabel = "NODE", arity = "1..*", description = NODES) List<String> nodes,
            @Option(
                            names = "--wait",
                            paramLabel = "SECONDS",
                            defaultValue = DEFAULT_WAIT_SECONDS,
                            description = "Maximum time to wait (default: ${DEFAULT-VALUE}).")
                    int waitSeconds) {
        LocalCluster cluster = LocalCluster.in(common.directory);
        try (ProgressLine progress = progressLine(common)) {
            cluster.start(nodes, Duration.ofSeconds(waitSeconds), watcher(progress));
        }
        showIfJson(common, cluster);
    }

    @Command(
            name = "forget",
            description = {
                "Permanently exclude nodes from 'up' and 'status'.",
                "Use this for nodes that were removed or lost their data. The nodes must be stopped, and "
                        + "their directories are kept. To remove them from the cluster itself, use 'flare raft "
                        + "remove' or 'flare node remove'."
            },
            footerHeading = "%nExample for an API node whose disk was wiped:%n",
            footer = {"  flare cluster forget api-3", "  flare cluster up", "  flare raft remove api-3 --even"})
    void forget(
            @Mixin CommonOptions common,
            @Parameters(paramLabel = "NODE", arity = "1..*", description = NODES) List<String> nodes) {
        LocalCluster.in(common.directory).forget(nodes);
        print(
                common,
                Map.of("forgotten", nodes),
                "Forgot " + String.join(", ", nodes) + ". 'flare cluster up --dir " + common.directory
                        + "' now starts only the other nodes.");
    }

    @Command(name = "down", description = "Stop all nodes gracefully and keep their data.")
    void down(@Mixin CommonOptions common) {
        int stopped = LocalCluster.in(common.directory).down();
        print(
                common,
                Map.of("stopped", stopped),
                "Stopped " + Text.count(stopped, "node") + ". To resume the cluster, run 'flare cluster up --dir "
                        + common.directory + "'.");
    }

    private void print(CommonOptions common, Object json, String text) {
        PrintWriter out = spec.commandLine().getOut();
        if (common.json) {
            Text.json(out, json);
        } else {
            out.println(text);
        }
    }

    private ProgressLine progressLine(CommonOptions common) {
        return new ProgressLine(spec.commandLine().getErr(), "Starting", !common.json && ProgressLine.onTerminal());
    }

    private static LocalCluster.Watcher watcher(ProgressLine progress) {
        return (ready, awaited, next) -> progress.show(
                ready, awaited, () -> ready + " of " + Text.count(awaited, "node") + " ready, waiting for " + next);
    }

    /** Prints the state of the nodes if {@code --json} was given. */
    private void showIfJson(CommonOptions common, LocalCluster cluster) {
        if (common.json) {
            show(common, cluster);
        }
    }

    private int show(CommonOptions common, LocalCluster cluster) {
        List<NodeReport> nodes = cluster.status();
        PrintWriter out = spec.commandLine().getOut();
        if (common.json) {
            Text.json(out, nodes);
        } else {
            Optional<NodeReport> api = nodes.stream()
                    .filter(node -> node.isReady() && !node.role().equalsIgnoreCase("data"))
                    .findFirst();
            api.ifPresent(node -> out.println("Console: " + node.admin() + "/console/"));
            Text.table(
                    out,
                    List.of("NODE", "ROLE", "STATE", "PID", "ADDRESS", "ADMIN", "NOTE"),
                    nodes,
                    ClusterCommand::row);
            cluster.credentials().ifPresent(out::println);
            api.ifPresent(node ->
                    out.println("To use 'flare status' and other commands, run: export FLARE_ADMIN=" + node.admin()));
        }
        return nodes.stream().allMatch(NodeReport::isReady) ? 0 : ExitCode.FAILURE;
    }

    private static List<String> row(NodeReport node) {
        String role = node.leads() ? "leader" : node.role().toLowerCase(Locale.ROOT);
        return List.of(
                node.name(),
                role,
                node.state(),
                node.pid() == null ? "-" : node.pid().toString(),
                node.address(),
                node.admin(),
                node.note() == null ? "" : node.note());
    }
}
