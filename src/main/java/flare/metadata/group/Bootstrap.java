package flare.metadata.group;

import flare.metadata.files.MetaDirectory;
import flare.metadata.files.MetaDirectory.Identity;
import flare.metadata.group.BootstrapRule.Stage;
import flare.metadata.group.BootstrapRule.Step;
import flare.metadata.group.RaftMembers.Member;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import org.apache.ratis.protocol.GroupInfoReply;
import org.apache.ratis.protocol.RaftGroupId;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Bootstraps a Raft group with several initial peers (founders). Waits indefinitely until all founders have responded
 * and {@link BootstrapRule} allows this peer to create the group.
 */
final class Bootstrap {

    private static final Logger LOG = LoggerFactory.getLogger(Bootstrap.class);
    private static final Duration PAUSE = Duration.ofMillis(50);
    private static final Duration LOG_INTERVAL = Duration.ofSeconds(10);

    /**
     * An initial peer's stage and the reason why it is not ready. The stage is empty if the peer is unreachable or
     * belongs to another group.
     */
    private record Response(Optional<Stage> stage, String problem) {}

    private final MetaDirectory directory;
    private final Identity own;
    private final RaftMembers members;
    private final PeerRpc rpc;
    private Map<Member, Response> lastLogged = Map.of();
    private long nextLogNanos = System.nanoTime();
    /** The last time at which an initial peer did not respond. */
    private long incompleteNanos = System.nanoTime();

    private Bootstrap(MetaDirectory directory, Identity own, RaftMembers members, PeerRpc rpc) {
        this.directory = directory;
        this.own = own;
        this.members = members;
        this.rpc = rpc;
    }

    /** Waits until this process may vote. Throws if the group exists and this peer has lost its log. */
    static void await(MetaDirectory directory, RaftMembers members, String bind, PeerRpc rpc, RaftTransport transport)
            throws IOException {
        Identity own = new Identity(members.own().id(), members.group());
        if (!members.others().isEmpty()) {
            new Bootstrap(directory, own, members, rpc)
                    .await(new InetSocketAddress(bind, members.own().port()), transport);
        }
    }

    private void await(InetSocketAddress address, RaftTransport transport) throws IOException {
        Stage stage = directory.founding(own) ? Stage.MARKED : Stage.FRESH;
        try (BootstrapPort port = BootstrapPort.open(address, own.group(), own.peer(), stage, transport)) {
            while (true) {
                Map<Member, Response> responses = new LinkedHashMap<>();
                for (Member other : members.others()) {
                    responses.put(other, query(other, stage));
                }
                Step step = BootstrapRule.next(
                        stage, responses.values().stream().map(Response::stage).toList());
                if (step == Step.WAIT) {
                    incompleteNanos = System.nanoTime();
                }
                switch (step) {
                    case REJECT -> throw lostLogError(responses);
                    case CREATE -> {
                        if (!members.byName() || confirmFounding(responses)) {
                            return;
                        }
                        pause();
                    }
                    case MARK -> {
                        if (members.byName() && mayHaveUnlistedMembers(port)) {
                            pause();
                            continue;
                        }
                        directory.markFounding(own);
                        stage = Stage.MARKED;
                        port.advertise(stage);
                    }
                    case WAIT -> {
                        logWaiting(responses);
                        pause();
                    }
                }
            }
        }
    }

    /** Returns false once the machines that joined an earlier cluster have had time to make contact, and none did. */
    private boolean mayHaveUnlistedMembers(BootstrapPort port) {
        long now = System.nanoTime();
        if (port.wasContactedByMember() && now - nextLogNanos >= 0) {
            nextLogNanos = now + LOG_INTERVAL.toNanos();
            LOG.error("Not creating a new cluster: all machines in flare.peers are empty, but another machine still"
                    + " belongs to an earlier cluster. Add that machine to flare.peers, and restart this server to"
                    + " rejoin it. If that cluster has lost most of its voters, see 'flare metadata recover' in"
                    + " docs/disks.md. To start over instead, empty all machines and restart them.");
        }
        return port.wasContactedByMember() || now - incompleteNanos < GroupBeacon.LISTEN_TIME.toNanos();
    }

