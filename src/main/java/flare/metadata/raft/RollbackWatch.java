package flare.metadata.raft;

import flare.model.FlareException;
import flare.util.Poller;
import java.io.IOException;
import java.time.Duration;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;
import org.apache.ratis.protocol.RaftPeer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Completes the {@link RollbackCheck} with the peers that did not respond at the start. An older copy loses a committed
 * entry by forming a majority with peers that never had that entry, so each vote waits for the check with its candidate.
 * The checks also run in the background, so that they do not delay a later election.
 */
final class RollbackWatch {

    private static final Logger LOG = LoggerFactory.getLogger(RollbackWatch.class);
    private static final Duration PERIOD = Duration.ofSeconds(5);

    private final RollbackCheck check;
    private final CommitRecorder commits;
    private final LocalDivision division;
    private final PeerFailure failure;
    private final Poller timer = new Poller();
    private volatile boolean isOlderCopy;

    RollbackWatch(RollbackCheck check, CommitRecorder commits, LocalDivision division, PeerFailure failure) {
        this.check = check;
        this.commits = commits;
        this.division = division;
        this.failure = failure;
    }

    void start() {
        timer.repeat(PERIOD, PERIOD, this::recheckAll);
    }

    /** Returns false if this peer or the candidate is known to be an older copy. May send a request to the candidate. */
    boolean allowsVote(RequestVoteRequestProto request) {
        String candidate = request.getServerRequest().getRequestorId().toStringUtf8();
        long last = request.getCandidateLastEntry().getIndex();
        division.others().stream()
                .filter(peer -> peer.getId().toString().equals(candidate))
                .forEach(peer -> recheck(peer, true));
        return !isOlderCopy && commits.indexOf(candidate).orElse(last) <= last;
    }

    void stop() {
        timer.shutdown();
    }

    private void recheckAll() {
        try {
            division.others().forEach(peer -> recheck(peer, false));
        } catch (FlareException e) {
            LOG.debug("The peer stopped during a rollback check", e);
        }
    }

    private void recheck(RaftPeer other, boolean isCandidate) {
        if (timer.isShutdown()) {
            return;
        }
        try {
            if (isCandidate) {
                check.recheckCandidate(other, division::committed);
            } else {
                check.recheck(other, division::committed);
            }
        } catch (IOException e) {
            isOlderCopy = true;
            failure.report(e);
        }
    }
}
