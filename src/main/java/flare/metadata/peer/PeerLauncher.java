package flare.metadata.peer;

import flare.config.RaftSettings;
import flare.metadata.PeerIds;
import flare.metadata.files.FoundPeer;
import flare.metadata.files.MetaDirectory;
import flare.metadata.files.PeerRecord;
import flare.metadata.files.PeerRecord.Origin;
import flare.metadata.group.Membership;
import flare.metadata.group.MovedPeers;
import flare.metadata.group.RaftMembers;
import flare.metadata.group.RaftMembers.Member;
import flare.metadata.group.RaftTransport;
import flare.metadata.group.SeedPort;
import flare.metadata.raft.GroupMembers;
import flare.metadata.raft.LocalGroup;
import flare.metadata.raft.PeerStart;
import flare.metadata.raft.RatisNode;
import java.io.Closeable;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.security.SecureRandom;
import java.time.Clock;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Starts local peers: the founder of a group, a peer that has run before, or a new peer that joins as a listener. */
final class PeerLauncher implements Closeable {

    private record Seed(RatisNode peer, SeedPort port) {}

    private static final Logger LOG = LoggerFactory.getLogger(PeerLauncher.class);

    private final RaftSettings settings;
    private final String bind;
    private final RaftMembers configured;
    private final LocalGroup group;
    private final String process;
    private final PeerPorts ports;
    private final MovedPeers remote;
    private final RatisNode.Replicated replicated;
    private final SecureRandom random = new SecureRandom();
    private Optional<Seed> seed = Optional.empty();
    private volatile Optional<UUID> servedGroup = Optional.empty();

    PeerLauncher(
            RaftMetadata.Options options, RaftMetadata.Disks disks, RatisNode.Replicated replicated, LocalGroup group) {
        this.settings = options.raft();
        this.bind = options.bind();
        this.configured = RaftMembers.of(settings, bind, disks.advertise());
        this.group = group;
        this.process = group.process();
        Set<Integer> reserved = new HashSet<>(disks.otherPorts());
        if (!isStandalone()) {
            reserved.add(configured.own().port());
            configured.all().forEach(member -> reserved.add(member.port()));
        }
        this.ports = new PeerPorts(bind, configured.own().port(), reserved);
        this.remote = new MovedPeers(configured);
        this.replicated = new RatisNode.Replicated(
                replicated.opener(),
                replicated.clock(),
                replicated
                        .transport()
                        .withAddresses(peer -> ports.of(peer).map(this::address).or(() -> remote.addressOf(peer))),
                replicated.changes());
    }

    String process() {
        return process;
    }

    RaftMembers configured() {
        return configured;
    }

    PeerPorts ports() {
        return ports;
    }

    RaftTransport transport() {
        return replicated.transport();
    }

    Clock clock() {
        return replicated.clock();
    }

    /** Keeps later peers from joining any other group, whose metadata the running process would mistake for its own. */
    void restrictTo(UUID id) {
        servedGroup = Optional.of(id);
    }

    /** Returns true if other processes are configured, through which this one can find its group. */
    boolean canRejoin() {
        return !settings.bootstrapsAlone();
    }

    private boolean isStandalone() {
        return settings.peers().isEmpty();
    }

    /** Assigns ports to those members of this process that are recorded in the given directories. */
    void restorePorts(List<FoundPeer> found) throws IOException {
        List<Member> members = ProcessName.recordedMembers(found);
        Map<String, Integer> recorded = new LinkedHashMap<>();
        found.forEach(peer -> peer.id().ifPresent(id -> recorded.put(id, recordedPort(peer))));
        for (Member member : members) {
            if (isOwn(member)) {
                recorded.putIfAbsent(member.id(), member.port());
            }
        }
        if (!isStandalone()) {
            recorded.computeIfPresent(process, (id, port) -> configured.own().port());
        }
        boolean grows = configured.byName()
                && !process.equals(configured.own().id())
                && members.stream().allMatch(Member::isStandalone);
        ports.restore(
                recorded,
                isStandalone() || ((grows || !canRejoin()) && members.stream().allMatch(this::isOwn)));
    }

    private boolean isOwn(Member member) {
        return member.process().equals(process);
    }

    private int recordedPort(FoundPeer found) {
        return found.peerRecord()
                .map(PeerRecord::port)
                .filter(port -> port != 0)
                .orElse(configured.own().port());
    }

    /** Bootstraps the group under the process's plain name. */
    void found(PeerSlot slot) {
        slot.start(process, false, onFailure -> {
            Member own = claim(process, configured.own().port());
            RaftMembers members = isStandalone() ? new RaftMembers(own, List.of(own), false) : configured;
            return start(slot, onFailure, directory -> {
                new PeerRecord(own.port(), Optional.empty()).write(directory.root());
                Membership first =
                        Membership.of(directory, members, process, bind, PeerStart.JOIN_TIMEOUT, transport());
                return isStandalone() ? first.inUniqueGroup() : first;
            });
        });
    }

    /** Starts the peer that the settings name, at the configured address. It resumes, founds or joins as they say. */
    void startConfigured(PeerSlot slot) {
        slot.start(
                process,
                false,
                onFailure -> start(
                        slot,
                        onFailure,
                        directory -> Membership.of(
                                directory, configured, process, bind, PeerStart.JOIN_TIMEOUT, transport())));
    }

