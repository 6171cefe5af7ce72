package flare.cli;

import flare.admin.json.RaftPeerStatus;
import flare.cli.common.AdminConnection;
import flare.cli.common.AdminPath;
import flare.cli.common.CommandGroup;
import flare.cli.common.Text;
import flare.metadata.PeerIds;
import java.io.PrintWriter;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
        name = "raft",
        description = "Manage the Raft peers that store the metadata.",
        footerHeading = "%nExamples:%n",
        footer = {
            "  flare raft status                        Show voters, leader and lag",
            "  flare raft add api-2 api-3               Promote two listeners to voters",
            "  flare raft add api-4 --replace api-2     Replace a voter",
            "  flare raft remove api-5-0a1b2c3d",
            "  flare raft transfer api-1"
        })
final class RaftCommand extends CommandGroup {

    private static final String PEERS = "Peer ids, as shown by 'flare raft status'. The random suffix may be omitted.";
    private static final String EVEN =
            "Allow an even number of voters. This adds no fault tolerance: both 3 and 4 voters tolerate "
                    + "only one failure.";

    private static final String STOPS =
            "Removing a peer stops its process, including any data nodes that the process runs. To keep "
                    + "using these data nodes, restart the process with flare.roles = [data].";

    @Command(name = "status", description = "Show the current state of each peer.")
    void status(@Mixin AdminConnection server) {
        server.get("/admin/raft", RaftPeerStatus[].class, RaftCommand::print);
    }

    @Command(
            name = "add",
            description = "Promote listeners to voters. A listener is an API node that was started with "
                    + "flare.raft.join = true. It must have caught up with the Raft log.")
    void add(
            @Mixin AdminConnection server,
            @Parameters(paramLabel = "PEER", arity = "1..*", description = PEERS) List<String> peers,
            @Option(
                            names = "--replace",
                            paramLabel = "PEER",
                            description = "Remove this voter and put the first new peer in its place. " + STOPS)
                    @Nullable
                    String replaced,
            @Option(names = "--even", description = EVEN) boolean even) {
        post(server, path("add").withEach("peer", peers).with("even", even).with("replace", replaced));
    }

    @Command(
            name = "remove",
            description = {
                "Remove peers permanently, transferring leadership first if necessary.",
                STOPS,
                "A process with flare.disks manages its own peers. If its machine is permanently gone, pass the process's name (the part of the ids before the ~) to remove all of them.",
                "To remove a machine together with its data nodes, use 'flare machine retire'."
            })
    void remove(
            @Mixin AdminConnection server,
            @Parameters(paramLabel = "PEER", arity = "1..*", description = PEERS) List<String> peers,
            @Option(names = "--even", description = EVEN) boolean even) {
        post(server, path("remove").withEach("peer", peers).with("even", even));
    }

    @Command(name = "transfer", description = "Transfer leadership to another voter.")
    void transfer(
            @Mixin AdminConnection server,
            @Parameters(
                            paramLabel = "PEER",
                            arity = "0..1",
                            description = "The new leader (default: the most up-to-date voter).")
                    @Nullable
                    String peer) {
        post(server, path("transfer").with("peer", peer));
    }

    private static AdminPath path(String action) {
        return new AdminPath("/admin/raft/" + action);
    }

    private static void post(AdminConnection server, AdminPath path) {
        server.post(path.text(), RaftPeerStatus[].class, RaftCommand::print);
    }

    private static void print(RaftPeerStatus[] peers, PrintWriter out) {
        List<String> header =
                List.of("PEER", "ROLE", "VOTES", "ADDRESS", "TERM", "COMMITTED", "APPLIED", "LAG", "DIRECTORY");
        // The directory distinguishes the peers of one process.
        int columns = header.size() - (Arrays.stream(peers).anyMatch(peer -> PeerIds.isLocal(peer.id())) ? 0 : 1);
        Text.table(
                out,
                header.subList(0, columns),
                Arrays.stream(peers)
                        .map(peer -> List.of(
                                        peer.id(),
                                        peer.role(),
                                        peer.voter() ? "yes" : "no",
                                        peer.address(),
                                        known(peer.term()),
                                        known(peer.committedIndex()),
                                        known(peer.appliedIndex()),
                                        known(peer.lag()),
                                        Objects.requireNonNullElse(peer.directory(), "?"))
                                .subList(0, columns))
                        .toList());
    }

    private static String known(long value) {
        return value < 0 ? "?" : Long.toString(value);
    }
}
