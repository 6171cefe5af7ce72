package flare.metadata.peer;

import flare.metadata.raft.RatisNode;
import java.io.IOException;
import java.util.List;

/** The only Raft peer of a process without {@code flare.disks}. */
final class SinglePeer implements Peers {

    private final OpenPeer peer;

    SinglePeer(RatisNode node) {
        this.peer = new OpenPeer(node, false);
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
        peer.close();
    }
}
