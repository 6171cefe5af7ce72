package flare.metadata.raft;

import flare.metadata.codec.OutcomeCodec;
import flare.metadata.raft.CommandLog.Committed;
import org.apache.ratis.protocol.Message;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.apache.ratis.thirdparty.com.google.protobuf.UnsafeByteOperations;

/** The outcomes of an entry. They are serialized only if the proposer is another process. */
final class AppliedReply implements Message {
    private final Committed committed;

    AppliedReply(Committed committed) {
        this.committed = committed;
    }

    Committed committed() {
        return committed;
    }

    @Override
    public ByteString getContent() {
        return UnsafeByteOperations.unsafeWrap(OutcomeCodec.encodeAll(committed.outcomes()));
    }

    @Override
    public int size() {
        return 0;
    }
}
