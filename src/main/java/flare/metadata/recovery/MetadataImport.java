package flare.metadata.recovery;

import flare.config.InvalidSettingException;
import flare.config.RaftSettings;
import flare.config.UncheckedSettings;
import flare.metadata.FeatureLevel;
import flare.metadata.FsckRepair;
import flare.metadata.FsckReport;
import flare.metadata.Query;
import flare.metadata.backup.BackupHeader;
import flare.metadata.backup.BackupReader;
import flare.metadata.backup.BackupReport;
import flare.metadata.files.LogFiles;
import flare.metadata.files.MetaDirectory;
import flare.metadata.files.MetaDirectory.Identity;
import flare.metadata.files.PeerRecord;
import flare.metadata.files.PeerRecord.Origin;
import flare.metadata.files.RestoredGroup;
import flare.metadata.files.SnapshotDigests;
import flare.metadata.fsck.Fsck;
import flare.metadata.fsck.FsckFindings;
import flare.metadata.fsck.Restore;
import flare.metadata.group.RaftMembers;
import flare.metadata.group.RaftMembers.Member;
import flare.metadata.rows.StoreMemory;
import flare.metadata.rows.TableCheck;
import flare.metadata.state.ReplicatedState.Position;
import flare.metadata.state.RocksState;
import flare.model.encryption.MasterKey;
import flare.util.io.DurableFiles;
import flare.util.rocksdb.RocksLibrary;
import java.io.BufferedOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Restores a backup into the unused directory of a new sole voter. The peer forms a new Raft group, so any old peer
 * that reappears is ignored.
 *
 * <p>The ids of versions, uploads and sessions are derived from the log index. To avoid reusing an id that was issued
 * after the backup, the new log starts at an index that is computed from the clock and exceeds any earlier index.
 *
 * <p>The work is done in {@code import/}. A peer cannot start while that subdirectory exists.
 */
public final class MetadataImport {

    /**
     * The rate used to derive a log index from the current time. No real log grows at this rate, so the index exceeds
     * all earlier ones. It fits in a version id until the year 2109.
     */
    private static final long ENTRIES_PER_MILLI = 32;

    private static final long LOST_TERMS = 1L << 20;
    static final StoreMemory MEMORY = new StoreMemory(64L << 20, 32L << 20);
    private static final Pattern CLUSTER = Pattern.compile("(?m)^cluster ([0-9a-f-]{36})$");

    /**
     * The result of an import.
     *
     * @param backup the backup that was read
     * @param epoch the cluster's new epoch
     * @param index the index of the snapshot after which the log continues
     * @param sessions number of sessions that were open in the backup and are now closed
     * @param fileKeys fingerprints of the keys (in encryption-key files) that encrypted objects need
     * @param missingData the lines of a warning about objects whose data is not on the disks, or no lines
     * @param repaired null if no repair was requested
     */
    public record Imported(
            BackupReport backup,
            String peer,
            int epoch,
            long index,
            int sessions,
            List<String> fileKeys,
            List<String> missingData,
            @Nullable Repaired repaired) {
        public Imported {
            fileKeys = List.copyOf(fileKeys);
            missingData = List.copyOf(missingData);
        }
    }

    /**
     * @param problems number of problems that the consistency check found in the backup
     * @param left number of problems left after the repair
     * @param first descriptions of the first remaining problems
     */
    public record Repaired(long problems, long left, List<String> first) {

        public Repaired {
            first = List.copyOf(first);
        }
    }

    private record Restored(
            Restore.Done restore,
            List<String> fileKeys,
            List<String> missingData,
            @Nullable Repaired repaired) {}

    private final List<Path> nodeDirectories;
    private final MetaDirectory directory;
    private final Member peer;
    private final FsckRepair repair;
    private final Instant now;

    private MetadataImport(
            List<Path> nodeDirectories, MetaDirectory directory, Member peer, FsckRepair repair, Instant now) {
        this.nodeDirectories = nodeDirectories;
        this.directory = directory;
        this.peer = peer;
        this.repair = repair;
        this.now = now;
    }

