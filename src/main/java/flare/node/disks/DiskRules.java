package flare.node.disks;

import flare.StartFailedException;
import flare.config.Settings;
import flare.data.store.StoreFiles;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.function.BiPredicate;
import java.util.function.BinaryOperator;
import java.util.function.Function;
import java.util.function.ToLongFunction;
import java.util.stream.Collectors;

/** Decides which store the listed directories belong to, and which of them may be used. Does no I/O. */
final class DiskRules {

    private static final List<Path> MOUNT_DIRECTORIES = List.of(Path.of("/mnt"), Path.of("/media"));

    private DiskRules() {}

    /** Throws {@link StartFailedException} if links or bind mounts make two listed paths overlap. */
    static void requireSeparate(Map<Path, DiskContent> contents) {
        contents.forEach((path, content) -> contents.forEach((otherPath, other) -> {
            boolean same = content.realPath().equals(other.realPath())
                    || (!content.fileKey().isEmpty() && content.fileKey().equals(other.fileKey()));
            if (!path.equals(otherPath) && (same || content.realPath().startsWith(other.realPath()))) {
                throw StartFailedException.misconfigured(
                        "Cannot use both " + path + " and " + otherPath + " in flare.disks: through a link or mount, "
                                + (same ? "they are the same directory" : "the first is inside the second")
                                + ". List one directory for each disk.",
                        null);
            }
        }));
    }

    /**
     * Returns the newest record of the store that most of the directories belong to, or empty at the first start. If
     * {@code flare.data-dir} has records, no other store is chosen, even if none of their disks is present.
     */
    static Optional<DiskRecord> chooseRecord(Map<Path, DiskContent> contents, List<DiskRecord> inDataDir) {
        BinaryOperator<DiskRecord> newer = BinaryOperator.maxBy(Comparator.comparingLong(DiskRecord::sequence));
        Map<UUID, DiskRecord> newest =
                inDataDir.stream().collect(Collectors.toMap(DiskRecord::set, Function.identity(), newer));
        contents.values().stream()
                .flatMap(content -> content.record().stream())
                .filter(record -> inDataDir.isEmpty() || newest.containsKey(record.set()))
                .forEach(record -> newest.merge(record.set(), record, newer));
        ToLongFunction<DiskRecord> present = record -> contents.values().stream()
                .filter(content -> belongsTo(record, content))
                .count();
        List<DiskRecord> ranked = newest.values().stream()
                .sorted(Comparator.comparingLong(present).reversed())
                .toList();
        if (ranked.size() > 1
                && present.applyAsLong(ranked.get(1)) > 0
                && present.applyAsLong(ranked.get(1)) == present.applyAsLong(ranked.get(0))
                && !ranked.get(0).cluster().equals(ranked.get(1).cluster())) {
            throw mixedClusters(contents);
        }
        return ranked.stream().findFirst();
    }

    /**
     * Throws {@link StartFailedException} if a new path does not exist while a recorded disk is not listed. One is then
     * probably a misspelling of the other, and the new directory would be created on the wrong file system.
     */
    static void rejectMistypedPath(DiskRecord record, Map<Path, DiskContent> contents) {
        List<Path> unlisted = record.entries().stream()
                .filter(entry -> entry.lastNode().isPresent() && !contents.containsKey(entry.path()))
                .filter(entry -> contents.values().stream()
                        .noneMatch(content -> content.node().equals(entry.lastNode())))
                .map(DiskRecord.Entry::path)
                .toList();
        List<Path> missing = contents.entrySet().stream()
                .filter(disk -> disk.getValue().isMissing())
                .map(Map.Entry::getKey)
                .filter(path ->
                        record.find(path).flatMap(DiskRecord.Entry::lastNode).isEmpty())
                .toList();
        if (!unlisted.isEmpty() && !missing.isEmpty()) {
            throw StartFailedException.misconfigured(
                    "The list of disks may be mistyped. Listed, but new and nonexistent: "
                            + DataDirRecords.join(missing) + ". Part of the store, but not listed: "
                            + DataDirRecords.join(unlisted)
                            + ". Correct the list. If the change is intended, create each new directory and start again.",
                    null);
        }
    }

