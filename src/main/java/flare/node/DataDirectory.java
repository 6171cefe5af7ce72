package flare.node;

import flare.StartFailedException;
import flare.io.DurableFiles;
import flare.io.IoReason;
import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.Path;

/** Creates the data directory and its missing parents durably, before anything else starts. */
final class DataDirectory {

    private DataDirectory() {}

    static void create(Path directory) {
        Path absolute = directory.toAbsolutePath().normalize();
        try {
            createWithParents(absolute);
        } catch (AccessDeniedException e) {
            throw new StartFailedException(
                    "Cannot create flare.data-dir = " + absolute + ": permission denied. As root, run 'install -d -o "
                            + user() + " -m 700 " + absolute + "'.",
                    e);
        } catch (IOException e) {
            throw new StartFailedException("Cannot create flare.data-dir = " + absolute + ": " + IoReason.of(e), e);
        }
        requireWritable(absolute);
    }

    private static void requireWritable(Path directory) {
        if (Files.isWritable(directory)) {
            return;
        }
        try {
            Files.delete(Files.createTempFile(directory, "writable-", null));
        } catch (AccessDeniedException e) {
            throw new StartFailedException(
                    "Cannot write to flare.data-dir = " + directory + ": permission denied. As root, run 'chown -R "
                            + user() + " " + directory
                            + "'. If Flare runs in a container, run chown on the mounted host directory.",
                    e);
        } catch (IOException e) {
            throw new StartFailedException("Cannot write to flare.data-dir = " + directory + ": " + IoReason.of(e), e);
        }
    }

    /** Returns the numeric user id if possible, because the user often has no name in a container. */
    static Object user() {
        try {
            return Files.getAttribute(Path.of("/proc/self"), "unix:uid");
        } catch (IOException | UnsupportedOperationException | IllegalArgumentException e) {
            return System.getProperty("user.name");
        }
    }

    private static void createWithParents(Path directory) throws IOException {
        Path parent = directory.getParent();
        if (Files.isDirectory(directory) || parent == null) {
            return;
        }
        createWithParents(parent);
        try {
            Files.createDirectory(directory);
        } catch (FileAlreadyExistsException e) {
            if (!Files.isDirectory(directory)) {
                throw e;
            }
        }
        DurableFiles.sync(parent);
    }
}
