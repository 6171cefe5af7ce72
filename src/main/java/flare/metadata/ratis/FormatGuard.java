package flare.metadata.ratis;

import flare.metadata.files.LogFiles;
import flare.metadata.files.MetaDirectory;
import flare.metadata.files.MetaDirectory.Identity;
import flare.metadata.files.VoteFile;
import flare.util.io.DurableFiles;
import java.io.IOException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import org.apache.ratis.conf.RaftProperties;
import org.apache.ratis.server.RaftServerConfigKeys;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps Ratis from formatting the directory of a peer that has run before. Ratis treats a failed lookup as a missing
 * file, deletes the log and the snapshots if its storage then looks new, and has no option to forbid that.
 *
 * <p>Ratis therefore gets the path {@code raft-path/../raft}. While Ratis decides on formatting, {@code raft-path} is a
 * symbolic link that leads to copies of the two files that Ratis reads at that stage. Afterward it is a directory, so
 * the same path leads to the real files. They are never moved, so a crash needs no recovery.
 */
public final class FormatGuard {

    private static final Logger LOG = LoggerFactory.getLogger(FormatGuard.class);
    private static final String SWITCH = "raft-path";
    private static final String COPIES = "raft-start";
    private static final Pattern NO_LINKS = Pattern.compile("not (permitted|supported|implemented)");

    private FormatGuard() {}

    /** Configures a storage directory through which Ratis cannot reach the real files until {@link #release}. */
    public static void engage(Path root, Identity identity, RaftProperties properties) throws IOException {
        Path link = root.resolve(SWITCH);
        DurableFiles.deleteTree(link);
        // deleteTree skips a dangling link.
        Files.deleteIfExists(link);
        DurableFiles.deleteTree(root.resolve(COPIES));
        Path current = MetaDirectory.current(root, identity);
        Path copies = root;
        for (Path name : MetaDirectory.current(Path.of(COPIES), identity)) {
            copies = DurableFiles.ensureDirectory(copies.resolve(name));
        }
        Files.copy(current.resolve(VoteFile.NAME), copies.resolve(VoteFile.NAME));
        if (!Files.notExists(current.resolve(LogFiles.CONFIGURATION))) {
            Files.copy(current.resolve(LogFiles.CONFIGURATION), copies.resolve(LogFiles.CONFIGURATION));
        }
        try {
            Files.createSymbolicLink(link, Path.of(COPIES, "raft"));
        } catch (FileSystemException e) {
            if (!NO_LINKS.matcher(String.valueOf(e.getReason())).find()) {
                throw e;
            }
            LOG.warn(
                    "{} does not support symbolic links, so I/O errors during a start can erase its Raft log. Move it to another file system.",
                    root);
            Files.createDirectory(link);
        }
        // With a second directory, which is never created, Ratis fails instead of formatting if it cannot list the
        // first.
        RaftServerConfigKeys.setStorageDir(
                properties,
                List.of(link.resolve("../raft").toFile(), link.resolve("unused").toFile()));
    }

    /** Gives Ratis the real files. The caller must check that Ratis has loaded their vote and configuration. */
    public static void release(Path root, Identity identity) throws IOException {
        Files.delete(root.resolve(SWITCH));
        Files.createDirectory(root.resolve(SWITCH));
        // Protect the directory from programs that delete empty directories.
        Files.createFile(root.resolve(SWITCH).resolve("keep"));
        DurableFiles.deleteTree(MetaDirectory.current(root.resolve(COPIES), identity));
    }
}
