package flare.cli;

import flare.admin.json.FsckResult;
import flare.background.repair.check.DiskReport;
import flare.background.repair.check.DiskReport.Damaged;
import flare.cli.backup.DestinationOptions;
import flare.cli.common.AdminConnection;
import flare.cli.common.CommandFailedException;
import flare.cli.common.ExitCode;
import flare.cli.common.ProgressLine;
import flare.cli.common.Text;
import flare.util.Json;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.PrintWriter;
import java.nio.charset.StandardCharsets;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

@Command(
        name = "fsck",
        description = {
            "Check the metadata for consistency, or compare it with the disks.",
            "The check covers blob references, copies, objects, versions, per-node totals and queues. It "
                    + "reads a checkpoint, changes nothing and can take minutes. Each Raft peer has its own copy of "
                    + "the metadata, and all peers are checked, one after another.",
            "If only one peer has problems, replace that peer (see docs/recovery.md). If all peers have "
                    + "problems, use 'flare metadata import --repair'.",
            "With --disks, compares the chunk records with the data nodes' disks in both directions. Add "
                    + "--repair to heal missing copies, or --remove-unreadable to give up lost data."
        },
        footerHeading = "%nExamples:%n",
        footer = {
            "  flare fsck",
            "  flare fsck --disks",
            "  flare fsck --disks --repair",
            "  flare fsck --disks --repair --from /mnt/nas/flare --key backup.key",
            "  flare fsck --disks --remove-unreadable --confirm",
            "  flare fsck --json",
            "",
            "Exit status: 0 if there are no problems, or if all missing copies will be healed; 1 if "
                    + "problems were found or the check is incomplete; 2 for a usage error; 3 if the server is "
                    + "unreachable."
        })
final class FsckCommand implements Callable<Integer> {

    private static final String DISKS = "/admin/fsck/disks";

    @Mixin
    private AdminConnection server;

    @Option(
            names = "--disks",
            description = "Compare the chunk records with the copies on the data nodes' disks. This does not read"
                    + " the data; use 'flare scrub' for that.")
    private boolean disks;

    @Option(
            names = "--repair",
            description = "With --disks, heal each missing copy if another copy of the chunk is verified as good.")
    private boolean repair;

    @Option(
            names = "--from",
            paramLabel = "DEST",
            description = "With --repair, fetch the data that is lost from the newest whole-store backup at DEST.")
    private @Nullable String backup;

    @Mixin
    private DestinationOptions destination;

    @Mixin
    private RemoveUnreadable removal;

    @Spec
    private CommandSpec spec;

    @Override
    public Integer call() throws IOException {
        if (backup != null) {
            fetchLostData(backup);
        }
        if (removal.isRequested()) {
            return removal.run(server, disks);
        }
        if (disks) {
            return compare();
        }
        if (repair) {
            throw new ParameterException(
                    spec.commandLine(),
                    "--repair requires --disks. To repair the metadata itself, use 'flare metadata import "
                            + "--repair'.");
        }
        FsckResult result = server.postAndWait("/admin/fsck", FsckResult.class, FsckCommand::print);
        return result.problems() == 0 && result.incomplete().isEmpty() ? 0 : ExitCode.FAILURE;
    }

    private static void print(FsckResult result, PrintWriter out) {
        result.first().forEach(out::println);
        result.incomplete().forEach(reason -> out.println("incomplete: " + reason));
        out.println("Checked " + result.rows() + " metadata rows up to log entry " + result.index()
                + (result.peers().size() > 1 ? " on " + result.peers().size() + " peers" : "") + ": "
                + (result.problems() == 0 ? "no problems" : Text.count(result.problems(), "problem"))
                + (result.problems() > result.first().size()
                        ? " (the first " + result.first().size() + " are shown)"
                        : ""));
    }

    /** The comparison that follows reports what is still damaged. */
    private void fetchLostData(String from) {
        if (!disks || !repair || removal.isRequested()) {
            throw new ParameterException(
                    spec.commandLine(), "--from requires --disks and --repair. Run --remove-unreadable afterward.");
        }
        destination.repair(server, from);
    }

    private int compare() throws IOException {
        DiskReport result = server.show(readResult(), DiskReport.class, this::print);
        return result.coversAll() && !result.findsDamage() ? 0 : ExitCode.FAILURE;
    }

