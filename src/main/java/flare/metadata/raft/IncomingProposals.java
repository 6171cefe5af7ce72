package flare.metadata.raft;

import flare.metadata.ProvisionalGap;
import flare.metadata.Query;
import flare.metadata.codec.EntryCodec;
import flare.metadata.codec.LogTime;
import flare.metadata.ratis.LateCalls;
import flare.metadata.ratis.RatisProperties;
import java.io.IOException;
import java.util.Optional;
import org.apache.ratis.protocol.RaftClientRequest;
import org.apache.ratis.statemachine.StateMachine;
import org.apache.ratis.statemachine.TransactionContext;
import org.apache.ratis.thirdparty.com.google.protobuf.UnsafeByteOperations;

/** Prepares proposals for the leader's log, replacing each proposer's timestamp with the log time. */
final class IncomingProposals {

    private final LiveState live;
    private final LogClock clock;
    private final StateMachineCallbacks host;
    private final LateCalls lateCalls = new LateCalls(RatisProperties.REQUEST_TIMEOUT, System::nanoTime);
    private volatile boolean recordsGaps;

    IncomingProposals(LiveState live, LogClock clock, StateMachineCallbacks host) {
        this.live = live;
        this.clock = clock;
        this.host = host;
    }

    /** Returns the transaction to append. It has an exception if the proposal is late or cannot be dated. */
    TransactionContext admit(StateMachine machine, RaftClientRequest request) throws IOException {
        byte[] proposed = request.getMessage().getContent().toByteArray();
        clock.observe(ProposerId.of(request.getClientId()), EntryCodec.stampOf(proposed));
        byte[] stamped = stamp(proposed);
        TransactionContext transaction = TransactionContext.newBuilder()
                .setStateMachine(machine)
                .setClientRequest(request)
                .setLogData(UnsafeByteOperations.unsafeWrap(stamped))
                .build();
        if (lateCalls.isLate(request.getClientId(), request.getCallId())) {
            transaction.setException(new IOException("The proposal arrived after its proposer had timed out"));
        } else if (clock.awaitsClocks(host.voters(), live.state().stampMillis())) {
            transaction.setException(new IOException("The leader does not know the clocks of a majority yet"));
        }
        return transaction;
    }

    private byte[] stamp(byte[] proposed) {
        LogTime time = clock.now(host.voters(), live.state().stampMillis());
        Optional<ProvisionalGap> gap =
                recordsGaps ? Optional.empty() : live.state().query(new Query.GetProvisionalGap());
        recordsGaps = gap.isEmpty();
        return gap.isEmpty() ? EntryCodec.stamp(proposed, time) : EntryCodec.stamp(proposed, time, gap.orElseThrow());
    }
}
