package flare.node.startup;

import flare.cli.backup.StoreRestorer;
import flare.config.Settings;
import flare.metadata.FsckRepair;
import flare.metadata.StoreFlag;
import flare.metadata.recovery.PortableImport;
import flare.metadata.recovery.StoppedDisks;
import flare.node.disks.EmptyDisks;
import flare.object.ExportedKeys;
import flare.sync.backup.MetadataFetch;
import flare.sync.backup.files.Manifest;
import flare.sync.backup.files.Name;
import flare.util.io.DurableFiles;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Writes the metadata and the encryption keys of a whole-store backup to empty disks. A marker file names the backup
 * until the restore is complete, so that the command can continue, but never runs on another store.
 */
public final class RestoredDisks {

    private static final String MARKER = "meta.restoring-backup";

    private final Settings settings;
    private final List<Path> directories;

    public RestoredDisks(Settings settings) {
        this.settings = settings;
        this.directories = settings.node().disks().isEmpty()
                ? List.of(settings.node().dataDir())
                : settings.node().disks();
    }

    /** Returns the backup to restore, without changing anything. Throws if the disks hold another store. */
    public Manifest select(StoreRestorer.Request request) throws IOException {
        Optional<Path> marker = directories.stream()
                .map(disk -> disk.resolve(MARKER))
                .filter(Files::exists)
                .findFirst();
        Optional<Path> used = findStore();
        Manifest backup;
        if (used.isEmpty()) {
            requireUnusedDataDir();
            EmptyDisks.requireUsable(settings);
            backup = request.repository().select(request.number());
        } else if (marker.isEmpty()) {
            throw new IOException(used.get() + " belongs to a store. A restore needs empty directories");
        } else {
            Name begun = Name.parse(Files.readString(marker.get()).strip());
            if (request.number().orElse(begun.number()) != begun.number()
                    || !request.repository().backups().contains(begun)) {
                throw new IOException("the directories hold an unfinished restore of backups/" + begun
                        + ". Continue with that backup, or empty them on all machines");
            }
            backup = request.repository().manifest(begun);
        }
        backup.requireKey(request.key());
        return backup;
    }

    /** The data directory may belong to a running store, or to one whose disks are only not mounted. */
    private void requireUnusedDataDir() throws IOException {
        Path dataDir = settings.node().dataDir().toAbsolutePath().normalize();
        if (Files.exists(dataDir.resolve(StoppedDisks.META))
                || (Files.isDirectory(dataDir)
                        && !DurableFiles.children(dataDir, "disks-").isEmpty())) {
            throw new IOException(
                    "the data directory " + dataDir + " belongs to a store. If that store is gone, move the"
                            + " directory aside on every machine. For a rehearsal, set FLARE_DATA_DIR to another directory");
        }
    }

    private Optional<Path> findStore() {
        return Stream.concat(directories.stream(), settings.data().dirs().stream())
                .flatMap(disk ->
                        Stream.of(StoppedDisks.META, "identity", "data-1").map(disk::resolve))
                .filter(Files::exists)
                .findFirst();
    }

    /** Does nothing if an earlier run has done it. */
    public void writeMetadata(StoreRestorer.Request request, Manifest backup, String peer) throws IOException {
        for (Path directory : directories) {
            DurableFiles.createPrivateDirectory(directory);
        }
        if (findStore().isPresent()) {
            return;
        }
        try (StoppedDisks disks = StoppedDisks.lock(directories)) {
            Path first = directories.getFirst();
            MetadataFetch.Fetched fetched =
                    MetadataFetch.run(request.repository(), request.key(), backup, disks.createWorkDirectory(first));
            try (PortableImport metadata = fetched.metadata();
                    InputStream imported = metadata.finish(ClusterInitializer.seed(settings), newStoreFlags())) {
                // A later failure would leave a store that no longer accepts MinIO's variables.
                if (metadata.isSet(StoreFlag.ROOT_CREDENTIALS) && !settings.s3().hasCredentials()) {
                    throw new IOException(
                            "the store had root credentials. Set FLARE_ROOT_ACCESS_KEY and"
                                    + " FLARE_ROOT_SECRET_KEY, or MINIO_ROOT_USER and MINIO_ROOT_PASSWORD, to the old or to new ones");
                }
                writeKeys(fetched.fileKeys(), first);
                DurableFiles.replace(first.resolve(MARKER), (backup.name() + "\n").getBytes(StandardCharsets.US_ASCII));
                disks.restore(imported, peer, FsckRepair.NONE);
            }
        }
    }

    private List<StoreFlag> newStoreFlags() {
        List<StoreFlag> flags = new ArrayList<>();
        if (!settings.node().disks().isEmpty()) {
            flags.add(StoreFlag.NEW_STORE);
        }
        if (!settings.coding().choice().isOff()) {
            flags.add(StoreFlag.INITIAL_CODING);
        }
        return flags;
    }

    private void writeKeys(List<byte[]> keys, Path firstDirectory) throws IOException {
        if (!keys.isEmpty()) {
            ExportedKeys.addTo(settings.encryption().keyFileIn(firstDirectory), keys);
        }
    }

    /** Returns a path for temporary files. */
    public Path scratch() {
        return directories.getFirst().resolve("meta.work");
    }

    public void finish() throws IOException {
        for (Path directory : directories) {
            Files.deleteIfExists(directory.resolve(MARKER));
        }
    }
}
