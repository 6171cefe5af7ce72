package flare.metadata.peer;

import flare.metadata.PeerIds;
import flare.metadata.files.CommitRecord;
import flare.metadata.files.FoundPeer;
import flare.metadata.files.LogFiles;
import flare.metadata.files.LogTail;
import flare.metadata.files.MetaDirectory;
import flare.metadata.files.PeerRecord.Origin;
import flare.metadata.files.RestoreRecord;
import flare.metadata.files.StoppedPeer;
import flare.metadata.recovery.Ownership;
import flare.metadata.recovery.StoppedDisks;
import flare.model.FlareException;
import flare.util.DaemonThreads;
import flare.util.io.DiskSet;
import flare.util.io.IoReason;
import flare.util.io.SpaceReserve;
import flare.util.io.WriteObstacle;
import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.BiConsumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The metadata directories of this process at one moment, divided by whether a Raft peer could write to them.
 *
 * @param peers the intact peers of the Raft log in use
 * @param standalone true if no other process is configured
 */
record PeerDirectories(
        List<FoundPeer> peers,
        List<Path> writable,
        Map<Path, WriteObstacle> obstacles,
        boolean standalone,
        Path dataDir) {

    /** The space that a peer needs for its start, most of it for a log segment. */
    private static final int START_BYTES = 5 << 20;

    /** Examines the directories with a time limit. Not thread-safe. */
    static final class Examiner {
        private static final long LIMIT_SECONDS = 5;

        private Future<?> last = CompletableFuture.completedFuture(true);
        private List<List<DiskSet.Disk>> lastDisks = List.of();

        /** Also releases reserved space where that is needed. */
        PeerDirectories examine(RaftMetadata.Options options, Optional<RaftMetadata.Disks> disks) throws IOException {
            List<List<DiskSet.Disk>> present = disks.map(
                            own -> List.of(own.set().healthy(), own.set().readOnly()))
                    .orElse(List.of());
            // A disk that hangs is taken out of service, and must then not keep the others from being examined.
            if (!last.isDone() && present.equals(lastDisks)) {
                throw new IOException("a metadata disk does not respond");
            }
            FutureTask<PeerDirectories> task = new FutureTask<>(() -> read(options, disks));
            last = task;
            lastDisks = present;
            DaemonThreads.start("peer-directories", task);
            try {
                return task.get(LIMIT_SECONDS, TimeUnit.SECONDS);
            } catch (ExecutionException e) {
                throw new IOException(FlareException.rootMessage(e), e);
            } catch (TimeoutException e) {
                throw new IOException("a metadata disk does not respond", e);
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                throw new IOException("the process is stopping", e);
            }
        }
    }

    private static PeerDirectories read(RaftMetadata.Options options, Optional<RaftMetadata.Disks> disks)
            throws IOException {
        Map<Path, WriteObstacle> obstacles = new TreeMap<>();
        List<Path> writable = new ArrayList<>();
        BiConsumer<Path, Path> probe = (disk, directory) -> {
            new SpaceReserve(disk).releaseIfNeeded();
            WriteObstacle.in(disk, START_BYTES)
                    .ifPresentOrElse(found -> obstacles.put(directory, found), () -> writable.add(directory));
        };
        if (RaftMetadata.isUsed(options.directory())) {
            probe.accept(options.directory(), options.directory());
        }
        disks.map(RaftMetadata.Disks::set).ifPresent(set -> {
            set.healthy().stream().filter(set::isMounted).forEach(disk -> probe.accept(disk.directory(), metaOn(disk)));
            set.readOnly().forEach(disk -> obstacles.put(metaOn(disk), WriteObstacle.READ_ONLY));
        });
        List<Path> present = Stream.concat(writable.stream(), obstacles.keySet().stream())
                .distinct()
                .toList();
        List<FoundPeer> found = present.stream()
                .map(FoundPeer::in)
                .filter(peer -> !peer.isUnused())
                .toList();
        Optional<Origin> origin = Ownership.choose(found, disks.flatMap(RaftMetadata.Disks::cluster));
        List<RestoreRecord> restores = Stream.concat(present.stream(), Stream.of(options.directory()))
                .flatMap(directory ->
                        RestoreRecord.findIn(directory.toAbsolutePath().resolveSibling("")).stream())
                .toList();
        boolean outdated = disks.isPresent()
                && origin.filter(own -> !RestoreRecord.replacing(own, restores).isEmpty())
                        .isPresent();
        return new PeerDirectories(
                found.stream()
                        .filter(peer -> !outdated && PeerRestarts.isIntact(peer, origin))
                        .toList(),
                writable,
                obstacles,
                options.raft().peers().isEmpty(),
                options.directory().toAbsolutePath().resolveSibling(""));
    }

    private static Path metaOn(DiskSet.Disk disk) {
        return disk.directory().resolve(StoppedDisks.META);
    }

    /** Returns true if the writable directories suffice. A standalone server needs a majority of its voters. */
    boolean allowRaft() throws IOException {
        if (!standalone) {
            return !writable.isEmpty();
        }
        List<FoundPeer> usable = peers.stream()
                .filter(peer -> writable.contains(peer.directory()))
                .toList();
        Set<String> ids = usable.stream().flatMap(peer -> peer.id().stream()).collect(Collectors.toSet());
        for (FoundPeer peer : usable) {
            List<List<String>> voters = LogFiles.recordedVoterSets(peer.directory());
            // A peer without a stored configuration may never have joined, so it cannot stand in for the others.
            if (voters.isEmpty() ? 2 * usable.size() > peers.size() : StoppedPeer.isMajority(ids, voters)) {
                return true;
            }
        }
        return false;
    }

    UUID readGroup() throws IOException {
        Optional<StoppedPeer> peer = peers.isEmpty()
                ? Optional.empty()
                : StoppedPeer.read(peers.get(0).directory());
        return peer.orElseThrow(() -> new IOException("no disk holds an intact Raft peer"))
                .identity()
                .group();
    }

    /** Returns the obstacle if it keeps Raft from running. */
    Optional<WriteObstacle> blocking() throws IOException {
        Optional<WriteObstacle> obstacle = peers.stream()
                .flatMap(peer -> Stream.ofNullable(obstacles.get(peer.directory())))
                .findFirst();
        return obstacle.isEmpty() || allowRaft() ? Optional.empty() : obstacle;
    }

    /**
     * Opens a state with every acknowledged entry. It omits the entries that cannot have been acknowledged, because a
     * later leader may discard them.
     *
     * @param applied the last index that this process's peers applied before they stopped, if that is known
     */
    StoppedState openState(OptionalLong applied) throws IOException {
        List<StoppedPeer> logs = new ArrayList<>();
        List<String> problems = new ArrayList<>();
        for (FoundPeer found : peers) {
            try {
                StoppedPeer peer = StoppedPeer.read(found.directory())
                        .orElseThrow(
                                () -> new NoSuchFileException(found.directory().toString()));
                MetaDirectory.checkExpectedIndex(peer.root(), peer.last().index());
                CommitRecord.check(peer, peers, Optional.of(dataDir));
                peer.damage().ifPresentOrElse(problems::add, () -> logs.add(peer));
            } catch (IOException e) {
                problems.add(IoReason.of(e));
            }
        }
        StoppedPeer complete = chooseComplete(logs)
                .orElseThrow(() -> new IOException("this process cannot read the logs of a majority of the voters"
                        + (problems.isEmpty() ? "" : ": " + String.join("; ", problems))));
        // A leader in another process acknowledges entries before the local peers apply them.
        boolean oneProcess = complete.voters().stream()
                        .flatMap(List::stream)
                        .map(PeerIds::processOf)
                        .distinct()
                        .count()
                == 1;
        if (applied.isPresent() && oneProcess) {
            return StoppedState.open(complete, applied.getAsLong());
        }
        List<LogTail> tails = new ArrayList<>();
        for (StoppedPeer log : logs) {
            tails.add(LogTail.read(log));
        }
        long last = tails.get(logs.indexOf(complete))
                .lastPossiblyCommitted(tails, complete.voters().get(0));
        return StoppedState.open(complete, last);
    }

    /** Returns the shortest log that could win an election, and thus has every committed entry. */
    static Optional<StoppedPeer> chooseComplete(List<StoppedPeer> logs) {
        Set<String> supporters = new HashSet<>();
        for (StoppedPeer peer : logs.stream()
                .sorted(Comparator.comparing(StoppedPeer::last, StoppedPeer.LOG_ORDER))
                .toList()) {
            supporters.add(peer.identity().peer());
            if (!peer.voters().isEmpty() && StoppedPeer.isMajority(supporters, peer.voters())) {
                return Optional.of(peer);
            }
        }
        return Optional.empty();
    }
}
