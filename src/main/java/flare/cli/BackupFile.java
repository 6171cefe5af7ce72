package flare.cli;

import flare.cli.common.CommandFailedException;
import flare.cli.common.ExitCode;
import flare.util.io.DurableFiles;
import java.io.Closeable;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Objects;

/**
 * Writes a backup file atomically and durably. The file is written under a temporary name, and is deleted unless it is
 * committed. Only its owner can read it.
 */
final class BackupFile implements Closeable {

    private static final String PARTIAL_SUFFIX = ".partial";

    private final Path file;
    private final Path partial;
    private final FileChannel channel;
    /** Deletes the temporary file on Ctrl-C, which ends the process without calling {@link #close}. */
    private final Thread cleanupHook = new Thread(this::deletePartial, "backup-file");

    private BackupFile(Path file, Path partial) throws IOException {
        this.file = file;
        this.partial = partial;
        Runtime.getRuntime().addShutdownHook(cleanupHook);
        this.channel = FileChannel.open(partial, StandardOpenOption.WRITE);
    }

    /** Throws {@link CommandFailedException} if the file already exists. */
    static BackupFile create(Path path) throws IOException {
        Path file = path.toAbsolutePath();
        if (Files.exists(file, LinkOption.NOFOLLOW_LINKS)) {
            throw new CommandFailedException(path + " already exists. Choose another name or remove the file.");
        }
        if (file.getParent() == null || file.getFileName() == null) {
            throw new CommandFailedException(ExitCode.USAGE, path + " is not a valid file name.");
        }
        if (!Files.isDirectory(file.getParent())) {
            throw new CommandFailedException("The directory " + file.getParent() + " does not exist.");
        }
        // The temporary name is unique, in case two commands write the same file. Temporary files are owner-only.
        return new BackupFile(file, Files.createTempFile(file.getParent(), file.getFileName() + ".", PARTIAL_SUFFIX));
    }

    OutputStream output() {
        return Channels.newOutputStream(channel);
    }

    /** Gives the file its final name. Throws {@link CommandFailedException} if a file with that name already exists. */
    void commit() throws IOException {
        channel.force(true);
        try {
            publish();
        } catch (FileAlreadyExistsException e) {
            throw new CommandFailedException(
                    file + " was created by another command in the meantime and has not been overwritten.");
        }
        DurableFiles.sync(Objects.requireNonNull(file.getParent()));
    }

    /**
     * Gives the file its final name by creating a hard link, which never overwrites an existing file. Falls back to a
     * move on file systems without hard links.
     */
    private void publish() throws IOException {
        try {
            Files.createLink(file, partial);
        } catch (FileAlreadyExistsException e) {
            throw e;
        } catch (IOException | UnsupportedOperationException e) {
            Files.move(partial, file);
        }
    }

    @Override
    public void close() throws IOException {
        channel.close();
        Files.deleteIfExists(partial);
        try {
            Runtime.getRuntime().removeShutdownHook(cleanupHook);
        } catch (IllegalStateException e) {
            // The JVM is already shutting down and runs the hook itself.
        }
    }

    private void deletePartial() {
        try {
            Files.deleteIfExists(partial);
        } catch (IOException e) {
            System.err.println("flare: Cannot delete " + partial + ": " + e.getMessage());
        }
    }
}
