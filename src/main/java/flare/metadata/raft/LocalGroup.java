package flare.metadata.raft;

import flare.metadata.PeerIds;
import flare.metadata.files.CommitRecord;
import java.nio.file.Path;
import java.time.Clock;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.RaftConfiguration;
import org.jspecify.annotations.Nullable;

/**
 * The state that the local peers of one process share.
 *
 * <p>A leader must normally ask a majority whether a newer leader exists before it serves a read. If its committed
 * configuration has only local voters, the next leader can only be local too, and that leader records its term here
 * before it commits anything. Comparing terms therefore replaces the round trip (invariant E9).
 */
public final class LocalGroup {

    private record Checked(RaftConfiguration configuration, boolean isLocal) {}

    private final String process;
    private final LogClock clock;
    private final Path dataDir;
    private final boolean hasDisks;
    private final Supplier<List<CommitRecord>> commitRecords;
    private final AtomicLong highestLeaderTerm = new AtomicLong();
    private final AtomicLong changedIndex = new AtomicLong(-1);
    private final Map<String, RatisNode> running = new ConcurrentHashMap<>();
    private volatile @Nullable Checked last;

    /** @param commitRecords returns the records of the local peers without accessing a disk */
    public LocalGroup(
            String process, Clock clock, Path dataDir, boolean hasDisks, Supplier<List<CommitRecord>> commitRecords) {
        this.hasDisks = hasDisks;
        this.dataDir = dataDir;
        this.commitRecords = commitRecords;
        this.process = process;
        this.clock = new LogClock(ProposerId.of(RaftPeerId.valueOf(process)), clock, System::nanoTime);
    }

    public String process() {
        return process;
    }

    /** Returns false if the data directory is the only place for a peer, so that a failed peer cannot be replaced. */
    boolean hasDisks() {
        return hasDisks;
    }

    void add(RatisNode started) {
        running.put(started.peer(), started);
    }

    void remove(RatisNode closing) {
        running.remove(closing.peer(), closing);
    }

    Optional<RatisNode> find(RaftPeerId peer) {
        return Optional.ofNullable(running.get(peer.toString()));
    }

    Path dataDir() {
        return dataDir;
    }

    List<CommitRecord> commitRecords() {
        return commitRecords.get();
    }

    /** Returns the shared clock, so that a peer that starts after a clock jump does not accept the jump. */
    LogClock clock() {
        return clock;
    }

    /** Records that a leader was elected in {@code term}. A local leader must call this before it sends anything. */
    void elected(long term) {
        highestLeaderTerm.accumulateAndGet(term, Math::max);
    }

    /** Records that a local peer has applied a change. Returns the highest such index. */
    long advanceChangedIndex(long index) {
        return changedIndex.accumulateAndGet(index, Math::max);
    }

    /** Returns true if no leader can have been elected after the ready leader of {@code term}. */
    boolean isLatestLeader(long term, RaftConfiguration configuration, long committedIndex) {
        return configuration.getLogEntryIndex() <= committedIndex
                && hasOnlyLocalVoters(configuration)
                && highestLeaderTerm.get() == term;
    }

    boolean hasOnlyLocalVoters(RaftConfiguration configuration) {
        Checked known = last;
        if (known == null || !known.configuration.equals(configuration)) {
            known = new Checked(
                    configuration,
                    configuration.getCurrentPeers().stream().allMatch(peer -> runs(peer.getId()))
                            && configuration.getPreviousPeers().stream().allMatch(peer -> runs(peer.getId())));
            last = known;
        }
        return known.isLocal;
    }

    private boolean runs(RaftPeerId peer) {
        return PeerIds.processOf(peer.toString()).equals(process);
    }
}
