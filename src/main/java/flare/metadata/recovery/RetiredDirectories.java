package flare.metadata.recovery;

import flare.metadata.PeerIds;
import flare.metadata.files.FoundPeer;
import flare.metadata.files.MetaDirectory;
import flare.metadata.files.PeerRecord;
import flare.util.io.DurableFiles;
import flare.util.io.LockFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Moves aside the directories of peers that are no longer members. */
public final class RetiredDirectories {

    private static final Logger LOG = LoggerFactory.getLogger(RetiredDirectories.class);
    private static final String KEPT = "meta.retired-";
    static final String BEFORE_RESTORE = KEPT + "before-restore-";
    private static final String LATEST = "meta.removed";
    private static final DateTimeFormatter TIME =
            DateTimeFormatter.ofPattern("yyyyMMdd'T'HHmmss.SSS'Z'", Locale.ROOT).withZone(ZoneOffset.UTC);

    private RetiredDirectories() {}

    /**
     * Renames a directory whose metadata the group still has, and deletes the one that was last renamed this way on the
     * disk.
     */
    public static void replaceLatest(Path directory) throws IOException {
        Path target = directory.resolveSibling(LATEST);
        DurableFiles.deleteTree(target);
        rename(directory, target);
    }

    /** Renames a directory that Flare must never delete. */
    public static void keep(Path directory, Instant now) throws IOException {
        Path target = directory.resolveSibling(KEPT + TIME.format(now));
        rename(directory, target);
        LOG.warn(
                "Keeping the old metadata in {}. Delete it once you have checked that your latest objects are present.",
                target);
    }

    private static void rename(Path directory, Path target) throws IOException {
        LockFile lock = LockFile.tryAcquire(directory.resolve("lock"))
                .orElseThrow(() -> new IOException("Cannot move " + directory + " aside, because it is still in use"));
        try (lock) {
            DurableFiles.rename(directory, target);
        }
        LOG.info("Moved {} to {}, because its Raft peer is no longer a member", directory, target);
    }

    /** Returns true if the metadata of {@code directory} has moved to {@code flare.disks}, fully or in part. */
    public static boolean hasMovedToDisks(Path directory) throws IOException {
        if (Files.exists(directory.resolve(MetaDirectory.IDENTITY))) {
            FoundPeer found = FoundPeer.in(directory);
            Optional<String> process = found.id().map(PeerIds::processOf);
            return found.members().keySet().stream()
                    .anyMatch(id -> PeerIds.isLocal(id) && process.equals(Optional.of(PeerIds.processOf(id))));
        }
        Path parent = directory.toAbsolutePath().getParent();
        if (parent == null || !Files.isDirectory(parent)) {
            return false;
        }
        try (Stream<Path> siblings = Files.list(parent)) {
            return siblings.anyMatch(
                    sibling -> String.valueOf(sibling.getFileName()).startsWith(KEPT)
                            && !String.valueOf(sibling.getFileName()).startsWith(BEFORE_RESTORE)
                            && PeerRecord.existsIn(sibling));
        }
    }
}
