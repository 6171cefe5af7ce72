package flare.node;

import flare.StartFailedException;
import flare.io.DurableFiles;
import flare.io.IoReason;
import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.Path;

/** The directory that everything is kept in, and what is missing above it: there, and durably so, before anything else. */
final class DataDirectory {

    private DataDirectory() {}

    /** Throws {@link StartFailedException} if it can't be. */
    static void create(Path directory) {
        Path absolute = directory.toAbsolutePath().normalize();
        try {
            createWithParents(absolute);
        } catch (AccessDeniedException e) {
            throw new StartFailedException(
                    "flare.data-dir = " + absolute
                            + " can't be created by this process's user: as root, run 'install -d -o " + user()
                            + " -m 700 " + absolute + "'",
                    e);
        } catch (IOException e) {
            throw new StartFailedException("flare.data-dir = " + absolute + " can't be created: " + IoReason.of(e), e);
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
                    "flare.data-dir = " + directory
                            + " can't be written by this process's user: as root, run 'chown -R " + user() + " "
                            + directory + "', in a container for the folder that is mounted there",
                    e);
        } catch (IOException e) {
            throw new StartFailedException("flare.data-dir = " + directory + " can't be written: " + IoReason.of(e), e);
        }
    }

    /** By number where there is one to be had: in containers it often has no name. */
    private static Object user() {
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
