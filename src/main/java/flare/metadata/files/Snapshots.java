package flare.metadata.files;

import flare.metadata.rows.DamagedStateException;
import flare.metadata.state.ReplicatedState;
import flare.metadata.state.ReplicatedState.Position;
import flare.telemetry.CrashPoint;
import flare.util.io.DurableFiles;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import org.apache.ratis.io.MD5Hash;
import org.apache.ratis.server.storage.FileInfo;
import org.apache.ratis.server.storage.RaftStorage;
import org.apache.ratis.statemachine.SnapshotInfo;
import org.apache.ratis.statemachine.SnapshotRetentionPolicy;
import org.apache.ratis.statemachine.StateMachineStorage;
import org.apache.ratis.statemachine.impl.FileListSnapshotInfo;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Stores snapshots in the Ratis state machine directory. Each {@code snapshot.TERM_INDEX/} contains a checkpoint and
 * its manifest. It is written under a temporary name, synced and renamed, so a snapshot with its final name is
 * complete. Ratis replaces the whole directory when it installs a snapshot from the leader.
 */
public final class Snapshots implements StateMachineStorage {

    public record Snapshot(Path directory, Position position, SnapshotDigests digests) {

        /** Verifies all digests and then links or copies the files to the target. */
        public void copyTo(Path target) throws IOException {
            digests.verify(directory);
            DurableFiles.ensureDirectory(target);
            for (String name : digests.names()) {
                Path copy = target.resolve(name);
                DurableFiles.ensureDirectory(Objects.requireNonNull(copy.getParent()));
                linkOrCopy(directory.resolve(name), copy);
            }
        }

        @Override
        public String toString() {
            return position + " in " + directory;
        }
    }

    public record Unfinished(ReplicatedState state, Path directory, Position position, long beganNanos) {}

    private static final Logger LOG = LoggerFactory.getLogger(Snapshots.class);
    private static final String PREFIX = "snapshot.";
    private static final String TEMPORARY = "unfinished.";
    /** During a snapshot installation, Ratis renames the old directory with this suffix and a timestamp. */
    private static final String REPLACED = ".tmp";
    /** The number of bytes in older files that each snapshot verifies again. Each one checks different files. */
    private static final long REREAD_BYTES = 64L << 20;

    private @Nullable Path root;
    private @Nullable Path incoming;
    private volatile boolean restoring;
    private volatile @Nullable Snapshot latest;
    private volatile @Nullable SnapshotInfo latestInfo;

    private String rereadUpTo = "";

    /** Shares a table file instead of copying it, which is safe because RocksDB never changes one. */
    public static void linkOrCopy(Path file, Path copy) throws IOException {
        if (!file.toString().endsWith(".sst")) {
            Files.copy(file, copy);
            return;
        }
        try {
            Files.createLink(copy, file);
        } catch (IOException | UnsupportedOperationException otherFileSystem) {
            Files.copy(file, copy);
        }
    }

    @Override
    public void init(RaftStorage storage) throws IOException {
        root = storage.getStorageDir().getStateMachineDir().toPath().normalize();
        incoming = storage.getStorageDir().getTmpDir().toPath().normalize();
        DurableFiles.ensureDirectory(root);
        removeUnfinished();
        // Delete partly received snapshots, because transfers are not resumed after a restart.
        DurableFiles.deleteTree(incoming);
        reload();
        removeReplaced();
    }

    private void removeUnfinished() throws IOException {
        for (Path child : children(directory(), TEMPORARY)) {
            DurableFiles.deleteTree(child);
        }
    }

    /**
     * Cleans up after an interrupted installation. Ratis moves the old directory aside, moves the new one in, and
     * deletes the old one. If it crashed between the two moves, this method moves the old snapshots back. They are
     * needed because the log entries that they cover have been purged.
     */
    private void removeReplaced() throws IOException {
        List<Path> replaced = children(Objects.requireNonNull(directory().getParent()), name(directory()) + REPLACED);
        if (latest == null && !replaced.isEmpty()) {
            for (Path old : replaced) {
                for (Path snapshot : newestFirst(old)) {
                    DurableFiles.rename(snapshot, directory().resolve(name(snapshot)));
                }
            }
            reload();
        }
        for (Path old : replaced) {
            DurableFiles.deleteTree(old);
        }
    }

    /** Takes a snapshot of the state on the caller's thread. */
    public void take(ReplicatedState state) throws IOException {
        Unfinished unfinished = begin(state);
        publish(unfinished, verify(unfinished));
    }

    /** Creates a checkpoint of the state, which must not change during this call. Only one may be unfinished at a time. */
    public Unfinished begin(ReplicatedState state) throws IOException {
        long beganNanos = System.nanoTime();
        Position position = state.applied();
        Path temporary = directory().resolve(TEMPORARY + position.term() + "_" + position.index());
        DurableFiles.ensureDirectory(directory());
        // Delete any unfinished snapshot, because its hard links keep obsolete RocksDB files on disk.
        removeUnfinished();
        state.checkpoint(temporary);
        return new Unfinished(state, temporary, position, beganNanos);
    }

    /**
     * Syncs and verifies a checkpoint, on any thread. Files shared with the previous snapshot are only partly re-read
     * (docs/development/decisions/0014-snapshot-integrity.md). Throws {@link DamagedStateException} if a file is
     * corrupt, because the live state shares the file through a hard link.
     */
    public SnapshotDigests verify(Unfinished unfinished) throws IOException {
        Path temporary = unfinished.directory;
        DurableFiles.syncTree(temporary);
        SnapshotDigests.Written written = SnapshotDigests.write(temporary, Optional.ofNullable(latest));
        unfinished.state.check(temporary, unfinished.position, written.files());
        rereadSome(temporary, written);
        DurableFiles.sync(temporary);
        return written.digests();
    }

