package flare.cli;

import flare.cli.common.CommandFailedException;
import flare.metadata.recovery.StoppedDisks;
import flare.util.io.IoReason;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

@Command(
        name = "set-aside",
        description = {
            "Rename the metadata of a stopped machine, so that it joins the metadata that was restored on another one.",
            "Nothing is deleted. Without --confirm, only shows the directories."
        })
final class SetAsideCommand implements Runnable {

    @Spec
    private CommandSpec spec;

    @Option(names = "--confirm", description = "Give up the writes that only this metadata has.")
    private boolean confirmed;

    @Parameters(
            paramLabel = "DIR",
            description = "All of the server's disks, as for 'flare server' (default: FLARE_DISKS).")
    private List<String> directories = new ArrayList<>();

    @Override
    public void run() {
        List<Path> disks = OfflinePaths.disks(directories);
        if (disks.isEmpty()) {
            throw new ParameterException(spec.commandLine(), "Pass the server's directories, or set FLARE_DISKS.");
        }
        PrintWriter out = spec.commandLine().getOut();
        try (StoppedDisks stopped = StoppedDisks.lock(disks)) {
            stopped.warnings().forEach(warning -> out.println("warning   " + warning));
            List<Path> used = stopped.usedPeerDirectories();
            if (used.isEmpty()) {
                out.println("These directories hold no metadata. Nothing was changed.");
            } else if (confirmed) {
                stopped.retireAll(retired -> out.println("retired   " + retired));
            } else {
                throw new CommandFailedException("Nothing was changed. The metadata in " + used
                        + " may be newer than the restored metadata. To set it aside, add --confirm.");
            }
        } catch (IOException e) {
            throw new CommandFailedException("Cannot set the metadata aside: " + IoReason.of(e));
        }
    }
}
