package flare.migrate;

import flare.mirror.KeyVersions;
import java.io.IOException;
import java.io.InputStream;
import java.util.HashMap;
import java.util.HashSet;
import java.util.IntSummaryStatistics;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * Finds the keys that MinIO omits from all listings. MinIO stores the key {@code a/b} as {@code a/b/xl.meta}, and its
 * listing does not descend into {@code a} if that is an object too. The admin API can fetch such files by a pattern.
 *
 * <p>The search uses one pattern per depth. The recursive pattern only tests for deeper files, because MinIO expands it
 * wrongly below a directory with a bracket or a backslash in its name.
 */
final class HiddenKeys {

    /** MinIO walks its drives one at a time, keeps all paths in memory, and sends small objects with their metadata. */
    static final int MAX_KEYS = 100_000;

    /** The files of listed keys end above this additional depth, so their names cannot disturb the recursive pattern. */
    private static final int EXTRA_DEPTH = 3;

    private static final String FOLDER_SUFFIX = "__XLDIR__";

    /** The files of one bucket on all drives. */
    @FunctionalInterface
    interface Drives {
        void inspect(String pattern, InspectArchive.Visitor visitor) throws IOException;
    }

    private final Set<String> listed = new HashSet<>();
    private final Map<String, Map<String, Long>> found = new HashMap<>();

    /**
     * Returns the result of {@link XlMeta#readVersions} by key, merged from all drives. It is empty for a key without a
     * readable file. Drives can be outdated, so the caller must look up each version.
     */
    Map<String, Map<String, Long>> found() {
        return found;
    }

    /** Throws if the search is incomplete. The keys that were found until then remain. */
    void search(Iterator<KeyVersions> listing, Drives drives) throws IOException {
        try {
            while (listing.hasNext()) {
                listed.add(listing.next().key());
                requireWithinLimit(listed.size());
            }
            if (listed.isEmpty()) {
                return;
            }
            IntSummaryStatistics depths =
                    listed.stream().mapToInt(key -> key.split("/", -1).length).summaryStatistics();
            boolean isComplete = true;
            for (int depth = depths.getMin() + 1;
                    depth <= depths.getMax() + EXTRA_DEPTH || hasFilesFrom(depth, drives);
                    depth++) {
                isComplete &= searchAt(depth, drives);
            }
            if (!isComplete) {
                throw new IOException(
                        "MinIO's drives did not return all listed keys, so a drive is offline or keys were deleted");
            }
        } finally {
            listed.clear();
        }
    }

    static void requireWithinLimit(long keys) throws IOException {
        if (keys > MAX_KEYS) {
            throw new IOException("the bucket has more than " + MAX_KEYS + " keys");
        }
    }

    /** Returns false if listed keys are missing from the result, because MinIO silently skips a drive after an error. */
    private boolean searchAt(int depth, Drives drives) throws IOException {
        Set<String> visible = new HashSet<>();
        drives.inspect("*/".repeat(depth) + XlMeta.NAME, (path, content) -> {
            List<String> names = List.of(path.split("/", -1));
            if (isMetadata(path) && names.size() > depth) {
                String key = String.join("/", names.subList(names.size() - 1 - depth, names.size() - 1))
                        .replaceFirst(FOLDER_SUFFIX + "\\z", "/");
                if (isHidden(key)) {
                    Map<String, Long> versions = found.computeIfAbsent(key, any -> new HashMap<>());
                    readVersions(content).forEach((id, nanos) -> versions.merge(id, nanos, Math::max));
                    requireWithinLimit(found.size());
                } else if (visible.size() < listed.size()) {
                    visible.add(key);
                }
            }
        });
        return visible.size()
                >= listed.stream()
                        .filter(key -> key.replaceFirst("/\\z", "").split("/", -1).length == depth)
                        .count();
    }

    private static boolean hasFilesFrom(int depth, Drives drives) throws IOException {
        AtomicBoolean exists = new AtomicBoolean();
        drives.inspect(
                "*/".repeat(depth - 1) + "**/*/" + XlMeta.NAME,
                (path, content) -> exists.compareAndSet(false, isMetadata(path)));
        return exists.get();
    }

    private static boolean isMetadata(String path) {
        return path.endsWith("/" + XlMeta.NAME);
    }

    private boolean isHidden(String key) {
        for (int slash = key.indexOf('/'); slash >= 0; slash = key.indexOf('/', slash + 1)) {
            if (listed.contains(key.substring(0, slash))) {
                return !listed.contains(key);
            }
        }
        return false;
    }

    private static Map<String, Long> readVersions(InputStream content) {
        try {
            return XlMeta.readVersions(content);
        } catch (IOException damagedOrOlderFormat) {
            return Map.of();
        }
    }
}
