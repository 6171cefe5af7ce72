package flare.metadata.peer;

import flare.backup.BackupHeader;
import flare.backup.BackupReader;
import flare.backup.BackupReport;
import flare.io.DurableFiles;
import flare.metadata.FeatureLevel;
import flare.metadata.FsckRepair;
import flare.metadata.FsckReport;
import flare.metadata.Query;
import flare.metadata.files.LogFiles;
import flare.metadata.files.MetaDirectory;
import flare.metadata.files.MetaDirectory.Identity;
import flare.metadata.files.SnapshotDigests;
import flare.metadata.fsck.Fsck;
import flare.metadata.fsck.FsckFindings;
import flare.metadata.fsck.Restore;
import flare.metadata.group.RaftMembers.Member;
import flare.metadata.rows.Store;
import flare.metadata.rows.TableCheck;
import flare.metadata.state.ReplicatedState.Position;
import flare.metadata.state.RocksState;
import flare.model.MasterKey;
import flare.rocksdb.RocksLibrary;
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
import java.util.UUID;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Makes the directory of a peer that goes on alone from a backup, while no process uses it. The group is a new one, so that
 * no peer of the old one that turns up again is ever heard. Its log goes on at an index that the clock tells, above those of
 * all entries that were ever written: what was issued after the backup and is lost (versions, uploads, sessions) is never
 * issued again for something else, nor is what was issued since the same backup was restored before.
 *
 * <p>Everything is made in {@code import/}; while that is there, no peer starts on the directory.
 */
public final class MetadataImport {

    /** More than any log takes for long, since each waits for a disk. Versions have room for so many until the year 2109. */
    private static final long ENTRIES_A_MILLI = 32;

    private static final long LOST_TERMS = 1L << 20;
    private static final Store.Memory MEMORY = new Store.Memory(64L << 20, 32L << 20);
    private static final Pattern CLUSTER = Pattern.compile("(?m)^cluster ([0-9a-f-]{36})$");

    /**
     * @param backup what was read
     * @param epoch of the cluster from now on
     * @param index of the snapshot that the log goes on behind
     * @param sessions that were open in the backup, and are closed
     * @param fileKeys fingerprints of the keys, in files named encryption-key, that encrypted objects need
     * @param repaired null if no repair was asked for
     */
    public record Imported(
            BackupReport backup,
            String peer,
            int epoch,
            long index,
            int sessions,
            List<String> fileKeys,
            @Nullable Repaired repaired) {
        public Imported {
            fileKeys = List.copyOf(fileKeys);
        }
    }

    /**
     * @param problems that a check of the backup's rows against each other found
     * @param left of them after the repair
     * @param first of those, a sentence each
     */
    public record Repaired(long problems, long left, List<String> first) {

        public Repaired {
            first = List.copyOf(first);
        }
    }

    private record Made(
            Restore.Done restore,
            List<String> fileKeys,
            @Nullable Repaired repaired) {}

    private final Path dataDir;
    private final MetaDirectory directory;
    private final Member peer;
    private final FsckRepair repair;
    private final Instant now;

    private MetadataImport(Path dataDir, MetaDirectory directory, Member peer, FsckRepair repair, Instant now) {
        this.dataDir = dataDir;
        this.directory = directory;
        this.peer = peer;
        this.repair = repair;
        this.now = now;
    }

