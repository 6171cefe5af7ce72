package flare.metadata.ratis;

import java.util.Optional;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto;
import org.apache.ratis.proto.RaftProtos.RaftRpcRequestProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;
import org.apache.ratis.protocol.RaftPeerId;

/**
 * Rejects Raft requests that are addressed to a different peer id, because Ratis does not check the id. Otherwise a new
 * peer that reuses the address of an old voter would be counted as that voter.
 */
public final class PeerIdInterceptor extends RejectingInterceptor {

    private final RaftPeerId own;

    public PeerIdInterceptor(RaftPeerId own) {
        this.own = own;
    }

    @Override
    Optional<String> findRejection(Object message) {
        return isForAnother(message) ? Optional.of("This address now belongs to peer " + own) : Optional.empty();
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