    /** Gives a verified snapshot its final name. The log may be purged after that. */
    public void publish(Unfinished unfinished, SnapshotDigests digests) throws IOException {
        Path temporary = unfinished.directory;
        Position position = unfinished.position;
        String suffix = position.term() + "_" + position.index();
        CrashPoint.SNAPSHOT_WRITTEN.reached();
        // Remove an unreadable snapshot at the same position.
        DurableFiles.deleteTree(directory().resolve(PREFIX + suffix));
        DurableFiles.rename(temporary, directory().resolve(PREFIX + suffix));
        DurableFiles.sync(Objects.requireNonNull(directory().getParent()));
        CrashPoint.SNAPSHOT_RENAMED.reached();
        // Do not rescan: a read error would select an older snapshot, whose later log entries Ratis then purges.
        setLatest(new Snapshot(directory().resolve(PREFIX + suffix), position, digests));
        LOG.info(
                "Took a snapshot of the metadata at index {} in {} ms",
                position.index(),
                TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - unfinished.beganNanos));
    }

    private void rereadSome(Path directory, SnapshotDigests.Written written) throws IOException {
        TreeSet<String> shared = new TreeSet<>(written.digests().names());
        shared.removeAll(written.files());
        List<String> inTurn = new ArrayList<>(shared.tailSet(rereadUpTo, false));
        inTurn.addAll(shared.headSet(rereadUpTo, true));
        long bytes = 0;
        for (String name : inTurn) {
            if (bytes >= REREAD_BYTES) {
                break;
            }
            bytes += written.digests().verify(directory, name);
            rereadUpTo = name;
        }
    }

    /**
     * Syncs a received snapshot to disk, because Ratis 3.3.0 would install it and purge the log without a sync. Fails
     * while the previous snapshot is still being restored, because the new installation would delete that snapshot's
     * files.
     */
    public void syncIncoming() throws IOException {
        rejectIfRestoring();
        DurableFiles.syncTree(Objects.requireNonNull(incoming));
        rejectIfRestoring();
    }

    public void restoring(boolean on) {
        restoring = on;
    }

    /** Throws if a restore is in progress. Deletes the received files first, because the leader sends them again. */
    private void rejectIfRestoring() throws IOException {
        if (restoring) {
            for (Path transfer : children(Objects.requireNonNull(incoming), "")) {
                DurableFiles.deleteTree(transfer);
            }
            throw new IllegalStateException("The previous snapshot is still being restored");
        }
    }

    /** Rescans the directory for the latest readable snapshot, for example after an installation. */
    public void reload() throws IOException {
        DurableFiles.sync(directory());
        DurableFiles.sync(Objects.requireNonNull(directory().getParent()));
        Snapshot found = null;
        for (Path candidate : newestFirst()) {
            try {
                found = new Snapshot(candidate, position(candidate), SnapshotDigests.read(candidate));
                break;
            } catch (IOException e) {
                LOG.error("Snapshot {} is damaged. Trying the previous snapshot.", candidate, e);
            }
        }
        setLatest(found);
    }

    private void setLatest(@Nullable Snapshot snapshot) throws IOException {
        SnapshotInfo info = snapshot == null ? null : info(snapshot);
        latest = snapshot;
        latestInfo = info;
    }

    public @Nullable Snapshot latest() {
        return latest;
    }

    @Override
    public @Nullable SnapshotInfo getLatestSnapshot() {
        return latestInfo;
    }

    /** Returns the plain path, because the one from {@code FormatGuard} contains "..". */
    @Override
    public File getSnapshotDir() {
        return directory().toFile();
    }

    @Override
    public File getTmpDir() {
        return Objects.requireNonNull(incoming).toFile();
    }

    @Override
    public void format() {}

    @Override
    public void cleanupOldSnapshots(SnapshotRetentionPolicy policy) throws IOException {
        List<Path> all = newestFirst();
        for (Path old : all.subList(Math.min(all.size(), policy.getNumSnapshotsRetained()), all.size())) {
            DurableFiles.deleteTree(old);
        }
    }

    private List<Path> newestFirst() throws IOException {
        return newestFirst(directory());
    }

    static List<Path> newestFirst(Path directory) throws IOException {
        return children(directory, PREFIX).stream()
                .sorted(Comparator.comparingLong((Path path) -> position(path).index())
                        .reversed())
                .toList();
    }

    /** Returns the index of the newest snapshot, readable or not, or -1 if there is none. */
    long newestIndex() throws IOException {
        List<Path> all = newestFirst();
        return all.isEmpty() ? -1 : position(all.get(0)).index();
    }

    private static List<Path> children(Path parent, String prefix) throws IOException {
        return Files.notExists(parent) ? List.of() : DurableFiles.children(parent, prefix);
    }

    private Path directory() {
        return Objects.requireNonNull(root);
    }

    private static SnapshotInfo info(Snapshot snapshot) throws IOException {
        Map<String, MD5Hash> digests = new HashMap<>(snapshot.digests().byName());
        Path list = snapshot.directory().resolve(SnapshotDigests.FILE);
        digests.put(SnapshotDigests.FILE, SnapshotDigests.md5(list));
        List<FileInfo> files = new ArrayList<>();
        digests.forEach(
                (name, digest) -> files.add(new FileInfo(snapshot.directory().resolve(name), digest)));
        return new FileListSnapshotInfo(
                files, snapshot.position().term(), snapshot.position().index());
    }

    static Position position(Path directory) {
        String[] parts = name(directory).substring(PREFIX.length()).split("_", 2);
        return new Position(Long.parseLong(parts[0]), Long.parseLong(parts[1]));
    }

    private static String name(Path path) {
        return path.getFileName().toString();
    }
}
