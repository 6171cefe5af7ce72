package flare.metadata.raft;

import java.io.IOException;

/** Reports that a peer has stopped although it is still a member. */
public final class StoppedPeerException extends IOException {

    private static final long serialVersionUID = 1;

    /** The files that were deleted or moved while the peer was running. */
    public enum Lost {
        NOTHING,
        STATE,
        LOG
    }

    private final Lost lost;

    StoppedPeerException(String message, Lost lost) {
        super(message);
        this.lost = lost;
    }

    public Lost lost() {
        return lost;
    }
}
