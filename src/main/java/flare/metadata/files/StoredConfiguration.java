package flare.metadata.files;

import flare.io.DurableFiles;
import flare.metadata.files.LogFiles.Segment;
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
        Optional<LogEntryProto> entry =
                findInLog(current, Snapshots.position(snapshots.get(0)).index());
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
                    + " FILE' and import that backup (docs/backup.md). If there are other voters, move "
                    + directory.root() + " away and replace the peer. " + MetaDirectory.replaceInstructions(peer));
        }
    }

    /** Returns the configuration at the snapshot. A later entry does not qualify, because a leader may still undo it. */
    private static Optional<LogEntryProto> findInLog(Path current, long snapshotIndex) throws IOException {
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
