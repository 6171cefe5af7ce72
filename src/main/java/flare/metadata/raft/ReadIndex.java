package flare.metadata.raft;

import flare.metadata.Unavailable;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import org.apache.ratis.protocol.Message;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;

/**
 * Raft's read index protocol (D. Ongaro, Consensus, 2014, section 6.4), which finds the log index that a read must see
 * without appending an entry. The leader notes its commit index, and then a majority of voters confirm that they have
 * seen no later term. A newer leader needs a vote from one of these voters, so it cannot have committed anything before
 * the read began.
 *
 * <p>A follower includes its own term in its request, and the leader counts that as the follower's confirmation. With
 * three voters, or with five of which two run in the leader's process, a read therefore takes a single round trip.
 */
final class ReadIndex {

    /** After this timeout, the caller commits an empty entry instead, so that one silent peer cannot block reads. */
    static final Duration TIMEOUT = Duration.ofMillis(500);

    /** The time a read waits for a confirmation or a commit notification before it contacts all peers. */
    static final Duration HEDGE_DELAY = Duration.ofMillis(50);

    private static final Message TERM = Message.valueOf("term");
    /** The start of a follower's request. The term and id are appended. */
    private static final ByteString INDEX = ByteString.copyFromUtf8("read index");

    interface Group {

        RaftPeerId own();

        long term();

        /**
         * Returns empty unless this peer is the leader, has committed an entry in its term, and has stable membership.
         */
        Optional<Leading> leading();

        /** Returns the leader, if it is known and is another peer. */
        Optional<RaftPeer> leader();

        /** Returns true if the peer runs in this process, so that a query needs no message. */
        boolean isLocal(RaftPeer peer);

        /** Schedules a heartbeat that tells the follower that {@code index} is committed. */
        void announceCommit(String follower, long index);

        /** Sends a request, which the peer handles in {@link ReadIndex#handle}. */
        CompletionStage<Message> query(RaftPeer peer, Message request);
    }

    record Leading(long term, long committedIndex, List<RaftPeer> others) {
        Leading {
            others = List.copyOf(others);
        }
    }

    private final Group group;
    private final Duration timeout;
    private final Duration hedgeDelay;
    /** These voters are asked first, so that a silent voter does not delay every read. */
    private volatile Set<RaftPeer> lastConfirmed = Set.of();

    ReadIndex(Group group, Duration timeout, Duration hedgeDelay) {
        this.hedgeDelay = hedgeDelay;
        this.group = group;
        this.timeout = timeout;
    }

    /** Returns the read index. Fails if no leader is known, or if too few voters confirm the leader in time. */
    CompletionStage<Long> find() {
        Optional<Leading> leading = group.leading();
        if (leading.isPresent()) {
            return confirmed(leading.get(), ByteString.EMPTY);
        }
        return group.leader()
                .map(leader -> query(
                        leader,
                        Message.valueOf(INDEX.concat(message(group.term()).getContent()))))
                .orElseGet(() -> CompletableFuture.failedStage(
                        Unavailable.because("Cannot get the read index because the Raft leader is unknown")));
    }

    /**
     * Handles another peer's request. On failure, returns an empty message, because an error would close the
     * connection.
     */
    CompletableFuture<Message> handle(Message request) {
        if (request.getContent().equals(TERM.getContent())) {
            return CompletableFuture.completedFuture(message(group.term()));
        }
        Optional<Leading> leading = request.getContent().startsWith(INDEX) ? group.leading() : Optional.empty();
        return leading.map(current -> confirmed(current, request.getContent().substring(INDEX.size())))
                .map(index -> index.thenApply(this::message)
                        .exceptionally(failure -> Message.EMPTY)
                        .toCompletableFuture())
                .orElseGet(() -> CompletableFuture.completedFuture(Message.EMPTY));
    }

    /** @param callerTerm the encoded term and id of the requesting follower, or empty if there is none */
    private CompletionStage<Long> confirmed(Leading leading, ByteString callerTerm) {
        if (callerTerm.size() > Long.BYTES) {
            group.announceCommit(callerTerm.substring(Long.BYTES).toStringUtf8(), leading.committedIndex());
        }
        List<RaftPeer> unconfirmed = leading.others().stream()
                .filter(peer -> decode(callerTerm, peer.getId()).orElse(Long.MAX_VALUE) > leading.term())
                .toList();
        return majority(leading, unconfirmed).thenApply(done -> {
            if (group.leading().filter(now -> now.term() == leading.term()).isEmpty()) {
                throw Unavailable.because("This peer is no longer the Raft leader");
            }
            return leading.committedIndex();
        });
    }

    /** Completes once a majority of voters, including this peer, have confirmed that they know no later term. */
    private CompletableFuture<Void> majority(Leading leading, List<RaftPeer> unconfirmed) {
        int confirmed = leading.others().size() - unconfirmed.size();
        int needed = (leading.others().size() + 1) / 2 - confirmed;
        if (needed == 0) {
            return CompletableFuture.completedFuture(null);
        }
        Set<RaftPeer> preferred = lastConfirmed;
        List<RaftPeer> order = unconfirmed.stream()
                .sorted(Comparator.comparing((RaftPeer peer) -> !group.isLocal(peer))
                        .thenComparing(peer -> !preferred.contains(peer)))
                .toList();
        return new ConfirmationRound(
                        order, needed, peer -> query(peer, TERM).thenApply(known -> known <= leading.term()))
                .run(hedgeDelay)
                .orTimeout(timeout.toMillis(), TimeUnit.MILLISECONDS)
                .thenAccept(voters -> {
                    if (!voters.stream().allMatch(group::isLocal)) {
                        lastConfirmed = voters;
                    }
                });
    }

    private CompletionStage<Long> query(RaftPeer peer, Message request) {
        return group.query(peer, request).thenApply(response -> number(response, peer.getId()));
    }

    /**
     * Encodes a term or an index. It includes this peer's id, so that the receiver can detect a different peer at this address.
     */
    private Message message(long number) {
        ByteString bytes = ByteString.copyFrom(
                ByteBuffer.allocate(Long.BYTES).putLong(0, number).array());
        return Message.valueOf(bytes.concat(ByteString.copyFromUtf8(group.own().toString())));
    }

    /** Decodes a response. A peer that cannot confirm the leader responds with an empty message. */
    private static long number(Message response, RaftPeerId peerId) {
        return decode(response.getContent(), peerId)
                .orElseThrow(
                        () -> Unavailable.because(
                                "Peer " + peerId
                                        + " sent no valid response to a read index request. It may be unable to confirm the leader, or may have been replaced."));
    }

    /** Returns the number in a {@link #message}, or empty if the message is not from the given peer. */
    private static OptionalLong decode(ByteString bytes, RaftPeerId peerId) {
        return bytes.size() >= Long.BYTES && bytes.substring(Long.BYTES).equals(peerId.toByteString())
                ? OptionalLong.of(bytes.asReadOnlyByteBuffer().getLong())
                : OptionalLong.empty();
    }
}
