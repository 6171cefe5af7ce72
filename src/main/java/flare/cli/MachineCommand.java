package flare.cli;

import flare.admin.json.NodeStatus;
import flare.admin.json.RaftPeerStatus;
import flare.admin.json.Status;
import flare.cli.common.AdminConnection;
import flare.cli.common.CommandGroup;
import flare.cli.common.ProgressPoller;
import flare.cli.common.Text;
import flare.metadata.RaftPeerView;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
        name = "machine",
        description = "List the machines of a cluster, or retire one.",
        footerHeading = "%nExamples:%n",
        footer = {
            "  flare machine list",
            "  flare machine retire node1 --dry-run    Check that node1 can be retired",
            "  flare machine retire node1              Move its data and its votes"
        })
final class MachineCommand extends CommandGroup {
    private static final String RAFT = "/admin/raft";

    record MachineStatus(String name, long disks, long usableDisks, long bytes, long voters, boolean dataOnly) {}

    @Command(name = "list", description = "List the machines with their disks and votes.")
    void list(@Mixin AdminConnection server) {
        List<MachineStatus> machines = summarize(
                List.of(server.fetch("/admin/nodes", NodeStatus[].class)), server.fetch(RAFT, RaftPeerStatus[].class));
        server.show(
                machines,
                (all, out) -> Text.table(
                        out,
                        List.of("MACHINE", "USABLE DISKS", "BYTES", "VOTERS", "ROLE"),
                        all,
                        machine -> List.of(
                                machine.name(),
                                machine.usableDisks() + " of " + machine.disks(),
                                Text.bytes(machine.bytes()),
                                Long.toString(machine.voters()),
                                machine.dataOnly() ? "data only" : "full")));
    }

    @Command(
            name = "retire",
            description = {
                "Move all data and votes off a machine, and remove it from the cluster.",
                "Run this on another machine. The command says when to stop the retired server, and continues if you run it again."
            })
    void retire(
            @Mixin AdminConnection server,
            @Parameters(
                            paramLabel = "NAME",
                            description = "The machine, as shown by 'flare machine list'. The domain may be omitted.")
                    String name,
            @Option(names = "--dry-run", description = "Show the steps, and change nothing.") boolean dryRun) {
        Status status = server.fetch(LayoutChange.STATUS, Status.class);
        RaftPeerStatus[] peers = server.fetch(RAFT, RaftPeerStatus[].class);
        String machine = resolve(
                name,
                summarize(status.nodes(), peers).stream()
                        .map(MachineStatus::name)
                        .toList());
        LayoutPlan plan = LayoutPlan.toRetire(status, machine);
        if (on(machine, peers)
                .anyMatch(peer ->
                        status.raft() != null && peer.id().equals(status.raft().peer()))) {
            throw LayoutPlan.refusal("This command is connected to " + machine + ". Run it on a machine that stays.");
        }
        if (!keepsMajority(machine, peers)) {
            throw LayoutPlan.refusal(
                    "Without " + machine + ", too few voters of the metadata respond. See 'flare raft status'.");
        }
        boolean hasPeers = on(machine, peers).findAny().isPresent();
        long staying = Stream.of(peers)
                .map(MachineCommand::hostOf)
                .filter(host -> !host.equals(machine))
                .distinct()
                .count();
        if (hasPeers && staying < LayoutPlan.MIN_MACHINES) {
            throw LayoutPlan.refusal("Only " + Text.count(staying, "machine")
                    + " with metadata would remain, but surviving" + " the loss of one needs " + LayoutPlan.MIN_MACHINES
                    + ". Add a machine without --data-only first.");
        }
        List<String> steps = new ArrayList<>(plan.describe());
        if (hasPeers) {
            steps.add("remove the Raft peers of " + machine + " once you have stopped its server");
        }
        server.show(steps, (all, out) -> out.println("Plan: " + String.join("; ", all) + "."));
        if (!dryRun) {
            new LayoutChange(server).run(plan);
            removePeers(server, machine);
            String next = hasPeers
                    ? "Take it off the list of peers on the other machines, and do not start it again."
                    : "Stop its server, for example with 'systemctl disable --now flare'.";
            server.printText(out -> out.println(machine + " is retired. " + next));
        }
    }

