package flare.metadata.files;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * The disk usage of a peer's Raft log.
 *
 * @param logBytes the size of all segments
 * @param freeableBytes the size of the files that further snapshots would delete: closed segments, and tables that only
 *     snapshots still refer to
 */
public record LogUsage(long logBytes, long freeableBytes, long freeBytes, long totalBytes) {

    public static final LogUsage UNKNOWN = new LogUsage(0, 0, 0, 0);

    /** @param current the Ratis directory that contains the log */
    public static LogUsage measure(Path current, Path state) throws IOException {
        long log = 0;
        long freeable = obsoleteTableBytes(current.resolveSibling("sm"), state);
        for (LogFiles.Segment segment : LogFiles.segments(current)) {
            long bytes = segment.file().toFile().length();
            log += bytes;
            freeable += segment.last().isPresent() ? bytes : 0;
        }
        File disk = current.toFile();
        return new LogUsage(log, freeable, disk.getUsableSpace(), disk.getTotalSpace());
    }

    private static long obsoleteTableBytes(Path snapshots, Path state) throws IOException {
        Map<String, File> tables = new HashMap<>();
        for (Path snapshot : Snapshots.newestFirst(snapshots)) {
            tables(snapshot)
                    .forEach(name -> tables.put(name, snapshot.resolve(name).toFile()));
        }
        tables(state).forEach(tables::remove);
        return tables.values().stream().mapToLong(File::length).sum();
    }

    private static List<String> tables(Path directory) throws IOException {
        try (Stream<Path> files = Files.walk(directory)) {
            return files.map(file -> file.getFileName().toString())
                    .filter(name -> name.endsWith(".sst"))
                    .toList();
        }
    }
}
