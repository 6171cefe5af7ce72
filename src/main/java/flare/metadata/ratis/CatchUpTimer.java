package flare.metadata.ratis;

import flare.model.text.Durations;
import java.time.Duration;
import java.util.Optional;
import org.apache.ratis.server.RaftServerConfigKeys;

/** Detects a stalled catch-up from periodic samples of one peer's replication progress. Not thread-safe. */
final class CatchUpTimer {

    /** A peer that advances without reducing its lag gets more time, because a burst of writes may end. */
    private static final int LAG_LIMIT_FACTOR = 10;

    /**
     * The maximum number of snapshot transfers that restart the stall timer. A healthy peer may need more than one
     * transfer, after a connection error or a log purge. The limit prevents endless retries from counting as progress.
     */
    private static final int MAX_TRANSFERS = 3;

    private final Duration limit;
    private FollowerProgress previous;
    private FollowerProgress furthest;
    private int transfers;
    private boolean isTransferring;
    private long smallestLag = Long.MAX_VALUE;
    private Duration sinceAdvance = Duration.ZERO;
    private Duration sinceSmallestLag = Duration.ZERO;

    CatchUpTimer(FollowerProgress first, Duration limit) {
        this.limit = limit;
        this.previous = first;
        this.furthest = first;
        this.isTransferring = first.snapshotChunks() > 0;
        this.transfers = isTransferring ? 1 : 0;
    }

    void update(FollowerProgress now, long committed, Duration elapsed) {
        int chunks = now.snapshotChunks();
        boolean startsTransfer = chunks > 0 && (previous.snapshotChunks() == 0 || chunks < previous.snapshotChunks());
        transfers += startsTransfer ? 1 : 0;
        boolean transferCounts = chunks > 0 && transfers <= MAX_TRANSFERS;
        // An aborted transfer leaves its count of chunks, even if the peer then catches up from the log.
        isTransferring = chunks > 0
                && (chunks != previous.snapshotChunks()
                        || (isTransferring && now.matchIndex() == previous.matchIndex()));

        sinceAdvance = sinceAdvance.plus(elapsed);
        if (now.isAheadOf(furthest) || (startsTransfer && transferCounts)) {
            furthest = now;
            sinceAdvance = Duration.ZERO;
        }
        // The lag cannot shrink during a snapshot transfer.
        if (now.matchIndex() > 0 && !(transferCounts && now.matchIndex() == previous.matchIndex())) {
            long lag = committed - now.matchIndex();
            boolean keepsUp = lag < smallestLag || lag < RaftServerConfigKeys.STAGING_CATCHUP_GAP_DEFAULT;
            sinceSmallestLag = keepsUp ? Duration.ZERO : sinceSmallestLag.plus(elapsed);
            smallestLag = Math.min(smallestLag, lag);
        }
        previous = now;
    }

    boolean isReceivingSnapshot() {
        return isTransferring && describeStall().isEmpty();
    }

    /** Returns the reason for the stall as a phrase that follows the peer's name, or empty if there is no stall. */
    Optional<String> describeStall() {
        if (sinceAdvance.compareTo(limit) >= 0) {
            return Optional.of("has made no progress for " + Durations.format(sinceAdvance));
        }
        return sinceSmallestLag.compareTo(limit.multipliedBy(LAG_LIMIT_FACTOR)) >= 0
                ? Optional.of("cannot keep up with the writes")
                : Optional.empty();
    }
}