    private static void removePeers(AdminConnection server, String machine) {
        ProgressPoller poller = new ProgressPoller(server);
        // Check again, because moving the data may have taken days.
        poller.until(
                RAFT,
                RaftPeerStatus[].class,
                peers -> keepsMajority(machine, peers) ? 0 : 1,
                peers -> "too few other voters respond");
        if (on(machine, server.fetch(RAFT, RaftPeerStatus[].class)).anyMatch(MachineCommand::responds)) {
            server.printText(
                    out -> out.println(
                            machine
                                    + " holds no objects any more. Stop its server now, for example with 'systemctl disable --now flare'."));
        }
        poller.until(
                RAFT,
                RaftPeerStatus[].class,
                peers -> on(machine, peers).noneMatch(MachineCommand::responds)
                                && Stream.of(peers).anyMatch(peer -> peer.role().equals(RaftPeerView.LEADER))
                        ? 0
                        : 1,
                peers -> "the server on " + machine + " is still running");
        String query = on(machine, server.fetch(RAFT, RaftPeerStatus[].class))
                .map(peer -> "&peer=" + Text.encoded(peer.id()))
                .collect(Collectors.joining());
        if (!query.isEmpty()) {
            server.sendQuietly("POST", RAFT + "/remove?even=true" + query);
        }
    }

    /** Returns the machine with this name or, if that is unambiguous, with this first part of its name. */
    static String resolve(String name, List<String> machines) {
        String wanted = name.strip().toLowerCase(Locale.ROOT);
        if (machines.contains(wanted)) {
            return wanted;
        }
        List<String> matches = machines.stream()
                .filter(machine -> machine.startsWith(wanted + ".") && !machine.matches("[0-9.]+"))
                .toList();
        if (matches.size() != 1) {
            throw LayoutPlan.refusal(
                    "'" + name + "' does not name one machine. The machines are " + String.join(", ", machines) + ".");
        }
        return matches.get(0);
    }

    private static List<MachineStatus> summarize(List<NodeStatus> nodes, RaftPeerStatus[] peers) {
        Map<String, List<NodeStatus>> disks = nodes.stream()
                .filter(node -> !node.wasRemoved())
                .collect(Collectors.groupingBy(NodeStatus::machine, TreeMap::new, Collectors.toList()));
        Stream.of(peers).forEach(peer -> disks.putIfAbsent(hostOf(peer), List.of()));
        return disks.entrySet().stream()
                .map(machine -> new MachineStatus(
                        machine.getKey(),
                        machine.getValue().size(),
                        machine.getValue().stream().filter(NodeStatus::usable).count(),
                        machine.getValue().stream().mapToLong(NodeStatus::bytes).sum(),
                        on(machine.getKey(), peers)
                                .filter(RaftPeerStatus::voter)
                                .count(),
                        on(machine.getKey(), peers).findAny().isEmpty()))
                .toList();
    }

    private static boolean keepsMajority(String machine, RaftPeerStatus[] peers) {
        List<RaftPeerStatus> voters =
                Stream.of(peers).filter(RaftPeerStatus::voter).toList();
        return 2
                        * voters.stream()
                                .filter(peer -> responds(peer) && !hostOf(peer).equals(machine))
                                .count()
                > voters.size();
    }

    private static Stream<RaftPeerStatus> on(String machine, RaftPeerStatus[] peers) {
        return Stream.of(peers).filter(peer -> hostOf(peer).equals(machine));
    }

    private static String hostOf(RaftPeerStatus peer) {
        return peer.address().replaceFirst(":[0-9]+$", "");
    }

    private static boolean responds(RaftPeerStatus peer) {
        return !peer.role().equals(RaftPeerView.UNREACHABLE);
    }
}
