package flare.cli.encryption;

import flare.cli.common.CommandFailedException;
import flare.cli.common.ExitCode;
import flare.config.DiskList;
import flare.config.InvalidSettingException;
import flare.object.ExportedKeys;
import flare.util.io.DurableFiles;
import flare.util.io.IoReason;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** Reads the disks instead of asking the server, so that the admin token never gives access to the key. */
@Command(
        name = "export-key",
        description = {
            "Write the encryption key to a file, as a backup.",
            "Run it on the server's machine, as the server's user. The server may be running or stopped."
        })
final class ExportKeyCommand implements Runnable {

    private static final String STDOUT = "-";

    @Spec
    private CommandSpec spec;

    @Parameters(index = "0", paramLabel = "FILE", description = "A new file, or - for standard output.")
    private String file = "";

    @Parameters(
            index = "1..*",
            arity = "1..*",
            paramLabel = "DIR",
            description = "Two or more of the server's disks, or the data directory of a server without flare.disks.")
    private List<String> directories = List.of();

    @Option(
            names = "--partial",
            description = "Export the keys that are found, even if another key is incomplete or its file is missing.")
    private boolean partial;

    @Override
    public void run() {
        List<Path> disks;
        try {
            disks = DiskList.expand(directories);
        } catch (InvalidSettingException e) {
            throw new CommandFailedException(ExitCode.USAGE, String.valueOf(e.getMessage()));
        }
        if (!file.equals(STDOUT)
                && disks.stream().anyMatch(Path.of(file).toAbsolutePath().normalize()::startsWith)) {
            throw failure(file + " is in one of the server's directories. Keep the backup elsewhere");
        }
        ExportedKeys export = ExportedKeys.read(disks);
        PrintWriter err = spec.commandLine().getErr();
        export.problems().forEach(problem -> err.println("flare: warning: " + problem));
        if (!export.incomplete().isEmpty()) {
            reportGap(
                    "found too few shares of the key " + String.join(", ", export.incomplete()),
                    "List more of the server's disks, or its data directory");
        }
        for (Path missing : export.missingFiles()) {
            reportGap("found no key in the server's key file " + missing, "Mount its disk, or make it readable");
        }
        if (export.fingerprints().isEmpty()) {
            throw failure(
                    "found no key in " + String.join(" ", directories) + ". 'flare encryption status' shows"
                            + " whether the server has one, and where it is. A static key or a key in Vault cannot be exported");
        }
        write(export.keyFile());
        err.println("Exported the key " + String.join(", ", export.fingerprints())
                + ". Keep it apart from the metadata backups.");
    }

    private void reportGap(String gap, String remedy) {
        if (!partial) {
            throw failure(gap + ". " + remedy + ". If 'flare encryption status' shows that the server does not use it,"
                    + " add --partial");
        }
        spec.commandLine().getErr().println("flare: warning: " + gap + ".");
    }

    private void write(String content) {
        if (file.equals(STDOUT)) {
            PrintWriter out = spec.commandLine().getOut();
            out.print(content);
            if (out.checkError() || System.out.checkError()) {
                throw failure("writing to standard output failed");
            }
            return;
        }
        Path target = Path.of(file).toAbsolutePath();
        if (Files.exists(target, LinkOption.NOFOLLOW_LINKS)) {
            throw failure(file + " already exists. Name a new file first, and then the directories");
        }
        try {
            DurableFiles.replacePrivate(target, content.getBytes(StandardCharsets.US_ASCII));
        } catch (IOException e) {
            throw failure(IoReason.of(e));
        }
    }

    private static CommandFailedException failure(String reason) {
        return new CommandFailedException("Cannot export the key: " + reason + ".");
    }
}
