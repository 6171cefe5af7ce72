package flare.metadata.ratis;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto.AppendResult;
import org.apache.ratis.proto.RaftProtos.RequestVoteReplyProto;
import org.apache.ratis.thirdparty.io.grpc.ForwardingServerCall;
import org.apache.ratis.thirdparty.io.grpc.Metadata;
import org.apache.ratis.thirdparty.io.grpc.ServerCall;
import org.junit.jupiter.api.Test;

class DurableRepliesTest {

    private static final long SYNCED = 7;

    @Test
    void dropsOnlyAcknowledgmentsBeyondTheSyncedEntries() {
        AppendEntriesReplyProto durable = reply(AppendResult.SUCCESS, SYNCED);
        AppendEntriesReplyProto premature = reply(AppendResult.SUCCESS, SYNCED + 1);
        AppendEntriesReplyProto rejection = reply(AppendResult.INCONSISTENCY, SYNCED + 1);
        RecordingCall leader = new RecordingCall();

        new DurableReplies(index -> index <= SYNCED, () -> {})
                .interceptCall(leader, new Metadata(), (call, headers) -> {
                    List.of(durable, premature, rejection).forEach(call::sendMessage);
                    return new ServerCall.Listener<>() {};
                });

        assertThat(leader.sent).containsExactly(durable, rejection);
    }

    @Test
    void grantsNoVoteThatCannotBeSynced() {
        RequestVoteReplyProto denied = RequestVoteReplyProto.getDefaultInstance();
        RequestVoteReplyProto granted = denied.toBuilder()
                .setServerReply(denied.getServerReply().toBuilder().setSuccess(true))
                .build();
        RecordingCall candidate = new RecordingCall();
        Runnable failingSync = () -> {
            throw new UncheckedIOException(new IOException("Input/output error"));
        };

        new DurableReplies(index -> true, failingSync).interceptCall(candidate, new Metadata(), (call, headers) -> {
            call.sendMessage(denied);
            assertThatThrownBy(() -> call.sendMessage(granted)).isInstanceOf(UncheckedIOException.class);
            return new ServerCall.Listener<>() {};
        });

        assertThat(candidate.sent).containsExactly(denied);
    }

    private static AppendEntriesReplyProto reply(AppendResult result, long matchIndex) {
        return AppendEntriesReplyProto.newBuilder()
                .setResult(result)
                .setMatchIndex(matchIndex)
                .build();
    }

    private static final class RecordingCall extends ForwardingServerCall<Object, Object> {
        private final List<Object> sent = new ArrayList<>();

        @Override
        public void sendMessage(Object reply) {
            sent.add(reply);
        }

        @Override
        protected ServerCall<Object, Object> delegate() {
            throw new AssertionError("Only sendMessage is expected");
        }
    }
}
