package flare.metadata.group;

import java.util.function.BooleanSupplier;
import org.apache.ratis.proto.grpc.RaftServerProtocolServiceGrpc;
import org.apache.ratis.thirdparty.io.grpc.Metadata;
import org.apache.ratis.thirdparty.io.grpc.ServerCall;
import org.apache.ratis.thirdparty.io.grpc.ServerCallHandler;
import org.apache.ratis.thirdparty.io.grpc.ServerInterceptor;
import org.apache.ratis.thirdparty.io.grpc.Status;

/**
 * Makes a listener abstain from elections, as if it were stopped. In Ratis 3.3.0, a listener votes against every
 * candidate. If a sole voter crashes while it promotes a listener, that vote would keep it from ever being elected again.
 */
final class ListenerVotes implements ServerInterceptor {

    private static final String REQUEST_VOTE =
            RaftServerProtocolServiceGrpc.getRequestVoteMethod().getFullMethodName();

    private final BooleanSupplier abstains;

    ListenerVotes(BooleanSupplier abstains) {
        this.abstains = abstains;
    }

    @Override
    public <Q, A> ServerCall.Listener<Q> interceptCall(
            ServerCall<Q, A> call, Metadata headers, ServerCallHandler<Q, A> next) {
        if (call.getMethodDescriptor().getFullMethodName().equals(REQUEST_VOTE) && abstains.getAsBoolean()) {
            call.close(Status.FAILED_PRECONDITION.withDescription("A listener does not vote"), new Metadata());
            return new ServerCall.Listener<>() {};
        }
        return next.startCall(call, headers);
    }
}
