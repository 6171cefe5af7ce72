package flare.metadata.group;

import flare.metadata.group.RaftMembers.Member;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.apache.ratis.protocol.RaftGroupId;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps a standalone store from becoming a cluster until all other listed machines are known to be empty. Stores that
 * began in a single directory share their group id and their peer id, so Raft itself could mix two of them.
 */
public final class GrowthCheck {
    private static final Logger LOG = LoggerFactory.getLogger(GrowthCheck.class);
    private static final Duration TIMEOUT = Duration.ofSeconds(2);
    private static final Duration LOG_INTERVAL = Duration.ofSeconds(10);

    private GrowthCheck() {}

    /** Waits without a time limit. Throws if another machine has a store. */
    public static void awaitEmptyMachines(RaftMembers members, RaftTransport transport) throws IOException {
        long nextLogNanos = System.nanoTime() + LOG_INTERVAL.toNanos();
        try (PeerRpc rpc = new PeerRpc(TIMEOUT, transport)) {
            for (Member other : members.others()) {
                for (Optional<String> problem = query(rpc, members, other);
                        problem.isPresent();
                        problem = query(rpc, members, other)) {
                    if (System.nanoTime() - nextLogNanos >= 0) {
                        nextLogNanos = System.nanoTime() + LOG_INTERVAL.toNanos();
                        LOG.info(
                                "The store on {} is waiting to become a cluster: {} {}. Start or restart that machine with the same --peers. Do not empty disks that hold data: two stores cannot be merged (docs/growing.md). If you have just imported a backup into a cluster, repeat the import with --replace and --peers.",
                                members.own().host(),
                                other.host(),
                                problem.get());
                    }
                    GroupClient.pause();
                }
            }
        }
    }

    /** Returns empty if the machine is waiting for its first cluster, and otherwise the reason why that is unknown. */
    private static Optional<String> query(PeerRpc rpc, RaftMembers members, Member other) throws IOException {
        List<RaftGroupId> groups;
        try {
            groups = rpc.groups(other.toPeer());
        } catch (IOException | RuntimeException e) {
            return Optional.of(PeerRpc.describeFailure(e));
        }
        if (Founder.decode(groups, members.group(), other.id())
                .filter(founder -> founder.stage() == BootstrapRule.Stage.FRESH)
                .isPresent()) {
            return Optional.empty();
        }
        if (groups.isEmpty()
                || MovedPeers.fetchMembers(rpc, other, groups.get(0)).isEmpty()) {
            return Optional.of("has a different list in flare.peers, or another name for itself");
        }
        throw new IOException("Both " + members.own().host() + " and " + other.host()
                + " already hold a store, and two stores cannot be merged. See \"Mistakes\" in docs/growing.md.");
    }
}
