package flare.harness;

import java.io.IOException;
import java.nio.file.DirectoryNotEmptyException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

/** A mount point with an ext4 file system that can be lost in several ways and then replaced by an empty one. */
final class SwappableDisk implements AutoCloseable {

    enum Loss {
        /** Every access fails with an I/O error. */
        ERRORS,
        /** Only the empty mount point remains. */
        UNMOUNTED,
        /** All files are deleted, and the file system stays mounted. */
        WIPED,
        /** Writes hang. */
        FROZEN
    }

    private final Path parent;
    private final String name;
    private LoopImage image;
    private boolean frozen;

    /** Throws {@link IOException} if the host lacks loop devices or the required tools. */
    SwappableDisk(Path parent, String name) throws IOException {
        this.parent = parent;
        this.name = name;
        this.image = LoopImage.create(parent, name, "ext4");
    }

    Path directory() {
        return image.mountPoint();
    }

    void lose(Loss loss) throws IOException {
        switch (loss) {
            case ERRORS -> image.cutPower();
            case UNMOUNTED -> image.close();
            case WIPED -> deleteEntries(directory());
            case FROZEN -> {
                image.freeze();
                frozen = true;
            }
        }
    }

    /** Deletes what exists now, like {@code rm -rf}, while a server may create and delete files. */
    private static void deleteEntries(Path directory) throws IOException {
        List<Path> entries;
        try (Stream<Path> listed = Files.list(directory)) {
            entries = listed.toList();
        }
        for (Path entry : entries) {
            try {
                if (Files.isDirectory(entry)) {
                    deleteEntries(entry);
                }
                Files.delete(entry);
            } catch (NoSuchFileException | DirectoryNotEmptyException concurrent) {
                // The server was faster.
            }
        }
    }

    /** Pulls the disk. As with a real disk, the calls that hang then fail. */
    void remove() throws IOException {
        if (frozen) {
            image.cutPower();
            image.thaw();
            frozen = false;
        }
        image.close();
        Files.deleteIfExists(parent.resolve(name + ".img"));
    }

    void insertEmpty() throws IOException {
        image = LoopImage.create(parent, name, "ext4");
    }

    @Override
    public void close() throws IOException {
        remove();
    }
}
