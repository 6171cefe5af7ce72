package flare.metadata.group;

import flare.metadata.PeerIds;
import flare.metadata.files.RestoredGroup;
import flare.metadata.files.SupersededMarker;
import flare.metadata.group.RaftMembers.Member;
import flare.util.Poller;
import flare.util.io.IoReason;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.apache.ratis.grpc.GrpcUtil;
import org.apache.ratis.protocol.Message;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.exceptions.GroupMismatchException;
import org.apache.ratis.thirdparty.io.grpc.StatusRuntimeException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps showing the machines in {@code flare.peers} that this process has a Raft group. Wiped machines query only the
 * machines in their own list. If all of those are wiped, they would otherwise create a second cluster next to the
 * machines that joined later. Every member does this, because it cannot know whether the others list it.
 *
 * <p>The responses also show whether another machine uses restored metadata, in which case this process must stop. The peers
 * in {@code flare.raft.peers} are contacted only for that purpose.
 */
public final class GroupBeacon implements AutoCloseable {

    /**
     * The Raft group of this process.
     *
     * @param members returns the current members
     * @param directories returns the directories of the running local peers
     */
    public record OwnGroup(UUID id, Supplier<List<Member>> members, Supplier<List<Path>> directories) {}

    /**
     * A founder that has listened for this long has heard from every running member that can reach it. If the founder's
     * address has changed, a member first needs 5 s for its DNS cache to expire, plus one timeout and one period.
     */
    static final Duration LISTEN_TIME = Duration.ofSeconds(10);

    /** Asks whether a restored group still waits for its voters. A peer confirms that by returning the same message. */
    public static final Message RESTORE_PENDING = Message.valueOf("restore-pending");

    private static final Logger LOG = LoggerFactory.getLogger(GroupBeacon.class);
    private static final Duration PERIOD = Duration.ofSeconds(1);
    private static final Duration TIMEOUT = Duration.ofSeconds(2);

    /** The period for a machine that had the group at the last contact. One timeout and a retry must still fit into LISTEN_TIME. */
    private static final Duration MEMBER_PERIOD = Duration.ofSeconds(3);

    private final List<Member> targets;
    private final boolean byName;
    private final OwnGroup own;
    private final AtomicBoolean outdated = new AtomicBoolean();
    private final Set<Member> foreign = ConcurrentHashMap.newKeySet();
    private final Set<Member> hasGroup = ConcurrentHashMap.newKeySet();
    private final RaftGroupId group;
    private final RaftTransport transport;
    private final Consumer<String> onOutdated;
    private final List<Poller> pollers = new ArrayList<>();
    private final Poller reporter = new Poller();
    private @Nullable PeerRpc rpc;

    /** @param onOutdated receives a message if another machine runs metadata that a later restore has created */
    public GroupBeacon(RaftMembers members, OwnGroup own, RaftTransport transport, Consumer<String> onOutdated) {
        this.onOutdated = onOutdated;
        this.targets = members.others();
        this.byName = members.byName();
        this.own = own;
        this.group = RaftGroupId.valueOf(own.id());
        this.transport = transport;
    }

    public synchronized void start() {
        if (targets.isEmpty()) {
            return;
        }
        PeerRpc opened = new PeerRpc(TIMEOUT, transport);
        rpc = opened;
        for (Member target : targets) {
            Poller poller = new Poller();
            pollers.add(poller);
            poller.repeat(
                    Duration.ZERO,
                    () -> hasGroup.contains(target) ? MEMBER_PERIOD : PERIOD,
                    () -> contact(opened, target));
        }
    }

    /** The request itself is the signal for a {@link BootstrapPort}. The response reveals a second cluster. */
    private void contact(PeerRpc opened, Member target) {
        try {
            if (byName || isMember(target)) {
                opened.info(target.toPeer(), group);
                foreign.remove(target);
                hasGroup.add(target);
            }
        } catch (IOException | RuntimeException e) {
            hasGroup.remove(target);
            LOG.trace("{} does not have the group", target, e);
            if (isGroupMismatch(e) && foreign.add(target)) {
                LOG.error(
                        "{} runs another Raft group than this machine, so the two exchange no metadata. One of them"
                                + " has created a new cluster or restored a backup. Do not wipe any disk before you have"
                                + " read \"Two clusters\" in docs/recovery.md.",
                        target.host());
            }
            if (isGroupMismatch(e)) {
                reportLaterRestore(opened, target);
            }
        }
    }