    void resume(PeerSlot slot, FoundPeer found) {
        String id = found.id().orElseThrow();
        slot.start(id, false, onFailure -> {
            Member own = claim(id, recordedPort(found));
            return start(slot, onFailure, directory -> {
                if (found.peerRecord()
                        .filter(known -> known.port() != own.port())
                        .isPresent()) {
                    new PeerRecord(own.port(), found.origin()).write(directory.root());
                }
                Membership resumed = Membership.resume(directory, configured, own);
                boolean isOutdated = ProcessName.recordedMembers(List.of(found)).stream()
                        .anyMatch(member -> member.isStandalone() && !isOwn(member));
                if (found.neverJoined() && !remote.fetch(resumed.group(), transport()) && isOutdated) {
                    throw new IOException("Peer " + id
                            + " needs the current addresses of the other peers, but no other machine responds");
                }
                return resumed;
            });
        });
    }

    /** Starts a new peer that joins through the given members. */
    void join(PeerSlot slot, GroupMembers members, Origin origin) {
        String id = PeerIds.local(process, random.nextInt());
        LOG.info("Adding Raft peer {} in {}", id, slot.directory());
        slot.start(id, true, onFailure -> {
            Member own = claim(id, 0);
            return start(slot, onFailure, directory -> {
                prepare(directory, new PeerRecord(own.port(), Optional.of(origin)));
                remote.learn(members.all());
                return Membership.joinKnown(directory, members.group(), members.voters(), own);
            });
        });
    }

    /** Starts a new peer that joins through the other processes, because no local peer is left. */
    void rejoin(PeerSlot slot) {
        String id = PeerIds.local(process, random.nextInt());
        LOG.info("Joining the Raft group through {} as peer {} in {}", configured.all(), id, slot.directory());
        slot.start(id, true, onFailure -> {
            Member own = claim(id, 0);
            return start(slot, onFailure, directory -> {
                prepare(directory, new PeerRecord(own.port(), Optional.empty()));
                Membership joining = Membership.joinConfigured(directory, configured, own, servedGroup, transport());
                remote.fetch(joining.group(), transport());
                return joining;
            });
        });
    }

    /** Removes what an interrupted first start has left, after checking again under the lock that nothing is lost. */
    private static void prepare(MetaDirectory directory, PeerRecord first) throws IOException {
        if (!FoundPeer.in(directory.root()).isUnused()) {
            throw new IOException("Cannot create a Raft peer in " + directory.root() + ", which is no longer empty");
        }
        directory.deleteGroups();
        first.write(directory.root());
    }

    private RatisNode start(PeerSlot slot, Consumer<Throwable> onFailure, PeerStart.Enrollment enrollment)
            throws IOException {
        List<Member> local = ports.all().entrySet().stream()
                .map(peer -> new Member(peer.getKey(), configured.own().host(), peer.getValue()))
                .toList();
        Supplier<List<Member>> moved =
                () -> Stream.concat(local.stream(), remote.all().stream()).toList();
        Consumer<Throwable> report =
                onFailure.andThen(cause -> replicated.changes().raise());
        return new PeerStart(settings, bind, replicated, group, moved, report)
                .start(slot.directory(), configured, enrollment);
    }

    private synchronized Member claim(String id, int wanted) throws IOException {
        int port = ports.assign(id, wanted);
        if (port == configured.own().port()) {
            close();
        }
        if (!ports.isFree(port)) {
            throw new IOException("Raft port " + port + " of peer " + id
                    + " is in use by another program. Stop that program. With flare.disks, a server uses several"
                    + " ports, starting at flare.raft.port.");
        }
        return new Member(id, configured.own().host(), port);
    }

    private String address(int port) {
        return configured.own().host() + ":" + port;
    }

    /** Returns true if a local peer listens at another address than the one in the Raft configuration. */
    boolean hasMoved(Member member) {
        return ports.of(member.id())
                .filter(port -> !address(port).equals(member.address()))
                .isPresent();
    }

    /** Returns the name that this machine had before it was reinstalled, if the group still has peers under that name. */
    Optional<String> findFormerName(GroupMembers members) {
        return members.all().stream()
                .filter(member -> configured.byName()
                        && !isOwn(member)
                        && member.process().equals(RaftMembers.ALONE)
                        && member.host().equals(configured.own().host()))
                .map(Member::process)
                .findFirst();
    }

    /** Keeps the configured address usable for joining processes, unless one of the active peers listens there. */
    synchronized void serveSeedPort(RatisNode serving, Set<String> active) {
        int port = configured.own().port();
        if (isStandalone() || active.stream().anyMatch(id -> ports.of(id).equals(Optional.of(port)))) {
            return;
        }
        if (seed.filter(open -> !open.peer.failed()).isEmpty() && !serving.failed()) {
            close();
            try {
                seed = Optional.of(
                        new Seed(serving, serving.openSeedPort(new InetSocketAddress(bind, port), transport())));
            } catch (IOException e) {
                LOG.debug("Cannot serve Raft port {} yet", port, e);
            }
        }
    }

    /** Closes the seed port. */
    @Override
    public synchronized void close() {
        seed.ifPresent(open -> open.port.close());
        seed = Optional.empty();
    }
}