    /** Returns the {@code id@host:port} under which a server with these settings runs its first peer. */
    public static String configuredPeer(UncheckedSettings given) {
        UncheckedSettings settings = given.withPeerDefaults();
        RaftSettings raft = settings.raft();
        String host = raft.peers().isEmpty()
                ? "127.0.0.1"
                : settings.text(settings.isSet("flare.advertise") ? "flare.advertise" : "flare.bind");
        if (raft.join() && settings.isSet("flare.advertise")) {
            throw new InvalidSettingException("This machine (" + host + ") is not in the list of peers. Import on a"
                    + " listed machine, and set --advertise to its entry.");
        }
        return RaftMembers.of(raft, host).own().toString();
    }

    /**
     * Imports a backup. Throws {@link IOException} if the directory is in use or the system time is before the backup's
     * time. Also throws if the backup is damaged, was written by a newer version, or belongs to a different cluster
     * than the data nodes in the directory.
     *
     * @param dataDir the {@code flare.data-dir} of the process that will use the metadata
     * @param peer {@code id@host:port}, as in {@code flare.raft.peers}
     */
    public static Imported run(InputStream backup, Path dataDir, String peer, FsckRepair repair) throws IOException {
        List<Path> children = Files.isDirectory(dataDir) ? DurableFiles.children(dataDir) : List.of();
        return run(backup, dataDir.resolve("meta"), children, peer, repair);
    }

    /** @param nodeDirectories the directories that may hold a data node, which must belong to the backup's cluster */
    static Imported run(InputStream backup, Path metaDir, List<Path> nodeDirectories, String peer, FsckRepair repair)
            throws IOException {
        Member member = Member.parse(peer);
        try (MetaDirectory directory = MetaDirectory.open(metaDir)) {
            directory.requireUnused();
            return new MetadataImport(
                            nodeDirectories,
                            directory,
                            member,
                            repair,
                            Clock.systemUTC().instant())
                    .run(backup);
        }
    }

    private Imported run(InputStream backup) throws IOException {
        Path work = directory.importing();
        Files.createDirectory(work);
        DurableFiles.sync(directory.root());
        try {
            return restoreInto(backup, work);
        } catch (IOException | RuntimeException e) {
            if (directory.unidentified()) {
                directory.deleteGroups();
                DurableFiles.deleteTree(work);
            }
            throw e;
        }
    }

    private Imported restoreInto(InputStream backup, Path work) throws IOException {
        Path state = Files.createDirectory(work.resolve("state"));
        BackupReport report = BackupReader.read(backup, target(state));
        RocksLibrary.load(directory.root());
        Path group = work.resolve("group");
        Restored result = restore(state, report.header(), group);
        Restore.Done restored = result.restore;
        Identity identity = new Identity(peer.id(), RestoredGroup.newId(now));
        LogFiles.begin(
                Files.createDirectories(group.resolve("current")), restored.position(), identity, peer.address());
        DurableFiles.syncTree(group);

        Files.move(group, directory.raft().resolve(identity.group().toString()));
        // Record the origin, so that a server with flare.disks recognizes an old peer as outdated if its disk returns.
        Origin origin = new Origin(report.header().cluster(), restored.epoch(), identity.group());
        new PeerRecord(0, Optional.of(origin)).write(directory.root());
        directory.writeIdentity(identity);
        DurableFiles.deleteTree(work);
        DurableFiles.sync(directory.root());
        return new Imported(
                report,
                peer.id(),
                restored.epoch(),
                restored.position().index(),
                restored.sessions(),
                result.fileKeys,
                result.missingData,
                result.repaired);
    }

