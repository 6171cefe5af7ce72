package flare.metadata.group;

import flare.metadata.ratis.DurableReplies;
import flare.metadata.ratis.PeerIdInterceptor;
import flare.metadata.ratis.PreVotes;
import flare.metadata.ratis.RatisProperties;
import flare.metadata.ratis.RepeatedEntries;
import flare.metadata.ratis.SnapshotInterceptor;
import flare.metadata.ratis.VoteInterceptor;
import flare.metadata.ratis.Voter;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.LongPredicate;
import java.util.function.Supplier;
import javax.net.ssl.X509ExtendedKeyManager;
import javax.net.ssl.X509ExtendedTrustManager;
import org.apache.ratis.conf.Parameters;
import org.apache.ratis.grpc.GrpcConfigKeys;
import org.apache.ratis.grpc.GrpcTlsConfig;
import org.apache.ratis.grpc.GrpcUtil;
import org.apache.ratis.proto.grpc.AdminProtocolServiceGrpc.AdminProtocolServiceImplBase;
import org.apache.ratis.proto.grpc.RaftClientProtocolServiceGrpc.RaftClientProtocolServiceImplBase;
import org.apache.ratis.proto.grpc.RaftServerProtocolServiceGrpc.RaftServerProtocolServiceImplBase;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.thirdparty.io.grpc.netty.NettyServerBuilder;
import org.apache.ratis.thirdparty.io.netty.handler.ssl.SslContext;

/** The transport between Raft peers: plain TCP or mutual TLS. */
public final class RaftTransport {

    private final Optional<GrpcTlsConfig> tls;

    private final Function<String, Optional<String>> addresses;

    private RaftTransport(Optional<GrpcTlsConfig> tls) {
        this(tls, peer -> Optional.empty());
    }

    private RaftTransport(Optional<GrpcTlsConfig> tls, Function<String, Optional<String>> addresses) {
        this.tls = tls;
        this.addresses = addresses;
    }

    /** Initializes gRPC and Netty without opening a socket. */
    public static void preload() {
        // The client comes first, because Ratis configures Netty's allocator when it creates one.
        try {
            new PeerRpc(RatisProperties.REQUEST_TIMEOUT, plain()).close();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        NettyServerBuilder.forPort(0)
                .addService(new RaftServerProtocolServiceImplBase() {})
                .addService(new RaftClientProtocolServiceImplBase() {})
                .addService(new AdminProtocolServiceImplBase() {});
    }

    public static RaftTransport plain() {
        return new RaftTransport(Optional.empty());
    }

    /**
     * @param keys consulted for each new connection
     * @param trust used by both client and server; responsible for any host name verification
     */
    public static RaftTransport secured(X509ExtendedKeyManager keys, X509ExtendedTrustManager trust) {
        return new RaftTransport(Optional.of(GrpcTlsConfig.newBuilder()
                .setKeyManager(keys)
                .setTrustManager(trust)
                .setMutualTls(true)
                // Falls back to the JDK. By default, Ratis fails if BoringSSL does not load, as with a noexec /tmp.
                .setSslProvider(SslContext.defaultServerProvider())
                .build()));
    }

    /** Returns a transport that prefers the given addresses, by peer id, to those in the Raft configuration. */
    public RaftTransport withAddresses(Function<String, Optional<String>> preferred) {
        return new RaftTransport(tls, preferred);
    }

    /** Returns the given peer with the address that this transport uses for it. */
    public RaftPeer resolve(RaftPeer peer) {
        return addresses
                .apply(peer.getId().toString())
                .map(address -> RaftPeer.newBuilder(peer).setAddress(address).build())
                .orElse(peer);
    }

    public boolean isSecured() {
        return tls.isPresent();
    }

    public Parameters parameters() {
        Parameters parameters = new Parameters();
        tls.ifPresent(config -> GrpcConfigKeys.TLS.setConf(parameters, config));
        return parameters;
    }

    /** @param isDurable tests whether the peer may acknowledge the log up to an index */
    public Parameters parameters(
            RaftPeerId own,
            Path logDirectory,
            LongPredicate isDurable,
            Supplier<Optional<RaftServer.Division>> division,
            Voter voter) {
        Parameters parameters = parameters();
        GrpcConfigKeys.Server.setServicesCustomizer(
                parameters,
                (server, services) -> server.intercept(new PeerIdInterceptor(own))
                        .intercept(new SnapshotInterceptor(logDirectory, division))
                        // Replies pass the interceptors in this order, so DurableReplies sees the adjusted ones.
                        .intercept(new RepeatedEntries(division))
                        .intercept(new DurableReplies(isDurable, voter::sync))
                        .intercept(new VoteInterceptor(voter, new PreVotes(division))));
        return parameters;
    }

    NettyServerBuilder secured(NettyServerBuilder server) throws IOException {
        if (tls.isPresent()) {
            server.sslContext(GrpcUtil.buildSslContextForServer(tls.get()));
        }
        return server;
    }
}
