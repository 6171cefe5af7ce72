package flare.metadata.raft;

import flare.metadata.Unavailable;
import flare.metadata.codec.EncodedEnvelope;
import flare.metadata.codec.EntryCodec;
import flare.metadata.codec.OutcomeCodec;
import flare.metadata.raft.CommandLog.Committed;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.apache.ratis.protocol.RaftClientReply;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.DivisionInfo;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.apache.ratis.thirdparty.com.google.protobuf.UnsafeByteOperations;

/**
 * Proposes log entries: in process if the local peer is the leader, and otherwise by forwarding them. Every attempt is a
 * new Ratis call. The state machine ensures that a command takes effect only once (invariant I4).
 */
record Proposer(LocalDivision division, GroupCalls calls, LogClock clock, PeerFailure failure, PeerWatches watches) {

    CompletionStage<Committed> propose(List<EncodedEnvelope> commands) {
        ByteString bytes = UnsafeByteOperations.unsafeWrap(EntryCodec.encode(clock.ownMillis(), commands));
        DivisionInfo info = division.info();
        RaftPeerId leader = info.isLeader() ? division.own() : info.getLeaderId();
        if (failure.happened() || leader == null) {
            return CompletableFuture.failedFuture(Unavailable.because("No Raft leader is known"));
        }
        return calls.append(bytes, leader).thenApply(this::committed);
    }

    private Committed committed(RaftClientReply reply) {
        watches.directory().ifPresent(DirectoryWatch::checkLogDirectory);
        if (!reply.isSuccess()) {
            throw Unavailable.because("The Raft leader did not accept the entry", reply.getException());
        }
        if (reply.getMessage() instanceof AppliedReply own) {
            return own.committed();
        }
        try {
            ByteString outcomes = reply.getMessage().getContent();
            return new Committed(reply.getLogIndex(), OutcomeCodec.decodeAll(outcomes.asReadOnlyByteBuffer()));
        } catch (IOException e) {
            // The entry is already committed, so the caller's retry will receive the saved outcomes.
            throw Unavailable.because("Cannot decode the outcomes of log entry " + reply.getLogIndex(), e);
        }
    }
}
