package flare.metadata.raft;

import flare.metadata.files.LogFiles;
import flare.metadata.files.LogGap;
import flare.metadata.group.PeerRpc;
import flare.metadata.group.RaftTransport;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.RaftPeerId;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Detects a metadata directory that was restored from an older copy. The other running peers remember this peer's
 * commit index, and this peer had synced its log at least up to that index. If the local log now ends earlier, this
 * peer has forgotten votes and acknowledged entries, and letting it vote could lose committed data.
 */
final class RollbackCheck {

    private static final Logger LOG = LoggerFactory.getLogger(RollbackCheck.class);
    /** Maximum startup delay caused by unreachable peers. */
    private static final Duration TIMEOUT = Duration.ofSeconds(3);

    private final RaftGroupId group;
    private final RaftPeerId own;
    private final List<RaftPeer> configured;
    private final RaftTransport transport;

    /** The {@code configured} peers are also queried, because an old copy of the directory may list no other peers. */
    RollbackCheck(RaftGroupId group, RaftPeerId own, List<RaftPeer> configured, RaftTransport transport) {
        this.configured = List.copyOf(configured);
        this.group = group;
        this.own = own;
        this.transport = transport;
    }

    /**
     * Throws {@link IOException} if another peer knows that this peer's log was longer.
     *
     * @param current the Ratis directory that contains the log
     * @param last the index of the last entry in the log or a snapshot
     */
    void check(Path current, long last) throws IOException {
        List<RaftPeer> others = Stream.concat(LogFiles.recordedPeers(current).stream(), configured.stream())
                .filter(peer -> !peer.getId().equals(own))
                .distinct()
                .toList();
        List<CompletableFuture<OptionalLong>> responses = others.stream()
                .map(other -> CompletableFuture.supplyAsync(
                        () -> committed(other), task -> new Thread(task, "raft-memory").start()))
                .toList();
        for (int i = 0; i < others.size(); i++) {
            OptionalLong known = responses.get(i).join();
            if (known.isPresent() && known.getAsLong() > last) {
                throw new IOException("The Raft log ends at entry " + last + ", but peer "
                        + others.get(i).getId() + " knows that this peer had entry " + known.getAsLong() + ", so "
                        + current + " was restored from an older copy. Restore the newest copy. "
                        + "If you cannot, leave this peer stopped and " + LogGap.REMEDY);
            }
        }
    }

    private OptionalLong committed(RaftPeer other) {
        try (PeerRpc rpc = new PeerRpc(TIMEOUT, transport)) {
            return rpc.info(other, group).getCommitInfos().stream()
                    .filter(info -> RaftPeerId.valueOf(info.getServer().getId()).equals(own))
                    .mapToLong(info -> info.getCommitIndex())
                    .max();
        } catch (IOException | RuntimeException e) {
            LOG.info(
                    "Peer {} has not responded yet, so it cannot confirm that the local Raft log is complete",
                    other.getId());
            LOG.debug("The rollback check failed", e);
            return OptionalLong.empty();
        }
    }
}
