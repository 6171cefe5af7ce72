package flare.metadata.recovery;

import flare.metadata.FsckRepair;
import flare.metadata.PeerIds;
import flare.metadata.files.CommitRecord;
import flare.metadata.files.FoundPeer;
import flare.metadata.files.MetaDirectory;
import flare.metadata.files.PeerRecord.Origin;
import flare.metadata.files.RestoreRecord;
import flare.metadata.files.StoppedPeer;
import flare.metadata.files.VoteFile;
import flare.util.io.IoReason;
import flare.util.rocksdb.RocksLibrary;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.UUID;
import java.util.stream.Stream;

/**
 * Restores the metadata of a stopped server that has lost the majority of its voters, from the most advanced surviving
 * peer. It is an {@link OfflineExport} followed by a {@link MetadataImport}, so the result is a new Raft group.
 */
public final class MetadataRecovery {

    private static final String DEFAULT_ADDRESS = "127.0.0.1:8010";

    /**
     * A surviving peer.
     *
     * @param last the position of its last log entry
     */
    public record Survivor(String id, Path directory, boolean voter, String last, Optional<String> damage) {}

    private final StoppedDisks disks;
    /** The peers of the newest group, most advanced first. */
    private final List<StoppedPeer> peers;
    /** The recorded restores of this cluster. */
    private final List<RestoreRecord> restores;

    private MetadataRecovery(StoppedDisks disks, List<RestoreRecord> restores, List<StoppedPeer> peers) {
        this.disks = disks;
        this.restores = restores;
        this.peers = peers;
    }

    /**
     * Reads the peers on the disks without changing them. Throws if the disks belong to several clusters.
     *
     * @param dataDir the server's {@code flare.data-dir}, if it is known
     */
    public static MetadataRecovery inspect(StoppedDisks disks, Optional<Path> dataDir) throws IOException {
        List<FoundPeer> directories = disks.disks().stream()
                .map(disk -> FoundPeer.in(disk.resolve(StoppedDisks.META)))
                .toList();
        Map<Path, String> clusters = findClusters(disks, directories);
        List<RestoreRecord> restores = Stream.concat(dataDir.stream(), disks.disks().stream())
                .flatMap(directory -> RestoreRecord.findIn(directory).stream())
                .filter(restore ->
                        clusters.containsValue(restore.origin().cluster().toString()))
                .toList();
        List<StoppedPeer> found = new ArrayList<>();
        List<FoundPeer> all = ownDirectories(disks, directories, clusters);
        for (FoundPeer own : all) {
            try {
                StoppedPeer.read(own.directory())
                        .ifPresent(peer -> found.add(withStartupDamage(peer, own, all, dataDir)));
            } catch (IOException e) {
                disks.warn("Cannot read the peer in " + own.directory() + ": " + IoReason.of(e));
            }
        }
        // Every restore starts a new group at a higher index than any before it.
        Optional<UUID> group = found.stream()
                .max(Comparator.comparingLong(peer -> peer.last().index()))
                .map(peer -> peer.identity().group());
        return new MetadataRecovery(
                disks,
                restores,
                found.stream()
                        .filter(peer -> group.equals(Optional.of(peer.identity().group())))
                        .sorted(Comparator.comparing(StoppedPeer::last, StoppedPeer.LOG_ORDER.reversed()))
                        .toList());
    }

    /** Returns the cluster of each data node, or of each peer if there are no data nodes. Throws if they differ. */
    private static Map<Path, String> findClusters(StoppedDisks disks, List<FoundPeer> found) throws IOException {
        Map<Path, String> clusters = new TreeMap<>();
        for (Path disk : disks.disks()) {
            try {
                MetadataImport.clusterOfDataNode(disk).ifPresent(cluster -> clusters.put(disk, cluster));
            } catch (IOException e) {
                disks.warn("Cannot read the data node's identity in " + disk + ": " + IoReason.of(e));
            }
        }
        if (clusters.isEmpty()) {
            found.forEach(peer -> peer.origin()
                    .ifPresent(origin ->
                            clusters.put(peer.directory(), origin.cluster().toString())));
        }
        if (Set.copyOf(clusters.values()).size() > 1) {
            throw new IOException("The directories belong to different clusters: " + clusters
                    + ". Run the command again without those that do not belong to this server.");
        }
        return clusters;
    }

    /** Returns the metadata directories, except for those that belong to a different cluster. */
    private static List<FoundPeer> ownDirectories(
            StoppedDisks disks, List<FoundPeer> found, Map<Path, String> clusters) {
        Optional<Origin> ownOrigin = found.stream()
                .flatMap(peer -> peer.origin().stream())
                .filter(origin -> clusters.containsValue(origin.cluster().toString()))
                .findFirst();
        List<FoundPeer> own = new ArrayList<>();
        for (FoundPeer peer : found) {
            if (peer.origin()
                    .map(origin -> clusters.containsValue(origin.cluster().toString()))
                    .orElseGet(() -> Ownership.of(peer, ownOrigin) == Ownership.OWN)) {
                own.add(peer);
            } else {
                disks.warn(peer.directory() + " is ignored because it is not recorded as a peer of this cluster");
            }
        }
        return own;
    }

    /** Adds the damage outside the log that also keeps a server from starting the peer. */
    private static StoppedPeer withStartupDamage(
            StoppedPeer peer, FoundPeer found, List<FoundPeer> all, Optional<Path> dataDir) {
        Optional<String> damage = peer.damage().or(found::damage);
        try {
            MetaDirectory.checkExpectedIndex(peer.root(), peer.last().index());
            CommitRecord.check(peer, all, dataDir);
            VoteFile.checkBaseTerm(peer.root());
        } catch (IOException e) {
            damage = damage.or(() -> Optional.of(IoReason.of(e)));
        }
        return new StoppedPeer(peer.root(), peer.identity(), peer.last(), peer.voters(), peer.address(), damage);
    }

