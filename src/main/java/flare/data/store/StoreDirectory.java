package flare.data.store;

import flare.data.DataNodeException;
import flare.data.DataNodeException.Kind;
import flare.data.disk.Disk;
import flare.data.disk.FailStopDisk;
import flare.data.pack.Packs;
import flare.data.store.StoreIdentity.Expected;
import flare.util.io.IoReason;
import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermission;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * An exclusively locked data directory. On open, a new directory is formatted, the start count (incarnation) is
 * incremented, and leftover temporary files are removed. On a disk that is marked as failed, nothing is changed.
 */
final class StoreDirectory implements Closeable {

    private static final Logger LOG = LoggerFactory.getLogger(StoreDirectory.class);
    private static final Set<PosixFilePermission> PRIVATE = PosixFilePermissions.fromString("rwx------");

    private final FailStopDisk disk;
    private final StoreLayout layout;
    private final Closeable lock;
    private volatile StoreIdentity identity;

    private StoreDirectory(FailStopDisk disk, StoreLayout layout, Closeable lock, StoreIdentity identity) {
        this.disk = disk;
        this.layout = layout;
        this.lock = lock;
        this.identity = identity;
    }

    /** Throws {@link DataNodeException} if the directory is in use, corrupt, or belongs to another node or cluster. */
    static StoreDirectory open(FailStopDisk disk, StoreLayout layout, Expected expected) {
        try {
            if (expected.node().isPresent() && !disk.exists(layout.identity())) {
                throw new NoSuchFileException(layout.identity().toString());
            }
            boolean writable = disk.failure().isEmpty();
            Closeable lock = lock(disk, layout, expected, writable);
            try {
                if (expected.node().isEmpty() && !disk.exists(layout.identity())) {
                    format(disk, layout);
                }
                StoreIdentity found = StoreIdentity.read(disk, layout);
                expected.check(found, layout.root());
                if (!writable) {
                    return new StoreDirectory(disk, layout, lock, found);
                }
                Stream.of(layout.chunks(), layout.temporary(), layout.trash(), layout.packs())
                        .forEach(StoreDirectory::makePrivate);
                empty(layout.temporary(), disk);
                StoreIdentity now = found.nextIncarnation();
                writeIdentity(now, disk, layout);
                return new StoreDirectory(disk, layout, lock, now);
            } catch (IOException | RuntimeException | Error e) {
                lock.close();
                throw e;
            }
        } catch (IOException e) {
            throw new DataNodeException(Kind.REFUSED, "Cannot open " + layout.root() + ": " + IoReason.of(e), e);
        }
    }

    /** Keeps other accounts out of a directory with object data. The root may be a mount point, and is not changed. */
    private static void makePrivate(Path directory) {
        try {
            if (Files.isDirectory(directory)
                    && !Files.getPosixFilePermissions(directory).equals(PRIVATE)) {
                Files.setPosixFilePermissions(directory, PRIVATE);
            }
        } catch (IOException | UnsupportedOperationException e) {
            LOG.warn(
                    "Cannot make {} private: {}. Other accounts on this machine may read its data.",
                    directory,
                    e.toString());
        }
    }

    private static Closeable lock(FailStopDisk disk, StoreLayout layout, Expected expected, boolean writable)
            throws IOException {
        try {
            if (!writable) {
                return disk.lockForReading(layout.lock());
            }
            if (expected.node().isPresent()) {
                return lockKnownNode(disk, layout);
            }
            createParents(disk, layout.root());
            disk.createDirectory(layout.root());
            return disk.lock(layout.lock());
        } catch (Disk.LockedException e) {
            throw new DataNodeException(
                    Kind.REFUSED, layout.root() + " is in use by another data node, in this process or another", e);
        }
    }

    /** If the disk has just been unmounted, creating the lock file would put it on the file system under the mount point. */
    private static Closeable lockKnownNode(FailStopDisk disk, StoreLayout layout) throws IOException {
        try {
            return disk.lockExisting(layout.lock());
        } catch (NoSuchFileException e) {
            if (!disk.exists(layout.identity())) {
                throw e;
            }
            return disk.lock(layout.lock());
        }
    }

    /** Creates missing parent directories durably, because losing one in a crash would lose all copies below it. */
    private static void createParents(FailStopDisk disk, Path directory) {
        Path parent = directory.toAbsolutePath().getParent();
        if (parent == null || disk.exists(parent)) {
            return;
        }
        createParents(disk, parent);
        disk.createDirectory(parent);
        Path above = parent.getParent();
        if (above != null) {
            disk.syncDirectory(above);
        }
    }

