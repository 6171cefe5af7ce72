package flare.node.disks;

import static java.nio.charset.StandardCharsets.UTF_8;

import flare.util.Hashes;
import flare.util.io.DurableFiles;
import java.io.IOException;
import java.io.InputStream;
import java.net.URLDecoder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The list of a process's disks, which is stored on each of them and in {@code flare.data-dir}. It is a text file whose
 * last line is the CRC32C of the preceding lines.
 *
 * @param set a random id that is the same in all copies of the record
 * @param cluster empty until the process has joined a cluster; such a record is not stored
 * @param sequence increases with each change, so that the newest copy can be found
 */
record DiskRecord(UUID set, Optional<UUID> cluster, long sequence, List<Entry> entries) {

    static final String FILE = "disks";

    private static final String HEADER = "flare disks 1\n";
    private static final String NONE = "none";
    private static final int MAX_BYTES = 4 * 1024 * 1024;
    private static final int MAX_REPLACED = 8;
    private static final int MAX_UNLISTED = 64;
    private static final int CHECKSUM_LINE = "crc32c 00000000\n".length();
    private static final Pattern FIELDS =
            Pattern.compile(HEADER + "set (\\S+)\ncluster (\\S+)\nsequence ([0-9]{1,18})\n(.*)", Pattern.DOTALL);
    private static final Pattern ENTRY =
            Pattern.compile("disk (\\S+) node (\\S+) mount (\\S+) volume (own|shared) replaces (\\S+)");

    /**
     * A path that is or was listed in {@code flare.disks}.
     *
     * @param node the data node that is expected at the path
     * @param mountPoint the mount point of the path's file system when it was last in use
     * @param ownVolume true if that file system was neither the root file system nor shared with another disk
     * @param replaces the nodes that were at the path before and are now at no listed path, oldest first
     */
    record Entry(Path path, Optional<UUID> node, Path mountPoint, boolean ownVolume, List<UUID> replaces) {

        /** Returns the node that is expected at the path, or else the last one that was there and is at no other. */
        Optional<UUID> lastNode() {
            return node.or(() -> last(replaces, 1).stream().findFirst());
        }

        private Entry with(Optional<UUID> newNode, List<UUID> replaced) {
            return new Entry(path, newNode, mountPoint, ownVolume, replaced);
        }
    }

    DiskRecord {
        entries = List.copyOf(entries);
    }

    static DiskRecord create(Optional<UUID> cluster) {
        return new DiskRecord(UUID.randomUUID(), cluster, 0, List.of());
    }

    Optional<Entry> find(Path path) {
        return entries.stream().filter(entry -> entry.path.equals(path)).findFirst();
    }

    Optional<Entry> findNode(UUID node) {
        return entries.stream()
                .filter(entry -> entry.node.equals(Optional.of(node)))
                .findFirst();
    }

    DiskRecord withCluster(UUID id) {
        return cluster.isPresent() ? this : new DiskRecord(set, Optional.of(id), sequence + 1, entries);
    }

    /**
     * Records that a node was found or formatted at a path. If the node comes from another listed path, the two paths
     * swap their expected nodes. Otherwise the node replaces the one that was expected at its path.
     */
    DiskRecord withNode(Path path, UUID node, Path mountPoint, boolean ownVolume, List<Path> listed) {
        Optional<UUID> displaced = find(path).flatMap(Entry::node).filter(expected -> !expected.equals(node));
        boolean swapped =
                findNode(node).filter(from -> listed.contains(from.path)).isPresent();
        List<UUID> replaces = Stream.concat(
                        find(path).stream().flatMap(entry -> without(entry.replaces, node).stream()),
                        swapped ? Stream.empty() : displaced.stream())
                .toList();
        Entry placed = new Entry(path, Optional.of(node), mountPoint, ownVolume, last(replaces, MAX_REPLACED));
        List<Entry> changed = new ArrayList<>();
        for (Entry entry : entries) {
            Optional<UUID> expected = entry.node.equals(placed.node) ? displaced.filter(other -> swapped) : entry.node;
            changed.add(entry.path.equals(path) ? placed : entry.with(expected, without(entry.replaces, node)));
        }
        if (find(path).isEmpty()) {
            changed.add(placed);
        }
        return withEntries(changed);
    }