    public List<Survivor> survivors() {
        return peers.stream()
                .map(peer -> new Survivor(
                        peer.identity().peer(),
                        peer.root(),
                        voters().contains(peer.identity().peer()),
                        peer.last().toString(),
                        peer.damage()))
                .toList();
    }

    public List<String> warnings() {
        return disks.warnings();
    }

    /** Returns the voters according to the most advanced peer. */
    public List<String> voters() {
        return voterSets().stream().flatMap(List::stream).distinct().sorted().toList();
    }

    private List<List<String>> voterSets() {
        return peers.isEmpty() ? List.of() : peers.get(0).voters();
    }

    /** Completes a recovery that was interrupted while no other peer was left. Returns false if there is none. */
    public boolean completeInterrupted() throws IOException {
        return peers.isEmpty() && disks.publishInterrupted(restores);
    }

    /**
     * Throws unless a recovery is both possible and necessary.
     *
     * @param lost the other processes whose voters the operator declares lost; all others are assumed to be intact
     */
    public void check(Set<String> lost) throws IOException {
        if (peers.isEmpty()) {
            throw new IOException("None of the directories contains a metadata peer. Check that the disks are mounted."
                    + " If all peers are lost, restore a backup with 'flare metadata import'.");
        }
        rejectOutdated();
        List<String> intact = peers.stream()
                .filter(peer -> peer.damage().isEmpty())
                .map(peer -> peer.identity().peer())
                .toList();
        if (isMajority(intact)) {
            throw new IOException("A majority of the voters " + voters() + " is still on these disks, so no recovery is"
                    + " needed. Start the server. If it reports that a peer is damaged and does not serve requests,"
                    + " keep that peer, because it may have the last writes. Export each peer with 'flare metadata"
                    + " export --dir', and import the backup with the highest term and log entry.");
        }
        List<String> remote = voters().stream()
                .filter(id -> !PeerIds.processOf(id).equals(process()) && !lost.contains(PeerIds.processOf(id)))
                .toList();
        List<String> possible = new ArrayList<>(intact);
        possible.addAll(remote);
        if (isMajority(possible)) {
            List<String> processes =
                    remote.stream().map(PeerIds::processOf).distinct().toList();
            throw new IOException("A majority may still exist, because the voters " + remote + " belong to other"
                    + " processes. Start those processes if you can. Otherwise make sure that they are stopped, and name"
                    + " the ones whose metadata is lost, as in --lost " + String.join(",", processes));
        }
    }

    /** Takes the group from the peer's identity, because the record of its origin may be missing or damaged. */
    private void rejectOutdated() throws IOException {
        List<RestoreRecord> later = restores.isEmpty()
                ? List.of()
                : RestoreRecord.replacing(
                        new Origin(
                                restores.get(0).origin().cluster(),
                                0,
                                peers.get(0).identity().group()),
                        restores);
        if (!later.isEmpty()) {
            throw new IOException("The surviving peers are outdated, because "
                    + RestoreRecord.describeOutdated(later, "run this command again") + ".");
        }
    }

    private boolean isMajority(List<String> ids) {
        return !voterSets().isEmpty() && StoppedPeer.isMajority(ids, voterSets());
    }

    private String process() {
        return PeerIds.processOf(peers.get(0).identity().peer());
    }

    /**
     * Replaces all peers on the disks with one peer that has the process's plain id.
     *
     * @param raftPort the value of {@code flare.raft.port}, which is used if no member has that id any more
     */
    public StoppedDisks.Replaced run(Set<String> lost, int raftPort, Instant now) throws IOException {
        check(lost);
        Path target = disks.chooseTarget(Optional.of(peers.get(0).root()));
        Path work = disks.createWorkDirectory(target);
        RocksLibrary.load(work);
        OfflineExport.Result export = exportFurthest(work, now);
        export.warnings().forEach(disks::warn);

        try (InputStream backup = export.backup().asStream()) {
            return disks.restore(backup, target, process() + "@" + findAddress(raftPort), FsckRepair.NONE);
        }
    }

    /** Returns the address of the recovered peer. It has the configured port, which may differ from the survivor's. */
    private String findAddress(int raftPort) {
        return Optional.ofNullable(FoundPeer.in(peers.get(0).root()).members().get(process()))
                .orElseGet(() -> peers.stream()
                        .flatMap(peer -> peer.address().stream())
                        .findFirst()
                        .orElse(DEFAULT_ADDRESS)
                        .replaceFirst("[0-9]+$", Integer.toString(raftPort)));
    }

    /**
     * Exports the most advanced state. Tries several peers if necessary, because a damaged peer's export may end before
     * or after its reported log position.
     */
    private OfflineExport.Result exportFurthest(Path work, Instant now) throws IOException {
        Optional<OfflineExport.Result> best = Optional.empty();
        for (StoppedPeer peer : peers) {
            if (best.isPresent()
                    && peer.damage().isEmpty()
                    && StoppedPeer.LOG_ORDER.compare(peer.last(), best.get().position()) <= 0) {
                continue;
            }
            try {
                best = Optional.of(OfflineExport.furthest(best, OfflineExport.of(peer, work, now)));
            } catch (IOException e) {
                disks.warn(Objects.requireNonNullElse(e.getMessage(), e.toString()));
            }
        }
        return best.orElseThrow(() -> new IOException("No surviving peer is readable: "
                + String.join("; ", disks.warnings()) + ". Restore a backup with 'flare metadata import'."));
    }
}
