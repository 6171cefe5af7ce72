package flare.metadata.files;

import flare.io.DurableFiles;
import flare.metadata.rows.DamagedStateException;
import flare.metadata.state.ReplicatedState;
import flare.metadata.state.ReplicatedState.Position;
import flare.telemetry.CrashPoint;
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
import java.util.stream.Stream;
import org.apache.ratis.io.MD5Hash;
import org.apache.ratis.server.storage.FileInfo;
import org.apache.ratis.server.storage.RaftStorage;
import org.apache.ratis.statemachine.SnapshotInfo;
import org.apache.ratis.statemachine.SnapshotRetentionPolicy;
import org.apache.ratis.statemachine.StateMachineStorage;
import org.apache.ratis.statemachine.impl.FileListSnapshotInfo;
import org.apache.ratis.util.MD5FileUtil;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Snapshots in Ratis' state-machine directory: {@code snapshot.TERM_INDEX/} with a checkpoint's files and a list of their
 * digests, written under another name, synced and renamed, so that one with that name is whole. Ratis replaces the
 * directory when it installs a leader's snapshot.
 */
public final class Snapshots implements StateMachineStorage {

    /** A whole snapshot. */
    public record Snapshot(Path directory, Position position, SnapshotDigests digests) {

        /** Verifies every byte on the way: what is restored is what was written. */
        public void copyTo(Path target) throws IOException {
            digests.verify(directory);
            Files.createDirectories(target);
            for (String name : digests.names()) {
                Path copy = target.resolve(name);
                Files.createDirectories(Objects.requireNonNull(copy.getParent()));
                Files.copy(directory.resolve(name), copy);
            }
        }

        @Override
        public String toString() {
            return position + " in " + directory;
        }
    }

    private static final Logger LOG = LoggerFactory.getLogger(Snapshots.class);
    private static final String PREFIX = "snapshot.";
    private static final String TEMPORARY = "unfinished.";
    /** Behind the directory's name, and before a time, while Ratis puts an installed one in its place. */
    private static final String REPLACED = ".tmp";
    /** Of the tables shared with the snapshot before, so many bytes are read again with each new one, in turn. */
    private static final long REREAD_BYTES = 64L << 20;

    private @Nullable Path root;
    private @Nullable Path incoming;
    private volatile boolean restoring;
    private volatile @Nullable Snapshot latest;
    private volatile @Nullable SnapshotInfo latestInfo;
    /** Transfers that had begun when the last one was installed. */
    private List<Path> ended = List.of();

    private String rereadUpTo = "";

