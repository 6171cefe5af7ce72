package flare.metadata.group;

import java.io.IOException;
import java.util.Optional;
import javax.net.ssl.X509ExtendedKeyManager;
import javax.net.ssl.X509ExtendedTrustManager;
import org.apache.ratis.conf.Parameters;
import org.apache.ratis.grpc.GrpcConfigKeys;
import org.apache.ratis.grpc.GrpcTlsConfig;
import org.apache.ratis.grpc.GrpcUtil;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.thirdparty.io.grpc.netty.NettyServerBuilder;

/** The transport between Raft peers: plain TCP or mutual TLS. */
public final class RaftTransport {

    private final Optional<GrpcTlsConfig> tls;

    private RaftTransport(Optional<GrpcTlsConfig> tls) {
        this.tls = tls;
    }

    public static RaftTransport plain() {
        return new RaftTransport(Optional.empty());
    }

    /**
     * @param keys consulted for each new connection
     * @param trust used by both client and server; responsible for any host name verification
     */
    public static RaftTransport secured(X509ExtendedKeyManager keys, X509ExtendedTrustManager trust) {
        return new RaftTransport(Optional.of(new GrpcTlsConfig(keys, trust, true)));
    }

    public boolean isSecured() {
        return tls.isPresent();
    }

    public Parameters parameters() {
        Parameters parameters = new Parameters();
        tls.ifPresent(config -> GrpcConfigKeys.TLS.setConf(parameters, config));
        return parameters;
    }

    public Parameters parameters(RaftPeerId own) {
        Parameters parameters = parameters();
        GrpcConfigKeys.Server.setServicesCustomizer(
                parameters, (server, services) -> server.intercept(new PeerIdInterceptor(own)));
        return parameters;
    }

    NettyServerBuilder secured(NettyServerBuilder server) throws IOException {
        if (tls.isPresent()) {
            server.sslContext(GrpcUtil.buildSslContextForServer(tls.get()));
        }
        return server;
    }
}
