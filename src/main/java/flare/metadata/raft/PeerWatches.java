package flare.metadata.raft;

import flare.metadata.files.MetaDirectory;
import flare.metadata.files.OpenPeerFiles;
import flare.metadata.group.GroupAdmin;
import flare.metadata.group.LeadershipTransfer;
import flare.metadata.group.Membership;
import flare.metadata.group.MembershipWatch;
import flare.metadata.ratis.LogAppenders;
import flare.metadata.ratis.ReplicationWatch;
import flare.util.io.SpaceReserve;
import java.io.Closeable;
import java.io.IOException;
import java.time.Duration;
import java.util.Optional;

/** The periodic checks of one peer's directory, membership and progress. */
final class PeerWatches implements Closeable {

    private final Membership membership;
    private final MetaDirectory directory;
    private final LocalDivision division;
    private final MetadataStateMachine stateMachine;
    private final PeerFailure failure;
    private final MembershipWatch membershipWatch;
    private final LeadershipTransfer transfer;
    private final SpaceReserve reserve;
    private final int timeoutFactor;
    private final StallWatch stallWatch;
    private final ReplicationWatch replicationWatch;
    private final AddressWatch addressWatch;
    private volatile Optional<DirectoryWatch> directoryWatch = Optional.empty();

    PeerWatches(
            Membership membership,
            MetaDirectory directory,
            LocalDivision division,
            MetadataStateMachine stateMachine,
            PeerFailure failure,
            GroupAdmin peers,
            GroupCalls calls,
            LocalGroup local,
            LogAppenders appenders,
            Duration joinSilence) {
        this.membership = membership;
        this.directory = directory;
        this.division = division;
        this.stateMachine = stateMachine;
        this.failure = failure;
        this.membershipWatch = new MembershipWatch(
                new MembershipWatch.Own(
                        membership.peer(),
                        membership.own().isRoutable() && !local.hasDisks(),
                        division::isMember,
                        division::hasActiveLeader,
                        () -> division.info().getCurrentTerm()),
                peers,
                new MembershipEvents(),
                membership.joins(),
                joinSilence);
        this.transfer = new LeadershipTransfer(peers, division.own(), division::leads);
        this.reserve = directory.reserve(local.hasDisks());
        // Without listed disks, a stalled leader keeps the time limit of earlier releases.
        this.timeoutFactor = local.hasDisks() ? 1 : 2;
        this.stallWatch = new StallWatch(
                membership.id(),
                () -> division.progress(stateMachine.appliedIndex()),
                stateMachine::applyCpuNanos,
                calls::stepDown,
                // A peer that cannot be replaced waits for its disk.
                local.hasDisks() ? failure::report : hang -> {});
        this.replicationWatch =
                new ReplicationWatch(() -> division.replication(appenders), joinSilence, calls::stepDown);
        this.addressWatch =
                new AddressWatch(division::others, division::leads, AddressWatch::resolve, division::disconnect);
    }

    /** Starts the checks of the directory. Ratis must have created its files. */
    void watchDirectory(LogSpaceWatch logSpace) throws IOException {
        OpenPeerFiles files = new OpenPeerFiles(directory, membership.identity(), System::nanoTime);
        directoryWatch = Optional.of(new DirectoryWatch(directory, files, reserve, division, stateMachine, failure));
        directoryWatch.get().start(logSpace);
    }

    /** Starts the checks that send requests to the group. */
    void start() {
        membershipWatch.start();
        addressWatch.start(membership.own().host());
        stallWatch.start(timeoutFactor);
        replicationWatch.start();
    }

    /** Returns the directory's watch, which is absent until the peer has started. */
    Optional<DirectoryWatch> directory() {
        return directoryWatch;
    }

    boolean isJoining() {
        return membershipWatch.isJoining();
    }

    boolean isStalled() {
        return stallWatch.isStalled();
    }

    /** Determines and reports why Ratis has closed the peer. */
    void peerEnded() {
        membershipWatch.ended();
    }

    /** Transfers leadership to another voter before shutdown, if this peer is the leader. */
    void transferLeadership() {
        transfer.finish();
    }

    /** Stops the checks that send requests to the group. Does not wait for the disk. */
    void stopGroupChecks() {
        membershipWatch.close();
        stallWatch.close();
        replicationWatch.close();
    }

    @Override
    public void close() throws IOException {
        if (directoryWatch.isPresent()) {
            directoryWatch.get().close();
        }
        stopGroupChecks();
        addressWatch.close();
    }

    private final class MembershipEvents implements MembershipWatch.Events {
        @Override
        public void joined() throws IOException {
            directory.setJoining(false);
        }

        @Override
        public void removed(boolean committed) {
            failure.report(new RemovedPeerException(membership.id(), committed));
        }

        @Override
        public void broken() {
            failure.report(new StoppedPeerException(
                    "Ratis stopped the peer; see the earlier log messages for the cause",
                    StoppedPeerException.Lost.NOTHING));
        }
    }
}
