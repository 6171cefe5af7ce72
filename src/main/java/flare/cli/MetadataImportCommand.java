package flare.cli;

import flare.cli.common.CommandFailedException;
import flare.cli.common.ExitCode;
import flare.cli.common.Text;
import flare.config.InvalidSettingException;
import flare.metadata.FsckRepair;
import flare.metadata.recovery.MetadataImport;
import flare.metadata.recovery.StoppedDisks;
import flare.model.text.Omissions;
import flare.util.io.IoReason;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

@Command(
        name = "import",
        description = {
            "Restore the metadata from a backup after all Raft peers were lost.",
            "Creates the metadata directory for the first peer of a new Raft group, without contacting "
                    + "a server. Other peers can join once this peer is running. Never start any of the old peers"
                    + " again.",
            "With --repair, also fixes the inconsistencies that 'flare fsck' reports."
        })
final class MetadataImportCommand implements Runnable {

    @Spec
    private CommandSpec spec;

    @Option(names = "--json", description = "Print the output as JSON.")
    private boolean json;

    @Option(names = "--dir", paramLabel = "DIR", description = "The new peer's flare.data-dir.")
    private @Nullable Path dataDir;

    @Mixin
    private RestoredPeerOptions naming;

    @Option(
            names = "--repair",
            description = "Rebuild counts, queues and indexes from the primary records. Problems "
                    + "that cannot be fixed are reported, and reads of the affected data "
                    + "fail. Reference counts that are too high are not lowered, so the space"
                    + " of those blobs is not freed.")
    private boolean repair;

    @Option(
            names = "--lower-counts",
            description = "With --repair, also lower reference counts that are too high. No count"
                    + " is lowered if the content of any object version is missing. Blobs "
                    + "that become unreferenced are deleted after 'flare repair resume "
                    + "--orphans'.")
    private boolean lowerCounts;

    @Option(
            names = "--replace",
            description = "Import even though the disks hold metadata. The writes made after the" + " backup are lost.")
    private boolean replace;

    @Parameters(
            index = "0",
            paramLabel = "FILE",
            description =
                    "Backup file, a directory with scheduled backups, or 'latest' for the server's newest scheduled backup.")
    private Path file;

    @Parameters(
            index = "1..*",
            paramLabel = "DIR",
            description =
                    "Instead of --dir, all disks of a server with flare.disks (default: FLARE_DISKS). The old peers on them are renamed, not deleted.")
    private @Nullable List<String> directories;

    @Override
    public void run() {
        List<Path> disks = dataDir != null && directories == null
                ? List.of()
                : OfflinePaths.disks(directories == null ? List.of() : directories);
        if ((dataDir == null) == disks.isEmpty()) {
            throw new ParameterException(
                    spec.commandLine(), "Pass either --dir with the data directory, or the server's disks.");
        }
        if (lowerCounts && !repair) {
            throw new ParameterException(spec.commandLine(), "--lower-counts requires --repair.");
        }
        PrintWriter out = spec.commandLine().getOut();
        FsckRepair repairs = !repair ? FsckRepair.NONE : lowerCounts ? FsckRepair.ALL : FsckRepair.KEEP_REFERENCES;
        String peer = naming.resolve();
        StoppedDisks.Replaced result;
        List<Path> places = dataDir == null ? disks : List.of(dataDir);
        boolean replacesDataDir = replace && dataDir != null && Files.isDirectory(dataDir);
        try (InputStream in = Files.newInputStream(OfflinePaths.backup(file, places));
                StoppedDisks stopped = StoppedDisks.lock(replacesDataDir ? places : disks)) {
            List<Path> used = stopped.usedPeerDirectories();
            if (!replace && !used.isEmpty()) {
                throw new CommandFailedException(
                        "Nothing was imported: the disks hold metadata in " + used + ", which may be newer than the"
                                + " backup. Start the server, or try 'flare metadata recover'. To replace that metadata"
                                + " and lose the writes made after the backup, add --replace.");
            }
            result = dataDir == null || replacesDataDir
                    ? stopped.restore(in, peer, repairs)
                    : new StoppedDisks.Replaced(
                            MetadataImport.run(in, dataDir, peer, repairs), dataDir, List.of(), List.of());
            if (dataDir == null) {
                RecoverCommand.recordInDataDir(stopped, spec.commandLine().getErr());
            }
        } catch (InvalidSettingException e) {
            throw new CommandFailedException(
                    ExitCode.USAGE,
                    "Invalid --peer " + peer
                            + ": expected id@host:port. To list the machines of a cluster, use --peers.");
        } catch (IOException e) {
            throw new CommandFailedException("Nothing was imported: " + IoReason.of(e));
        } catch (IllegalStateException e) {
            throw new CommandFailedException("Nothing was imported: " + e.getMessage());
        }
        PrintWriter err = spec.commandLine().getErr();
        result.warnings().forEach(warning -> err.println("warning   " + warning));
        print(out, result);
    }

    private void print(PrintWriter out, StoppedDisks.Replaced result) {
        MetadataImport.Imported imported = result.imported();
        Path directory = result.directory();
        if (json) {
            Text.json(out, imported);
        } else {
            result.retired().forEach(old -> out.println("retired   " + old));
            out.println(
                    "Restored the backup taken at " + imported.backup().header().taken() + " to " + directory
                            + " as peer " + imported.peer() + ", epoch " + imported.epoch());
            out.println("log       Continues after entry " + imported.index() + "; closed "
                    + Text.count(imported.sessions(), "session"));
            MetadataImport.Repaired repaired = imported.repaired();
            if (repaired != null) {
                repaired.first().forEach(problem -> out.println("unfixed   " + problem));
                Omissions.describe(repaired.first().size(), repaired.left(), "problem")
                        .ifPresent(others -> out.println("unfixed   " + others));
                out.println("repair    " + Text.count(repaired.problems(), "problem") + " found, " + repaired.left()
                        + " left");
            }
            out.println("locks     Object locks set after the backup are lost. The last step below deletes the "
                    + "data they protected.");
            if (!imported.fileKeys().isEmpty()) {
                out.println("keys      Encrypted objects need the key " + String.join(", ", imported.fileKeys())
                        + ". Copy the encryption-key file that contains it to " + directory
                        + ", unless it is a static key or in Vault, or the disks still hold it or its shares");
            }
            RecoverCommand.printMissingData(imported, out);
            RecoverCommand.printNextSteps(out);
        }
    }
}
