package flare.cli;

import flare.admin.KeyAdministration;
import flare.admin.json.EncryptionStatus;
import java.io.PrintWriter;
import java.util.ArrayList;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

@Command(
        name = "encryption",
        mixinStandardHelpOptions = true,
        description = "Shows and changes the keys for encrypted objects.",
        footerHeading = "%nExamples:%n",
        footer = {
            "  flare encryption status        which master keys there are, and the file without which nothing is readable",
            "  flare encryption rotate-key    encrypt new objects under another master key",
            "  flare encryption restore-key   write a lost key file back from the server's memory"
        })
@SuppressWarnings("NullAway.Init") // set by picocli
final class EncryptionCommand implements Runnable {

    @Spec
    private CommandSpec spec;

    @Override
    public void run() {
        throw new ParameterException(
                spec.commandLine(), "what about encryption? status, rotate-key and restore-key are allowed");
    }

    @Command(
            name = "status",
            mixinStandardHelpOptions = true,
            description = "Shows the master keys. Exit status 1 if the server's key file lacks a key.")
    int status(@Mixin AdminConnection server) {
        EncryptionStatus status =
                server.get(KeyAdministration.STATUS, EncryptionStatus.class, EncryptionCommand::print);
        return status.missing().isEmpty() ? 0 : FlareCommand.REFUSED;
    }

    @Command(
            name = "rotate-key",
            mixinStandardHelpOptions = true,
            description = {
                "Makes another master key, for new objects.",
                "Objects that are there stay under theirs and readable; no data is rewritten."
            })
    void rotate(
            @Mixin AdminConnection server,
            @Option(
                            names = "--new-file-key",
                            description =
                                    "Also make a new key in the files encryption-key, and have it open all master keys:"
                                            + " when somebody may have read the old one, or no copy of it is left.")
                    boolean newFileKey) {
        server.post(
                KeyAdministration.STATUS + "/rotate" + (newFileKey ? "?new-file-key=true" : ""),
                EncryptionStatus.class,
                EncryptionCommand::print);
    }

    @Command(
            name = "restore-key",
            mixinStandardHelpOptions = true,
            description = {
                "Writes the keys in the server's memory back to its key file, after the file was deleted or replaced.",
                "Keys that are in the file are kept. If the file belongs on another disk, mount that disk first.",
                "Exit status 1 if the file still lacks a key."
            })
    int restore(@Mixin AdminConnection server) {
        EncryptionStatus status =
                server.post(KeyAdministration.RESTORE, EncryptionStatus.class, EncryptionCommand::print);
        return status.missing().isEmpty() ? 0 : FlareCommand.REFUSED;
    }

    private static void print(EncryptionStatus status, PrintWriter out) {
        if (status.masterKeys().isEmpty()) {
            out.println("There is no key yet: the first encrypted object makes it.");
            return;
        }
        List<List<String>> rows = new ArrayList<>();
        for (EncryptionStatus.Key key : status.masterKeys()) {
            boolean current = rows.size() == status.masterKeys().size() - 1;
            boolean missing = status.missing().contains(key.openedBy());
            rows.add(List.of(
                    key.id(),
                    key.created(),
                    key.openedBy() + (missing ? " MISSING" : ""),
                    current ? "new objects" : "older objects"));
        }
        Text.table(out, List.of("MASTER KEY", "CREATED", "OPENED BY", "FOR"), rows);
        out.println();
        if (!status.memoryOnly().isEmpty()) {
            out.println("The key " + String.join(", ", status.memoryOnly()) + " is only in memory, not in "
                    + status.file() + ". Do not restart this process.");
            out.println("Mount the key's disk, put the file back, or run 'flare encryption restore-key'.");
            return;
        }
        if (!status.missing().isEmpty()) {
            out.println("The key " + String.join(", ", status.missing()) + " is neither in memory nor in "
                    + status.file() + ", so 'flare encryption restore-key' cannot restore it.");
            out.println("Mount the key's disk, or put your copy of the file back.");
            return;
        }
        out.println("What opens them is in the file " + status.file() + " of this process.");
        out.println("Without any copy of that file encrypted objects are lost: keep one in a safe place.");
    }
}