    /**
     * Throws {@link IOException} with a sentence, if the directory is used, the clock is behind the backup, or that is damaged,
     * of a newer version or of another cluster than the data nodes in the directory.
     *
     * @param dataDir as {@code flare.data-dir} of the process that is to start on it
     * @param peer as in {@code flare.raft.peers}: {@code id@host:port}
     */
    public static Imported run(InputStream backup, Path dataDir, String peer, FsckRepair repair) throws IOException {
        Member member = Member.parse(peer);
        try (MetaDirectory directory = MetaDirectory.open(dataDir.resolve("meta"))) {
            directory.requireUnused();
            return new MetadataImport(
                            dataDir,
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
            return made(backup, work);
        } catch (IOException | RuntimeException e) {
            if (directory.unidentified()) {
                directory.forgetGroups();
                DurableFiles.deleteTree(work);
            }
            throw e;
        }
    }

    private Imported made(InputStream backup, Path work) throws IOException {
        Path state = Files.createDirectory(work.resolve("state"));
        BackupReport report = BackupReader.read(backup, target(state));
        RocksLibrary.load(directory.root().resolve("native"));
        Path group = work.resolve("group");
        Made made = restore(state, report.header(), group);
        Restore.Done restored = made.restore;
        Identity identity = new Identity(peer.id(), UUID.randomUUID());
        LogFiles.begin(
                Files.createDirectories(group.resolve("current")), restored.position(), identity, peer.address());
        DurableFiles.syncTree(group);

        Files.move(group, directory.raft().resolve(identity.group().toString()));
        directory.initialised(identity);
        DurableFiles.deleteTree(work);
        DurableFiles.sync(directory.root());
        return new Imported(
                report,
                peer.id(),
                restored.epoch(),
                restored.position().index(),
                restored.sessions(),
                made.fileKeys,
                made.repaired);
    }

    private BackupReader.Target target(Path state) {
        return new BackupReader.Target() {
            @Override
            public void header(BackupHeader header) throws IOException {
                FeatureLevel.check("The backup", header.featureLevel());
                // Better refused now than after the whole backup was read.
                goesOnAt(header, now);
                refuseOtherClusters(header);
            }

            @Override
            public OutputStream file(String name) throws IOException {
                return new BufferedOutputStream(Files.newOutputStream(state.resolve(name)));
            }
        };
    }

    /** The log's index. Throws {@link IOException} if the clock tells one that may have been used. */
    static long goesOnAt(BackupHeader header, Instant now) throws IOException {
        // Of a cluster that was restored before, by a clock that was ahead.
        Instant ofLog = Instant.ofEpochMilli(header.index() / ENTRIES_A_MILLI + 1);
        Instant latest = ofLog.isAfter(header.taken()) ? ofLog : header.taken();
        if (now.isBefore(latest)) {
            throw new IOException("the clock of this machine says " + now + ", but the backup is of " + latest
                    + ": set the clock, since it tells which versions and sessions were never given out");
        }
        return now.toEpochMilli() * ENTRIES_A_MILLI;
    }

    private void refuseOtherClusters(BackupHeader header) throws IOException {
        List<Path> nodes;
        try (Stream<Path> children = Files.list(dataDir)) {
            nodes = children.map(child -> child.resolve("identity"))
                    .filter(Files::isRegularFile)
                    .toList();
        }
        for (Path node : nodes) {
            Matcher cluster = CLUSTER.matcher(Files.readString(node, StandardCharsets.ISO_8859_1));
            if (cluster.find() && !cluster.group(1).equals(header.cluster().toString())) {
                throw new IOException("the backup is of cluster " + header.cluster() + ", but " + node.getParent()
                        + " holds data of cluster " + cluster.group(1) + ": take a backup of that one");
            }
        }
    }

    private Made restore(Path directory, BackupHeader header, Path group) throws IOException {
        Position from = new Position(header.term(), header.index());
        Position to = new Position(header.term() + LOST_TERMS, goesOnAt(header, now));
        Path snapshot = group.resolve("sm").resolve("snapshot." + to.term() + "_" + to.index());
        Files.createDirectories(snapshot.getParent());
        TableCheck.readAll(directory);
        try (RocksState state = RocksState.open(directory, MEMORY)) {
            if (!state.applied().equals(from)) {
                throw new IOException("the backup says that it is of " + from + ", its rows are of " + state.applied());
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
            return new Made(done, fileKeys, repaired);
        }
    }

    private Repaired repair(RocksState state) throws IOException {
        FsckReport before = Fsck.run(state, Fsck.BLOBS_PER_PASS);
        Fsck.repair(state, repair, Fsck.BLOBS_PER_PASS, FsckFindings.REPAIR_BATCH_SIZE);
        FsckReport after = Fsck.run(state, Fsck.BLOBS_PER_PASS);
        return new Repaired(before.problems(), after.problems(), after.first());
    }
}
