package flare.metadata.raft;

import flare.metadata.files.MetaDirectory;
import flare.metadata.files.OpenPeerFiles;
import flare.metadata.group.GroupAdmin;
import flare.metadata.group.LeadershipTransfer;
import flare.metadata.group.Membership;
import flare.metadata.group.MembershipWatch;
import java.io.Closeable;
import java.io.IOException;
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
    private final LogDiskWatch diskWatch;
    private final StallWatch stallWatch;
    private final AddressWatch addressWatch;
    private volatile Optional<DirectoryWatch> directoryWatch = Optional.empty();

    PeerWatches(
            Membership membership,
            MetaDirectory directory,
            LocalDivision division,
            MetadataStateMachine stateMachine,
            PeerFailure failure,
            GroupAdmin peers,
            GroupCalls calls) {
        this.membership = membership;
        this.directory = directory;
        this.division = division;
        this.stateMachine = stateMachine;
        this.failure = failure;
        this.membershipWatch = new MembershipWatch(
                new MembershipWatch.Own(
                        membership.peer(),
                        membership.own().isRoutable() && !failure.isReplaceable(),
                        division::isMember,
                        division::hasActiveLeader,
                        () -> division.info().getCurrentTerm()),
                peers,
                new MembershipEvents(),
                membership.joins());
        this.transfer = new LeadershipTransfer(peers, division.own(), division::leads);
        this.diskWatch = new LogDiskWatch(division, transfer::begin, System::nanoTime);
        this.stallWatch = new StallWatch(
                membership.id(),
                () -> division.progress(stateMachine.appliedIndex()),
                stateMachine::applyCpuNanos,
                calls::stepDown,
                failure::report);
        this.addressWatch =
                new AddressWatch(division::others, division::leads, AddressWatch::resolve, division::disconnect);
    }

    /** Starts the checks of the directory. Ratis must have created its files. */
    void watchDirectory() throws IOException {
        OpenPeerFiles files = new OpenPeerFiles(directory, membership.identity(), System::nanoTime);
        directoryWatch = Optional.of(new DirectoryWatch(directory, files, division, stateMachine, failure));
        directoryWatch.get().start();
    }

    /** Starts the checks that send requests to the group. */
    void start() {
        membershipWatch.start();
        addressWatch.start(membership.own().host());
        if (failure.isReplaceable()) {
            stallWatch.start();
        } else {
            diskWatch.start();
        }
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

    /** Stops the checks of a replaceable peer that send requests to the group. Does not wait for the disk. */
    void stopGroupChecks() {
        membershipWatch.close();
        stallWatch.close();
    }

    @Override
    public void close() throws IOException {
        if (directoryWatch.isPresent()) {
            directoryWatch.get().close();
        }
        membershipWatch.close();
        diskWatch.close();
        addressWatch.close();
        stallWatch.close();
    }

    private final class MembershipEvents implements MembershipWatch.Events {
        @Override
        public void joining() throws IOException {
            directory.setJoining(true);
        }

        @Override
        public void joined() throws IOException {
            directory.setJoining(false);
        }

        @Override
        public void removed(boolean committed) {
            failure.removed(committed);
        }

        @Override
        public void broken() {
            failure.broken();
        }
    }
}
