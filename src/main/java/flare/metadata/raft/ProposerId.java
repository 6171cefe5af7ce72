package flare.metadata.raft;

import flare.metadata.PeerIds;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.UUID;
import org.apache.ratis.protocol.ClientId;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.RaftConfiguration;
import org.jspecify.annotations.Nullable;

/**
 * Identifies the process that sent a proposal. Half of the Ratis client id is derived from its name. The other half
 * is random for each start, because Ratis deduplicates calls by client id and call id.
 */
final class ProposerId {

    private ProposerId() {}

    static ClientId newClientId(RaftPeerId peer) {
        return ClientId.valueOf(new UUID(of(peer), UUID.randomUUID().getLeastSignificantBits()));
    }

    static long of(ClientId caller) {
        return caller.getUuid().getMostSignificantBits();
    }

    static long of(RaftPeerId peer) {
        byte[] name = PeerIds.processOf(peer.toString()).getBytes(StandardCharsets.UTF_8);
        return UUID.nameUUIDFromBytes(name).getMostSignificantBits();
    }

    /** Caches the voters' proposer ids, because every proposal needs them and computing each one requires a hash. */
    static final class Voters {

        private volatile @Nullable Named last;

        private record Named(RaftConfiguration configuration, List<Long> members) {}

        /**
         * Returns the voters' ids. They are cached per configuration, which Ratis replaces on each membership change.
         */
        List<Long> of(RaftConfiguration configuration) {
            Named known = last;
            if (known == null || !known.configuration.equals(configuration)) {
                known = new Named(
                        configuration,
                        configuration.getCurrentPeers().stream()
                                .map(peer -> ProposerId.of(peer.getId()))
                                .toList());
                last = known;
            }
            return known.members;
        }
    }
}