    private BackupReader.Target target(Path state) {
        return new BackupReader.Target() {
            @Override
            public void header(BackupHeader header) throws IOException {
                FeatureLevel.check("The backup", header.featureLevel());
                // Check the clock and the cluster id now, to avoid failing after the whole backup has been read.
                nextLogIndex(header, now);
                rejectOtherClusters(header);
            }

            @Override
            public OutputStream file(String name) throws IOException {
                return new BufferedOutputStream(Files.newOutputStream(state.resolve(name)));
            }
        };
    }

    /** Derives the new log index from the time. Throws {@link IOException} if that index may already have been used. */
    public static long nextLogIndex(BackupHeader header, Instant now) throws IOException {
        // If an earlier restore ran on a clock that was ahead, the backup's log index can correspond to a time
        // after the backup was taken.
        Instant ofLog = timeOf(header.index()).plusMillis(1);
        Instant latest = ofLog.isAfter(header.taken()) ? ofLog : header.taken();
        if (now.isBefore(latest)) {
            throw new IOException("The system clock (" + now + ") is behind the time of the backup (" + latest
                    + "). Correct the clock first. Version and session ids are based on it, "
                    + "so old ids could otherwise be reused.");
        }
        return now.toEpochMilli() * ENTRIES_PER_MILLI;
    }

    /** Returns the time of the restore that has continued the log at this index. */
    public static Instant timeOf(long logIndex) {
        return Instant.ofEpochMilli(logIndex / ENTRIES_PER_MILLI);
    }

    private void rejectOtherClusters(BackupHeader header) throws IOException {
        for (Path node : nodeDirectories) {
            Optional<String> cluster = clusterOfDataNode(node);
            if (cluster.isPresent() && !cluster.get().equals(header.cluster().toString())) {
                throw new IOException("The backup is from cluster " + header.cluster() + ", but " + node
                        + " holds data of cluster " + cluster.get() + ". Use a backup of that cluster.");
            }
        }
    }

    /** Returns the cluster id of the data node in the directory, or empty if there is none. */
    static Optional<String> clusterOfDataNode(Path directory) throws IOException {
        Path identity = directory.resolve("identity");
        if (!Files.isRegularFile(identity)) {
            return Optional.empty();
        }
        Matcher cluster = CLUSTER.matcher(Files.readString(identity, StandardCharsets.ISO_8859_1));
        return cluster.find() ? Optional.of(cluster.group(1)) : Optional.empty();
    }

    private Restored restore(Path directory, BackupHeader header, Path group) throws IOException {
        Position from = new Position(header.term(), header.index());
        Position to = new Position(header.term() + LOST_TERMS, nextLogIndex(header, now));
        Path snapshot = group.resolve("sm").resolve("snapshot." + to.term() + "_" + to.index());
        Files.createDirectories(snapshot.getParent());
        TableCheck.readAll(directory);
        try (RocksState state = RocksState.open(directory, MEMORY)) {
            if (!state.applied().equals(from)) {
                throw new IOException("The backup's header gives log position " + from + ", but its contents are at "
                        + state.applied());
            }
            Repaired repaired = repair == FsckRepair.NONE ? null : repair(state);
            Restore.Done done = Restore.of(state, header.cluster(), to);
            state.checkpoint(snapshot);
            SnapshotDigests.Written written = SnapshotDigests.write(snapshot, Optional.empty());
            state.check(snapshot, to, written.files());
            List<String> fileKeys = state.query(new Query.GetMasterKeys()).keys().stream()
                    .map(MasterKey::fileKey)
                    .distinct()
                    .toList();
            return new Restored(done, fileKeys, new MissingData(state).check(nodeDirectories), repaired);
        }
    }

    private Repaired repair(RocksState state) throws IOException {
        FsckReport before = Fsck.run(state, Fsck.BLOBS_PER_PASS);
        Fsck.repair(state, repair, Fsck.BLOBS_PER_PASS, FsckFindings.REPAIR_BATCH_SIZE);
        FsckReport after = Fsck.run(state, Fsck.BLOBS_PER_PASS);
        return new Repaired(before.problems(), after.problems(), after.first());
    }
}
