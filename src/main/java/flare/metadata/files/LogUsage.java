package flare.metadata.files;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The disk usage of a peer's Raft log.
 *
 * @param logBytes the size of all segments
 * @param freeableBytes the size of the files that further snapshots would delete: closed segments, and tables that only
 *     snapshots still refer to
 * @param compactionBytes the most that a compaction of all tables would still have to write
 */
public record LogUsage(long logBytes, long freeableBytes, long compactionBytes, long freeBytes, long totalBytes) {

    public static final LogUsage UNKNOWN = new LogUsage(0, 0, 0, 0, 0);

    /** @param current the Ratis directory that contains the log */
    public static LogUsage measure(Path current, Path state) throws IOException {
        long log = 0;
        List<Path> snapshots = Snapshots.newestFirst(current.resolveSibling("sm"));
        Map<String, Long> tables = new HashMap<>();
        long newestBytes = 0;
        for (Path snapshot : snapshots) {
            tables.putAll(tables(snapshot));
            newestBytes = snapshot.equals(snapshots.get(0)) ? sum(tables) : newestBytes;
        }
        Map<String, Long> live = tables(state);
        tables.putAll(live);
        long freeable = sum(tables) - sum(live);
        // A compaction writes a second copy. Tables outside the newest snapshot are its output, or the input that it
        // has replaced.
        long compaction = Math.max(0, newestBytes - (sum(tables) - newestBytes));
        for (LogFiles.Segment segment : LogFiles.segments(current)) {
            long bytes = segment.file().toFile().length();
            log += bytes;
            freeable += segment.last().isPresent() ? bytes : 0;
        }
        File disk = current.toFile();
        return new LogUsage(log, freeable, compaction, disk.getUsableSpace(), disk.getTotalSpace());
    }

    private static long sum(Map<String, Long> tables) {
        return tables.values().stream().mapToLong(Long::longValue).sum();
    }

    /** Returns the size of each table by its name. Snapshots share tables with the state through hard links. */
    private static Map<String, Long> tables(Path directory) throws IOException {
        try (Stream<Path> files = Files.walk(directory)) {
            return files.map(Path::toFile)
                    .filter(file -> file.getName().endsWith(".sst"))
                    .collect(Collectors.toMap(File::getName, File::length, Math::max));
        }
    }
}
