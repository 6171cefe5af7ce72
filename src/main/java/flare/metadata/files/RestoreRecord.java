package flare.metadata.files;

import flare.metadata.files.PeerRecord.Origin;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The file {@code meta.restored-CLUSTER}, which records a cluster's latest restore on each disk and in
 * {@code flare.data-dir}. It keeps a server from using older peers while the restored ones are absent (invariant E14).
 * It has the format of a {@link PeerRecord}.
 */
public record RestoreRecord(Path file, Origin origin) {

    private static final Logger LOG = LoggerFactory.getLogger(RestoreRecord.class);
    private static final String PREFIX = "meta.restored-";
    private static final int MAX_FILES = 1000;

    public static RestoreRecord in(Path directory, Origin origin) {
        return new RestoreRecord(directory.resolve(PREFIX + origin.cluster()), origin);
    }

    /** Returns the readable records. There may be several, because stores can share {@code flare.data-dir}. */
    public static List<RestoreRecord> findIn(Path directory) {
        List<RestoreRecord> found = new ArrayList<>();
        try (Stream<Path> entries = Files.list(directory)) {
            entries.filter(entry -> String.valueOf(entry.getFileName()).matches(PREFIX + "[0-9a-f-]{36}"))
                    .limit(MAX_FILES)
                    .forEach(file -> read(file).ifPresent(found::add));
        } catch (IOException | UncheckedIOException e) {
            LOG.debug("Cannot list {}", directory, e);
        }
        return found;
    }

    private static Optional<RestoreRecord> read(Path file) {
        try {
            return PeerRecord.readFile(file).origin().map(origin -> new RestoreRecord(file, origin));
        } catch (IOException e) {
            LOG.warn("Ignoring the record of a restore in {}: {}", file, e.getMessage());
            return Optional.empty();
        }
    }

    /** Returns the records of the restores that have replaced a Raft log, latest first. */
    public static List<RestoreRecord> replacing(Origin origin, List<RestoreRecord> records) {
        return records.stream()
                .filter(restore -> restore.replaces(origin))
                .sorted(Comparator.comparing(RestoreRecord::time).reversed())
                .toList();
    }

    /**
     * Explains why the present metadata is not used, and how to continue.
     *
     * @param later the result of {@link #replacing}, which must not be empty
     * @param retry the action that uses the old metadata once the records are deleted
     */
    public static String describeOutdated(List<RestoreRecord> later, String retry) {
        return "the metadata on the present disks was replaced by a restore at "
                + later.get(0).time()
                + ". Mount the disks that hold the restored metadata. If they are gone, import a backup with 'flare metadata"
                + " import --replace'. To use the old metadata instead and lose all writes since the restore, read"
                + " \"Old and restored metadata\" in docs/recovery.md, delete "
                + later.stream().map(RestoreRecord::file).distinct().toList() + " and " + retry;
    }

    public Instant time() {
        return Instant.ofEpochMilli(RestoredGroup.restoredMillis(origin.group()));
    }

    /** Returns true if this restore has replaced the given Raft log. */
    public boolean replaces(Origin other) {
        return origin.cluster().equals(other.cluster())
                && time().toEpochMilli() > RestoredGroup.restoredMillis(other.group());
    }

    /** Writes the file. Never creates its directory, which may be a mount point without its disk. */
    public void write() throws IOException {
        new PeerRecord(0, Optional.of(origin)).writeFile(file);
    }
}