    /**
     * Checks that the group of the other machines is the one that this peer's marker was written for. If all of them
     * were wiped too, they may since have rejoined an earlier group with the same id, in which this peer has voted.
     * They then run under new ids, whereas a founder runs under its listed id. Returns false if one did not respond.
     */
    private boolean confirmFounding(Map<Member, Response> responses) throws GroupExistsException {
        List<Member> running = responses.entrySet().stream()
                .filter(entry -> entry.getValue().stage().equals(Optional.of(Stage.HAS)))
                .map(Map.Entry::getKey)
                .toList();
        boolean allResponded = true;
        for (Member other : running) {
            try {
                GroupInfoReply info = rpc.info(other.toPeer(), RaftGroupId.valueOf(own.group()));
                if (info.getRoleInfoProto().getSelf().getId().toStringUtf8().equals(other.id())) {
                    return true;
                }
            } catch (IOException | RuntimeException e) {
                LOG.debug("Cannot get the peer id of {}", other, e);
                allResponded = false;
            }
        }
        if (allResponded && !running.isEmpty()) {
            throw new GroupExistsException(running + " have joined an existing Raft group");
        }
        return allResponded;
    }

    private Response query(Member other, Stage ownStage) throws GroupExistsException {
        List<RaftGroupId> groups;
        try {
            groups = rpc.groups(other.toPeer());
        } catch (IOException | RuntimeException e) {
            LOG.debug("{} does not respond yet", other, e);
            return new Response(Optional.empty(), PeerRpc.describeFailure(e));
        }
        for (Stage stage : Stage.values()) {
            if (groups.contains(BootstrapPort.advertisedId(own.group(), other.id(), stage))) {
                return new Response(Optional.of(stage), "has not reached all other peers yet");
            }
        }
        if (members.byName()) {
            // The group has another id if the list was changed after its creation, or if the metadata was restored.
            if (ownStage == Stage.FRESH && groups.stream().anyMatch(group -> isRunning(other, group))) {
                throw new GroupExistsException(other.id() + " already has a Raft group");
            }
            return new Response(Optional.empty(), "has a different list in flare.peers, or another name for itself");
        }
        return new Response(
                Optional.empty(),
                "has different flare.raft.peers than " + own.peer()
                        + " (use the same list everywhere, or join an existing group with flare.raft.join = true and "
                        + "a new flare.raft.peer)");
    }

    /** Returns false for the synthetic group of a peer that is bootstrapping too. */
    private boolean isRunning(Member other, RaftGroupId group) {
        try {
            return rpc.info(other.toPeer(), group).getConf().isPresent();
        } catch (IOException | RuntimeException e) {
            LOG.debug("{} does not run the group {}", other, group, e);
            return false;
        }
    }

    private void logWaiting(Map<Member, Response> responses) {
        long now = System.nanoTime();
        if (now - nextLogNanos < 0 && responses.equals(lastLogged)) {
            return;
        }
        // Don't log the results of the first round, because the other peers are probably still starting.
        boolean first = lastLogged.isEmpty();
        lastLogged = Map.copyOf(responses);
        nextLogNanos = now + LOG_INTERVAL.toNanos();
        if (!first) {
            LOG.info(
                    "Peer {} is waiting to bootstrap the Raft group, which requires all of {} to be running: {}",
                    own.peer(),
                    members.setting(),
                    responses.entrySet().stream()
                            .filter(entry -> entry.getValue().stage().isEmpty()
                                    || entry.getValue().stage().get() == Stage.FRESH)
                            .map(entry ->
                                    entry.getKey() + " " + entry.getValue().problem())
                            .collect(Collectors.joining("; ")));
        }
    }

    private IOException lostLogError(Map<Member, Response> responses) {
        Member other = responses.entrySet().stream()
                .filter(entry -> entry.getValue().stage().equals(Optional.of(Stage.HAS)))
                .map(Map.Entry::getKey)
                .findFirst()
                .orElseThrow();
        boolean removed = wasRemoved(other);
        return new GroupExistsException("Peer " + own.peer()
                + (removed ? " was removed from the Raft group" : " has lost its Raft log") + ", according to "
                + other.id() + " at " + other.address() + ". This peer must not vote, because its directory is empty. "
                + (removed ? MetaDirectory.rejoinInstructions() : MetaDirectory.replaceInstructions(own.peer())));
    }

    private boolean wasRemoved(Member other) {
        try {
            GroupInfoReply info = rpc.info(other.toPeer(), RaftGroupId.valueOf(own.group()));
            return info.getConf()
                    .filter(conf -> conf.getPeersCount() > 0)
                    .filter(conf -> conf.getPeersList().stream()
                            .noneMatch(peer -> peer.getId().toStringUtf8().equals(own.peer())))
                    .isPresent();
        } catch (IOException | RuntimeException e) {
            LOG.debug("Cannot get the group's members from {}", other, e);
            return false;
        }
    }

    private static void pause() throws IOException {
        try {
            Thread.sleep(PAUSE.toMillis());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IOException("Interrupted while waiting for the other initial peers", e);
        }
    }
}