    /**
     * Stops expecting nodes at paths that are no longer listed. Each path keeps its mount and its last node, in case it
     * was left out by mistake.
     */
    DiskRecord retainNodes(List<Path> listed) {
        List<Entry> unlisted = entries.stream()
                .filter(entry -> !listed.contains(entry.path))
                .map(entry ->
                        entry.with(Optional.empty(), entry.lastNode().stream().toList()))
                .toList();
        return withEntries(Stream.concat(
                        last(unlisted, MAX_UNLISTED).stream(),
                        entries.stream().filter(entry -> listed.contains(entry.path)))
                .toList());
    }

    /** Forgets a node that has left the cluster, if its path is no longer listed. */
    DiskRecord withoutUnlisted(UUID node, List<Path> listed) {
        return withEntries(entries.stream()
                .map(entry ->
                        listed.contains(entry.path) ? entry : entry.with(entry.node, without(entry.replaces, node)))
                .toList());
    }

    private DiskRecord withEntries(List<Entry> changed) {
        return changed.equals(entries) ? this : new DiskRecord(set, cluster, sequence + 1, changed);
    }

    private static List<UUID> without(List<UUID> nodes, UUID node) {
        return nodes.stream().filter(other -> !other.equals(node)).toList();
    }

    private static <T> List<T> last(List<T> values, int count) {
        return List.copyOf(values.subList(Math.max(0, values.size() - count), values.size()));
    }

    void write(Path file) throws IOException {
        DurableFiles.replace(file, encode().getBytes(UTF_8));
    }

    /** Returns empty if the file is damaged or has an unknown version. */
    static Optional<DiskRecord> read(Path file) throws IOException {
        try (InputStream input = Files.newInputStream(file)) {
            return parse(new String(input.readNBytes(MAX_BYTES), UTF_8));
        }
    }

    String encode() {
        StringBuilder text = new StringBuilder(HEADER)
                .append("set " + set + "\ncluster " + format(cluster.stream()) + "\nsequence " + sequence + "\n");
        for (Entry entry : entries) {
            text.append("disk " + escape(entry.path) + " node " + format(entry.node.stream()) + " mount "
                    + escape(entry.mountPoint) + " volume " + (entry.ownVolume ? "own" : "shared") + " replaces "
                    + format(entry.replaces.stream()) + "\n");
        }
        return text + checksumLine(text.toString());
    }

    static Optional<DiskRecord> parse(String text) {
        String lines = text.substring(0, Math.max(0, text.length() - CHECKSUM_LINE));
        Matcher fields = FIELDS.matcher(lines);
        if (!text.endsWith(checksumLine(lines)) || !fields.matches()) {
            return Optional.empty();
        }
        try {
            return Optional.of(new DiskRecord(
                    UUID.fromString(fields.group(1)),
                    parseIds(fields.group(2)).findFirst(),
                    Long.parseLong(fields.group(3)),
                    fields.group(4).lines().map(DiskRecord::parseEntry).toList()));
        } catch (IllegalArgumentException e) {
            return Optional.empty();
        }
    }

    private static Entry parseEntry(String line) {
        Matcher entry = ENTRY.matcher(line);
        if (!entry.matches()) {
            throw new IllegalArgumentException("Invalid disk entry: " + line);
        }
        return new Entry(
                Path.of(URLDecoder.decode(entry.group(1), UTF_8)),
                parseIds(entry.group(2)).findFirst(),
                Path.of(URLDecoder.decode(entry.group(3), UTF_8)),
                entry.group(4).equals("own"),
                parseIds(entry.group(5)).toList());
    }

    private static String escape(Path path) {
        return Pattern.compile("[\\s%+]")
                .matcher(path.toString())
                .replaceAll(found -> String.format("%%%02X", (int) found.group().charAt(0)));
    }

    private static String format(Stream<UUID> ids) {
        String joined = ids.map(UUID::toString).collect(Collectors.joining(","));
        return joined.isEmpty() ? NONE : joined;
    }

    private static Stream<UUID> parseIds(String text) {
        return text.equals(NONE)
                ? Stream.empty()
                : Arrays.stream(text.split(",", -1)).map(UUID::fromString);
    }

    private static String checksumLine(String lines) {
        return String.format("crc32c %08x\n", Hashes.crc32c(lines));
    }
}
