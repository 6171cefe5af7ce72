package flare.metadata.raft;

import flare.metadata.PeerIds;
import flare.metadata.files.LogFiles;
import flare.metadata.files.LogGap;
import flare.metadata.group.PeerRpc;
import flare.metadata.group.RaftTransport;
import flare.model.text.Durations;
import java.io.IOException;
import java.net.Socket;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.apache.ratis.protocol.Message;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.apache.ratis.util.NetUtils;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Detects a metadata directory that was restored from an older copy. The other running peers remember this peer's
 * commit index, and this peer had synced its log at least up to that index. If the local log now ends earlier, this
 * peer has forgotten votes and acknowledged entries, and letting it vote could lose committed data.
 */
final class RollbackCheck {

    private static final Logger LOG = LoggerFactory.getLogger(RollbackCheck.class);

    /**
     * Limits for the startup delay. A peer that is stopped or still starting refuses the connection and causes no delay.
     *
     * @param first the timeout for the request to every peer
     * @param second the timeout for the repeated request to a peer that accepts connections but did not respond in time
     */
    record Timeouts(Duration first, Duration second) {
        static final Timeouts DEFAULT = new Timeouts(Duration.ofSeconds(3), Duration.ofSeconds(15));
    }

    private static final ByteString RECORDED_INDEX = ByteString.copyFromUtf8("recorded-index ");
    private static final int CONNECT_TIMEOUT_MILLIS = 1_000;

    /** Covers several rounds of an election. */
    private static final Duration SKIP_AFTER_TIMEOUT = Duration.ofSeconds(15);

    /** @param committed this peer's commit index; empty if the other peer does not know it or did not respond */
    private record Response(RaftPeer peer, OptionalLong committed, boolean responded, boolean timedOut) {}

    private final RaftGroupId group;
    private final RaftPeerId own;
    private final List<RaftPeer> configured;
    private final RaftTransport transport;
    private final Timeouts timeouts;
    /** The peers that have responded, and know of no entry that this peer lacks. */
    private final Set<RaftPeerId> confirmed = ConcurrentHashMap.newKeySet();

    /** The times at which a check before a vote last timed out, by candidate. */
    private final Map<RaftPeerId, Long> timedOutNanos = new ConcurrentHashMap<>();

    private volatile long lastAtStart;

    /** The {@code configured} peers are also queried, because an old copy of the directory may list no other peers. */
    RollbackCheck(RaftGroupId group, RaftPeerId own, List<RaftPeer> configured, RaftTransport transport) {
        this(group, own, configured, transport, Timeouts.DEFAULT);
    }

    RollbackCheck(
            RaftGroupId group, RaftPeerId own, List<RaftPeer> configured, RaftTransport transport, Timeouts timeouts) {
        this.configured = List.copyOf(configured);
        this.group = group;
        this.own = own;
        this.transport = transport;
        this.timeouts = timeouts;
    }

    /**
     * Throws {@link IOException} if another peer knows that this peer's log was longer.
     *
     * @param current the Ratis directory that contains the log
     * @param last the index of the last entry in the log or a snapshot
     */
    void check(Path current, long last) throws IOException {
        List<RaftPeer> others = Stream.concat(LogFiles.recordedPeers(current).stream(), configured.stream())
                .filter(peer -> !peer.getId().equals(own))
                .distinct()
                .toList();
        lastAtStart = last;
        for (Response response : collectResponses(others)) {
            evaluate(response, last);
            if (isPending(response.peer())) {
                LOG.info(
                        "Peer {} has not responded yet, so it cannot confirm that the local Raft log is complete",
                        response.peer().getId());
            }
        }
    }

    /**
     * Repeats the check with one peer, unless that peer has responded before.
     *
     * @param committed returns this peer's commit index. It is called after the response, which may be very recent.
     */
    void recheck(RaftPeer other, LongSupplier committed) throws IOException {
        if (isPending(other)) {
            Response response = query(other, timeouts.first());
            evaluate(response, Math.max(lastAtStart, committed.getAsLong()));
        }
    }

