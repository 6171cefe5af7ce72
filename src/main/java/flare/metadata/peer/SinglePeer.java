package flare.metadata.peer;

import flare.metadata.group.GroupBeacon;
import flare.metadata.group.RaftMembers;
import flare.metadata.group.RaftTransport;
import flare.metadata.raft.RatisNode;
import java.io.IOException;
import java.util.List;

/** The only Raft peer of a process without {@code flare.disks}. */
final class SinglePeer implements Peers {

    private final OpenPeer peer;
    private final GroupBeacon beacon;

    SinglePeer(RatisNode node, RaftMembers configured, RaftTransport transport) {
        this.peer = new OpenPeer(node, false);
        this.beacon = new GroupBeacon(
                configured,
                new GroupBeacon.OwnGroup(
                        node.members().group(),
                        () -> node.members().all(),
                        () -> List.of(node.directory().root())),
                transport,
                reason -> node.fail(new IllegalStateException(reason)));
        beacon.start();
    }

    @Override
    public String process() {
        return peer.node().peer();
    }

    @Override
    public OpenPeer serving() {
        return peer;
    }

    @Override
    public OpenPeer choose() {
        return peer;
    }

    @Override
    public long appliedIndex() {
        return peer.node().appliedIndex();
    }

    @Override
    public double freeShare() throws IOException {
        return LogDiskReserve.freeShare(peer.node().directory().root());
    }

    @Override
    public boolean replacesPeers() {
        return false;
    }

    @Override
    public List<String> notReadyReasons() {
        return List.of();
    }

    @Override
    public void close() throws IOException {
        beacon.close();
        peer.close();
    }
}
