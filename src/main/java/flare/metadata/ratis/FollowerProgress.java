package flare.metadata.ratis;

/**
 * The replication progress of one peer, as the leader sees it.
 *
 * @param isNew true if Ratis treats the peer as catching up. A join waits for all such peers, which include those that
 *     joined earlier in the leader's term.
 * @param snapshotChunks the number of chunks sent in the last snapshot transfer, or 0 if it completed or there was none
 */
public record FollowerProgress(String id, boolean isNew, long matchIndex, int snapshotChunks) {

    public boolean isAheadOf(FollowerProgress earlier) {
        return matchIndex == earlier.matchIndex
                ? snapshotChunks > earlier.snapshotChunks
                : matchIndex > earlier.matchIndex;
    }
}
