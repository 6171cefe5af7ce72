package flare.metadata.ratis;

import java.util.Objects;
import java.util.concurrent.atomic.AtomicReference;
import org.apache.ratis.proto.RaftProtos.RequestVoteReplyProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;
import org.apache.ratis.proto.grpc.RaftServerProtocolServiceGrpc;
import org.apache.ratis.thirdparty.io.grpc.ForwardingServerCall.SimpleForwardingServerCall;
import org.apache.ratis.thirdparty.io.grpc.ForwardingServerCallListener.SimpleForwardingServerCallListener;
import org.apache.ratis.thirdparty.io.grpc.Metadata;
import org.apache.ratis.thirdparty.io.grpc.ServerCall;
import org.apache.ratis.thirdparty.io.grpc.ServerCallHandler;
import org.apache.ratis.thirdparty.io.grpc.ServerInterceptor;
import org.apache.ratis.thirdparty.io.grpc.Status;

/**
 * Lets the peer abstain from an election, change a vote request before Ratis decides on it, withhold its vote, or
 * correct a pre-vote.
 *
 * <p>A listener must abstain, as if it were stopped. In Ratis 3.3.0, a listener votes against every candidate. If a sole
 * voter crashes while it promotes a listener, that vote would keep it from ever being elected again.
 */
public final class VoteInterceptor implements ServerInterceptor {

    private static final String REQUEST_VOTE =
            RaftServerProtocolServiceGrpc.getRequestVoteMethod().getFullMethodName();

    private final Voter voter;
    private final PreVotes preVotes;

    public VoteInterceptor(Voter voter, PreVotes preVotes) {
        this.voter = voter;
        this.preVotes = preVotes;
    }

    @Override
    public <Q, A> ServerCall.Listener<Q> interceptCall(
            ServerCall<Q, A> call, Metadata headers, ServerCallHandler<Q, A> next) {
        if (!call.getMethodDescriptor().getFullMethodName().equals(REQUEST_VOTE)) {
            return next.startCall(call, headers);
        }
        if (voter.abstains()) {
            call.close(Status.FAILED_PRECONDITION.withDescription("A listener does not vote"), new Metadata());
            return new ServerCall.Listener<>() {};
        }
        AtomicReference<RequestVoteRequestProto> adjusted = new AtomicReference<>();
        ServerCall<Q, A> confirming = new SimpleForwardingServerCall<>(call) {
            @Override
            @SuppressWarnings("unchecked") // The method's name determines the type of its replies.
            public void sendMessage(A message) {
                RequestVoteReplyProto reply = (RequestVoteReplyProto) message;
                RequestVoteRequestProto request = Objects.requireNonNull(adjusted.get());
                if (request.getPreVote()) {
                    reply = preVotes.correct(request, reply);
                } else if (reply.getServerReply().getSuccess() && !voter.confirm(reply.getTerm())) {
                    throw Status.UNAVAILABLE
                            .withDescription("The voter's own election has not ended")
                            .asRuntimeException();
                }
                super.sendMessage((A) reply);
            }
        };
        return new SimpleForwardingServerCallListener<>(next.startCall(confirming, headers)) {
            @Override
            @SuppressWarnings("unchecked") // The method's name determines the type of its requests.
            public void onMessage(Q message) {
                RequestVoteRequestProto request = voter.adjust((RequestVoteRequestProto) message);
                adjusted.set(request);
                super.onMessage((Q) request);
            }
        };
    }
}