    /** A removed peer stays in {@code flare.raft.peers}, although its machine may belong to another cluster by now. */
    private boolean isMember(Member target) {
        return own.members().get().stream()
                .anyMatch(member -> member.address().equals(target.address())
                        || PeerIds.processOf(member.id()).equals(target.id()));
    }

    /** Two groups of one cluster would both accept writes, and each would treat the other's chunks as orphans. */
    private void reportLaterRestore(PeerRpc opened, Member target) {
        try {
            for (RaftGroupId other : opened.groups(target.toPeer())) {
                long restoredMillis = RestoredGroup.restoredMillis(other.getUuid());
                if (restoredMillis > RestoredGroup.restoredMillis(group.getUuid()) && isInUse(opened, target, other)) {
                    markAndReport(target.host() + " runs metadata that was restored at "
                            + Instant.ofEpochMilli(restoredMillis)
                            + ", but this machine still has the old metadata. To join the restored metadata"
                            + " and lose the writes that only the old metadata has, run 'flare metadata set-aside'"
                            + " on this machine, as in \"Restore a backup\" in docs/recovery.md. To keep the old metadata,"
                            + " stop that machine, and see \"Old and restored metadata\" in docs/recovery.md.");
                }
            }
        } catch (IOException | RuntimeException e) {
            LOG.debug("Cannot list the groups of {}", target, e);
        }
    }

    /** Waits only a limited time for the markers, because a hung disk must not keep the old metadata in use. */
    private void markAndReport(String message) {
        if (outdated.getAndSet(true)) {
            return;
        }
        CompletableFuture<?>[] writes = own.directories().get().stream()
                .map(directory -> CompletableFuture.runAsync(
                        () -> mark(directory, message), task -> new Thread(task, "raft-beacon-marker").start()))
                .toArray(CompletableFuture[]::new);
        var _ = CompletableFuture.allOf(writes)
                .orTimeout(TIMEOUT.toMillis(), TimeUnit.MILLISECONDS)
                .whenCompleteAsync((done, failure) -> onOutdated.accept(message), reporter);
    }

    private static void mark(Path directory, String message) {
        try {
            SupersededMarker.write(directory, message);
        } catch (IOException e) {
            LOG.warn(
                    "Cannot mark the metadata in {} as outdated: {}. Do not start the server with it.",
                    directory,
                    IoReason.of(e));
        }
    }

    /** Returns false while the restored group accepts no writes, so that a mistaken import stops no other machine. */
    private static boolean isInUse(PeerRpc opened, Member target, RaftGroupId restored) throws IOException {
        // The imported peer is the only one without a random suffix. A machine without it shows that the operator has
        // confirmed the restore by letting a second machine join.
        Optional<RaftPeer> imported = opened.info(target.toPeer(), restored).getGroup().getPeers().stream()
                .map(Member::of)
                .filter(peer -> peer.id().equals(target.id())
                        || (!PeerIds.isLocal(peer.id()) && peer.address().equals(target.address())))
                .map(peer -> target.withId(peer.id()).toPeer())
                .findFirst();
        return imported.isEmpty()
                || opened.ask(imported.get(), restored, RESTORE_PENDING)
                        .join()
                        .filter(response -> response.getContent().isEmpty())
                        .isPresent();
    }

    /** Ratis leaves the server's exception wrapped for this call, unlike for most others. */
    private static boolean isGroupMismatch(Exception failure) {
        return failure.getCause() instanceof StatusRuntimeException status
                && GrpcUtil.unwrapException(status) instanceof GroupMismatchException;
    }

    @Override
    public synchronized void close() {
        pollers.forEach(Poller::shutdownNow);
        reporter.shutdownNow();
        try {
            if (rpc != null) {
                rpc.close();
            }
        } catch (IOException e) {
            LOG.debug("Cannot close the connections to {}", targets, e);
        }
    }
}
