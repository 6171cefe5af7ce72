package flare.metadata.files;

import flare.metadata.files.LogFiles.Segment;
import flare.util.io.DurableFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Handles the loss of the file in which Ratis stores the group's members. Once the log's configuration entries are
 * purged, Ratis would fall back to the initial members. A founder could then be elected by a majority of a group that no
 * longer exists, such as by itself alone.
 */
public final class StoredConfiguration {

    private static final Logger LOG = LoggerFactory.getLogger(StoredConfiguration.class);

    /** An empty file that shows that the group has had more than one voter. It is never deleted. */
    private static final String OTHER_VOTERS = "other-voters";

    private final MetaDirectory directory;
    private final String peer;
    private final boolean standalone;
    private final boolean joined;

    /**
     * @param standalone true if the settings list no peers
     * @param joined true if the peer would fall back to being a listener, which is safe
     */
    public StoredConfiguration(MetaDirectory directory, String peer, boolean standalone, boolean joined) {
        this.directory = directory;
        this.peer = peer;
        this.standalone = standalone;
        this.joined = joined;
    }

    /** Records that the group has several voters, which the settings of a founder need not show. */
    public void recordOtherVoters() {
        Path marker = directory.root().resolve(OTHER_VOTERS);
        try {
            if (!Files.exists(marker)) {
                DurableFiles.replace(marker, new byte[0]);
            }
        } catch (IOException e) {
            LOG.warn("Cannot create {}; will retry after the next election: {}", marker, e.toString());
        }
    }

    /**
     * Restores a lost file from the log, which must have no gaps. Throws if that is impossible and the initial members
     * may be out of date.
     *
     * @param current the Ratis directory that contains the log
     */
    public void restoreIfLost(Path current) throws IOException {
        List<Path> snapshots = Snapshots.newestFirst(current.resolveSibling("sm"));
        if (snapshots.isEmpty() || !LogFiles.recordedPeers(current).isEmpty()) {
            return;
        }
        Path file = current.resolve(LogFiles.CONFIGURATION);
        Optional<LogEntryProto> entry = findInLog(current);
        boolean wasAlwaysAlone = standalone && Files.notExists(directory.root().resolve(OTHER_VOTERS));
        if (entry.isPresent()) {
            LOG.warn(
                    "{} is missing or damaged. Restoring it from Raft log entry {}.",
                    file,
                    entry.get().getIndex());
            DurableFiles.replace(file, entry.get().toByteArray());
        } else if (!joined && !wasAlwaysAlone) {
            throw new IOException(file + " is missing or damaged, so peer " + peer
                    + " does not know the current voters and could elect a second leader. Put the original file back."
                    + " If it is gone and this peer was the only voter, run 'flare metadata export --dir "
                    + directory.root()
                    + " FILE' and import that backup (docs/recovery.md). If there are other voters, move "
                    + directory.root() + " away and replace the peer. " + MetaDirectory.replaceInstructions(peer));
        }
    }

    /**
     * Throws unless Ratis has loaded the stored configuration. Ratis ignores errors while it reads the file.
     *
     * @param loadedIndex the log index of the configuration that Ratis has before it reads the log
     */
    public static void requireLoaded(Path current, long loadedIndex) throws IOException {
        if (LogFiles.configurationEntry(current)
                .filter(entry -> entry.hasConfigurationEntry() && entry.getIndex() > loadedIndex)
                .isPresent()) {
            throw new IOException(
                    "Cannot read " + current.resolve(LogFiles.CONFIGURATION) + ". Check the disk, and start again.");
        }
    }

    /** Stores an applied configuration if Ratis could not. Ratis only logs that error, and may leave the file empty. */
    public void ensureStored(MetaDirectory.Identity identity, LogEntryProto applied) throws IOException {
        Path current = directory.current(identity);
        if (LogFiles.configurationEntry(current)
                .filter(entry -> entry.hasConfigurationEntry() && entry.getIndex() >= applied.getIndex())
                .isEmpty()) {
            DurableFiles.replace(current.resolve(LogFiles.CONFIGURATION), applied.toByteArray());
        }
    }

    /** Returns a committed configuration that is not older than the newest snapshot, which must exist. */
    static Optional<LogEntryProto> findInLog(Path current) throws IOException {
        long snapshotIndex = Snapshots.position(
                        Snapshots.newestFirst(current.resolveSibling("sm")).get(0))
                .index();
        Optional<LogEntryProto> atSnapshot = findAt(current, snapshotIndex);
        Path file = current.resolve(LogFiles.CONFIGURATION);
        // An empty file shows that a committed configuration could not be stored. The peer then stopped without taking
        // a snapshot, so the first configuration after the snapshot is committed too.
        return atSnapshot.isEmpty() && Files.exists(file) && Files.size(file) == 0
                ? findAfter(current, snapshotIndex)
                : atSnapshot;
    }

    private static Optional<LogEntryProto> findAfter(Path current, long snapshotIndex) throws IOException {
        for (Segment segment : LogReader.segments(current)) {
            for (LogEntryProto entry : LogReader.entries(segment)) {
                if (entry.hasConfigurationEntry() && entry.getIndex() > snapshotIndex) {
                    return Optional.of(entry);
                }
            }
        }
        return Optional.empty();
    }

    private static Optional<LogEntryProto> findAt(Path current, long snapshotIndex) throws IOException {
        Optional<LogEntryProto> found = Optional.empty();
        for (Segment segment : LogReader.segments(current)) {
            for (LogEntryProto entry : LogReader.entries(segment)) {
                if (entry.hasConfigurationEntry()) {
                    found = Optional.of(entry);
                }
                if (entry.getIndex() == snapshotIndex) {
                    return found;
                }
            }
        }
        // A log that ends before the snapshot may lack a later configuration.
        return Optional.empty();
    }
}
