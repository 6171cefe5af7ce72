package flare.metadata.group;

import flare.metadata.RaftChange;
import flare.metadata.RaftChange.Transfer;
import flare.metadata.RaftPeerView;
import flare.metadata.RaftPeers;
import flare.metadata.Unavailable;
import flare.util.DaemonThreads;
import java.io.Closeable;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.Supplier;
import org.apache.ratis.protocol.Message;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.RaftConfiguration;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;

/** Inspects and changes the Raft group from any member. Runs the blocking requests on its own threads. */
public final class GroupAdmin implements RaftPeers, Closeable {

    private static final ByteString CHECK_PREFIX = ByteString.copyFromUtf8("fsck 1 ");
    private static final int FIRST_LIST_ATTEMPTS = 3;

    private final ExecutorService threads = DaemonThreads.onDemand(DaemonThreads.named("raft-members"));
    private final String ownId;
    private final GroupClient client;
    private final RequestedChanges changes;
    private volatile boolean hasListed;

    public GroupAdmin(RaftGroupId group, String ownId, Supplier<RaftConfiguration> local, RaftTransport transport) {
        this.ownId = ownId;
        this.client = new GroupClient(group, local, transport, threads);
        this.changes = new RequestedChanges(client, ownId);
    }

    public String ownId() {
        return ownId;
    }

    GroupClient client() {
        return client;
    }

    /** Sets the address that the local peer is bound to, which may differ from the one in the log. */
    public void setAddress(RaftPeer own) {
        client.setAddress(own);
    }

    /** Returns the ids of the other voters and listeners in the local peer's configuration. */
    public List<String> otherMembers() {
        return client.members()
                .map(peer -> peer.getId().toString())
                .filter(id -> !id.equals(ownId))
                .sorted()
                .toList();
    }

    /** Asks a member for the state of the metadata check with this id. The result is empty after any failure. */
    public CompletableFuture<Optional<String>> askToCheck(String member, String id) {
        return client.ask(member, Message.valueOf(CHECK_PREFIX.toStringUtf8() + id))
                .thenApply(
                        response -> response.map(message -> message.getContent().toStringUtf8()));
    }

    /** Returns the id of a request from {@link #askToCheck}, or empty if the message is another request. */
    public static Optional<String> requestedCheck(Message request) {
        return Optional.of(request.getContent())
                .filter(content -> content.startsWith(CHECK_PREFIX))
                .map(content -> content.substring(CHECK_PREFIX.size()).toStringUtf8());
    }

    @Override
    public CompletionStage<List<RaftPeerView>> list() {
        return supplyAsync(() -> client.withLocations(fetchViewToList()));
    }

    /** A request's timeout includes connecting. On a busy machine, the first connection exceeds it while gRPC's classes load. */
    private GroupView fetchViewToList() {
        int attempts = hasListed ? 1 : FIRST_LIST_ATTEMPTS;
        GroupView view = client.fetchView();
        for (int attempt = 1; attempt < attempts && lacksOwnResponse(view); attempt++) {
            view = client.fetchView();
        }
        hasListed = true;
        return view;
    }

    private boolean lacksOwnResponse(GroupView view) {
        return view.views().stream().anyMatch(peer -> peer.id().equals(ownId) && !peer.isReachable());
    }

    @Override
    public CompletionStage<Void> change(RaftChange change) {
        return runAsync(() -> changes.run(change));
    }

    @Override
    public CompletionStage<Long> logBytes() {
        return supplyAsync(() -> client.logReports(LogReport.NO_PURGE).stream()
                .mapToLong(LogReport::bytes)
                .sum());
    }

    @Override
    public CompletionStage<Void> purgeLogs(long index) {
        return runAsync(() -> {
            try {
                client.purgeLogs(index);
            } catch (IOException interrupted) {
                throw Unavailable.stopped();
            }
        });
    }

    <T> CompletionStage<T> supplyAsync(Supplier<T> blocking) {
        try {
            return CompletableFuture.supplyAsync(blocking, threads);
        } catch (RejectedExecutionException e) {
            return CompletableFuture.failedFuture(Unavailable.stopped());
        }
    }

    private CompletionStage<Void> runAsync(Runnable blocking) {
        return supplyAsync(() -> {
                    blocking.run();
                    return true;
                })
                .thenAccept(done -> {});
    }

    CompletionStage<Void> transferAwayFrom(RaftPeerId peer) {
        return runAsync(() -> {
            GroupView view = client.fetchView();
            if (view.leader().filter(leader -> leader.getId().equals(peer)).isPresent()) {
                changes.transfer(view, new Transfer(Optional.empty()));
            }
        });
    }

    @Override
    public void close() throws IOException {
        threads.shutdownNow();
        client.close();
    }
}
