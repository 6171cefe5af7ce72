package flare.cli;

import flare.cli.common.CommandFailedException;
import flare.cli.common.ExitCode;
import flare.config.DiskList;
import flare.config.InvalidSettingException;
import flare.config.UncheckedSettings;
import flare.metadata.backup.BackupSchedule;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Finds the directories and the backups of a stopped server, from a command's arguments and the settings. */
final class OfflinePaths {

    private static final Path LATEST = Path.of("latest");

    /** The groups are the cluster and the time. */
    private static final Pattern BACKUP = Pattern.compile("metadata-(\\p{XDigit}{8})-.+-(\\d{8}T\\d{6}Z)\\.tar");

    private OfflinePaths() {}

    /** Returns the directories in the arguments, or else those in {@code FLARE_DISKS}. */
    static List<Path> disks(List<String> arguments) {
        try {
            return DiskList.expand(
                    arguments.isEmpty() ? DiskList.split(System.getenv().getOrDefault("FLARE_DISKS", "")) : arguments);
        } catch (InvalidSettingException e) {
            throw new CommandFailedException(ExitCode.USAGE, String.valueOf(e.getMessage()));
        }
    }

    /** Resolves a directory to its newest scheduled backup, and "latest" to the newest one that the server has written. */
    static Path backup(Path argument, List<Path> disks) throws IOException {
        if (Files.isDirectory(argument)) {
            return newestIn(List.of(argument));
        }
        if (!argument.equals(LATEST) || Files.exists(argument)) {
            return argument;
        }
        List<Path> directories = new ArrayList<>();
        disks.forEach(disk -> directories.add(disk.resolve(BackupSchedule.DIRECTORY)));
        UncheckedSettings settings = UncheckedSettings.load("");
        if (settings.isSet("flare.backup.dir")) {
            Path elsewhere = Path.of(settings.text("flare.backup.dir"));
            // An unmounted backup directory must fail the command, because the disks may have much older backups.
            newestIn(List.of(elsewhere));
            directories.add(elsewhere);
        }
        return newestIn(directories);
    }

    private static Path newestIn(List<Path> directories) throws IOException {
        List<BackupSchedule.Stored> backups = new ArrayList<>();
        Set<String> clusters = new TreeSet<>();
        for (Path directory : directories.stream().filter(Files::isDirectory).toList()) {
            try (Stream<Path> files = Files.list(directory)) {
                files.forEach(file -> {
                    Matcher name = BACKUP.matcher(String.valueOf(file.getFileName()));
                    // Skip backups from a clock that was ahead, as the schedule does.
                    if (name.matches() && name.group(2).compareTo(BackupSchedule.TIME.format(Instant.now())) <= 0) {
                        clusters.add(name.group(1));
                        backups.add(BackupSchedule.Stored.read(
                                file, BackupSchedule.TIME.parse(name.group(2), Instant::from)));
                    }
                });
            }
        }
        if (clusters.size() != 1) {
            throw new IOException(
                    "found " + (clusters.isEmpty() ? "no scheduled backup" : "backups of the clusters " + clusters)
                            + " in " + directories + ". Name the backup file.");
        }
        return BackupSchedule.Stored.oldestFirst(backups)
                .get(backups.size() - 1)
                .file();
    }
}
