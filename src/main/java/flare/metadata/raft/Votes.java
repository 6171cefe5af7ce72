package flare.metadata.raft;

import flare.metadata.files.MetaDirectory;
import flare.metadata.files.VoteFile;
import flare.metadata.ratis.ElectionThreads;
import flare.metadata.ratis.InterruptedChange;
import flare.metadata.ratis.Voter;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;
import org.apache.ratis.protocol.RaftPeerId;

/** Decides when the peer takes part in an election, and makes sure that it cannot forget a vote. */
final class Votes implements Voter {

    private static final Duration ELECTION_END_LIMIT = Duration.ofSeconds(10);

    private final MetaDirectory directory;
    private final VoteFile file;
    private final Supplier<LocalDivision> division;
    private final Predicate<RequestVoteRequestProto> allowed;
    private final PeerFailure failure;
    private volatile boolean started;

    /** Repairs the vote file if necessary, so Ratis must not be running yet. */
    Votes(
            MetaDirectory directory,
            MetaDirectory.Identity identity,
            Supplier<LocalDivision> division,
            Predicate<RequestVoteRequestProto> allowed,
            PeerFailure failure)
            throws IOException {
        this.directory = directory;
        this.file = VoteFile.open(directory, identity);
        this.division = division;
        this.allowed = allowed;
        this.failure = failure;
    }

    void requireLoaded() throws IOException {
        file.requireLoaded(division().storedTerm());
    }

    void peerStarted() {
        started = true;
    }

    @Override
    public boolean abstains() {
        if (started) {
            InterruptedChange.resumeVoting(division().get());
        }
        return division().info().isListener();
    }

    @Override
    public RequestVoteRequestProto adjust(RequestVoteRequestProto request) {
        if (!request.getPreVote()) {
            permit(request.getCandidateTerm());
        }
        if (!allowed.test(request)) {
            // Ratis rejects a candidate with an empty log.
            return request.toBuilder().clearCandidateLastEntry().build();
        }
        return started ? InterruptedChange.favorRemainingVoter(division().get(), request) : request;
    }

    @Override
    public void sync() {
        try {
            if (!directory.renamesDurable()) {
                file.sync();
            }
        } catch (IOException e) {
            throw fail(e);
        }
    }

    @Override
    public boolean confirm(long term) {
        // An election that starts later writes a higher term.
        if (division().info().isCandidate()
                || !new ElectionThreads(division().get().getThreadGroup()).awaitEnd(ELECTION_END_LIMIT)) {
            return false;
        }
        try {
            file.requireVote(term);
        } catch (IOException e) {
            throw fail(e);
        }
        sync();
        return true;
    }

    /** A leader must not forget its own vote, and a follower must not forget the leader's term. */
    void leaderChanged(RaftPeerId leader) {
        long term = division().info().getCurrentTerm();
        permit(term);
        if (division().isSoleVoter()) {
            return;
        }
        if (!leader.equals(division().own())) {
            sync();
        } else if (!confirm(term)) {
            throw fail(new IOException("Cannot store the Raft vote in " + directory.raft()
                    + ": an earlier election has not ended. Check the disk."));
        }
    }

    private void permit(long term) {
        try {
            file.permit(term);
        } catch (IOException e) {
            throw fail(e);
        }
    }

    private UncheckedIOException fail(IOException cause) {
        failure.report(cause);
        return new UncheckedIOException(cause);
    }

    private LocalDivision division() {
        return division.get();
    }
}
