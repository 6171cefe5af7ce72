package flare.metadata.ratis;

import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;

/** The peer's part in handling a request for its vote. */
public interface Voter {
    /** Returns true if the peer must not respond. */
    boolean abstains();

    /** Returns the request that Ratis is to decide on. */
    RequestVoteRequestProto adjust(RequestVoteRequestProto request);

    /** Makes the last vote durable, or throws. */
    void sync();

    /** Returns true if the vote that Ratis has cast in this term is stored and cannot be overwritten by an older one. */
    boolean confirm(long term);
}
