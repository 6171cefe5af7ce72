package flare.cli;

import flare.background.repair.check.RemovalReport;
import flare.cli.common.AdminConnection;
import flare.cli.common.CommandFailedException;
import flare.cli.common.ExitCode;
import flare.cli.common.Text;
import flare.util.io.IoReason;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.PrintWriter;
import java.nio.charset.StandardCharsets;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import picocli.CommandLine.Option;

/** The options and the output of {@code flare fsck --disks --remove-unreadable}. */
final class RemoveUnreadable {

    @Option(
            names = "--remove-unreadable",
            description = "With --disks, list the objects whose data is lost. Every data node must be present or"
                    + " declared lost.")
    private boolean requested;

    @Option(
            names = "--confirm",
            description = "With --remove-unreadable, repair what can be repaired, and permanently remove the other"
                    + " unreadable objects. Locked versions remain.")
    private boolean confirmed;

    boolean isRequested() {
        return requested || confirmed;
    }

    int run(AdminConnection server, boolean disks) {
        if (!requested || !disks) {
            throw new CommandFailedException(
                    ExitCode.USAGE,
                    requested ? "--remove-unreadable requires --disks." : "--confirm requires --remove-unreadable.");
        }
        RemovalReport result = read(server);
        server.show(result, this::printSummary);
        if (result.error() != null) {
            throw new CommandFailedException(result.error() + ".");
        }
        return count(result, RemovalReport.UNREADABLE) + count(result, RemovalReport.LOCKED) == 0
                ? 0
                : ExitCode.FAILURE;
    }

    /** Returns the objects of all lines, even after a failure, because some of them may have been removed. */
    private RemovalReport read(AdminConnection server) {
        Set<RemovalReport.Item> items = new LinkedHashSet<>();
        String path = "/admin/fsck/disks/" + (confirmed ? "remove-unreadable" : "unreadable");
        String reason = "the server ended its response early";
        try (BufferedReader lines =
                new BufferedReader(new InputStreamReader(server.stream("POST", path), StandardCharsets.UTF_8))) {
            for (String line = lines.readLine(); line != null; line = lines.readLine()) {
                RemovalReport step = server.read(line.getBytes(StandardCharsets.UTF_8), RemovalReport.class);
                step.objects().stream().filter(items::add).forEach(item -> server.printText(out -> print(item, out)));
                if (step.finished() || step.error() != null) {
                    return new RemovalReport(step.finished(), step.error(), List.copyOf(items));
                }
            }
        } catch (IOException e) {
            reason = IoReason.of(e);
        }
        return new RemovalReport(
                false,
                "The command was interrupted: " + reason + ". Run it again. The server's log names all removed objects",
                List.copyOf(items));
    }

    private static void print(RemovalReport.Item item, PrintWriter out) {
        out.println(item.outcome() + ": " + Text.printable(FsckCommand.name(item.object())));
    }

    private void printSummary(RemovalReport result, PrintWriter out) {
        if (result.objects().isEmpty()) {
            out.println(result.finished() ? "No object is unreadable." : "Nothing was removed.");
            return;
        }
        if (!confirmed) {
            out.println("Nothing was removed. With --confirm, Flare tries to recover these objects, and permanently"
                    + " removes the others.");
            return;
        }
        long reverted = count(result, RemovalReport.REVERTED);
        long locked = count(result, RemovalReport.LOCKED);
        out.println("Removed objects, versions and parts: " + (count(result, RemovalReport.REMOVED) + reverted));
        if (reverted > 0) {
            out.println("Keys whose current version is now an older one: " + reverted + ". Upload them again by name.");
        }
        if (locked > 0) {
            out.println("Locked versions that remain: " + locked + ". Upload their keys again by name, and repeat this"
                    + " command when the locks have ended.");
        }
    }

    private static long count(RemovalReport result, String outcome) {
        return result.objects().stream()
                .filter(item -> item.outcome().equals(outcome))
                .count();
    }
}
