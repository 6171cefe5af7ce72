package flare.harness;

import static flare.harness.Programs.run;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.FileStore;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;

/** A file system on a loop device that can simulate a power cut, which discards unflushed data. */
public final class LoopImage implements AutoCloseable {

    private static final int MEBIBYTES = 2048;
    private static final int BIG_BLOCK = 256 * 1024;

    private final Path image;
    private final Path mountPoint;
    private final String mountOptions;

    private LoopImage(Path image, Path mountPoint, String mountOptions) {
        this.image = image;
        this.mountPoint = mountPoint;
        this.mountOptions = mountOptions;
    }

    /** Creates and mounts an image. Throws {@link IOException} if the host lacks loop devices or the required tools. */
    static LoopImage create(Path directory, String name, String fileSystem) throws IOException {
        return create(directory, name, fileSystem, "defaults");
    }

    /**
     * Creates and mounts an image.
     *
     * @param mountOptions options for {@code mount -o}
     */
    public static LoopImage create(Path directory, String name, String fileSystem, String mountOptions)
            throws IOException {
        run("xfs_io", "-V");
        LoopImage loop = formatted(directory, name, mountOptions, MEBIBYTES, "mkfs." + fileSystem, "-q");
        loop.mount();
        return loop;
    }

    /** Creates an image without reserved blocks and without support for power cuts. Throws like {@link #create}. */
    static LoopImage small(Path directory, String name, int mebibytes) throws IOException {
        LoopImage loop = formatted(directory, name, "defaults", mebibytes, "mkfs.ext4", "-q", "-m", "0");
        loop.mount();
        return loop;
    }

    private static LoopImage formatted(
            Path directory, String name, String mountOptions, int mebibytes, String... format) throws IOException {
        Path image = directory.resolve(name + ".img");
        run("truncate", "-s", mebibytes + "M", image.toString());
        List<String> command = new ArrayList<>(List.of(format));
        command.add(image.toString());
        run(command.toArray(String[]::new));
        return new LoopImage(image, Files.createDirectories(directory.resolve(name)), mountOptions);
    }

    void mount() throws IOException {
        run("mount", "-o", "loop," + mountOptions, image.toString(), mountPoint.toString());
    }

    public Path mountPoint() {
        return mountPoint;
    }

    long usedBytes() throws IOException {
        FileStore store = Files.getFileStore(mountPoint);
        return store.getTotalSpace() - store.getUsableSpace();
    }

    /** Writes a file with this name until the file system is full, as another user of the disk might. */
    Path fill(String name) throws IOException {
        Path ballast = mountPoint.resolve(name);
        try (FileChannel file = FileChannel.open(ballast, StandardOpenOption.CREATE, StandardOpenOption.WRITE)) {
            for (int block = BIG_BLOCK; block > 0; block /= BIG_BLOCK) {
                writeUntilFull(file, block);
            }
        }
        return ballast;
    }

    /** Allocates the free space to a file without writing it. Unlike {@link #fill}, this ends even if others keep freeing space. */
    void allocateFreeSpace(Path file) throws IOException {
        Files.createFile(file);
        for (long bytes = (long) MEBIBYTES << 20; bytes >= 4096; bytes /= 2) {
            try {
                run("fallocate", "--offset", "" + Files.size(file), "--length", "" + bytes, file.toString());
            } catch (IOException e) {
                if (!String.valueOf(e.getMessage()).contains("No space left")) {
                    throw e;
                }
            }
        }
    }

    /** Allocates all but a fraction of the disk and some more bytes to a file. */
    void allocateAllBut(double fraction, long bytes, Path file) throws IOException {
        FileStore store = Files.getFileStore(mountPoint);
        long length = store.getUsableSpace() - (long) (store.getTotalSpace() * fraction) - bytes;
        run("fallocate", "--length", "" + length, file.toString());
    }

    /** Detaches the file system from its mount point. Open files stay open. */
    void unmount() throws IOException {
        run("umount", "-l", mountPoint.toString());
    }

    private static void writeUntilFull(FileChannel file, int block) throws IOException {
        ByteBuffer zeros = ByteBuffer.allocate(block);
        while (true) {
            try {
                file.write(zeros.rewind(), file.size());
            } catch (IOException e) {
                if (!String.valueOf(e.getMessage()).contains("No space left")) {
                    throw e;
                }
                return;
            }
        }
    }

    /** Shuts the file system down without flushing data or log. */
    public void cutPower() {
        try {
            run("xfs_io", "-x", "-c", "shutdown", mountPoint.toString());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    public void mountAgain() {
        try {
            run("umount", mountPoint.toString());
            mount();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Blocks all writes and syncs until {@link #thaw}, like a stalled volume. */
    void freeze() throws IOException {
        run("fsfreeze", "--freeze", mountPoint.toString());
    }

    void thaw() throws IOException {
        run("fsfreeze", "--unfreeze", mountPoint.toString());
    }

    @Override
    public void close() {
        try {
            unmount();
        } catch (IOException e) {
            // The image was not mounted.
        }
    }
}
