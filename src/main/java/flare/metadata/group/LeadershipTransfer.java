package flare.metadata.group;

import flare.model.FlareException;
import java.time.Duration;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import org.apache.ratis.protocol.RaftPeerId;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Transfers leadership away from this peer when it is about to stop. */
public final class LeadershipTransfer {

    private static final Logger LOG = LoggerFactory.getLogger(LeadershipTransfer.class);
    private static final Duration TIMEOUT = Duration.ofSeconds(2);

    private final GroupAdmin peers;
    private final RaftPeerId own;
    private final BooleanSupplier leads;

    public LeadershipTransfer(GroupAdmin peers, RaftPeerId own, BooleanSupplier leads) {
        this.peers = peers;
        this.own = own;
        this.leads = leads;
    }

    /** Completes when the transfer has succeeded or failed. */
    private CompletionStage<Void> begin() {
        return peers.transferAwayFrom(own).exceptionally(failure -> {
            LOG.warn("Cannot transfer Raft leadership to another peer: {}", FlareException.rootMessage(failure));
            return null;
        });
    }

    /** Transfers leadership before shutdown. Otherwise writes would stall until the election timeout. */
    public void finish() {
        try {
            if (leads.getAsBoolean()) {
                begin().toCompletableFuture()
                        .completeOnTimeout(null, TIMEOUT.toMillis(), TimeUnit.MILLISECONDS)
                        .join();
            }
        } catch (FlareException e) {
            LOG.debug("Skipping the leadership transfer at shutdown", e);
        }
    }
}
