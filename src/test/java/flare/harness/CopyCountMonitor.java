package flare.harness;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Collectors;

/** Repeatedly scans the disks for long-lived chunks that have too few copies. */
final class CopyCountMonitor extends Load {

    private static final int PAUSE_MILLIS = 300;
    private static final Set<String> ON_THEIR_WAY = Set.of("temporary", "trash");

    private final Path directory;
    private final int copies;
    private final Set<String> chunks;
    private final Set<String> lacking = new TreeSet<>();
    private final AtomicInteger scans = new AtomicInteger();

    /**
     * Monitors the chunks that exist now. The test must not delete them.
     *
     * @param directory contains the disks of all nodes
     */
    CopyCountMonitor(Path directory, int copies) throws IOException {
        this.directory = directory;
        this.copies = copies;
        this.chunks = count().entrySet().stream()
                .filter(chunk -> chunk.getValue() >= copies)
                .map(Map.Entry::getKey)
                .collect(Collectors.toSet());
        begin("copy-count", this::run);
    }

    private void run() {
        Set<String> before = Set.of();
        while (!isStopped()) {
            Set<String> now = few();
            // One scan can miss a copy that moves from a disk not yet scanned to a disk already scanned.
            now.stream().filter(before::contains).forEach(lacking::add);
            before = now;
            scans.incrementAndGet();
            Sleep.millis(PAUSE_MILLIS);
        }
    }

    private Set<String> few() {
        try {
            Map<String, Integer> found = count();
            return chunks.stream()
                    .filter(chunk -> found.getOrDefault(chunk, 0) < copies)
                    .collect(Collectors.toSet());
        } catch (IOException e) {
            lacking.add("not looked at: " + e);
            return Set.of();
        }
    }

    private Map<String, Integer> count() throws IOException {
        Map<String, Integer> found = new TreeMap<>();
        DiskCensus.copiesByChunk(directory)
                .forEach((chunk, files) -> found.put(chunk, (int)
                        files.stream().filter(CopyCountMonitor::isInUse).count()));
        return found;
    }

    private static boolean isInUse(Path file) {
        return !ON_THEIR_WAY.contains(String.valueOf(file.getName(file.getNameCount() - 2)));
    }

    int scans() {
        return scans.get();
    }

    /** Returns the chunks that lacked a copy in two consecutive scans. */
    List<String> lacking() {
        return List.copyOf(lacking);
    }
}