    /** Formats the directory. The identity file is written last, so an interrupted format is simply repeated. */
    private static void format(FailStopDisk disk, StoreLayout layout) throws IOException {
        checkUnused(disk, layout);
        for (Path directory : List.of(layout.chunks(), layout.temporary(), layout.trash())) {
            disk.createDirectory(directory);
        }
        for (Path directory : layout.fanOut()) {
            disk.createDirectory(directory);
        }
        disk.syncDirectory(layout.chunks());
        new StoreIdentity(UUID.randomUUID(), Optional.empty(), 0, Optional.empty()).write(disk, layout);
        Path parent = layout.root().toAbsolutePath().getParent();
        if (parent != null) {
            disk.syncDirectory(parent);
        }
    }

    private static void checkUnused(FailStopDisk disk, StoreLayout layout) throws IOException {
        List<String> used = new ArrayList<>();
        for (Path directory : Stream.concat(layout.fanOut().stream(), Stream.of(layout.packs()))
                .toList()) {
            if (used.isEmpty() && disk.exists(directory)) {
                disk.list(directory, used::add);
            }
        }
        if (!used.isEmpty()) {
            throw new DataNodeException(
                    Kind.REFUSED,
                    layout.root() + " has chunks but no identity file, so Flare cannot tell which node they belong to");
        }
    }

    /**
     * Writes the identity file. If the disk is full, frees space and retries, because the node must still be able to
     * start and serve reads and deletes.
     */
    private static void writeIdentity(StoreIdentity identity, FailStopDisk disk, StoreLayout layout)
            throws IOException {
        if (tryWriteIdentity(identity, disk, layout, false)) {
            return;
        }
        Packs.releaseReserve(disk, layout.packs());
        if (tryWriteIdentity(identity, disk, layout, false) || tryWriteIdentity(identity, disk, layout, true)) {
            return;
        }
        // Use the trash last, and remove as little as possible, because the metadata may refer to its files.
        List<String> names = new ArrayList<>();
        disk.list(layout.trash(), names::add);
        Collections.sort(names);
        for (String name : names) {
            disk.delete(layout.trash().resolve(name));
            if (tryWriteIdentity(identity, disk, layout, false)) {
                return;
            }
        }
        identity.write(disk, layout);
    }

    /** Returns false if the write needs more free space. */
    private static boolean tryWriteIdentity(
            StoreIdentity identity, FailStopDisk disk, StoreLayout layout, boolean inPlace) throws IOException {
        try {
            if (inPlace) {
                return identity.tryOverwrite(disk, layout);
            }
            identity.write(disk, layout);
            return true;
        } catch (DataNodeException e) {
            if (e.kind() != Kind.FULL) {
                throw e;
            }
            return false;
        }
    }

    private static void empty(Path directory, FailStopDisk disk) throws IOException {
        List<String> names = new ArrayList<>();
        disk.list(directory, names::add);
        for (String name : names) {
            disk.delete(directory.resolve(name));
        }
    }

    StoreIdentity identity() {
        return identity;
    }

    UUID cluster() {
        return identity.cluster()
                .orElseThrow(
                        () -> new DataNodeException(Kind.REFUSED, layout.root() + " has not joined a cluster yet"));
    }

    void adoptCluster(UUID cluster) {
        if (identity.cluster().filter(cluster::equals).isEmpty()) {
            adoptFirst(cluster);
        }
    }

    private synchronized void adoptFirst(UUID cluster) {
        new Expected(Optional.empty(), Optional.of(cluster)).check(identity, layout.root());
        if (identity.cluster().isPresent()) {
            return;
        }
        StoreIdentity adopted = identity.withCluster(cluster);
        try {
            adopted.write(disk, layout);
        } catch (IOException e) {
            throw new DataNodeException(Kind.REFUSED, layout.root() + ": " + e.getMessage(), e);
        }
        identity = adopted;
    }

    /**
     * Durably enables packs and returns their checksum salt. Older releases cannot open the directory afterwards.
     */
    synchronized UUID enablePacks() throws IOException {
        if (identity.salt().isEmpty()) {
            StoreIdentity allowing = identity.withPacks(UUID.randomUUID());
            allowing.write(disk, layout);
            identity = allowing;
        }
        if (disk.failure().isEmpty()) {
            disk.createDirectory(layout.packs());
            makePrivate(layout.packs());
            disk.syncDirectory(layout.root());
        }
        return identity.salt().orElseThrow();
    }

    /** Marks the disk as failed and throws if the data directory has disappeared. Called when a file is missing. */
    void checkExists() {
        if (!disk.exists(layout.identity())) {
            disk.fail("the identity file is missing");
            disk.checkNotFailed();
        }
    }

    @Override
    public void close() throws IOException {
        lock.close();
    }

    @Override
    public String toString() {
        return layout.root().toString();
    }
}
