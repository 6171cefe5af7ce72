package flare.cli.encryption;

import flare.admin.KeyAdministration;
import flare.admin.json.EncryptionStatus;
import flare.cli.common.AdminConnection;
import flare.cli.common.CommandGroup;
import flare.cli.common.ExitCode;
import flare.cli.common.Text;
import java.io.PrintWriter;
import java.util.ArrayList;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
        name = "encryption",
        subcommands = {NamedKeyCommand.class, ExportKeyCommand.class},
        description = "Manage the keys for encryption at rest.",
        footerHeading = "%nExamples:%n",
        footer = {
            "  flare encryption status        Show the master keys and the key file",
            "  flare encryption key list      Show the named keys for SSE-KMS",
            "  flare encryption export-key    Write the key to a file, as a backup",
            "  flare encryption rotate-key    Use a new master key for new objects",
            "  flare encryption move-key      Move the key to Vault, or back to a file",
            "  flare encryption restore-key   Restore a lost key file from server memory"
        })
public final class EncryptionCommand extends CommandGroup {

    @Command(name = "status", description = "Show the master keys. Exit with status 1 if the server lacks a key.")
    int status(@Mixin AdminConnection server) {
        EncryptionStatus status =
                server.get(KeyAdministration.STATUS, EncryptionStatus.class, EncryptionCommand::print);
        return status.missing().isEmpty() && !(status.masterKeys().isEmpty() && hasVaultProblem(status))
                ? 0
                : ExitCode.FAILURE;
    }

    @Command(
            name = "rotate-key",
            description = {
                "Create a new master key for new objects.",
                "Existing objects keep their master key and remain readable. No data is rewritten."
            })
    int rotate(
            @Mixin AdminConnection server,
            @Option(
                            names = "--new-file-key",
                            description = "Also add a new key to each encryption-key file, and re-encrypt all "
                                    + "master keys with that key. Use this if the file was exposed or all "
                                    + "copies of it are lost. If the server has a static key, that key "
                                    + "is used instead. A key in Vault is replaced in Vault.")
                    boolean newFileKey) {
        EncryptionStatus status = server.post(
                KeyAdministration.STATUS + "/rotate" + (newFileKey ? "?new-file-key=true" : ""),
                EncryptionStatus.class,
                (rotated, out) -> {
                    print(rotated, out);
                    if (newFileKey && rotated.staticKey() == null && !isInVault(rotated)) {
                        out.println(
                                "Earlier copies of the key no longer open this store. Make a new copy now, and keep the earlier one for older metadata backups.");
                    }
                });
        // A script that replaces a static key must not go on to discard the old one.
        return (status.staticKey() == null && !isInVault(status))
                        || status.missing().isEmpty()
                ? 0
                : ExitCode.FAILURE;
    }

    @Command(
            name = "move-key",
            description = {
                "Move the file key to Vault, or back. No data is rewritten.",
                "The move to Vault deletes the key files and shares on all machines. Run export-key first, because earlier metadata backups need them."
            })
    int move(
            @Mixin AdminConnection server,
            @Parameters(
                            paramLabel = "vault|file",
                            description = "The new place. With a static key, file means that key.")
                    String place) {
        EncryptionStatus status = server.post(
                KeyAdministration.MOVE + "?to=" + Text.encoded(place), EncryptionStatus.class, (moved, out) -> {
                    print(moved, out);
                    if (isInVault(moved)) {
                        out.println(
                                "Earlier metadata backups need the earlier key. Make a new one with 'flare metadata export'.");
                    }
                });
        return status.missing().isEmpty() ? 0 : ExitCode.FAILURE;
    }

    @Command(
            name = "restore-key",
            description = {
                "Write the keys in the server's memory back to its key file.",
                "Use this after the file was deleted or replaced. Keys that are in the file are kept. If "
                        + "the file belongs on another disk, mount that disk first.",
                "Exits with status 1 if a key is still missing from the file."
            })
    int restore(@Mixin AdminConnection server) {
        EncryptionStatus status =
                server.post(KeyAdministration.RESTORE, EncryptionStatus.class, EncryptionCommand::print);
        return status.missing().isEmpty() ? 0 : ExitCode.FAILURE;
    }

    private static boolean isInVault(EncryptionStatus status) {
        return status.vault() != null && status.vault().inUse();
    }

    private static boolean hasVaultProblem(EncryptionStatus status) {
        return status.vault() != null && status.vault().problem() != null;
    }

    private static void print(EncryptionStatus status, PrintWriter out) {
        if (status.masterKeys().isEmpty()) {
            out.println("No keys exist yet. They are created when the first object is encrypted.");
            printVault(status, out);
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
        Text.table(out, List.of("MASTER KEY", "CREATED", "FILE KEY", "USED FOR"), rows);
        out.println();
        printVault(status, out);
        if (isInVault(status) && (status.missing().isEmpty() || hasVaultProblem(status))) {
            return;
        }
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
            out.println("If it is a static key, restart with it in FLARE_STATIC_KEY or MINIO_KMS_SECRET_KEY.");
            return;
        }
        if (status.staticKey() != null) {
            out.println("This server's static key has the fingerprint " + status.staticKey() + ".");
            out.println(
                    status.masterKeys().stream().allMatch(key -> key.openedBy().equals(status.staticKey()))
                            ? "Keep a copy of it in a safe place. Without it, encrypted objects are lost."
                            : "Keep the earlier key until you have run 'flare encryption rotate-key --new-file-key'.");
            return;
        }
        if (status.shares().isEmpty()) {
            out.println("This server's key file is " + status.file() + ".");
        } else {
            out.println("Any two of these shares give the key: " + String.join(", ", status.shares()));
        }
        if (status.copies().contains(status.file())) {
            out.println("Whole keys on the disks: " + String.join(", ", status.copies()));
        } else if (!status.copies().isEmpty()) {
            out.println("Unused key files remain on the disks: " + String.join(", ", status.copies()));
        }
        out.println(
                status.shares().isEmpty()
                        ? "Keep a copy of the key file in a safe place. Without it, encrypted objects are lost."
                        : "Back up the key with 'flare encryption export-key'. Without it, encrypted objects are lost.");
    }

    private static void printVault(EncryptionStatus status, PrintWriter out) {
        EncryptionStatus.Vault vault = status.vault();
        if (vault == null) {
            return;
        }
        if (!vault.inUse()) {
            out.println("Vault is configured, but not used. 'flare encryption move-key vault' moves the key there.");
            return;
        }
        out.println("Vault wraps the file key with " + vault.key() + ".");
        out.println(
                vault.problem() == null
                        ? "Back up Vault. Without that transit key, encrypted objects are lost."
                        : "Vault is unavailable: " + vault.problem());
        if (!status.copies().isEmpty()) {
            out.println("Key files remain: " + String.join(", ", status.copies()));
        }
    }
}
