package flare.util.io;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The file on a data disk that lists every directory that has been used from {@code flare.metadata-dirs}. It lets the
 * commands for a stopped server find all peers, even without the server's settings.
 *
 * @param disk the path of the data disk when the file was written
 */
public record MetadataDirsRecord(Path disk, List<Path> directories) {

    private static final String FILE = "meta.dirs";
    private static final String MARKER = "meta.in-use";

    /** Returns a record without directories if the file does not exist. */
    public static MetadataDirsRecord read(Path disk) throws IOException {
        Path file = disk.resolve(FILE);
        try {
            List<Path> paths = Files.exists(file)
                    ? Files.readAllLines(file).stream().map(Path::of).toList()
                    : List.of();
            return new MetadataDirsRecord(
                    paths.isEmpty() ? disk : paths.get(0),
                    paths.stream().skip(1).toList());
        } catch (InvalidPathException e) {
            throw new IOException(file + " is damaged", e);
        }
    }

    /** Marks the directory, and adds it to the disk's record. */
    public static void add(Path disk, Path directory) throws IOException {
        if (!isMarked(directory)) {
            DurableFiles.replace(directory.resolve(MARKER), new byte[0]);
        }
        MetadataDirsRecord old = read(disk);
        if (!old.disk.equals(disk) || !old.directories.contains(directory)) {
            String lines = Stream.of(List.of(disk), old.directories, List.of(directory))
                    .flatMap(List::stream)
                    .distinct()
                    .map(path -> path + "\n")
                    .collect(Collectors.joining());
            DurableFiles.replace(disk.resolve(FILE), lines.getBytes(StandardCharsets.UTF_8));
        }
    }

    /** Returns false for a recorded directory whose disk is not mounted, or was replaced. */
    public static boolean isMarked(Path directory) {
        return Files.exists(directory.resolve(MARKER));
    }
}