    /**
     * Throws {@link StartFailedException} if a new directory has no file system of its own. A reinstalled machine has no
     * record of its mounts, so any such directory may be a mount point without its disk.
     *
     * @param defaultDisk the directory that is used if none is listed. It is expected to be on the system disk.
     */
    static void rejectUnmounted(Map<Path, DiskContent> contents, Path defaultDisk) {
        if (contents.keySet().equals(Set.of(defaultDisk))
                && MOUNT_DIRECTORIES.stream().noneMatch(defaultDisk::startsWith)) {
            return;
        }
        rejectNew(contents, (path, content) -> !hasOwnVolume(path, contents));
    }

    static Path defaultDisk(Settings settings) {
        return settings.node().dataDir().resolve("disk1").toAbsolutePath().normalize();
    }

    private static void rejectNew(Map<Path, DiskContent> contents, BiPredicate<Path, DiskContent> isUnmounted) {
        List<Path> unmounted = contents.entrySet().stream()
                .filter(disk -> isEmpty(disk.getValue()) && isUnmounted.test(disk.getKey(), disk.getValue()))
                .map(Map.Entry::getKey)
                .toList();
        if (!unmounted.isEmpty()) {
            // This is not a misconfiguration, so that a supervisor retries until the disks are mounted.
            throw new StartFailedException("No disk is mounted at " + DataDirRecords.join(unmounted)
                    + ". Flare would store the data on the root file system or on one that other listed directories"
                    + " share, and treat any earlier disks at these paths as lost. Mount the disks and start again. To use"
                    + " such directories on purpose, set FLARE_REQUIRE_MOUNTS=false.");
        }
    }

    /** Throws {@link StartFailedException} if a new directory below /mnt or /media is on the root file system. */
    static void rejectForgottenMount(Map<Path, DiskContent> contents) {
        rejectNew(
                contents,
                (path, content) -> content.mount().rootVolume()
                        && !content.mount().volume().isEmpty()
                        && MOUNT_DIRECTORIES.stream().anyMatch(path::startsWith));
    }

    /** Returns true if the directories look as they would after a boot at which none of their disks was mounted. */
    static boolean mayAllBeUnmounted(Map<Path, DiskContent> contents) {
        return contents.values().stream().map(DiskContent::mount).distinct().count() == 1
                && contents.values().stream()
                        .allMatch(content ->
                                isEmpty(content) && !content.mount().point().equals(content.realPath()));
    }

    private static boolean isEmpty(DiskContent content) {
        return content.node().isEmpty()
                && content.formerCluster().isEmpty()
                && content.problem().isEmpty();
    }

    /** Throws {@link StartFailedException} if a new store lists one missing directory next to mount points. */
    static void rejectMissingMountPoint(Map<Path, DiskContent> contents) {
        contents.forEach((path, content) -> {
            boolean isOnlyException = contents.size() > 2
                    && content.isMissing()
                    && contents.entrySet().stream()
                            .filter(other -> !other.getKey().equals(path))
                            .allMatch(other -> Objects.equals(other.getKey().getParent(), path.getParent())
                                    && other.getValue()
                                            .mount()
                                            .point()
                                            .equals(other.getValue().realPath()));
            if (isOnlyException) {
                throw StartFailedException.misconfigured(
                        "The list of disks may be mistyped: " + path
                                + " does not exist, but all others are mount points. Correct the list, or create that directory.",
                        null);
            }
        });
    }

    private static boolean belongsTo(DiskRecord record, DiskContent content) {
        return content.identity().isPresent()
                && (content.cluster().equals(record.cluster())
                        || content.node().flatMap(record::findNode).isPresent());
    }

    /** Creates the record at the first start. Directories of an existing installation determine its cluster. */
    static DiskRecord firstRecord(Map<Path, DiskContent> contents) {
        List<UUID> clusters = contents.values().stream()
                .flatMap(content -> content.cluster().stream())
                .distinct()
                .toList();
        if (clusters.size() > 1) {
            throw mixedClusters(contents);
        }
        return DiskRecord.create(clusters.stream().findFirst());
    }

