package flare.config;

import flare.config.value.Allowed;
import flare.config.value.NotAllowedException;
import flare.model.ByteSize;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * Settings of the Raft log. Each is described under {@code flare.raft} in reference.conf.
 *
 * @param peer this process's peer id. The default is {@code {host}_{port}}, taken from this process's entry in
 *     {@code peers}, or {@code api-1} if there are no peers.
 * @param peers {@code id@host:port} of each initial peer, including this one; empty for a single process
 * @param join true if this process is not listed in {@code peers} and joins the existing Raft group
 */
public record RaftSettings(
        int port,
        Optional<String> peer,
        List<String> peers,
        boolean join,
        boolean insecure,
        Duration electionTimeoutMin,
        Duration electionTimeoutMax,
        Duration readTimeout,
        Duration joinSilence,
        int maxPending,
        int maxEntryCommands,
        ByteSize maxEntryBytes,
        int entriesInFlight,
        long snapshotEntries,
        ByteSize snapshotBytes,
        ByteSize segmentSize,
        double reserve,
        ByteSize stateWriteBuffer,
        ByteSize stateBlockCache,
        ByteSize inlineBudget) {

    /** The minimum memory for RocksDB. With less, it would constantly flush and reread the same blocks. */
    private static final ByteSize MIN_STATE_MEMORY = ByteSize.mebibytes(1);

    public RaftSettings {
        Allowed.port("port", port);
        if (join && (peers.isEmpty() || peer.isEmpty())) {
            throw new NotAllowedException(
                    "join",
                    "false unless raft.peers (the group to join) and raft.peer (this process's " + "name) are set");
        }
        if (electionTimeoutMin.compareTo(electionTimeoutMax) >= 0) {
            throw new NotAllowedException("election-timeout-min", "less than election-timeout-max");
        }
        Allowed.positive("election-timeout-min", electionTimeoutMin);
        Allowed.positive("read-timeout", readTimeout);
        if (joinSilence.compareTo(electionTimeoutMax) <= 0) {
            throw new NotAllowedException("join-silence", "more than election-timeout-max");
        }
        Allowed.atLeast("max-pending", maxPending, 1);
        Allowed.atLeast("max-entry-commands", maxEntryCommands, 1);
        Allowed.positive("max-entry-bytes", maxEntryBytes);
        Allowed.atLeast("entries-in-flight", entriesInFlight, 1);
        Allowed.atLeast("snapshot-entries", snapshotEntries, 1);
        Allowed.positive("snapshot-bytes", snapshotBytes);
        Allowed.positive("segment-size", segmentSize);
        Allowed.share("reserve", reserve);
        if (stateWriteBuffer.bytes() != 0 && stateWriteBuffer.bytes() < MIN_STATE_MEMORY.bytes()) {
            throw new NotAllowedException(
                    "state-write-buffer", "0 (automatic) or at least " + MIN_STATE_MEMORY.format());
        }
        if (stateBlockCache.bytes() != 0 && stateBlockCache.bytes() < MIN_STATE_MEMORY.bytes()) {
            throw new NotAllowedException(
                    "state-block-cache", "0 (automatic) or at least " + MIN_STATE_MEMORY.format());
        }
    }

    /** Returns true if this process bootstraps a single-peer Raft group when its directory is empty. */
    public boolean bootstrapsAlone() {
        return peers.size() <= 1 && !join;
    }
}