    /**
     * Like {@link #recheck}, but skips a candidate that has just timed out. The check takes longer than the candidate waits
     * for a vote, so a link that works in only one direction would otherwise prevent every election.
     */
    void recheckCandidate(RaftPeer candidate, LongSupplier committed) throws IOException {
        long startNanos = System.nanoTime();
        Long last = timedOutNanos.get(candidate.getId());
        if (last != null && startNanos - last < SKIP_AFTER_TIMEOUT.toNanos()) {
            return;
        }
        recheck(candidate, committed);
        if (System.nanoTime() - startNanos >= timeouts.first().toNanos()) {
            timedOutNanos.put(candidate.getId(), System.nanoTime());
        }
    }

    /** The peers of this process need not respond, because their records are read from their disks. */
    private boolean isPending(RaftPeer other) {
        return !confirmed.contains(other.getId())
                && !PeerIds.processOf(other.getId().toString()).equals(PeerIds.processOf(own.toString()));
    }

    private void evaluate(Response response, long last) throws IOException {
        long known = response.committed().orElse(last);
        if (known > last) {
            throw new IOException("The Raft log of peer " + own + " ends at entry " + last + ", but peer "
                    + response.peer().getId() + " knows that this peer had entry " + known
                    + ", so its directory was restored from an older copy. Restore the newest copy. "
                    + "If you cannot, leave this peer stopped and " + LogGap.REMEDY);
        }
        if (response.responded()) {
            confirmed.add(response.peer().getId());
        }
    }

    /** One report is sufficient, because the leader passes every peer's commit index on to the followers. */
    private List<Response> collectResponses(List<RaftPeer> others) {
        List<Response> responses = inParallel(others, other -> query(other, timeouts.first()));
        if (responses.stream().anyMatch(response -> response.committed().isPresent())) {
            return responses;
        }
        return inParallel(responses.stream().filter(Response::timedOut).toList(), this::repeatIfListening);
    }

    private Response repeatIfListening(Response first) {
        RaftPeer other = first.peer();
        try (Socket socket = new Socket()) {
            socket.connect(NetUtils.createSocketAddr(other.getAddress()), CONNECT_TIMEOUT_MILLIS);
        } catch (IOException | RuntimeException e) {
            LOG.debug("Peer {} does not accept connections", other.getId(), e);
            return first;
        }
        LOG.info(
                "Peer {} is running but slow. Waiting up to {} for its response.",
                other.getId(),
                Durations.format(timeouts.second()));
        return query(other, timeouts.second());
    }

    private static <T> List<Response> inParallel(List<T> inputs, Function<T, Response> call) {
        List<CompletableFuture<Response>> responses = inputs.stream()
                .map(input -> CompletableFuture.supplyAsync(
                        () -> call.apply(input), task -> new Thread(task, "raft-rollback-check").start()))
                .toList();
        return responses.stream().map(CompletableFuture::join).toList();
    }

    /** Returns the response to another peer's check, or empty if the request is of another kind. */
    static Optional<Message> respond(Message request, CommitRecorder commits) {
        if (!request.getContent().startsWith(RECORDED_INDEX)) {
            return Optional.empty();
        }
        String peer = request.getContent().substring(RECORDED_INDEX.size()).toStringUtf8();
        return Optional.of(
                Message.valueOf(commits.indexOf(peer).map(String::valueOf).orElse("")));
    }

    private Response query(RaftPeer other, Duration timeout) {
        long startNanos = System.nanoTime();
        try (PeerRpc rpc = new PeerRpc(timeout, transport)) {
            LongStream cached = rpc.info(other, group).getCommitInfos().stream()
                    .filter(info -> RaftPeerId.valueOf(info.getServer().getId()).equals(own))
                    .mapToLong(info -> info.getCommitIndex())
                    .filter(index -> index > 0);
            // Ratis forgets the commit indexes at a restart. A peer without a record sends an empty message.
            Optional<Message> reply = rpc.ask(other, group, Message.valueOf(RECORDED_INDEX.concat(own.toByteString())))
                    .join();
            LongStream recorded = reply.stream()
                    .map(message -> message.getContent().toStringUtf8())
                    .filter(text -> !text.isEmpty())
                    .mapToLong(Long::parseLong);
            return new Response(other, LongStream.concat(cached, recorded).max(), reply.isPresent(), false);
        } catch (IOException | RuntimeException e) {
            LOG.debug("The rollback check failed", e);
            return new Response(
                    other, OptionalLong.empty(), false, System.nanoTime() - startNanos >= timeout.toNanos());
        }
    }
}
