package flare.metadata.ratis;

import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.thirdparty.io.grpc.ForwardingServerCall.SimpleForwardingServerCall;
import org.apache.ratis.thirdparty.io.grpc.ForwardingServerCallListener.SimpleForwardingServerCallListener;
import org.apache.ratis.thirdparty.io.grpc.Metadata;
import org.apache.ratis.thirdparty.io.grpc.ServerCall;
import org.apache.ratis.thirdparty.io.grpc.ServerCallHandler;
import org.apache.ratis.thirdparty.io.grpc.ServerInterceptor;

/**
 * Keeps a follower's configuration when earlier entries arrive a second time. Ratis 3.3.0 would forget every later
 * configuration, although it remains in the log. Such a request is therefore passed to Ratis as a heartbeat.
 */
public final class RepeatedEntries implements ServerInterceptor {

    private final Supplier<Optional<RaftServer.Division>> division;

    public RepeatedEntries(Supplier<Optional<RaftServer.Division>> division) {
        this.division = division;
    }

    @Override
    @SuppressWarnings("unchecked") // Each message is replaced with one of the same class.
    public <Q, A> ServerCall.Listener<Q> interceptCall(
            ServerCall<Q, A> call, Metadata headers, ServerCallHandler<Q, A> next) {
        Map<Long, Long> lastIndexByCall = new ConcurrentHashMap<>();
        ServerCall<Q, A> replies = new SimpleForwardingServerCall<>(call) {
            @Override
            public void sendMessage(A message) {
                super.sendMessage(
                        message instanceof AppendEntriesReplyProto reply
                                ? (A) adjust(reply, lastIndexByCall)
                                : message);
            }
        };
        return new SimpleForwardingServerCallListener<>(next.startCall(replies, headers)) {
            @Override
            public void onMessage(Q message) {
                if (message instanceof AppendEntriesRequestProto request && request.getEntriesCount() > 0) {
                    // No other stream may append after the check. RatisProperties makes Ratis append on this thread.
                    synchronized (RepeatedEntries.this) {
                        super.onMessage((Q) adjust(request, lastIndexByCall));
                    }
                } else if (message instanceof InstallSnapshotRequestProto) {
                    // Prevent appends between SnapshotInterceptor's check and the installation of the chunk.
                    synchronized (RepeatedEntries.this) {
                        super.onMessage(message);
                    }
                } else {
                    super.onMessage(message);
                }
            }
        };
    }

    private AppendEntriesRequestProto adjust(AppendEntriesRequestProto request, Map<Long, Long> lastIndexByCall) {
        TermIndex last = TermIndex.valueOf(request.getEntries(request.getEntriesCount() - 1));
        if (division.get()
                .filter(peer -> last.getIndex() < peer.getRaftConf().getLogEntryIndex()
                        && peer.getRaftLog().contains(last))
                .isEmpty()) {
            return request;
        }
        lastIndexByCall.put(request.getServerRequest().getCallId(), last.getIndex());
        return request.toBuilder().clearEntries().setPreviousLog(last.toProto()).build();
    }

    private static AppendEntriesReplyProto adjust(AppendEntriesReplyProto reply, Map<Long, Long> lastIndexByCall) {
        Long last = lastIndexByCall.remove(reply.getServerReply().getCallId());
        if (last == null) {
            return reply;
        }
        AppendEntriesReplyProto.Builder adjusted = reply.toBuilder().setIsHearbeat(false);
        if (reply.getResult() == AppendEntriesReplyProto.AppendResult.SUCCESS) {
            adjusted.setMatchIndex(last).setNextIndex(last + 1);
        }
        return adjusted.build();
    }
}
