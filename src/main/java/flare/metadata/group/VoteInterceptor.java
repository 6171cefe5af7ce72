package flare.metadata.group;

import java.util.function.BooleanSupplier;
import java.util.function.UnaryOperator;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;
import org.apache.ratis.proto.grpc.RaftServerProtocolServiceGrpc;
import org.apache.ratis.thirdparty.io.grpc.ForwardingServerCallListener.SimpleForwardingServerCallListener;
import org.apache.ratis.thirdparty.io.grpc.Metadata;
import org.apache.ratis.thirdparty.io.grpc.ServerCall;
import org.apache.ratis.thirdparty.io.grpc.ServerCallHandler;
import org.apache.ratis.thirdparty.io.grpc.ServerInterceptor;
import org.apache.ratis.thirdparty.io.grpc.Status;

/**
 * Lets the peer abstain from an election, or change a vote request before Ratis decides on it.
 *
 * <p>A listener must abstain, as if it were stopped. In Ratis 3.3.0, a listener votes against every candidate. If a sole
 * voter crashes while it promotes a listener, that vote would keep it from ever being elected again.
 */
final class VoteInterceptor implements ServerInterceptor {

    private static final String REQUEST_VOTE =
            RaftServerProtocolServiceGrpc.getRequestVoteMethod().getFullMethodName();

    private final BooleanSupplier abstains;
    private final UnaryOperator<RequestVoteRequestProto> adjust;

    VoteInterceptor(BooleanSupplier abstains, UnaryOperator<RequestVoteRequestProto> adjust) {
        this.abstains = abstains;
        this.adjust = adjust;
    }

    @Override
    public <Q, A> ServerCall.Listener<Q> interceptCall(
            ServerCall<Q, A> call, Metadata headers, ServerCallHandler<Q, A> next) {
        if (!call.getMethodDescriptor().getFullMethodName().equals(REQUEST_VOTE)) {
            return next.startCall(call, headers);
        }
        if (abstains.getAsBoolean()) {
            call.close(Status.FAILED_PRECONDITION.withDescription("A listener does not vote"), new Metadata());
            return new ServerCall.Listener<>() {};
        }
        return new SimpleForwardingServerCallListener<>(next.startCall(call, headers)) {
            @Override
            @SuppressWarnings("unchecked") // The method's name determines the type of its requests.
            public void onMessage(Q message) {
                super.onMessage((Q) adjust.apply((RequestVoteRequestProto) message));
            }
        };
    }
}
