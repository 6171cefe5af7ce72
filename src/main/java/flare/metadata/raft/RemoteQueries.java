package flare.metadata.raft;

import flare.metadata.PeerIds;
import flare.metadata.Query;
import flare.metadata.Unavailable;
import flare.metadata.codec.QueryCodec;
import flare.metadata.group.PeerRpc;
import flare.metadata.group.RaftMembers;
import flare.metadata.group.RaftTransport;
import flare.metadata.ratis.RatisProperties;
import flare.model.Fault;
import flare.model.FlareException;
import java.io.IOException;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Stream;
import org.apache.ratis.protocol.Message;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Runs linearizable queries on the voters of other processes, while this process cannot run a peer. */
public final class RemoteQueries implements AutoCloseable {

    private static final Logger LOG = LoggerFactory.getLogger(RemoteQueries.class);

    private final RaftGroupId group;
    private final RaftMembers configured;
    private final PeerRpc rpc;

    /** The voters in the order in which they are tried. */
    private final AtomicReference<List<RaftPeer>> voters = new AtomicReference<>(List.of());

    private volatile boolean outdated = true;

    public RemoteQueries(UUID group, RaftMembers configured, RaftTransport transport) {
        this.group = RaftGroupId.valueOf(group);
        this.configured = configured;
        this.rpc = new PeerRpc(RatisProperties.REQUEST_TIMEOUT, transport);
    }

    /** Asks the other processes for the voters if none is known, or if all have failed a query. Blocks. */
    public void findVoters() {
        if (!outdated) {
            return;
        }
        List<RaftPeer> found = configured.all().stream()
                .map(RaftMembers.Member::toPeer)
                .filter(this::isRemote)
                .flatMap(this::askForVoters)
                .filter(this::isRemote)
                .distinct()
                .toList();
        if (!found.isEmpty()) {
            voters.set(found);
            outdated = false;
        }
    }

    private Stream<RaftPeer> askForVoters(RaftPeer seed) {
        try {
            return rpc.info(seed, group).getGroup().getPeers().stream();
        } catch (IOException e) {
            LOG.debug("Cannot get the voters from {}", seed, e);
            return Stream.empty();
        }
    }

    private boolean isRemote(RaftPeer peer) {
        return !PeerIds.processOf(peer.getId().toString())
                .equals(configured.own().id());
    }

    /** Fails with the query's own error, or with UNAVAILABLE if no voter can run the query. */
    public <R> CompletionStage<R> read(Query<R> query) {
        return read(query, Objects.requireNonNull(voters.get()));
    }

    private <R> CompletionStage<R> read(Query<R> query, List<RaftPeer> untried) {
        if (untried.isEmpty()) {
            outdated = true;
            return CompletableFuture.failedFuture(Unavailable.because(
                    "This process cannot write its metadata, and no other process can run its queries"));
        }
        RaftPeer peer = untried.get(0);
        return CompletableFuture.completedFuture(query)
                .thenApply(QueryCodec::encode)
                .thenCompose(bytes ->
                        rpc.ask(peer, group, Message.valueOf(QueryResponder.PREFIX.concat(ByteString.copyFrom(bytes)))))
                .thenApplyAsync(response -> QueryCodec.decodeResponse(
                        query, response.orElse(Message.EMPTY).getContent().toByteArray()))
                .exceptionallyCompose(failure -> {
                    if (FlareException.unwrap(failure) instanceof FlareException error
                            && error.fault() != Fault.UNAVAILABLE) {
                        return CompletableFuture.failedFuture(error);
                    }
                    LOG.debug("Peer {} cannot run a query", peer.getId(), failure);
                    // Move the peer to the end.
                    voters.updateAndGet(known -> known.stream()
                            .sorted(Comparator.comparing(peer::equals))
                            .toList());
                    return read(query, untried.subList(1, untried.size()));
                });
    }

    @Override
    public void close() {
        try {
            rpc.close();
        } catch (IOException e) {
            LOG.debug("Cannot close the connections to {}", voters, e);
        }
    }
}