    @Override
    public void init(RaftStorage storage) throws IOException {
        root = storage.getStorageDir().getStateMachineDir().toPath();
        incoming = storage.getStorageDir().getTmpDir().toPath();
        Files.createDirectories(root);
        removeUnfinished();
        // Each transfer has a directory of its own there, and none goes on after a restart.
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
     * Ratis moves the whole directory aside, the installed one into its place, and then deletes the old. A crash after the
     * first step leaves no snapshot but those moved aside: they are put back, for the log before them is purged.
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

    /**
     * Writes the state, which nothing changes meanwhile, as the snapshot at its position, and reads it back before it has
     * a name that counts: with it the log is purged. Its tables are links to those of the state, so what was read for
     * the snapshot before is not all read again (docs/decisions/0014-what-a-snapshot-proves.md). Throws
     * {@link DamagedStateException} where a table is not as it was written: the state has the same one.
     */
    public void take(ReplicatedState state) throws IOException {
        Position position = state.applied();
        String suffix = position.term() + "_" + position.index();
        Path temporary = directory().resolve(TEMPORARY + suffix);
        Files.createDirectories(directory());
        // A failed attempt's links would hold on to tables that the state has long given up.
        removeUnfinished();
        state.checkpoint(temporary);
        Snapshot before = latest;
        SnapshotDigests.Written written =
                SnapshotDigests.write(temporary, before == null ? Optional.empty() : Optional.of(before));
        state.check(temporary, position, written.files());
        rereadSome(temporary, written);
        DurableFiles.sync(temporary);
        CrashPoint.SNAPSHOT_WRITTEN.reached();
        // One of this position that can't be read.
        DurableFiles.deleteTree(directory().resolve(PREFIX + suffix));
        DurableFiles.rename(temporary, directory().resolve(PREFIX + suffix));
        CrashPoint.SNAPSHOT_RENAMED.reached();
        reload();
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
     * Makes what a leader sent durable before Ratis publishes it and purges the log: Ratis 3.3.0 syncs none of it. Of the
     * transfers that had begun at the last installation none goes on, and Ratis leaves them there. Refused while the one before
     * is still being restored from, whose files it would take away.
     */
    public void syncIncoming() throws IOException {
        refuseWhileRestoring();
        for (Path transfer : ended) {
            DurableFiles.deleteTree(transfer);
        }
        Path transfers = Objects.requireNonNull(incoming);
        DurableFiles.syncTree(transfers);
        refuseWhileRestoring();
        ended = children(transfers, "");
    }

    /** Whether the latest one is being restored from. */
    public void restoring(boolean on) {
        restoring = on;
    }

    /** What came is removed: the leader sends it again, beside it. */
    private void refuseWhileRestoring() throws IOException {
        if (restoring) {
            for (Path transfer : children(Objects.requireNonNull(incoming), "")) {
                DurableFiles.deleteTree(transfer);
            }
            throw new IllegalStateException("the snapshot before this one is still being restored from");
        }
    }

    /** Looks again at what is there; an installation leaves something new. */
    public void reload() throws IOException {
        DurableFiles.sync(directory());
        DurableFiles.sync(Objects.requireNonNull(directory().getParent()));
        Snapshot found = null;
        for (Path candidate : newestFirst()) {
            try {
                found = new Snapshot(candidate, position(candidate), SnapshotDigests.read(candidate));
                break;
            } catch (IOException e) {
                LOG.error("snapshot {} is damaged; trying the one before", candidate, e);
            }
        }
        latest = found;
        latestInfo = found == null ? null : info(found);
    }

    public @Nullable Snapshot latest() {
        return latest;
    }

    @Override
    public @Nullable SnapshotInfo getLatestSnapshot() {
        return latestInfo;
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

    private static List<Path> newestFirst(Path directory) throws IOException {
        return children(directory, PREFIX).stream()
                .sorted(Comparator.comparingLong((Path path) -> position(path).index())
                        .reversed())
                .toList();
    }

    /** Of the newest one, be it readable or not; -1 without any. */
    long newestIndex() throws IOException {
        List<Path> all = newestFirst();
        return all.isEmpty() ? -1 : position(all.get(0)).index();
    }

    /** None where there is no such directory. */
    private static List<Path> children(Path parent, String prefix) throws IOException {
        if (!Files.isDirectory(parent)) {
            return List.of();
        }
        try (Stream<Path> children = Files.list(parent)) {
            return children.filter(path -> name(path).startsWith(prefix)).toList();
        }
    }

    private Path directory() {
        return Objects.requireNonNull(root);
    }

    private static SnapshotInfo info(Snapshot snapshot) throws IOException {
        Map<String, MD5Hash> digests = new HashMap<>(snapshot.digests().byName());
        Path list = snapshot.directory().resolve(SnapshotDigests.FILE);
        digests.put(SnapshotDigests.FILE, MD5FileUtil.computeMd5ForFile(list.toFile()));
        List<FileInfo> files = new ArrayList<>();
        digests.forEach(
                (name, digest) -> files.add(new FileInfo(snapshot.directory().resolve(name), digest)));
        return new FileListSnapshotInfo(
                files, snapshot.position().term(), snapshot.position().index());
    }

    private static Position position(Path directory) {
        String[] parts = name(directory).substring(PREFIX.length()).split("_", 2);
        return new Position(Long.parseLong(parts[0]), Long.parseLong(parts[1]));
    }

    private static String name(Path path) {
        return path.getFileName().toString();
    }
}