    /** Returns the last line of the response, with the damaged objects of all lines. */
    private byte[] readResult() throws IOException {
        Set<Damaged> damaged = new LinkedHashSet<>();
        try (BufferedReader lines = new BufferedReader(new InputStreamReader(
                        server.stream("POST", repair ? DISKS + "/repair" : DISKS), StandardCharsets.UTF_8));
                ProgressLine progress = server.progressLine("Comparing")) {
            for (String line = next(lines); line != null; line = next(lines)) {
                byte[] json = line.getBytes(StandardCharsets.UTF_8);
                DiskReport soFar = server.read(json, DiskReport.class);
                damaged.addAll(soFar.damaged());
                if (soFar.error() != null) {
                    server.show(Json.with(json, Map.of("damaged", damaged)), DiskReport.class, FsckCommand::printFound);
                    throw new CommandFailedException("The comparison failed after "
                            + Text.count(soFar.chunks(), "chunk") + ": " + soFar.error());
                }
                if (soFar.finished()) {
                    return Json.with(json, Map.of("damaged", damaged));
                }
                progress.show(
                        soFar.chunks(),
                        soFar.ofChunks(),
                        () -> soFar.chunks() + " of " + Text.count(soFar.ofChunks(), "chunk") + ", "
                                + Text.count(soFar.missing(), "copy") + " missing");
            }
        }
        throw new CommandFailedException("The server ended its response early. Check its log and try again.");
    }

    private static @Nullable String next(BufferedReader lines) {
        try {
            return lines.readLine();
        } catch (IOException e) {
            throw new CommandFailedException("The connection broke before the comparison finished: " + e.getMessage());
        }
    }

    private static void printFound(DiskReport result, PrintWriter out) {
        result.damaged().forEach(damaged -> out.println("damaged: " + Text.printable(name(damaged))));
        result.first().forEach(out::println);
        result.notAsked().forEach(reason -> out.println("incomplete: " + reason));
    }

    private void print(DiskReport result, PrintWriter out) {
        printFound(result, out);
        out.println("Checked " + Text.count(result.chunks(), "chunk") + ": " + Text.count(result.copies(), "copy")
                + " recorded, " + Text.count(result.onDisks(), "copy") + " found on disk");
        if (!result.damaged().isEmpty()) {
            out.println(
                    "Damaged objects, versions and parts: " + result.damaged().size());
        }
        out.println("Missing copies: " + result.missing() + ", lost stripes or chunks: " + result.lost()
                + (result.doubtful() > 0 ? ", possibly lost: " + result.doubtful() : ""));
        if (!result.notAsked().isEmpty()) {
            out.println("The check is incomplete: copies on nodes that could not be checked are not counted as "
                    + "missing, so more copies may be missing.");
            if (!result.damaged().isEmpty()) {
                out.println("Do not delete the damaged objects while those nodes may still return with their data."
                        + " If they are gone for good, run 'flare fsck --disks --remove-unreadable'.");
            }
        }
        out.println("On disk but not recorded: " + Text.count(result.orphans(), "orphan") + ", "
                + Text.count(result.unlocated(), "copy") + " of live chunks, " + result.foreign()
                + " from unknown sessions, " + result.inFlight() + " being written");
        if (result.repaired() > 0) {
            out.println(
                    "Queued for healing: " + Text.count(result.repaired(), "copy") + ". See 'flare repair status'.");
        }
        if (repair && result.missing() > result.repaired()) {
            out.println("Not repaired because no other copy is known to be good: "
                    + Text.count(result.missing() - result.repaired(), "copy")
                    + ". Try again when all nodes are reachable.");
        }
        if (result.missing() > 0 && !repair) {
            out.println(
                    "Run 'flare fsck --disks --repair' to heal missing copies from good ones. It also searches the trash.");
        }
    }

    static String name(Damaged damaged) {
        String key = damaged.bucket() + "/" + damaged.key();
        if (damaged.upload() != null) {
            return "part " + damaged.part() + " of upload " + damaged.upload() + " of " + key;
        }
        if (damaged.version() == null) {
            return key + " (only in the history)";
        }
        return key + (damaged.newest() ? "" : ", noncurrent") + " (version " + damaged.version() + ")";
    }
}
