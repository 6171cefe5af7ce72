package flare.metadata.ratis;

import flare.metadata.files.MetaDirectory;
import flare.util.io.DurableFiles;
import java.io.IOException;
import java.nio.file.DirectoryNotEmptyException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.List;
import java.util.UUID;

/** The files that Ratis leaves behind if a disk is unmounted or wiped while it stores a part of a snapshot. */
public final class SnapshotRemains {

    private SnapshotRemains() {}

    /**
     * Cleans up the directory of a closed peer. The disk may be mounted again at any moment, so this deletes only
     * temporary files and empty directories.
     */
    public static void delete(MetaDirectory directory, UUID group) throws IOException {
        // Every directory that a peer has opened has a lock file. It may belong to the peer on a replacement disk.
        if (!Files.notExists(directory.root().resolve(MetaDirectory.LOCK))) {
            return;
        }
        Path storage = directory.raft().resolve(group.toString());
        DurableFiles.deleteTree(storage.resolve("tmp"));
        try {
            for (Path parent : List.of(storage, directory.raft(), directory.root())) {
                if (Files.isDirectory(parent, LinkOption.NOFOLLOW_LINKS)) {
                    Files.delete(parent);
                }
            }
        } catch (DirectoryNotEmptyException inUse) {
            // The directory has other content, which must stay.
        }
    }
}
