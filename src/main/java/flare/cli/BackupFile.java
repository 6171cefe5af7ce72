package flare.cli;

import flare.io.DurableFiles;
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
 * A file that is there whole and on the disk, or not at all: until it is kept it has another name, and it is deleted if it
 * never is. Its owner alone may read it.
 */
final class BackupFile implements Closeable {

    private static final String UNFINISHED = ".partial";

    private final Path file;
    private final Path partial;
    private final FileChannel channel;
    /** Who breaks a command off ends the process, which closes nothing. */
    private final Thread brokenOff = new Thread(this::clear, "backup-file");

    private BackupFile(Path file, Path partial) throws IOException {
        this.file = file;
        this.partial = partial;
        Runtime.getRuntime().addShutdownHook(brokenOff);
        this.channel = FileChannel.open(partial, StandardOpenOption.WRITE);
    }

    /** Throws {@link CommandFailedException} if the file is there. */
    static BackupFile create(Path path) throws IOException {
        Path file = path.toAbsolutePath();
        if (Files.exists(file, LinkOption.NOFOLLOW_LINKS)) {
            throw new CommandFailedException(FlareCommand.REFUSED, path + " exists: name another file, or remove it");
        }
        if (file.getParent() == null || file.getFileName() == null) {
            throw new CommandFailedException(FlareCommand.WRONG_USAGE, path + " is no name of a file");
        }
        // Another command may write to the same name. Only its owner may read what is created so.
        return new BackupFile(file, Files.createTempFile(file.getParent(), file.getFileName() + ".", UNFINISHED));
    }

    OutputStream output() {
        return Channels.newOutputStream(channel);
    }

    /** Throws {@link CommandFailedException} if another command was faster. */
    void keep() throws IOException {
        channel.force(true);
        try {
            publish();
        } catch (FileAlreadyExistsException e) {
            throw new CommandFailedException(
                    FlareCommand.REFUSED, file + " was written by another command meanwhile, and is left as it is");
        }
        DurableFiles.sync(Objects.requireNonNull(file.getParent()));
    }

    /** A link replaces nothing, and not every file system has them. */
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
            Runtime.getRuntime().removeShutdownHook(brokenOff);
        } catch (IllegalStateException e) {
            // The process is ending: it has run.
        }
    }

    private void clear() {
        try {
            Files.deleteIfExists(partial);
        } catch (IOException e) {
            System.err.println("flare: " + partial + " is left behind: " + e.getMessage());
        }
    }
}
