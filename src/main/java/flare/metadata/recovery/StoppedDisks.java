package flare.metadata.recovery;

import flare.data.store.StoppedStore;
import flare.metadata.FsckRepair;
import flare.metadata.files.FoundPeer;
import flare.metadata.files.MetaDirectory;
import flare.metadata.files.PeerRecord.Origin;
import flare.metadata.files.RestoreRecord;
import flare.util.io.DurableFiles;
import flare.util.io.IoReason;
import flare.util.io.MetadataDirsRecord;
import java.io.Closeable;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.AccessDeniedException;
import java.nio.file.DirectoryIteratorException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * The locked disks of a stopped server with {@code flare.disks}, whose peers are to be replaced by one restored peer.
 *
 * <p>The new peer is built under another name and renamed to {@code meta} when it is complete. The peers on the other
 * disks are retired only after that. A crash therefore leaves either the old group or the new one, which a server
 * prefers because it was restored later.
 */
public final class StoppedDisks implements Closeable {

    public static final String META = "meta";
    private static final String UNPUBLISHED = "meta.restoring";
    private static final String WORK = "meta.work";

    /**
     * @param directory the directory that contains the new peer's {@code meta}
     * @param retired the new names of the old peers' directories
     * @param warnings problems that did not prevent the restore
     */
    public record Replaced(
            MetadataImport.Imported imported, Path directory, List<Path> retired, List<String> warnings) {
        public Replaced {
            retired = List.copyOf(retired);
            warnings = List.copyOf(warnings);
        }
    }

    private final List<Path> disks = new ArrayList<>();

    /** The metadata directories that may hold a peer of this server, but are not locked. */
    private final List<Path> unchecked = new ArrayList<>();

    private final List<Closeable> locks = new ArrayList<>();
    private final List<String> warnings = new ArrayList<>();
    private Optional<Origin> restored = Optional.empty();

    private StoppedDisks() {}

    /** Skips the directories that are missing or failing. Throws if a server is using any of them. */
    public static StoppedDisks lock(List<Path> directories) throws IOException {
        StoppedDisks stopped = new StoppedDisks();
        try {
            for (Path disk : directories.stream()
                    .map(path -> path.toAbsolutePath().normalize())
                    .distinct()
                    .toList()) {
                if (Files.isDirectory(disk) && Files.isReadable(disk)) {
                    stopped.add(disk);
                } else {
                    stopped.warn(disk + " is missing or unreadable");
                }
            }
            for (Path disk : stopped.disks()) {
                stopped.addMetadataDirs(disk);
            }
            return stopped;
        } catch (IOException | RuntimeException e) {
            stopped.close();
            throw e;
        }
    }

    private void addMetadataDirs(Path disk) throws IOException {
        MetadataDirsRecord recorded;
        Optional<String> cluster;
        try {
            recorded = MetadataDirsRecord.read(disk);
            cluster = MetadataImport.clusterOfDataNode(disk);
        } catch (IOException e) {
            warn("Cannot read the records on " + disk + ": " + IoReason.of(e));
            return;
        }
        for (Path directory : recorded.directories()) {
            boolean isForeign = FoundPeer.in(directory.resolve(META))
                    .origin()
                    .flatMap(origin ->
                            cluster.filter(own -> !own.equals(origin.cluster().toString())))
                    .isPresent();
            if (isForeign || disks.contains(directory) || unchecked.contains(directory)) {
                continue;
            }
            // A disk at another path may be a copy, whose restore must not change the original server.
            if (disks.contains(recorded.disk()) && MetadataDirsRecord.isMarked(directory)) {
                add(directory);
            } else {
                unchecked.add(directory);
                warn("The server has also kept metadata in " + directory
                        + ". If that still exists, mount it and list it too.");
            }
        }
    }

    private void add(Path disk) throws IOException {
        try {
            locks.add(OfflineExport.lock(disk));
            locks.add(OfflineExport.lock(disk.resolve(META)));
            disks.add(disk);
        } catch (OfflineExport.InUseException | AccessDeniedException e) {
            // Denied access is not a disk failure: a server may be running as another user.
            throw e;
        } catch (IOException e) {
            warn("Cannot lock " + disk + ", so this disk and any peer on it are ignored: " + IoReason.of(e));
        }
    }

    /** Returns the metadata directories that a restore would supersede, except for those known to be unused. */
    public List<Path> usedPeerDirectories() {
        return Stream.concat(
                        disks.stream()
                                .filter(disk ->
                                        !FoundPeer.in(disk.resolve(META)).isUnused()),
                        unchecked.stream())
                .map(disk -> disk.resolve(META))
                .toList();
    }

    /** Renames all peers' directories, so that the server joins another machine's metadata. Reports each new name. */
    public void retireAll(Consumer<Path> onRetired) throws IOException {
        for (Path disk : disks) {
            retire(disk).ifPresent(onRetired);
        }
    }

    /** Restores a backup as the server's only peer. See {@link MetadataImport#run} for the parameters. */
    public Replaced restore(InputStream backup, String peer, FsckRepair repair) throws IOException {
        return restore(backup, chooseTarget(Optional.empty()), peer, repair);
    }

