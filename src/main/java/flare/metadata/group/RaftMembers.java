package flare.metadata.group;

import flare.config.InvalidSettingException;
import flare.config.RaftSettings;
import flare.metadata.PeerIds;
import java.net.InetAddress;
import java.nio.charset.StandardCharsets;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.stream.Collectors;
import org.apache.ratis.protocol.RaftPeer;

/**
 * The configured Raft peers, including this process. Half of the group id is derived from the ids of the initial peers, so only
 * processes with the same list form a group. Later membership changes do not affect the group id.
 *
 * @param own this process's entry, including the port to listen on
 * @param all the peers that bootstrap the group
 * @param joins true if this process joins an existing group instead of bootstrapping it
 * @param byName true if the members come from {@code flare.peers}, whose list may change after the group is created
 */
public record RaftMembers(Member own, List<Member> all, boolean joins, boolean byName) {

    /** The default name of a standalone server. */
    public static final String ALONE = "api-1";

    private static final Set<String> ANY = Set.of("0.0.0.0", "::", "[::]");

    public record Member(String id, String host, int port) {

        public static Member parse(String text) {
            int at = text.indexOf('@');
            int colon = text.lastIndexOf(':');
            if (at > 0 && colon > at + 1 && text.substring(colon + 1).matches("[0-9]{1,5}")) {
                return new Member(
                        text.substring(0, at),
                        text.substring(at + 1, colon),
                        Integer.parseInt(text.substring(colon + 1)));
            }
            throw new InvalidSettingException(
                    "flare.raft.peers = " + text + " is not allowed: expected id@host:port, such as a@host-a:8010");
        }

        /** @param address {@code host:port}, as in the Raft configuration */
        public static Member at(String id, String address) {
            return parse("peer@" + address).withId(id);
        }

        public String address() {
            return host + ":" + port;
        }

        /** Returns true if other peers can connect to this address, which rules out wildcard hosts and port 0. */
        public boolean isRoutable() {
            return port != 0 && !ANY.contains(host);
        }

        public String process() {
            return PeerIds.processOf(id);
        }

        /** Returns true if the member has the name and the address of a standalone server's peer. */
        public boolean isStandalone() {
            return process().equals(ALONE)
                    && host.equals(InetAddress.getLoopbackAddress().getHostAddress());
        }

        /** Returns true if this is a growing server's peer, whose new address the given seed has not recorded yet. */
        boolean isOutdatedAt(Member seed) {
            return isStandalone() && !host.equals(seed.host);
        }

        static Member of(RaftPeer peer) {
            return at(peer.getId().toString(), peer.getAddress());
        }

        public RaftPeer toPeer() {
            return RaftPeer.newBuilder().setId(id).setAddress(address()).build();
        }

        Member withId(String other) {
            return new Member(other, host, port);
        }

        @Override
        public String toString() {
            return id + "@" + address();
        }
    }

    public RaftMembers {
        all = List.copyOf(all);
    }

    public RaftMembers(Member own, List<Member> all, boolean joins) {
        this(own, all, joins, false);
    }

    /** @param advertise this machine's name if the members come from {@code flare.peers} */
    public static RaftMembers of(RaftSettings settings, String bind, Optional<String> advertise) {
        RaftMembers members = of(settings, advertise.orElse(bind));
        return new RaftMembers(members.own, members.all, members.joins, advertise.isPresent());
    }

    /** Returns the name of the setting that lists the members. */
    String setting() {
        return byName ? "flare.peers" : "flare.raft.peers";
    }

    List<Member> others() {
        return all.stream().filter(member -> !member.id.equals(own.id)).toList();
    }

    /** Throws {@link InvalidSettingException} if the settings are inconsistent. */
    public static RaftMembers of(RaftSettings settings, String bind) {
        if (settings.peers().isEmpty()) {
            Member own = new Member(settings.peer().orElse(ALONE), bind, settings.port());
            return new RaftMembers(own, List.of(own), false);
        }
        List<Member> all = settings.peers().stream().map(Member::parse).toList();
        Set<String> ids = new HashSet<>();
        for (Member member : all) {
            if (!ids.add(member.id)) {
                throw new InvalidSettingException(
                        "flare.raft.peers lists " + member.id + " twice; each peer needs a unique id");
            }
        }
        if (settings.join()) {
            return new RaftMembers(joining(settings, bind, ids), all, true);
        }
        return new RaftMembers(own(settings, all), all, false);
    }

    /** Returns the id of this list of peers. It is also the group id, unless {@link Founder} derives a unique one. */
    UUID group() {
        String ids = all.stream().map(Member::id).sorted().collect(Collectors.joining("\n"));
        return UUID.nameUUIDFromBytes(("flare raft group\n" + ids).getBytes(StandardCharsets.UTF_8));
    }

    private static Member joining(RaftSettings settings, String bind, Set<String> founders) {
        String name = settings.peer().orElseThrow();
        if (founders.contains(name)) {
            throw new InvalidSettingException("flare.raft.join = true is not allowed: flare.raft.peer = " + name
                    + " is one of the initial peers in flare.raft.peers; choose a new name");
        }
        Member own = new Member(name, bind, settings.port());
        if (!own.isRoutable()) {
            throw new InvalidSettingException(
                    "flare.raft.join = true is not allowed: other peers cannot reach flare.bind = " + bind
                            + ", flare.raft.port = " + settings.port()
                            + "; set a specific address of this machine and a fixed port");
        }
        return own;
    }

    private static Member own(RaftSettings settings, List<Member> all) {
        List<Member> candidates = all.stream()
                .filter(member -> settings.peer().isPresent()
                        ? member.id.equals(settings.peer().get())
                        : member.port == settings.port())
                .toList();
        if (candidates.size() != 1) {
            throw new InvalidSettingException(
                    "flare.raft.peer = " + settings.peer().orElse("null")
                            + " is not allowed: expected one of the ids in flare.raft.peers = " + settings.peers());
        }
        Member own = candidates.get(0);
        if (settings.port() != 0 && settings.port() != own.port) {
            throw new InvalidSettingException("flare.raft.port = " + settings.port() + " is not allowed: expected "
                    + own.port + ", the port of " + own.id + " in flare.raft.peers");
        }
        return own;
    }
}
