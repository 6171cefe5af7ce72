package flare.metadata.group;

import java.io.Closeable;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.concurrent.TimeUnit;
import org.apache.ratis.grpc.server.GrpcAdminProtocolService;
import org.apache.ratis.protocol.AdminAsynchronousProtocol;
import org.apache.ratis.thirdparty.io.grpc.Server;
import org.apache.ratis.thirdparty.io.grpc.netty.NettyServerBuilder;

/**
 * Serves a process's address in {@code flare.raft.peers} after the peer that listened there is gone, so that joining
 * processes still find the group. Another local peer handles the requests.
 */
public final class SeedPort implements Closeable {

    private static final long END_LIMIT_SECONDS = 5;

    private final Server server;

    private SeedPort(Server server) {
        this.server = server;
    }

    public static SeedPort open(InetSocketAddress address, AdminAsynchronousProtocol peer, RaftTransport transport)
            throws IOException {
        return new SeedPort(transport
                .secured(NettyServerBuilder.forAddress(address))
                .addService(new GrpcAdminProtocolService(peer))
                .build()
                .start());
    }

    @Override
    public void close() {
        try {
            server.shutdownNow().awaitTermination(END_LIMIT_SECONDS, TimeUnit.SECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
