package flare.metadata.backup;

import flare.config.BackupSettings;
import flare.model.FlareException;
import flare.util.io.DurableFiles;
import flare.util.io.IoReason;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.FileStore;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Instant;
import java.time.InstantSource;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.time.format.DateTimeParseException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Writes a metadata backup when the newest one is older than the interval or on request, and then deletes the oldest ones. The files
 * are its only durable state. It never touches the backups of another cluster or process in the same directory.
 */
public final class BackupSchedule {
    private static final Logger LOG = LoggerFactory.getLogger(BackupSchedule.class);

    /** The format of the time in a file name. */
    public static final DateTimeFormatter TIME =
            DateTimeFormatter.ofPattern("uuuuMMdd'T'HHmmss'Z'", Locale.ROOT).withZone(ZoneOffset.UTC);

    /** The default directory, on each disk. */
    public static final String DIRECTORY = "meta.backups";

    private static final String SUFFIX = ".tar";
    private static final String ROLLED_BACK = ".rolled-back";

    /** @param logIndex the last log index in the backup, or 0 if its header cannot be read */
    public record Stored(Path file, Instant time, long logIndex) {

        public static Stored read(Path file, Instant time) {
            try (InputStream in = Files.newInputStream(file)) {
                return new Stored(file, time, BackupReader.readHeader(in).index());
            } catch (IOException e) {
                LOG.debug("Cannot read the header of {}", file, e);
                return new Stored(file, time, 0);
            }
        }

        /** Orders backups by their log index, which no clock affects. If an index is unknown, it uses their times. */
        public static List<Stored> oldestFirst(List<Stored> backups) {
            boolean hasIndexes = backups.stream().allMatch(backup -> backup.logIndex > 0);
            return backups.stream()
                    .sorted(Comparator.<Stored>comparingLong(backup -> hasIndexes ? backup.logIndex : 0)
                            .thenComparing(Stored::time))
                    .toList();
        }
    }

    /** The result of the last check. */
    public record State(Optional<Stored> newest, Optional<String> problem) {}

    /**
     * The place of the backups.
     *
     * @param directories returns the directories that may be written now
     * @param owner the part of the file names that identifies the cluster and the process
     * @param reserve the fraction of a disk that a backup must leave free
     */
    public record Destination(Supplier<List<Path>> directories, String owner, double reserve) {}

    private final BackupSettings settings;
    private final Destination destination;
    private final Supplier<BackupSource> export;
    private final InstantSource clock;
    private final String prefix;
    private volatile State state = new State(Optional.empty(), Optional.empty());
    private volatile long writtenLogIndex;

    public BackupSchedule(
            BackupSettings settings, Destination destination, Supplier<BackupSource> export, InstantSource clock) {
        this.settings = settings;
        this.destination = destination;
        this.export = export;
        this.clock = clock;
        this.prefix = "metadata-" + destination.owner().replaceAll("[^\\w.-]", "_") + "-";
    }

    /** Never blocks. */
    public State state() {
        return state;
    }

    /** Looks for existing backups without writing one. */
    public void refresh() {
        state = new State(newest(list(destination.directories().get())), Optional.empty());
    }

    /** Returns the last log index in the newest backup, or 0 if there is no readable backup. */
    public long newestLogIndex() {
        return state.newest().map(Stored::logIndex).orElse(0L);
    }

    /** Returns the last log index in the last backup that this instance has written, or 0 if there is none. */
    public long writtenLogIndex() {
        return writtenLogIndex;
    }

    /** Writes a backup if one is due. Blocks, and must not run concurrently. */
    public void runIfDue() {
        run(false);
    }

    /** Like {@link #runIfDue}, but ignores the interval. */
    public void runNow() {
        run(true);
    }

    private void run(boolean requested) {
        try {
            List<Path> directories = destination.directories().get();
            List<Stored> stored = list(directories);
            if (requested
                    || newest(stored)
                            .filter(last ->
                                    last.time().plus(settings.interval()).isAfter(clock.instant()))
                            .isEmpty()) {
                Stored written = Stored.read(writeToAny(directories, stored), clock.instant());
                LOG.info("Backed up the metadata to {}", written.file());
                prune(setAsideRolledBack(stored, written), requested);
                writtenLogIndex = written.logIndex();
            }
            refresh();
        } catch (IOException e) {
            report(IoReason.of(e));
        } catch (RuntimeException e) {
            report(FlareException.rootMessage(e));
        }
    }

    /**
     * Renames the backups that are ahead of the one just written, and returns the other earlier ones. The store was put
     * back from an older copy, and they would otherwise count as the newest until its log has caught up.
     */
    private static List<Stored> setAsideRolledBack(List<Stored> stored, Stored written) throws IOException {
        List<Stored> older = new ArrayList<>();
        for (Stored old : stored) {
            if (old.file().equals(written.file())) {
                continue;
            }
            if (written.logIndex() > 0 && old.logIndex() > written.logIndex()) {
                Path aside = old.file().resolveSibling(old.file().getFileName() + ROLLED_BACK);
                DurableFiles.rename(old.file(), aside);
                LOG.warn(
                        "Renamed a backup to {}, because it contains changes that the metadata no longer has. Delete"
                                + " it if the store was rolled back on purpose.",
                        aside);
            } else {
                older.add(old);
            }
        }
        return older;
    }