    private static StartFailedException mixedClusters(Map<Path, DiskContent> contents) {
        return StartFailedException.misconfigured(
                "The directories in flare.disks belong to different clusters: "
                        + contents.entrySet().stream()
                                .flatMap(disk -> disk.getValue().cluster().stream()
                                        .map(cluster -> disk.getKey() + " to " + cluster))
                                .collect(Collectors.joining(", "))
                        + ". List only the disks of one cluster.",
                null);
    }

    /** Returns the reason why a directory must be neither opened nor formatted, with the remedy (invariant D1). */
    static Optional<String> findRefusal(Path path, DiskRecord record, Map<Path, DiskContent> contents) {
        DiskContent content = contents.getOrDefault(path, DiskContent.unusable(path, "it has not been examined"));
        if (isOfAnotherCluster(content, record)) {
            return Optional.of(
                    "the disk belongs to another cluster (" + content.cluster().orElseThrow()
                            + "), and may hold its only copy. Mount the right disk. To use that cluster, list only its disks, with another FLARE_DATA_DIR");
        }
        if (content.problem().isPresent()) {
            return content.problem();
        }
        if (content.node().isPresent()) {
            return findOriginal(path, content.node().get(), record, contents).map(DiskRules::describeClone);
        }
        Optional<ServerTrace> foreign = ServerTrace.findForeign(content.traces(), record, path);
        if (foreign.isPresent()) {
            return foreign.map(ServerTrace::describe);
        }
        Optional<DiskRecord.Entry> known = record.find(path);
        if (known.isPresent()) {
            return findMissingMount(known.get(), content, hasOwnVolume(path, contents));
        }
        boolean interruptedFormat = content.storeFiles().contains(StoreFiles.LOCK) && !content.hasChunks();
        return content.storeFiles().stream()
                .findFirst()
                .filter(name -> !interruptedFormat)
                .map(DiskContent::describeForeign);
    }

    static boolean isOfAnotherCluster(DiskContent content, DiskRecord record) {
        return content.cluster().isPresent() && !content.cluster().equals(record.cluster());
    }

    /**
     * Tells the operator how to continue without the disks of the record.
     *
     * @param files the records in {@code flare.data-dir}, or an empty string if there are none
     */
    static String describeAlternativeToWaiting(DiskRecord record, Map<Path, DiskContent> contents, String files) {
        if (!files.isEmpty() && contents.values().stream().anyMatch(content -> isOfAnotherCluster(content, record))) {
            return "To use the other store that is on the listed disks, leave them unchanged and delete " + files;
        }
        return "If you have deleted the data on purpose and want a new, empty store, "
                + (files.isEmpty() ? "empty the directories completely" : "delete " + files);
    }

    /**
     * Detects a cloned disk: returns the node's recorded path if that is another listed path and still holds the node.
     */
    private static Optional<Path> findOriginal(
            Path path, UUID node, DiskRecord record, Map<Path, DiskContent> contents) {
        return record.findNode(node)
                .map(DiskRecord.Entry::path)
                .filter(place -> !place.equals(path)
                        && contents.containsKey(place)
                        && contents.get(place).node().equals(Optional.of(node)));
    }

    static String describeClone(Path original) {
        return "the directory holds the same data node as " + original + ". " + DiskContent.REPLACE;
    }

    private static Optional<String> findMissingMount(DiskRecord.Entry known, DiskContent content, boolean ownVolume) {
        Path point = content.mount().point();
        boolean mounted = point.startsWith(known.mountPoint()) || point.equals(content.realPath());
        if (mounted && (ownVolume || !known.ownVolume())) {
            return Optional.empty();
        }
        return Optional.of("it is an empty mount point: the disk was mounted at " + known.mountPoint()
                + ", but the directory is now on "
                + (content.mount().rootVolume()
                        ? "the root file system"
                        : mounted ? "the file system of another listed disk" : "the file system of " + point)
                + ". Mount the disk or its replacement there");
    }

    /** Returns true if the directory is neither on the root file system nor on that of another listed directory. */
    static boolean hasOwnVolume(Path path, Map<Path, DiskContent> contents) {
        DiskContent content = contents.get(path);
        return content != null
                && !content.mount().rootVolume()
                && contents.entrySet().stream()
                        .noneMatch(other -> !other.getKey().equals(path)
                                && other.getValue()
                                        .mount()
                                        .volume()
                                        .equals(content.mount().volume()));
    }
}
