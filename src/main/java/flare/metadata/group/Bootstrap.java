package flare.metadata.group;

import flare.metadata.files.FoundPeer;
import flare.metadata.files.MetaDirectory;
import flare.metadata.files.MetaDirectory.Identity;
import flare.metadata.group.BootstrapRule.Stage;
import flare.metadata.group.RaftMembers.Member;
import flare.util.Interrupts;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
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
     * An initial peer's state and the reason why it is not ready. The state is empty if the peer is unreachable or
     * belongs to another group.
     */
    private record Response(Optional<Founder> founder, String problem) {

        boolean hasGroup() {
            return founder.filter(found -> found.stage() == Stage.HAS).isPresent();
        }
    }

    private final MetaDirectory directory;
    private final String ownId;
    private final UUID listId;
    private final RaftMembers members;
    private final PeerRpc rpc;
    private Map<Member, Response> lastLogged = Map.of();
    private long nextLogNanos = System.nanoTime();
    /** The last time at which an initial peer did not respond. */
    private long incompleteNanos = System.nanoTime();

    private Bootstrap(MetaDirectory directory, RaftMembers members, PeerRpc rpc) {
        this.directory = directory;
        this.ownId = members.own().id();
        this.listId = members.group();
        this.members = members;
        this.rpc = rpc;
    }

    /**
     * Waits until this process may vote, and returns the id of its group. Throws if the group exists and this peer has
     * lost its log.
     */
    static UUID await(MetaDirectory directory, RaftMembers members, String bind, PeerRpc rpc, RaftTransport transport)
            throws IOException {
        return members.others().isEmpty()
                ? members.group()
                : new Bootstrap(directory, members, rpc)
                        .await(new InetSocketAddress(bind, members.own().port()), transport);
    }

    private UUID await(InetSocketAddress address, RaftTransport transport) throws IOException {
        // A fresh founder keeps its token in memory, so that a disk image of a waiting machine does not contain it.
        Founder own = directory
                .founding(ownId)
                .filter(marker -> Founder.isOfList(marker.identity().group(), listId))
                .map(marker -> new Founder(
                        Stage.MARKED,
                        marker.token(),
                        Optional.of(marker.identity().group())))
                .orElseGet(() -> Founder.fresh(UUID.randomUUID()));
        try (BootstrapPort port = BootstrapPort.open(address, listId, ownId, own, transport)) {
            while (true) {
                Map<Member, Response> responses = new LinkedHashMap<>();
                Map<String, Optional<Founder>> others = new HashMap<>();
                for (Member other : members.others()) {
                    Response response = query(other);
                    responses.put(other, response);
                    others.put(other.id(), response.founder());
                }
                Founder.Decision decision = own.decide(listId, ownId, others);
                switch (decision.step()) {
                    case REJECT -> throw lostLogError(responses);
                    case CREATE -> {
                        return decision.group().orElseThrow();
                    }
                    case MARK -> {
                        if (members.byName() && mayHaveUnlistedMembers(port)) {
                            pause();
                            continue;
                        }
                        own = mark(own, decision.group().orElseThrow());
                        port.advertise(own);
                    }
                    case WAIT -> {
                        incompleteNanos = System.nanoTime();
                        logWaiting(responses, own);
                        pause();
                    }
                }
            }
        }
    }

    private Founder mark(Founder own, UUID group) throws IOException {
        Optional<String> damage = FoundPeer.in(directory.root()).damage();
        if (damage.isPresent()) {
            throw new IOException("Cannot create a Raft group in " + directory.root() + ", which has been used before: "
                    + damage.get() + ". Restore the directory, or move it away to create a new, empty cluster.");
        }
        // A first start that was interrupted may have formatted the directory for another group id.
        directory.deleteGroups();
        directory.markFounding(new MetaDirectory.Marker(new Identity(ownId, group), own.token()));
        return own.marked(group);
    }

    /** Returns false once the machines that joined an earlier cluster have had time to make contact, and none did. */
    private boolean mayHaveUnlistedMembers(BootstrapPort port) {
        long now = System.nanoTime();
        if (port.wasContactedByMember() && now - nextLogNanos >= 0) {
            nextLogNanos = now + LOG_INTERVAL.toNanos();
            LOG.error("Not creating a new cluster: all machines in flare.peers are empty, but another machine still"
                    + " belongs to an earlier cluster. Add that machine to flare.peers, and restart this server to"
                    + " rejoin it. If that cluster has lost most of its voters, see 'flare metadata recover' in"
                    + " docs/recovery.md. To start over instead, empty all machines and restart them.");
        }
        return port.wasContactedByMember() || now - incompleteNanos < GroupBeacon.LISTEN_TIME.toNanos();
    }

    private Response query(Member other) throws GroupExistsException {
        List<RaftGroupId> groups;
        try {
            groups = rpc.groups(other.toPeer());
        } catch (IOException | RuntimeException e) {
            LOG.debug("{} does not respond yet", other, e);
            return new Response(Optional.empty(), PeerRpc.describeFailure(e));
        }
        Optional<Founder> founder = Founder.decode(groups, listId, other.id());
        if (founder.isPresent()) {
            return new Response(founder, "has not reached all other peers yet");
        }
        if (members.byName()) {
            // The group has another id if the list was changed after its creation, or if the metadata was restored.
            if (!groups.isEmpty() && isRunning(other, groups.get(0))) {
                // Keep responding as an empty machine, because a growing server asks again if it restarts now.
                if (MovedPeers.fetchMembers(rpc, other, groups.get(0)).stream()
                        .allMatch(peer -> peer.isOutdatedAt(other))) {
                    return new Response(Optional.empty(), "has not recorded the new addresses of its peers yet");
                }
                throw new GroupExistsException(other.id() + " already has a Raft group");
            }
            return new Response(Optional.empty(), "has a different list in flare.peers, or another name for itself");
        }
        return new Response(
                Optional.empty(),
                "has different flare.raft.peers than " + ownId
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

    private void logWaiting(Map<Member, Response> responses, Founder own) {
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
                    ownId,
                    members.setting(),
                    responses.entrySet().stream()
                            .filter(entry -> entry.getValue()
                                    .founder()
                                    .flatMap(Founder::group)
                                    .filter(group -> own.stage() == Stage.FRESH
                                            || own.group().equals(Optional.of(group)))
                                    .isEmpty())
                            .map(entry ->
                                    entry.getKey() + " " + entry.getValue().problem())
                            .collect(Collectors.joining("; ")));
        }
    }

    private IOException lostLogError(Map<Member, Response> responses) {
        Map.Entry<Member, Response> running = responses.entrySet().stream()
                .filter(entry -> entry.getValue().hasGroup())
                .findFirst()
                .orElseThrow();
        Member other = running.getKey();
        boolean removed = wasRemoved(
                other, running.getValue().founder().flatMap(Founder::group).orElseThrow());
        return new GroupExistsException("Peer " + ownId
                + (removed ? " was removed from the Raft group" : " has lost its Raft log") + ", according to "
                + other.id() + " at " + other.address() + ". This peer must not vote, because its directory is empty. "
                + (removed ? MetaDirectory.rejoinInstructions() : MetaDirectory.replaceInstructions(ownId)));
    }

    private boolean wasRemoved(Member other, UUID group) {
        try {
            GroupInfoReply info = rpc.info(other.toPeer(), RaftGroupId.valueOf(group));
            return info.getConf()
                    .filter(conf -> conf.getPeersCount() > 0)
                    .filter(conf -> conf.getPeersList().stream()
                            .noneMatch(peer -> peer.getId().toStringUtf8().equals(ownId)))
                    .isPresent();
        } catch (IOException | RuntimeException e) {
            LOG.debug("Cannot get the group's members from {}", other, e);
            return false;
        }
    }

    private static void pause() throws IOException {
        Interrupts.sleep(PAUSE, e -> new IOException("Interrupted while waiting for the other initial peers", e));
    }
}
