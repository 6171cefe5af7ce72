package flare.node;

import flare.StartFailedException;
import flare.util.io.DurableFiles;
import flare.util.io.IoReason;
import flare.util.io.Ownership;
import flare.util.io.SpaceReserve;
import flare.util.io.WriteObstacle;
import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

/** Creates the data directory and its missing parents durably, before anything else starts. */
final class DataDirectory {

    private DataDirectory() {}

    static void create(Path directory) {
        Path absolute = directory.toAbsolutePath().normalize();
        try {
            createWithParents(absolute, true);
        } catch (AccessDeniedException e) {
            throw new StartFailedException(
                    "Cannot create flare.data-dir = " + absolute + ": permission denied. As root, run 'install -d -o "
                            + Ownership.user() + " -m 700 " + absolute
                            + "'. In a container, mount a volume at that path instead.",
                    e);
        } catch (IOException e) {
            throw new StartFailedException("Cannot create flare.data-dir = " + absolute + ": " + IoReason.of(e), e);
        }
        Path meta = absolute.resolve("meta");
        // The data nodes start before the metadata, and need free space too.
        new SpaceReserve(meta).releaseIfNeeded();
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
                    "Cannot write to flare.data-dir = " + directory + ": permission denied. "
                            + Ownership.remedy(List.of(directory)),
                    e);
        } catch (IOException e) {
            // An existing store can still serve reads.
            if (WriteObstacle.causing(e).isEmpty()
                    || Stream.of("meta", "data-1").map(directory::resolve).noneMatch(Files::exists)) {
                throw new StartFailedException(
                        "Cannot write to flare.data-dir = " + directory + ": " + IoReason.of(e), e);
            }
        }
    }

    private static void createWithParents(Path directory, boolean isPrivate) throws IOException {
        Path parent = directory.getParent();
        if (Files.isDirectory(directory) || parent == null) {
            return;
        }
        createWithParents(parent, false);
        if (isPrivate) {
            DurableFiles.ensurePrivateDirectory(directory);
        } else {
            DurableFiles.ensureDirectory(directory);
        }
        DurableFiles.sync(parent);
    }
}
