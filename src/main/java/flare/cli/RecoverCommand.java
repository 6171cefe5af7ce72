package flare.cli;

import flare.cli.common.CommandFailedException;
import flare.config.InvalidSettingException;
import flare.config.UncheckedSettings;
import flare.metadata.recovery.MetadataImport;
import flare.metadata.recovery.MetadataRecovery;
import flare.metadata.recovery.StoppedDisks;
import flare.util.io.IoReason;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

@Command(
        name = "recover",
        description = {
            "Recover the metadata of a stopped server with several disks that has lost the majority of its voters.",
            "Continues from the most advanced surviving peer, which may lack the last writes. The old peers' directories"
                    + " are renamed, not deleted. Without --accept-data-loss, only shows the surviving peers."
        })
final class RecoverCommand implements Runnable {

    private static final int DEFAULT_RAFT_PORT = 8010;
    private static final String LOSS =
            "The last writes may be missing, because only the lost voters may have stored them.";

    private static final String OTHER_MACHINES =
            "In a cluster, first run 'flare metadata set-aside --confirm DISK...' on the other machines (docs/recovery.md).";

    @Spec
    private CommandSpec spec;

    @Option(names = "--accept-data-loss", description = "Recover even though the last writes may be missing.")
    private boolean confirmed;

    @Option(
            names = "--lost",
            paramLabel = "PROCESS",
            split = ",",
            description = "In a cluster, the other processes whose metadata is lost.")
    private List<String> lost = new ArrayList<>();

    @Parameters(
            paramLabel = "DIR",
            description = "All of the server's disks, as for 'flare server' (default: FLARE_DISKS).")
    private List<String> directories = new ArrayList<>();

    @Override
    public void run() {
        if (OfflinePaths.disks(directories).isEmpty()) {
            throw new ParameterException(spec.commandLine(), "Pass the server's directories, or set FLARE_DISKS.");
        }
        PrintWriter out = spec.commandLine().getOut();
        try (StoppedDisks disks = StoppedDisks.lock(OfflinePaths.disks(directories))) {
            recover(MetadataRecovery.inspect(disks, findDataDir(out)), out);
            recordInDataDir(disks, out);
            printNextSteps(out);
        } catch (IOException e) {
            throw new CommandFailedException("Nothing was recovered: " + IoReason.of(e));
        }
    }

    private static Optional<Path> findDataDir(PrintWriter out) {
        try {
            return Optional.of(dataDir());
        } catch (InvalidSettingException e) {
            out.println("warning   Cannot check flare.data-dir for an earlier restore: " + e.getMessage());
            return Optional.empty();
        }
    }

    private static int findRaftPort(PrintWriter out) {
        try {
            return UncheckedSettings.load("").raft().port();
        } catch (InvalidSettingException e) {
            out.println("warning   Assuming flare.raft.port = " + DEFAULT_RAFT_PORT + ": " + e.getMessage());
            return DEFAULT_RAFT_PORT;
        }
    }

    /** Skips validation, because the settings may be incomplete without the server's arguments or MinIO's variables. */
    private static Path dataDir() {
        return UncheckedSettings.load("").dataDir();
    }

    private void recover(MetadataRecovery recovery, PrintWriter out) throws IOException {
        if (confirmed && recovery.completeInterrupted()) {
            out.println("Completed the interrupted recovery. " + LOSS);
            return;
        }
        List<String> warnings = recovery.warnings();
        warnings.forEach(warning -> out.println("warning   " + warning));
        for (MetadataRecovery.Survivor peer : recovery.survivors()) {
            out.println("found     " + (peer.voter() ? "voter " : "non-voter ") + peer.id() + " in " + peer.directory()
                    + ", up to " + peer.last()
                    + peer.damage().map(damage -> "; damaged: " + damage).orElse(""));
        }
        recovery.check(Set.copyOf(lost));
        if (!confirmed) {
            throw new CommandFailedException("Nothing was changed. The majority of the voters " + recovery.voters()
                    + " is lost. If you can bring"
                    + " their disks back, do that instead, and nothing is lost. To continue from the surviving"
                    + " peers, add --accept-data-loss. " + LOSS);
        }
        StoppedDisks.Replaced replaced = recovery.run(Set.copyOf(lost), findRaftPort(out), Instant.now());
        replaced.warnings().stream().skip(warnings.size()).forEach(warning -> out.println("warning   " + warning));
        replaced.retired().forEach(directory -> out.println("retired   " + directory));
        out.println("Recovered the metadata up to log entry "
                + replaced.imported().backup().header().index() + " to " + replaced.directory() + " as peer "
                + replaced.imported().peer() + ", epoch " + replaced.imported().epoch());
        printMissingData(replaced.imported(), out);
        out.println(LOSS);
    }

    static void printMissingData(MetadataImport.Imported imported, PrintWriter out) {
        List<String> lines = imported.missingData();
        for (int line = 0; line < lines.size(); line++) {
            out.println((line == 0 ? "data      " : "          ") + lines.get(line));
        }
    }

    /** Records a completed restore in {@code flare.data-dir}, or prints a warning if that is not possible. */
    static void recordInDataDir(StoppedDisks disks, PrintWriter out) {
        String problem;
        try {
            Path dataDir = dataDir();
            if (disks.recordRestoreInDataDir(dataDir)) {
                return;
            }
            problem = dataDir + " is not that directory, or is not writable";
        } catch (InvalidSettingException e) {
            problem = String.valueOf(e.getMessage());
        }
        out.println("warning   Cannot record the restore in the server's flare.data-dir: " + problem + ".");
        out.println(
                "          The server records it when it starts with the restored metadata. Until then, keep any lost");
        out.println("          disks disconnected: with only those disks, the server would use the old metadata.");
    }

    static void printNextSteps(PrintWriter out) {
        out.println("next      " + OTHER_MACHINES);
        out.println("          Start the server as usual, and run 'flare fsck --disks --repair'.");
        out.println("          It recovers chunks from the trash.");
        out.println("          Check the data ('flare fsck', 'flare scrub start'), and then run");
        out.println("          'flare repair resume --orphans'. Until then, nothing is deleted from the disks.");
    }
}
