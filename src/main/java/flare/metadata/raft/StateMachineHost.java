package flare.metadata.raft;

import flare.config.RaftSettings;
import flare.metadata.ChangeSignal;
import flare.metadata.PeerIds;
import flare.metadata.StoreFlag;
import flare.metadata.files.MetaDirectory;
import flare.metadata.files.StoredConfiguration;
import flare.metadata.group.GroupAdmin;
import flare.metadata.group.GroupBeacon;
import flare.metadata.group.LogReport;
import flare.metadata.group.Membership;
import flare.metadata.group.PeerLocation;
import flare.metadata.ratis.FormatGuard;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import org.apache.ratis.conf.RaftProperties;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.protocol.Message;
import org.apache.ratis.protocol.RaftPeerId;

/**
 * Connects the state machine's callbacks to the other parts of a peer. Most parts need the Ratis server, which needs the
 * state machine, so they are looked up in the node when a callback arrives.
 */
final class StateMachineHost implements StateMachineCallbacks {

    private final RatisNode node;
    private final Membership membership;
    private final MetaDirectory directory;
    private final PeerFailure failure;
    private final LocalGroup local;
    private final ChangeSignal changes;
    private final RollbackCheck rollback;
    private final StoredConfiguration configuration;
    private final PeerLocation location;
    private final QueryResponder queries;
    private final boolean isUsed;
    private final ProposerId.Voters voters = new ProposerId.Voters();

    StateMachineHost(
            RatisNode node,
            RaftSettings settings,
            Membership membership,
            RatisNode.Replicated replicated,
            LocalGroup local) {
        this.node = node;
        this.membership = membership;
        this.directory = node.directory();
        this.queries = new QueryResponder(node, settings.peers().isEmpty());
        this.isUsed = !directory.unidentified();
        this.failure = node.failure();
        this.local = local;
        this.changes = replicated.changes();
        this.location = PeerLocation.of(directory.root());
        this.rollback = new RollbackCheck(
                membership.group(), membership.peer().getId(), membership.initialPeers(), replicated.transport());
        this.configuration = new StoredConfiguration(
                directory,
                membership.id(),
                settings.peers().isEmpty(),
                settings.join() || PeerIds.isLocal(membership.id()));
    }

    RollbackCheck rollback() {
        return rollback;
    }

    /** Call this after the repair of the vote file, and before the Ratis server is built. */
    void guardStorage(RaftProperties properties) throws IOException {
        if (isUsed) {
            FormatGuard.engage(directory.root(), membership.identity(), properties);
        }
    }

    @Override
    public void storageReady() throws IOException {
        if (isUsed) {
            FormatGuard.release(directory.root(), membership.identity());
        }
        directory.writeIdentity(membership.identity());
    }

    @Override
    public void logRecovered(Path current, long last) throws IOException {
        directory.requireExpectedIndex(last);
        node.votes().requireLoaded();
        StoredConfiguration.requireLoaded(current, node.division().conf().getLogEntryIndex());
        configuration.restoreIfLost(current);
        rollback.check(current, last);
        node.commits().load(last);
    }

    @Override
    public void configurationApplied(LogEntryProto entry) throws IOException {
        configuration.ensureStored(membership.identity(), entry);
        if (!local.hasDisks() && entry.getConfigurationEntry().getPeersCount() > 1) {
            configuration.recordOtherVoters();
        }
    }

    @Override
    public boolean allowsSnapshot() throws IOException {
        if (failure.happened()) {
            return false;
        }
        return node.watches().directory().isEmpty()
                || node.watches().directory().get().allowsSnapshot(this::isStopping);
    }

    @Override
    public void beforeLogSync() throws IOException {
        if (node.watches().directory().isPresent()) {
            node.watches().directory().get().requireLogFiles();
            node.logSpace().measureFreeSpace();
        }
    }

    @Override
    public void leaderChanged(RaftPeerId leader) {
        node.votes().leaderChanged(leader);
        local.elected(node.division().info().getCurrentTerm());
        node.leaderClient().leaderChanged(leader);
    }

    @Override
    public void changed() {
        local.advanceChangedIndex(node.appliedIndex());
        changes.raise();
    }

    @Override
    public void changeLogUpdated() {
        changes.wakeLogReaders();
    }

    @Override
    public List<Long> voters() {
        return voters.of(node.division().conf());
    }

    @Override
    public CompletableFuture<Message> handleQuery(Message request) {
        Optional<Message> recorded = RollbackCheck.respond(request, node.commits());
        if (recorded.isPresent()) {
            return CompletableFuture.completedFuture(recorded.get());
        }
        if (request.getContent().equals(GroupBeacon.RESTORE_PENDING.getContent())) {
            // Only a process with flare.disks waits for its voters.
            boolean pending =
                    local.hasDisks() && node.live().read(state -> StoreFlag.RESTORED_STORE.isSet(state::query));
            return CompletableFuture.completedFuture(pending ? request : Message.EMPTY);
        }
        if (PeerLocation.isRequest(request)) {
            return CompletableFuture.completedFuture(location.toResponse(membership.id()));
        }
        if (failure.happened() || node.isClosing()) {
            return CompletableFuture.completedFuture(Message.EMPTY);
        }
        OptionalLong purged = LogReport.requestedIndex(request);
        if (purged.isPresent()) {
            return CompletableFuture.completedFuture(
                    node.logSpace().purgeUpTo(purged.getAsLong()).toResponse());
        }
        Optional<Message> checked = GroupAdmin.requestedCheck(request).map(node::handleCheck);
        if (checked.isPresent()) {
            return CompletableFuture.completedFuture(checked.get());
        }
        return request.getContent().startsWith(QueryResponder.PREFIX)
                ? queries.respond(request)
                : node.handleReadIndex(request);
    }

    @Override
    public void snapshotDue() {
        node.calls().takeSnapshot();
    }

    @Override
    public boolean isFollowerCatchingUp() {
        return CatchUp.isInProgress(node.division().info(), node.snapshotIndex());
    }

    @Override
    public void closed() {
        if (!node.isClosing() && !failure.happened()) {
            node.watches().peerEnded();
        }
    }

    @Override
    public boolean isStopping() {
        // Ratis can stop by itself, for example if it cannot rename a deleted segment.
        return node.isClosing() || !node.division().info().isAlive();
    }

    @Override
    public void failed(Throwable cause) {
        failure.report(cause);
    }
}