    /** A requested backup replaces the previous requested one, so that a series of them does not push out the daily ones. */
    private void prune(List<Stored> older, boolean requested) throws IOException {
        List<Stored> kept = new ArrayList<>(older);
        int last = kept.size() - 1;
        if (requested
                && last > 0
                && kept.get(last - 1)
                        .time()
                        .plus(settings.interval())
                        .isAfter(kept.get(last).time())) {
            Files.deleteIfExists(kept.remove(last).file());
        }
        for (Stored old : kept.subList(0, Math.max(0, kept.size() + 1 - settings.keep()))) {
            Files.deleteIfExists(old.file());
        }
    }

    private void report(String problem) {
        if (state.problem().isEmpty()) {
            LOG.warn("Cannot back up the metadata, retrying: {}", problem);
        }
        state = new State(state.newest(), Optional.of(problem));
    }

    /** Ignores backups that are dated in the future, so that a wrong clock cannot suspend the schedule. */
    private Optional<Stored> newest(List<Stored> stored) {
        return stored.stream()
                .filter(backup -> !backup.time().isAfter(clock.instant()))
                .reduce((older, newer) -> newer);
    }

    /** Prefers the directory that was used longest ago, so that one disk failure costs few backups. */
    private Path writeToAny(List<Path> directories, List<Stored> stored) throws IOException {
        List<Path> used =
                stored.stream().map(backup -> backup.file().resolveSibling("")).toList();
        IOException failure = new IOException("no disk is available");
        for (Path directory : directories.stream()
                .sorted(Comparator.comparingInt(used::lastIndexOf))
                .toList()) {
            try {
                return write(directory);
            } catch (IOException e) {
                failure = e;
            }
        }
        throw failure;
    }

    private Path write(Path directory) throws IOException {
        if (settings.dir().isEmpty()) {
            DurableFiles.sync(DurableFiles.ensureDirectory(directory).resolve(".."));
        } else if (!Files.isDirectory(directory)) {
            // Do not create it, because its file system may not be mounted.
            throw new IOException("the directory " + directory + " does not exist");
        }
        Path partial = directory.resolve(prefix + "partial");
        Path file = directory.resolve(prefix + TIME.format(clock.instant()) + SUFFIX);
        Files.deleteIfExists(partial);
        try {
            exportTo(partial, Files.getFileStore(directory));
            try (InputStream written = Files.newInputStream(partial)) {
                BackupReader.read(written, BackupReader.DISCARD);
            }
            DurableFiles.rename(partial, file);
            return file;
        } finally {
            Files.deleteIfExists(partial);
        }
    }

    private void exportTo(Path file, FileStore disk) throws IOException {
        // Sync each piece, because one large sync would stall the Raft log on the same disk.
        Set<StandardOpenOption> options =
                Set.of(StandardOpenOption.CREATE_NEW, StandardOpenOption.WRITE, StandardOpenOption.DSYNC);
        try (OutputStream out = Channels.newOutputStream(FileChannel.open(
                        file,
                        options,
                        PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rw-------"))));
                BackupSource source = export.get()) {
            // An operator's export must not fail because of a backup that can be repeated.
            source.allowPreemption();
            // Check the total size first, so that a backup that cannot fit does not fill the disk on every retry.
            requireSpace(file, disk, source.remainingBytes());
            for (Optional<byte[]> piece = source.next(); piece.isPresent(); piece = source.next()) {
                requireSpace(file, disk, 0);
                out.write(piece.get());
            }
        }
    }

    private void requireSpace(Path file, FileStore disk, long bytes) throws IOException {
        if (disk.getUsableSpace() - bytes < destination.reserve() * disk.getTotalSpace()) {
            throw new IOException("the disk of " + file.getParent() + " has too little free space");
        }
    }

    /** Returns the backups in the directories that can be read, oldest first. */
    private List<Stored> list(List<Path> directories) {
        List<Stored> stored = new ArrayList<>();
        for (Path directory : directories) {
            try (Stream<Path> files = Files.list(directory)) {
                files.flatMap(file -> parse(file).stream()).forEach(stored::add);
            } catch (IOException | UncheckedIOException e) {
                LOG.debug("Cannot list the backups in {}", directory, e);
            }
        }
        return Stored.oldestFirst(stored);
    }

    private Optional<Stored> parse(Path file) {
        String name = String.valueOf(file.getFileName());
        try {
            return name.startsWith(prefix) && name.endsWith(SUFFIX)
                    ? Optional.of(Stored.read(
                            file,
                            TIME.parse(
                                    name.substring(prefix.length(), name.length() - SUFFIX.length()), Instant::from)))
                    : Optional.empty();
        } catch (DateTimeParseException anotherFile) {
            return Optional.empty();
        }
    }
}
