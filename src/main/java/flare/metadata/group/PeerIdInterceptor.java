package flare.metadata.group;

import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto;
import org.apache.ratis.proto.RaftProtos.RaftRpcRequestProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.thirdparty.io.grpc.ForwardingServerCallListener.SimpleForwardingServerCallListener;
import org.apache.ratis.thirdparty.io.grpc.Metadata;
import org.apache.ratis.thirdparty.io.grpc.ServerCall;
import org.apache.ratis.thirdparty.io.grpc.ServerCallHandler;
import org.apache.ratis.thirdparty.io.grpc.ServerInterceptor;
import org.apache.ratis.thirdparty.io.grpc.Status;

/**
 * Rejects Raft requests that are addressed to a different peer id, because Ratis does not check the id. Otherwise a new
 * peer that reuses the address of an old voter would be counted as that voter.
 */
final class PeerIdInterceptor implements ServerInterceptor {

    private final RaftPeerId own;

    PeerIdInterceptor(RaftPeerId own) {
        this.own = own;
    }

    @Override
    public <Q, A> ServerCall.Listener<Q> interceptCall(
            ServerCall<Q, A> call, Metadata headers, ServerCallHandler<Q, A> next) {
        return new SimpleForwardingServerCallListener<>(next.startCall(call, headers)) {
            private boolean refused;

            @Override
            public void onMessage(Q message) {
                if (!refused && isForAnother(message)) {
                    refused = true;
                    call.close(
                            Status.FAILED_PRECONDITION.withDescription("This address now belongs to peer " + own),
                            new Metadata());
                }
                if (!refused) {
                    super.onMessage(message);
                }
            }

            @Override
            public void onHalfClose() {
                if (!refused) {
                    super.onHalfClose();
                }
            }

            @Override
            public void onComplete() {
                if (refused) {
                    super.onCancel();
                } else {
                    super.onComplete();
                }
            }
        };
    }

    private boolean isForAnother(Object message) {
        RaftRpcRequestProto call = null;
        if (message instanceof AppendEntriesRequestProto append) {
            call = append.getServerRequest();
        } else if (message instanceof RequestVoteRequestProto vote) {
            call = vote.getServerRequest();
        } else if (message instanceof InstallSnapshotRequestProto snapshot) {
            call = snapshot.getServerRequest();
        }
        return call != null && !RaftPeerId.valueOf(call.getReplyId()).equals(own);
    }
}
