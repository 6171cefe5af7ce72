package flare.metadata.raft;

import static org.awaitility.Awaitility.await;

import flare.metadata.state.ReplicatedState.Position;
import java.time.Duration;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.RaftGroupIdProto;
import org.apache.ratis.proto.RaftProtos.RaftRpcRequestProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;
import org.apache.ratis.proto.RaftProtos.TermIndexProto;
import org.apache.ratis.proto.grpc.RaftServerProtocolServiceGrpc;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.apache.ratis.thirdparty.io.grpc.ManagedChannel;
import org.apache.ratis.thirdparty.io.grpc.StatusRuntimeException;
import org.apache.ratis.thirdparty.io.grpc.netty.NettyChannelBuilder;
import org.apache.ratis.thirdparty.io.grpc.stub.StreamObserver;

/** Sends vote requests to a peer over the network, as a candidate with a very long log. Can also send entries. */
final class VoteRequests implements AutoCloseable {

    private static final long LIMIT_SECONDS = 10;
    private static final long LONG_LOG = 1L << 40;

    private final String voter;
    private final RaftGroupIdProto group;
    private final ManagedChannel channel;
    private long calls;

    VoteRequests(String voter, int port, UUID group) {
        this.voter = voter;
        this.group = RaftGroupIdProto.newBuilder()
                .setId(RaftGroupId.valueOf(group).toByteString())
                .build();
        this.channel =
                NettyChannelBuilder.forAddress("127.0.0.1", port).usePlaintext().build();
    }

    /** Waits until the peer responds to a pre-vote request, which changes no state. */
    void awaitVoter() {
        await().atMost(Duration.ofSeconds(LIMIT_SECONDS))
                .pollInterval(Duration.ofMillis(5))
                .ignoreExceptionsInstanceOf(StatusRuntimeException.class)
                .untilAsserted(() -> ask(voter, new Position(0, LONG_LOG), true));
    }

    boolean isGranted(String candidate, long term) {
        return ask(candidate, new Position(term, LONG_LOG), false);
    }

    /** Sends a pre-vote request for a candidate whose log ends at the given position. */
    boolean wouldGrant(String candidate, Position last) {
        return ask(candidate, last, true);
    }

    /** Sends log entries as the leader of their term. Returns true if the peer has appended them. */
    boolean append(String leader, Position previous, LogEntryProto... entries) throws Exception {
        AppendEntriesRequestProto request = AppendEntriesRequestProto.newBuilder()
                .setServerRequest(header(leader))
                .setLeaderTerm(entries[0].getTerm())
                .setPreviousLog(
                        TermIndexProto.newBuilder().setTerm(previous.term()).setIndex(previous.index()))
                .setLeaderCommit(previous.index())
                .addAllEntries(List.of(entries))
                .build();
        CompletableFuture<Boolean> appended = new CompletableFuture<>();
        RaftServerProtocolServiceGrpc.newStub(channel)
                .appendEntries(new StreamObserver<>() {
                    @Override
                    public void onNext(AppendEntriesReplyProto reply) {
                        appended.complete(reply.getServerReply().getSuccess());
                    }

                    @Override
                    public void onError(Throwable failure) {
                        appended.completeExceptionally(failure);
                    }

                    @Override
                    public void onCompleted() {
                        appended.complete(false);
                    }
                })
                .onNext(request);
        return appended.get(LIMIT_SECONDS, TimeUnit.SECONDS);
    }

    private RaftRpcRequestProto.Builder header(String sender) {
        return RaftRpcRequestProto.newBuilder()
                .setRequestorId(ByteString.copyFromUtf8(sender))
                .setReplyId(ByteString.copyFromUtf8(voter))
                .setRaftGroupId(group)
                .setCallId(calls++);
    }

    private boolean ask(String candidate, Position last, boolean preVote) {
        RequestVoteRequestProto request = RequestVoteRequestProto.newBuilder()
                .setServerRequest(header(candidate))
                .setCandidateTerm(last.term())
                .setCandidateLastEntry(
                        TermIndexProto.newBuilder().setTerm(last.term()).setIndex(last.index()))
                .setPreVote(preVote)
                .build();
        return RaftServerProtocolServiceGrpc.newBlockingStub(channel)
                .withDeadlineAfter(LIMIT_SECONDS, TimeUnit.SECONDS)
                .requestVote(request)
                .getServerReply()
                .getSuccess();
    }

    @Override
    public void close() {
        channel.shutdownNow();
    }
}
