package flare.metadata.group;

import flare.metadata.PeerIds;
import flare.metadata.files.MetaDirectory;
import flare.metadata.files.MetaDirectory.Identity;
import flare.metadata.group.RaftMembers.Member;
import java.io.IOException;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.UUID;
import java.util.function.Consumer;
import org.apache.ratis.proto.RaftProtos.RaftConfigurationProto;
import org.apache.ratis.proto.RaftProtos.RaftPeerRole;
import org.apache.ratis.protocol.GroupInfoReply;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.protocol.RaftPeer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * This process's peer id and Raft group. They are derived from the settings at the first start, and read from the
 * identity file after that. The initial peers bootstrap a group together. A process that joins later discovers the
 * existing group instead. It adds a random suffix to its id, so that an old peer's id is never reused.
 *
 * @param initialPeers the initial members; ignored once Ratis has stored a configuration
 * @param joins true if this peer still has to be added to the group as a listener
 */
public record Membership(Identity identity, Member own, List<RaftPeer> initialPeers, boolean joins) {

    private static final Logger LOG = LoggerFactory.getLogger(Membership.class);
    private static final Duration QUERY_TIMEOUT = Duration.ofSeconds(2);
    private static final Duration LOG_INTERVAL = Duration.ofSeconds(10);

    public Membership {
        initialPeers = List.copyOf(initialPeers);
    }

    /**
     * @param newId the id from {@link #chooseId}, which is used if the directory is empty
     * @param bind the address on which this process listens
     * @param limit timeout for finding the group when joining
     * @throws IOException if this process must not use the directory, or there is no group to join
     */
    public static Membership of(
            MetaDirectory directory,
            RaftMembers members,
            String newId,
            String bind,
            Duration limit,
            RaftTransport transport)
            throws IOException {
        Optional<Identity> known = directory.identity(members.own().id());
        if (known.isPresent()) {
            Member own = members.own().withId(known.get().peer());
            return new Membership(known.get(), own, peers(members, own), directory.joining());
        }
        try (PeerRpc rpc = new PeerRpc(QUERY_TIMEOUT, transport)) {
            if (members.joins()) {
                Member own = members.own().withId(newId);
                return join(directory, members, own, Optional.empty(), rpc, Optional.of(limit));
            }
            UUID group = Bootstrap.await(directory, members, bind, rpc, transport);
            Identity identity = new Identity(members.own().id(), group);
            return new Membership(identity, members.own(), peers(members, members.own()), false);
        }
    }

    /** Returns the membership of a peer on one of several disks, whose directory has the identity {@code own}. */
    public static Membership resume(MetaDirectory directory, RaftMembers members, Member own) throws IOException {
        Identity identity = directory
                .identity(own.id())
                .orElseThrow(() -> new IOException("The identity file in " + directory.root() + " is missing"));
        boolean joined = members.joins()
                || PeerIds.isLocal(own.id())
                || (members.byName() && !own.id().equals(members.own().id()));
        return new Membership(
                identity, own, peers(new RaftMembers(own, members.all(), joined), own), directory.joining());
    }

    /** Returns the membership of a new peer that joins a group whose voters are known. */
    public static Membership joinKnown(MetaDirectory directory, UUID group, List<Member> voters, Member own)
            throws IOException {
        directory.setJoining(true);
        List<RaftPeer> first = new ArrayList<>();
        voters.forEach(voter -> first.add(peer(voter).build()));
        first.add(peer(own).setStartupRole(RaftPeerRole.LISTENER).build());
        return new Membership(new Identity(own.id(), group), own, first, true);
    }

    /**
     * Returns the membership of a new peer that finds its group through the configured peers. Waits indefinitely,
     * because the other machines may start much later.
     *
     * @param group the only group to join, or empty to join any
     */
    public static Membership joinConfigured(
            MetaDirectory directory, RaftMembers members, Member own, Optional<UUID> group, RaftTransport transport)
            throws IOException {
        try (PeerRpc rpc = new PeerRpc(QUERY_TIMEOUT, transport)) {
            return join(directory, members, own, group, rpc, Optional.empty());
        }
    }

    /** Returns the same membership in a group with a random id, which no other server can mistake for its own. */
    public Membership inUniqueGroup() {
        return new Membership(new Identity(id(), UUID.randomUUID()), own, initialPeers, joins);
    }

    public String id() {
        return identity.peer();
    }

    public RaftGroupId group() {
        return RaftGroupId.valueOf(identity.group());
    }

    public RaftPeer peer() {
        return peer(own).build();
    }

