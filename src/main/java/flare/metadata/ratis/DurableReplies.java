package flare.metadata.ratis;

import java.util.function.LongPredicate;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteReplyProto;
import org.apache.ratis.thirdparty.io.grpc.ForwardingServerCall.SimpleForwardingServerCall;
import org.apache.ratis.thirdparty.io.grpc.Metadata;
import org.apache.ratis.thirdparty.io.grpc.ServerCall;
import org.apache.ratis.thirdparty.io.grpc.ServerCallHandler;
import org.apache.ratis.thirdparty.io.grpc.ServerInterceptor;

/**
 * Drops a follower's acknowledgment of entries that are not durable. If the leader sends entries a second time, Ratis
 * finds them in its cache and acknowledges them at once, even if their sync has failed or has not finished. Also makes a
 * vote durable before it is granted.
 */
public final class DurableReplies implements ServerInterceptor {

    private final LongPredicate isDurable;
    private final Runnable syncVote;

    /** @param isDurable tests whether the log is synced up to an index */
    public DurableReplies(LongPredicate isDurable, Runnable syncVote) {
        this.isDurable = isDurable;
        this.syncVote = syncVote;
    }

    @Override
    public <Q, A> ServerCall.Listener<Q> interceptCall(
            ServerCall<Q, A> call, Metadata headers, ServerCallHandler<Q, A> next) {
        return next.startCall(
                new SimpleForwardingServerCall<>(call) {
                    @Override
                    public void sendMessage(A message) {
                        if (message instanceof RequestVoteReplyProto vote
                                && vote.getServerReply().getSuccess()) {
                            syncVote.run();
                        }
                        if (!isPremature(message)) {
                            super.sendMessage(message);
                        }
                    }
                },
                headers);
    }

    private boolean isPremature(Object message) {
        return message instanceof AppendEntriesReplyProto reply
                && reply.getResult() == AppendEntriesReplyProto.AppendResult.SUCCESS
                && !reply.getIsHearbeat()
                && !isDurable.test(reply.getMatchIndex());
    }
}