    Replaced restore(InputStream backup, Path target, String peer, FsckRepair repair) throws IOException {
        Path unpublished = target.resolve(UNPUBLISHED);
        DurableFiles.deleteTree(unpublished);
        MetadataImport.Imported imported;
        try {
            // A data directory has its nodes in subdirectories.
            List<Path> nodes = new ArrayList<>(disks);
            for (Path disk : disks) {
                for (int node = 1; Files.isDirectory(disk.resolve("data-" + node)); node++) {
                    nodes.add(disk.resolve("data-" + node));
                }
            }
            imported = MetadataImport.run(backup, unpublished, nodes, peer, repair);
            // The backup may predate the removal of a node. Repair looks for its chunks elsewhere only if it responds.
            for (Path node : nodes.subList(disks.size(), nodes.size())) {
                Files.deleteIfExists(StoppedStore.removalMarker(node));
            }
        } catch (IOException | RuntimeException e) {
            DurableFiles.deleteTree(unpublished);
            throw e;
        }
        List<Path> retired = new ArrayList<>();
        retire(target).ifPresent(retired::add);
        publish(target);
        for (Path disk : disks) {
            try {
                if (!disk.equals(target)) {
                    retire(disk).ifPresent(retired::add);
                    DurableFiles.deleteTree(disk.resolve(UNPUBLISHED));
                }
            } catch (IOException e) {
                warn("Cannot retire the old peer in " + disk + ", which the server will not use: " + IoReason.of(e));
            }
        }
        return new Replaced(imported, target, retired, warnings);
    }

    /**
     * Completes a restore that crashed after it had retired the target disk's peer. Returns false if there is none, or if
     * one of the recorded restores is later.
     */
    boolean publishInterrupted(List<RestoreRecord> recorded) throws IOException {
        for (Path disk : disks) {
            boolean outdated = FoundPeer.in(disk.resolve(UNPUBLISHED))
                    .origin()
                    .filter(origin -> !RestoreRecord.replacing(origin, recorded).isEmpty())
                    .isPresent();
            if (isInterrupted(disk) && !outdated) {
                publish(disk);
                return true;
            }
        }
        return false;
    }

    private void publish(Path target) throws IOException {
        DurableFiles.rename(target.resolve(UNPUBLISHED), target.resolve(META));
        restored = FoundPeer.in(target.resolve(META)).origin();
        disks.stream().filter(disk -> Files.exists(disk.resolve("identity"))).forEach(this::recordRestore);
    }

    /**
     * Records the completed restore in {@code flare.data-dir}, so that the server rejects the old peers even if none of
     * these disks is present. Returns false if that fails, or if the directory does not belong to this cluster.
     */
    public boolean recordRestoreInDataDir(Path dataDir) {
        if (restored.isEmpty() || !Files.isDirectory(dataDir)) {
            return false;
        }
        String cluster = "\ncluster " + restored.get().cluster() + "\n";
        try (DirectoryStream<Path> lists = Files.newDirectoryStream(dataDir, "disks-*")) {
            for (Path list : lists) {
                if (Files.readString(list).contains(cluster)) {
                    return recordRestore(dataDir);
                }
            }
        } catch (IOException | DirectoryIteratorException e) {
            warn("Cannot read the list of disks in " + dataDir + ": " + e.getMessage());
        }
        return false;
    }

    private boolean recordRestore(Path directory) {
        try {
            if (restored.isPresent()) {
                RestoreRecord.in(directory, restored.get()).write();
            }
            return restored.isPresent();
        } catch (IOException e) {
            warn("Cannot record the restore in " + directory + ": " + IoReason.of(e));
            return false;
        }
    }

    private static boolean isInterrupted(Path disk) {
        Path unpublished = disk.resolve(UNPUBLISHED);
        return !Files.exists(disk.resolve(META))
                && Files.exists(unpublished.resolve(MetaDirectory.IDENTITY))
                && !Files.exists(unpublished.resolve("import"));
    }

    /**
     * Chooses the disk for the new peer. Prefers a disk with a data node, because an empty directory may be a mount
     * point without its disk. Avoids the source, so that a crash leaves the source peer in place.
     */
    Path chooseTarget(Optional<Path> source) throws IOException {
        return disks.stream()
                .filter(Files::isWritable)
                .min(Comparator.comparing((Path disk) -> !Files.exists(disk.resolve("identity")))
                        .thenComparing(disk -> source.equals(Optional.of(disk.resolve(META)))))
                .orElseThrow(() -> new IOException("None of the directories exists and is writable. Mount the disks,"
                        + " and run the command as the user that runs the server."));
    }

    /** Returns an empty directory on the disk, which is deleted by {@link #close}. */
    public Path createWorkDirectory(Path disk) throws IOException {
        Path work = disk.resolve(WORK);
        DurableFiles.deleteTree(work);
        locks.add(0, () -> DurableFiles.deleteTree(work));
        return DurableFiles.createPrivateDirectory(work);
    }

    public List<Path> disks() {
        return List.copyOf(disks);
    }

    public List<String> warnings() {
        return List.copyOf(warnings);
    }

    void warn(String warning) {
        warnings.add(warning);
    }

    private static Optional<Path> retire(Path disk) throws IOException {
        if (!Files.exists(disk.resolve(META))) {
            return Optional.empty();
        }
        // Do not use the name for replaced peers, because the server eventually deletes such a directory.
        Path retired =
                disk.resolve(RetiredDirectories.BEFORE_RESTORE + Instant.now().toEpochMilli());
        DurableFiles.rename(disk.resolve(META), retired);
        return Optional.of(retired);
    }

    @Override
    public void close() throws IOException {
        for (Closeable lock : locks) {
            lock.close();
        }
    }
}