    private static Membership join(
            MetaDirectory directory,
            RaftMembers members,
            Member own,
            Optional<UUID> group,
            PeerRpc rpc,
            Optional<Duration> limit)
            throws IOException {
        long startNanos = System.nanoTime();
        long nextLogNanos = startNanos + LOG_INTERVAL.toNanos();
        while (true) {
            List<String> problems = new ArrayList<>();
            for (Member seed : members.others()) {
                Optional<Membership> found =
                        joinBy(seed, members.byName(), own, group, rpc, problem -> problems.add(seed + " " + problem));
                if (found.isPresent()
                        && members.byName()
                        && found.get().initialPeers.stream()
                                .anyMatch(peer -> Member.of(peer).isOutdatedAt(seed))) {
                    problems.add(seed + " has not recorded the new addresses of its peers yet");
                } else if (found.isPresent()) {
                    directory.setJoining(true);
                    return found.get();
                }
            }
            if (limit.isPresent()
                    && System.nanoTime() - startNanos > limit.get().toNanos()) {
                throw new IOException("Cannot join the cluster: none of flare.raft.peers " + members.all()
                        + " reported a Raft group within " + limit.get().toSeconds() + " s: "
                        + String.join("; ", problems));
            }
            if (System.nanoTime() - nextLogNanos >= 0) {
                nextLogNanos = System.nanoTime() + LOG_INTERVAL.toNanos();
                LOG.warn(
                        "Peer {} is waiting to join the cluster, which requires a running member in {}: {}."
                                + " If every machine logs this message, check the addresses and FLARE_ADVERTISE. If they"
                                + " are correct, the machines may have lost their metadata (docs/troubleshooting.md).",
                        own.id(),
                        members.setting(),
                        String.join("; ", problems));
            }
            GroupClient.pause();
        }
    }

    private static Optional<Membership> joinBy(
            Member seed, boolean byName, Member own, Optional<UUID> wanted, PeerRpc rpc, Consumer<String> onProblem) {
        boolean responded = false;
        try {
            RaftPeer peer = peer(seed).build();
            List<RaftGroupId> groups = rpc.groups(peer);
            responded = true;
            for (RaftGroupId group : groups) {
                if (wanted.isPresent() && !wanted.get().equals(group.getUuid())) {
                    onProblem.accept("runs another Raft group than this process");
                    return Optional.empty();
                }
                GroupInfoReply info = rpc.info(peer, group);
                Optional<RaftConfigurationProto> conf = info.getConf();
                if (conf.isPresent() && conf.get().getPeersCount() > 0) {
                    List<RaftPeer> first = new ArrayList<>();
                    // If a sole voter's address has just changed, the new address may not be recorded yet. A local
                    // peer may respond through the seed port, which is not its own address.
                    String responder = info.getRoleInfoProto().getSelf().getId().toStringUtf8();
                    conf.get()
                            .getPeersList()
                            .forEach(voter -> first.add(RaftPeer.newBuilder()
                                    .setId(voter.getId())
                                    .setAddress(
                                            voter.getId().toStringUtf8().equals(responder)
                                                            && !PeerIds.isLocal(responder)
                                                            && !byName
                                                    ? seed.address()
                                                    : voter.getAddress())
                                    .build()));
                    first.add(peer(own).setStartupRole(RaftPeerRole.LISTENER).build());
                    return Optional.of(new Membership(
                            new Identity(own.id(), Objects.requireNonNull(group.getUuid())), own, first, true));
                }
            }
            onProblem.accept("has no cluster yet");
        } catch (IOException | RuntimeException e) {
            LOG.debug("{} does not respond yet", seed, e);
            onProblem.accept(responded ? "has no cluster yet" : PeerRpc.describeFailure(e));
        }
        return Optional.empty();
    }

    /** Returns the id for the first peer of a process. */
    public static String chooseId(RaftMembers members) {
        return members.own().id() + (members.joins() ? String.format("-%08x", new SecureRandom().nextInt()) : "");
    }

    private static List<RaftPeer> peers(RaftMembers members, Member own) {
        List<RaftPeer> peers = new ArrayList<>();
        for (Member member : members.all()) {
            peers.add(peer(member).build());
        }
        if (members.joins()) {
            peers.add(peer(own).setStartupRole(RaftPeerRole.LISTENER).build());
        }
        return peers;
    }

    private static RaftPeer.Builder peer(Member member) {
        return RaftPeer.newBuilder().setId(member.id()).setAddress(member.address());
    }
}
